package io.sandrift.server.hosting.snapshot;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.SnapshotPoint;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes helper snapshots, which the servers take for their own clones and backups, once nothing
 * needs them. Only the first server of the cluster does so. Runs on the thread {@code sweeper},
 * which sleeps while there are no helper snapshots.
 */
public final class SnapshotSweeper implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(SnapshotSweeper.class);
  private static final Duration PAUSE = Duration.ofSeconds(3);

  private final Holds holds;
  private final CatalogCache catalogCache;
  private final ServerId self;
  private final Supplier<List<Member>> members;
  private final Worker thread;

  public SnapshotSweeper(
      Holds holds, CatalogCache catalogCache, ServerId self, Supplier<List<Member>> members) {
    this.thread = Worker.deferrable("sweeper");
    this.holds = holds;
    this.catalogCache = catalogCache;
    this.self = self;
    this.members = members;
  }

  public void start() {
    OnDemandTask rounds = thread.whileNeeded(PAUSE, this::round);
    catalogCache.watchLineages(lineage -> rounds.wake());
  }

  private boolean round() {
    List<ServerId> running = members.get().stream().map(Member::id).toList();
    try {
      // A record that can't be read may be a holder.
      if (Membership.isFirst(self, running) && catalogCache.unreadable().isEmpty()) {
        sweep();
      }
    } catch (CatalogException e) {
      log.debug("Helper snapshots are swept later: {}", e.getMessage());
    }
    return catalogCache.lineages().stream()
        .flatMap(lineage -> lineage.points().stream())
        .anyMatch(Holds::isHelper);
  }

  void sweep() {
    catalogCache.catchUp();
    Holds.Holders known = holds.holders();
    for (Lineage lineage : catalogCache.lineages()) {
      for (SnapshotPoint point : lineage.points()) {
        if (Holds.isHelper(point) && !point.isPublished()) {
          catalogCache
              .volume(point.volume())
              .filter(volume -> known.of(volume, point, false).isEmpty())
              .ifPresent(volume -> holds.sweep(volume, point::equals));
        }
      }
    }
  }

  @Override
  public void close() {
    thread.close();
  }
}
