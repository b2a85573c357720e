package io.sandrift.server.recovery.rebuild;

import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.recovery.SavedCatalog;
import io.sandrift.server.recovery.SavedZnode;
import io.sandrift.volume.catalog.LineageMembers;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.partition.PartitionState;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Merges the servers' saved catalogs of one generation into the newest catalog. Pure.
 *
 * <p>Within one history, the copy with the highest transaction id is the newest, and the same holds
 * for each partition map. But stale servers may have run with the restored ZooKeeper before a newer
 * disk contradicted it. Their changes form a second history, whose transaction ids can't be
 * compared with those of the first. The disks that contradict ZooKeeper hold the first history,
 * whatever any clock says. The second begins at the earliest change that can't belong to the first.
 */
final class NewestCatalog {
  private final CatalogDraft draft;
  private final Set<ServerId> ahead;
  private final Set<VolumeId> conflicts = new HashSet<>();
  private final Set<ServerId> diverged = new TreeSet<>();

  /** The second history's first known transaction. */
  private final long fork;

  /**
   * @param reports at least one
   */
  NewestCatalog(List<SavedCatalogReport> reports) {
    List<SavedCatalogReport> contradicting =
        reports.stream().filter(SavedCatalogReport::isAhead).toList();
    ahead = contradicting.stream().map(SavedCatalogReport::server).collect(Collectors.toSet());
    List<SavedCatalogReport> newestFirst =
        reports.stream()
            .sorted(
                Comparator.comparingLong((SavedCatalogReport its) -> its.catalog().zxid())
                    .reversed())
            .toList();
    fork =
        reports.stream()
            .filter(report -> !report.isAhead() && !contradicting.isEmpty())
            .flatMap(report -> foreignChanges(report, contradicting))
            .mapToLong(SavedZnode::zxid)
            .min()
            .orElse(Long.MAX_VALUE);
    draft =
        new CatalogDraft(
            newestFirst.stream()
                .filter(its -> !ranInSecond(its))
                .findFirst()
                .orElseThrow()
                .catalog());
    newestFirst.forEach(this::takeNewerMaps);
    newestFirst.stream()
        .filter(this::ranInSecond)
        .findFirst()
        .ifPresent(report -> takeSecondHistory(report.catalog()));
    reports.stream().filter(this::ranInSecond).forEach(this::takeOwnDisks);
    // A crash can leave a copy with half of a deletion.
    draft.lineages().stream()
        .filter(id -> draft.znodes().containsKey(ZooKeeperVolumeCatalog.deletedPath(id)))
        .forEach(draft::remove);
  }

  /**
   * The znodes of an agreeing disk that the first history can't have had. A change that both have
   * made to one znode may look like an older state. It then shows only by a map's epochs, or by a
   * date after the first's end.
   */
  private static Stream<SavedZnode> foreignChanges(
      SavedCatalogReport report, List<SavedCatalogReport> ahead) {
    List<SavedCatalog> first = ahead.stream().map(SavedCatalogReport::catalog).toList();
    long endMillis = first.stream().mapToLong(SavedCatalog::seenMillis).max().orElseThrow();
    long endZxid = first.stream().mapToLong(SavedCatalog::zxid).max().orElseThrow();
    long counter =
        first.stream()
            .mapToLong(copy -> copy.counters().getOrDefault(report.server(), 0L))
            .max()
            .orElseThrow();
    // Each start raises the counter. Without one, this disk may only know more of a lagging map.
    boolean mayHaveRun = report.counter() != counter;
    CatalogDraft own = new CatalogDraft(report.catalog());
    List<CatalogDraft> drafts = first.stream().map(CatalogDraft::new).toList();
    Set<VolumeId> known = new HashSet<>();
    drafts.forEach(copy -> known.addAll(copy.lineages()));
    Set<String> forkedMaps =
        own.lineages().stream()
            .filter(id -> drafts.stream().anyMatch(copy -> hasForked(own, copy, id)))
            .map(ZooKeeperVolumeCatalog::mapPath)
            .collect(Collectors.toSet());
    // Whatever came before a change that both have is of the first history.
    long shared =
        report.catalog().znodes().values().stream()
            .filter(
                znode ->
                    latest(first, znode.path())
                        .filter(
                            its ->
                                isSame(znode, its) && znode.changedMillis() == its.changedMillis())
                        .isPresent())
            .mapToLong(SavedZnode::zxid)
            .max()
            .orElse(0);
    // The mark of a deletion stays until this server has seen it.
    Stream<SavedZnode> ofNewLineages =
        own.lineages().stream()
            .filter(id -> report.counter() > counter)
            .filter(id -> !known.contains(id))
            .filter(id -> latest(first, ZooKeeperVolumeCatalog.deletedPath(id)).isEmpty())
            .map(own::znodesOf)
            .filter(its -> its.stream().allMatch(znode -> znode.zxid() > shared))
            .flatMap(List::stream);
    return Stream.concat(
        ofNewLineages,
        report.catalog().znodes().values().stream()
            .filter(znode -> znode.zxid() > shared)
            .filter(
                znode ->
                    forkedMaps.contains(znode.path())
                        || znode.changedMillis() > endMillis
                        || (mayHaveRun
                            && latest(first, znode.path())
                                .map(its -> znode.zxid() >= its.zxid() && !isSame(znode, its))
                                .orElse(znode.zxid() > endZxid))));
  }

  /** In one history, each entry of an earlier map is the same, or has a lower epoch. */
  private static boolean hasForked(CatalogDraft own, CatalogDraft first, VolumeId lineage) {
    SavedZnode ownMap = own.znodes().get(ZooKeeperVolumeCatalog.mapPath(lineage));
    SavedZnode firstMap = first.znodes().get(ZooKeeperVolumeCatalog.mapPath(lineage));
    if (ownMap == null || firstMap == null || ownMap.zxid() >= firstMap.zxid()) {
      return false;
    }
    List<PartitionState> earlier = own.entries(lineage);
    List<PartitionState> later = first.entries(lineage);
    return IntStream.range(0, Math.min(earlier.size(), later.size()))
        .anyMatch(
            p ->
                earlier.get(p).epoch() >= later.get(p).epoch()
                    && !earlier.get(p).equals(later.get(p)));
  }

  private static Optional<SavedZnode> latest(List<SavedCatalog> copies, String path) {
    return copies.stream()
        .flatMap(copy -> Stream.ofNullable(copy.znodes().get(path)))
        .max(Comparator.comparingLong(SavedZnode::zxid));
  }

  private static boolean isSame(SavedZnode one, SavedZnode other) {
    return one.zxid() == other.zxid() && Arrays.equals(one.data(), other.data());
  }

  private boolean ranInSecond(SavedCatalogReport report) {
    return !report.isAhead() && hasLaterChange(report.catalog().znodes().values());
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
  private void takeOwnDisks(SavedCatalogReport report) {
    SavedCatalog copy = report.catalog();
    Stream.concat(
            copy.beneath(ZnodeTree.HOMES.path() + "/" + report.server()).stream(),
            Stream.ofNullable(copy.znodes().get(ZnodeTree.DISKS.path() + "/" + report.server())))
        .filter(znode -> znode.zxid() >= fork)
        .forEach(draft::put);
  }

  private void takeNewerMaps(SavedCatalogReport report) {
    for (SavedZnode map : report.catalog().beneath(ZooKeeperVolumeCatalog.MAPS)) {
      if (report.isAhead() || map.zxid() < fork) {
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
    return znodes.stream().anyMatch(znode -> znode.zxid() >= fork);
  }
}
