package io.sandrift.server.hosting.snapshot;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.LineageException;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.lineage.SnapshotPoint;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes helper snapshots, which the servers take for their own clones and backups, once nothing
 * needs them, and likewise the snapshots of {@link AbandonedExports}. Only the first server of the
 * cluster does so. Runs on the thread {@code sweeper}, which sleeps while there are no such
 * snapshots.
 */
public final class SnapshotSweeper implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(SnapshotSweeper.class);
  private static final Duration PAUSE = Duration.ofSeconds(3);

  private final Holds holds;
  private final AbandonedExports exports;
  private final CatalogCache catalogCache;
  private final ServerId self;
  private final Supplier<List<Member>> members;
  private final Worker thread;

  public SnapshotSweeper(
      Holds holds,
      AbandonedExports exports,
      CatalogCache catalogCache,
      ServerId self,
      Supplier<List<Member>> members) {
    this.thread = Worker.deferrable("sweeper");
    this.holds = holds;
    this.exports = exports;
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
      } else {
        exports.retain(any -> false);
      }
    } catch (CatalogException e) {
      log.debug("Helper snapshots are swept later: {}", e.getMessage());
    }
    return catalogCache.lineages().stream()
        .flatMap(lineage -> lineage.points().stream())
        .anyMatch(point -> Holds.isHelper(point) || AbandonedExports.isOfExport(point));
  }

  void sweep() {
    catalogCache.catchUp();
    Holds.Holders known = holds.holders();
    Set<SnapshotPoint> ofExports = new HashSet<>();
    for (Lineage lineage : catalogCache.lineages()) {
      for (SnapshotPoint point : lineage.points()) {
        if (Holds.isHelper(point) && !point.isPublished()) {
          catalogCache
              .volume(point.volume())
              .filter(volume -> known.of(volume, point, false).isEmpty())
              .ifPresent(volume -> holds.sweep(volume, point::equals));
        } else if (AbandonedExports.isOfExport(point)) {
          ofExports.add(point);
          catalogCache
              .volume(point.volume())
              .filter(volume -> exports.isAbandoned(volume, point))
              .ifPresent(volume -> deleteOfExport(new SnapshotName(volume.name(), point.name())));
        }
      }
    }
    exports.retain(ofExports::contains);
  }

  private void deleteOfExport(SnapshotName name) {
    try {
      holds.lineages().publish(name, false);
      holds.delete(name);
      log.info("Snapshot '{}' is deleted: its export has ended", name);
    } catch (LineageException e) {
      log.debug("Snapshot '{}' stays: {}", name, e.getMessage());
    }
  }

  @Override
  public void close() {
    thread.close();
  }
}
