package io.sandrift.server.drives;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.util.ResourceLeakDetector;
import io.sandrift.load.Seeds;
import io.sandrift.load.ensemble.FreshZooKeeper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/** Runs a {@link Scenario} for each seed. A failure leaves its story in {@code target/drives}. */
@Tag("S12")
class FailingDrivesIT {
  private static final int SEEDS = 16;

  /** A scenario mostly waits for leases and for other servers. */
  private static final int AT_ONCE = Integer.getInteger("sandrift.drives.at-once", 8);

  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  @TempDir(factory = InMemory.class)
  Path directory;

  private final CuratorFramework zookeeper = ENSEMBLE.client();
  private final Map<Fault, Integer> faults = new EnumMap<>(Fault.class);
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();

  @Test
  void noFaultLosesAnAcknowledgedWrite() throws Exception {
    ResourceLeakDetector.Level leaks = ResourceLeakDetector.getLevel();
    ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED); // a crash releases nothing
    Runnable giveLogsBack = Story.takeLogs();
    ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE);
    try {
      List<? extends Future<?>> runs =
          Seeds.stream(SEEDS).mapToObj(seed -> threads.submit(() -> run(seed))).toList();
      for (Future<?> run : runs) {
        run.get();
      }
    } finally {
      threads.shutdownNow();
      giveLogsBack.run();
      ResourceLeakDetector.setLevel(leaks);
    }

    int count = faults.values().stream().mapToInt(Integer::intValue).sum();
    System.out.println(count + " faults: " + faults);
    assertThat(failures).isEmpty();
    assertThat(count).isPositive();
  }

  private Void run(long seed) throws Exception {
    Random random = new Random(new SplittableRandom(seed).nextLong());
    String root = zookeeper.create().forPath("/seed-" + seed);
    Path its = Files.createDirectory(directory.resolve("seed-" + seed));
    try (Site site = new Site(ENSEMBLE.connectString() + root, its, random)) {
      try {
        new Scenario(site, random).run();
        site.requireNoFailure();
      } catch (RuntimeException | AssertionError e) {
        Path story = Files.createDirectories(Path.of("target", "drives")).resolve(seed + ".txt");
        site.story.tell(
            "FAILURE %s", org.junit.platform.commons.util.ExceptionUtils.readStackTrace(e));
        Files.writeString(story, site.story.toString());
        failures.add(Seeds.options(seed) + " fails: " + e.getMessage() + "; see " + story);
      }
      synchronized (faults) {
        site.faults().forEach((fault, count) -> faults.merge(fault, count, Integer::sum));
      }
    }
    return null;
  }

  /** RocksDB's syncs would otherwise take most of the time. */
  static final class InMemory implements TempDirFactory {
    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context)
        throws IOException {
      Path memory = Path.of("/dev/shm");
      return memory.toFile().getUsableSpace() > 1 << 30 && Files.isWritable(memory)
          ? Files.createTempDirectory(memory, "drives")
          : Files.createTempDirectory("drives");
    }
  }
}
