package io.sandrift.server.recovery.rebuild;

import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.recovery.SavedCatalog;
import io.sandrift.server.recovery.SavedZnode;
import io.sandrift.volume.catalog.LineageMembers;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Merges the copies of one generation into the newest catalog. Pure.
 *
 * <p>Within one history, the copy with the highest transaction id is the newest, and so is each
 * map. But stale servers may have run with the restored ZooKeeper before a newer disk contradicted
 * it. What they changed forms a second history, whose transaction ids mean nothing in the first. It
 * is told apart by time: it begins after the last moment that a contradicting disk has seen.
 */
final class NewestCatalog {
  private final CatalogDraft draft;
  private final Set<ServerId> ahead;
  private final Set<VolumeId> conflicts = new HashSet<>();
  private final Set<ServerId> diverged = new TreeSet<>();

  /** The end of the first history. */
  private final long endMillis;

  /**
   * @param reports at least one
   */
  NewestCatalog(List<DiskReport> reports) {
    ahead =
        reports.stream()
            .filter(DiskReport::isAhead)
            .map(DiskReport::server)
            .collect(Collectors.toSet());
    endMillis =
        reports.stream()
            .filter(DiskReport::isAhead)
            .mapToLong(report -> report.catalog().seenMillis())
            .max()
            .orElse(Long.MAX_VALUE);
    List<SavedCatalog> copies =
        reports.stream()
            .map(DiskReport::catalog)
            .sorted(Comparator.comparingLong(SavedCatalog::zxid).reversed())
            .toList();
    draft =
        new CatalogDraft(
            copies.stream()
                .filter(copy -> !hasLaterChange(copy.znodes().values()))
                .findFirst()
                .orElseThrow());
    copies.forEach(this::takeNewerMaps);
    copies.stream()
        .filter(copy -> hasLaterChange(copy.znodes().values()))
        .findFirst()
        .ifPresent(this::takeSecondHistory);
    reports.forEach(this::takeOwnDisks);
    // A crash can leave a copy with half of a deletion.
    draft.lineages().stream()
        .filter(id -> draft.znodes().containsKey(ZooKeeperVolumeCatalog.deletedPath(id)))
        .forEach(draft::remove);
  }

  CatalogDraft draft() {
    return draft;
  }

  /** Whether the lineage was changed in both histories. The second one's changes are dropped. */
  boolean hasConflict(VolumeId lineage) {
    return conflicts.contains(lineage);
  }

  /** The servers whose stores may have been written by changes that are dropped. */
  Set<ServerId> diverged() {
    return diverged;
  }

  /** A server that ran in the second history has its data where it recorded them there. */
  private void takeOwnDisks(DiskReport report) {
    SavedCatalog copy = report.catalog();
    Stream.concat(
            copy.beneath(ZnodeTree.HOMES.path() + "/" + report.server()).stream(),
            Stream.ofNullable(copy.znodes().get(ZnodeTree.DISKS.path() + "/" + report.server())))
        .filter(znode -> znode.changedMillis() > endMillis)
        .forEach(draft::put);
  }

  private void takeNewerMaps(SavedCatalog copy) {
    for (SavedZnode map : copy.beneath(ZooKeeperVolumeCatalog.MAPS)) {
      if (map.changedMillis() <= endMillis) {
        draft
            .znodes()
            .computeIfPresent(map.path(), (path, known) -> map.zxid() > known.zxid() ? map : known);
      }
    }
  }

  /** A lineage that no contradicting server holds has its data in the second history. */
  private void takeSecondHistory(SavedCatalog copy) {
    CatalogDraft second = new CatalogDraft(copy);
    for (VolumeId lineage : draft.lineages()) {
      SavedZnode mark = copy.znodes().get(ZooKeeperVolumeCatalog.deletedPath(lineage));
      if (mark != null) {
        draft.put(mark);
        draft.remove(lineage);
      }
    }
    for (VolumeId lineage : second.lineages()) {
      List<SavedZnode> its = second.znodesOf(lineage);
      if (!hasLaterChange(its)) {
        continue;
      }
      if (Collections.disjoint(draft.holders(lineage), ahead)
          && Collections.disjoint(second.holders(lineage), ahead)) {
        // The lineage's servers never learned of its deletion in the first history, and have
        // used it since.
        draft.znodes().remove(ZooKeeperVolumeCatalog.deletedPath(lineage));
        draft.take(lineage, second);
      } else {
        conflicts.add(lineage);
        Set<String> layout =
            Set.of(ZooKeeperVolumeCatalog.mapPath(lineage), LineageMembers.path(lineage));
        if (hasLaterChange(its.stream().filter(znode -> layout.contains(znode.path())).toList())) {
          second.holders(lineage).stream()
              .filter(server -> !ahead.contains(server))
              .forEach(diverged::add);
        }
      }
    }
  }

  private boolean hasLaterChange(Collection<SavedZnode> znodes) {
    return znodes.stream().anyMatch(znode -> znode.changedMillis() > endMillis);
  }
}
