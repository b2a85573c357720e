package io.sandrift.deploy.machine;

import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.ensemble.roster.RosterException;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.text.ControlCharacters;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.jspecify.annotations.Nullable;

/**
 * Ensures that only one machine restarts at a time, with a ZooKeeper lock that is released when the
 * client's session ends.
 */
final class RestartLock {
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final @Nullable CuratorFramework zookeeper;
  private final Duration limit;
  private final Consumer<String> progress;

  /**
   * @param zookeeper null for a single server
   * @param limit of each wait
   */
  RestartLock(@Nullable CuratorFramework zookeeper, Duration limit, Consumer<String> progress) {
    this.zookeeper = zookeeper;
    this.limit = limit;
    this.progress = progress;
  }

  /**
   * Acquires the lock once there are no obstacles. It doesn't hold the lock while it waits, since
   * another machine's restart may remove an obstacle.
   */
  void acquire(Supplier<List<String>> obstacles) {
    await("nothing was restarted", () -> tryAcquire(obstacles));
  }

  /** One attempt. Returns the obstacles, and holds the lock only if there are none. */
  List<String> tryAcquire(Supplier<List<String>> obstacles) {
    return zookeeper == null ? obstacles.get() : lockUnless(zookeeper, obstacles);
  }

  private static List<String> lockUnless(
      CuratorFramework client, Supplier<List<String>> obstacles) {
    InterProcessMutex lock = new InterProcessMutex(client, ZnodeTree.RESTART_LOCK.path());
    try {
      if (!client.blockUntilConnected(10, TimeUnit.SECONDS)) {
        return List.of("ZooKeeper doesn't answer");
      }
      if (!lock.acquire(2, TimeUnit.SECONDS)) {
        return List.of("another machine is restarting");
      }
      List<String> found = findObstacles(obstacles);
      if (!found.isEmpty()) {
        lock.release();
      }
      return found;
    } catch (RuntimeException e) {
      throw e;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailure(ExitCode.FAILURE, "interrupted", e);
    } catch (Exception e) {
      return List.of("ZooKeeper doesn't answer (" + e.getMessage() + ")");
    }
  }

  /**
   * Waits until nothing is in the way, and says for what.
   *
   * @param otherwise how things stand if the time runs out
   */
  void await(String otherwise, Supplier<List<String>> obstacles) {
    long start = System.nanoTime();
    Set<String> told = new HashSet<>();
    for (List<String> found = findObstacles(obstacles);
        !found.isEmpty();
        found = findObstacles(obstacles)) {
      String words = ControlCharacters.escapeLine(String.join("; ", found));
      if (Duration.ofNanos(System.nanoTime() - start).compareTo(limit) > 0) {
        throw new CommandFailure(
            ExitCode.CONFLICT,
            "the timeout has expired, and %s: %s. See 'sandrift cluster status', then repeat"
                .formatted(otherwise, words));
      }
      if (told.add(words)) {
        progress.accept("Waiting: " + words + ".");
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  /**
   * Lists the obstacles. Each machine's restart briefly interrupts ZooKeeper for the others, so
   * only an explicit refusal is a failure.
   */
  private static List<String> findObstacles(Supplier<List<String>> obstacles) {
    try {
      return obstacles.get();
    } catch (CommandFailure e) {
      if (Set.of(ExitCode.CONFLICT, ExitCode.DENIED, ExitCode.USAGE).contains(e.exitCode())) {
        throw e;
      }
      return List.of(
          e.getCause() instanceof AdminClient.Refused refused
                  && refused.type().equals("zookeeper-away")
              ? "ZooKeeper doesn't answer"
              : String.valueOf(e.getMessage()));
    } catch (RosterException | CatalogException e) {
      return List.of("ZooKeeper doesn't answer");
    }
  }
}
