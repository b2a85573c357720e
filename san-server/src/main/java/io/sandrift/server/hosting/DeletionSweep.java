package io.sandrift.server.hosting;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.DeletionMarks;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically frees this server's data of deleted volumes, and confirms that in ZooKeeper. The
 * first server of the cluster also removes the deletion marks (tombstones) that no server needs any
 * more. Runs on its own thread, {@code deletions}.
 */
public final class DeletionSweep implements AutoCloseable {

  private static final Duration PAUSE = Duration.ofSeconds(10);

  private static final Logger log = LoggerFactory.getLogger(DeletionSweep.class);

  private final ServerId self;
  private final Hosting volumes;
  private final DeletionMarks marks;
  private final Supplier<Set<ServerId>> members;
  private final Predicate<ServerId> hasLeft;
  private final Worker thread;

  /** The last confirmed value; 0 if none yet. */
  private long confirmed;

  /**
   * @param members the servers that are running now
   * @param hasLeft whether an absent server was permanently removed
   */
  public DeletionSweep(
      ServerId self,
      Hosting volumes,
      DeletionMarks marks,
      Supplier<Set<ServerId>> members,
      Predicate<ServerId> hasLeft) {
    this.thread = Worker.deferrable("deletions");
    this.self = self;
    this.volumes = volumes;
    this.marks = marks;
    this.members = members;
    this.hasLeft = hasLeft;
  }

  public void start() {
    thread.every(PAUSE, this::runOnce);
  }

  /** Frees and confirms new deletions. On the first server, also removes old deletion marks. */
  void runOnce() {
    try {
      long latest = marks.latest();
      if (latest > confirmed && volumes.freeDeleted(marks).get()) {
        marks.confirm(self, latest);
        confirmed = latest;
      }
      Set<ServerId> present = new HashSet<>(members.get());
      present.add(self);
      if (Membership.isFirst(self, present)) {
        marks.sweep(present, hasLeft);
      } else {
        marks.clearCache();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (CatalogException | ExecutionException e) {
      FaultHandler.reportIfBug("Checking deleted volumes", e);
      log.debug("Deleted volumes are checked again later: {}", e.getMessage());
    }
  }

  @Override
  public void close() {
    thread.close();
  }
}
