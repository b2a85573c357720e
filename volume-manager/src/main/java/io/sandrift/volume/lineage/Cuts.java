package io.sandrift.volume.lineage;

import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.LineageMembers;
import io.sandrift.volume.catalog.Precondition;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.lineage.CutDecisions.Decision;
import io.sandrift.volume.lineage.LineageException.Reason;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;

/**
 * Begins, finishes and abandons cuts in ZooKeeper, for {@link Lineages}. A cut is the step in which
 * one or more snapshots are taken at the same instant. Safe for all threads; blocks.
 *
 * <p>A cut usually begins with one transaction, and ends with another. But each rewrites the whole
 * lists of snapshots, and ZooKeeper accepts only a megabyte at once. A larger cut has transactions
 * for each lineage, and a {@linkplain CutDecisions decision} makes it atomic.
 */
final class Cuts {
  /**
   * Timeout for a cut. After a lost response, its coordinator may be alive but unaware of the cut.
   */
  static final Duration TIMEOUT = Duration.ofMinutes(5);

  private static final Duration PLACEMENT_PAUSE = Duration.ofMillis(50);

  /** Below ZooKeeper's limit, since a decided cut must fit even if its lineage grows meanwhile. */
  private static final int MAX_DECIDED_BYTES = 960_000;

  /** More than the path and the header of a znode of labels take in a transaction. */
  private static final int LABELS_OVERHEAD_BYTES = 250;

  private final CuratorFramework zookeeper;
  private final ZooKeeperVolumeCatalog catalog;
  private final InstantSource clock;
  private final Duration placementTimeout;
  private final LineageZnodes znodes;
  private final SnapshotLabels labels;
  private final CutDecisions decisions;

  /**
   * @param placementTimeout how long a new volume may take to get its partition map
   */
  Cuts(CuratorFramework zookeeper, InstantSource clock, Duration placementTimeout) {
    this.zookeeper = zookeeper;
    this.catalog = new ZooKeeperVolumeCatalog(zookeeper, clock);
    this.clock = clock;
    this.placementTimeout = placementTimeout;
    this.znodes = new LineageZnodes(zookeeper);
    this.labels = new SnapshotLabels(zookeeper);
    this.decisions = new CutDecisions(zookeeper);
  }

  /** Throws what {@link #begin} would throw now, and changes nothing. */
  void requirePossible(CutRequest request) {
    znodes.catchUp();
    LineageZnodes.withZooKeeper(
        () -> add(new LineageTransaction(zookeeper), request, request.names(), now()));
  }

  PendingSnapshots begin(CutRequest request, Consumer<VolumeId> onBegun) {
    Instant now = now();
    try {
      return begin(request, request.names(), now, onBegun);
    } catch (LineageException e) {
      if (!e.isTooLarge()) {
        throw e;
      }
    }
    // In a fixed order, so that one of two overlapping cuts gets all its lineages.
    Map<String, List<SnapshotName>> byLineage =
        request.names().stream()
            .collect(
                Collectors.groupingBy(
                    name -> volumeOf(name).lineage().toString(),
                    TreeMap::new,
                    Collectors.toList()));
    List<Lineage> begun = new ArrayList<>();
    try {
      for (List<SnapshotName> names : byLineage.values()) {
        begun.addAll(begin(request, names, now, onBegun).lineages());
      }
    } catch (CatalogException unanswered) {
      throw unanswered;
    } catch (RuntimeException refused) {
      abandon(new PendingSnapshots(begun));
      throw refused;
    }
    return new PendingSnapshots(begun);
  }

  private PendingSnapshots begin(
      CutRequest request, List<SnapshotName> names, Instant now, Consumer<VolumeId> onBegun) {
    PendingSnapshots taking = znodes.change(transaction -> add(transaction, request, names, now));
    taking.lineages().forEach(lineage -> onBegun.accept(lineage.id()));
    return taking;
  }

  private PendingSnapshots add(
      LineageTransaction transaction, CutRequest request, List<SnapshotName> names, Instant now)
      throws Exception {
    List<Volume> volumes = names.stream().map(this::volumeOf).map(Volume::requireLive).toList();
    for (Volume volume : volumes) {
      Lineage lineage = transaction.get(volume.lineage());
      request.guard().accept(volume);
      LineageRules.requireNoCut(lineage, volume);
      if (lineage.version() < 0 && !volume.isClone()) {
        awaitPlaced(volume);
        transaction.addFirst(volume);
      }
    }
    long session = zookeeper.getZookeeperClient().getZooKeeper().getSessionId();
    for (int i = 0; i < names.size(); i++) {
      Volume volume = volumes.get(i);
      Lineage before = transaction.get(volume.lineage());
      Lineage after =
          LineageRules.begin(before, volume, names.get(i).name(), now, request.schedule(), session);
      transaction.put(request.usesReserve() ? after : LineageLimits.requireForUsers(after, volume));
    }
    return new PendingSnapshots(transaction.changed());
  }

  List<Lineage> finish(PendingSnapshots taking, Labels given, Precondition condition) {
    try {
      return znodes.change(
          transaction -> {
            condition.checks().forEach(transaction::add);
            List<Lineage> finished = new ArrayList<>();
            for (Lineage begun : taking.lineages()) {
              finished.add(finish(transaction, begun.id(), begun.beingTaken(), given));
            }
            return finished;
          });
    } catch (LineageException e) {
      if (!e.isTooLarge() || !taking.lineages().stream().allMatch(its -> fits(its, given))) {
        throw e;
      }
    }
    Decision decision = decide(taking, given, condition);
    try {
      return carryOut(decision);
    } catch (LineageException e) {
      // The caller must not repeat the cut, as it does after a refusal.
      throw new UnavailableException(
          "the snapshots are taken, but some are listed only later: " + e.getMessage(), e);
    }
  }

  private Lineage finish(
      LineageTransaction transaction, VolumeId id, List<SnapshotPoint> points, Labels given)
      throws Exception {
    transaction.put(LineageRules.finish(transaction.get(id), points));
    for (SnapshotPoint point : given.isEmpty() ? List.<SnapshotPoint>of() : points) {
      VolumeName key = transaction.keyOf(id, point.volume());
      labels.change(transaction, id, key, point, given.json());
    }
    return transaction.get(id);
  }

  private boolean fits(Lineage begun, Labels given) {
    int labelBytes = given.isEmpty() ? 0 : given.json().toString().length() + LABELS_OVERHEAD_BYTES;
    int listBytes =
        Znodes.find(zookeeper, LineageMembers.path(begun.id()))
            .map(znode -> znode.getData().length)
            .orElse(0);
    return listBytes + (long) labelBytes * begun.beingTaken().size() <= MAX_DECIDED_BYTES;
  }

  /** The moment at which a large cut takes effect. */
  Decision decide(PendingSnapshots taking, Labels given, Precondition condition) {
    Decision decision = Decision.of(taking, given);
    znodes.change(
        transaction -> {
          // It exists if the answer to an earlier attempt was lost.
          if (!decisions.contains(decision)) {
            condition.checks().forEach(transaction::add);
            for (Lineage begun : taking.lineages()) {
              LineageRules.requireStillThere(transaction.get(begun.id()), begun.beingTaken());
              transaction.requireUnchanged(begun.id());
            }
            decisions.creating(decision).forEach(transaction::addAlways);
          }
          return decision;
        });
    return decision;
  }

  /** Several servers may do this at once. */
  private List<Lineage> carryOut(Decision decision) {
    List<Lineage> finished = new ArrayList<>();
    for (VolumeId id : decision.lineages()) {
      finished.add(
          znodes.change(
              transaction -> {
                List<SnapshotPoint> points =
                    transaction.get(id).beingTaken().stream()
                        .filter(point -> decision.includes(id, point))
                        .toList();
                return finish(transaction, id, points, new Labels(decision.labels()));
              }));
    }
    decisions.remove(decision);
    return finished;
  }

  void abandon(PendingSnapshots taking) {
    for (Lineage begun : taking.lineages()) {
      znodes.change(
          transaction -> {
            List<Decision> decided = decisions.freeze(transaction);
            Predicate<SnapshotPoint> isUndecided =
                point -> decided.stream().noneMatch(each -> each.includes(begun.id(), point));
            return transaction.put(
                LineageRules.abandon(
                    transaction.get(begun.id()), isUndecided.and(begun.beingTaken()::contains)));
          });
    }
  }

  Set<VolumeId> decidedLineages() {
    return decisions.all().stream()
        .flatMap(decision -> decision.lineages().stream())
        .collect(Collectors.toSet());
  }

  void removeOrphans(Set<Long> liveSessions) {
    Instant overdue = now().minus(TIMEOUT);
    Predicate<SnapshotPoint> isOrphan =
        point -> !liveSessions.contains(point.coordinator()) || point.taken().isBefore(overdue);
    abandon(
        new PendingSnapshots(
            znodes.all().stream()
                .filter(lineage -> lineage.beingTaken().stream().anyMatch(isOrphan))
                .toList()));
    finishDecided();
  }

  void finishDecided() {
    znodes.catchUp();
    decisions.all().forEach(this::carryOut);
  }

  /** Waits until the volume is placed . */
  private void awaitPlaced(Volume volume) throws Exception {
    long deadline = System.nanoTime() + placementTimeout.toNanos();
    while (zookeeper.checkExists().forPath(ZooKeeperVolumeCatalog.mapPath(volume.id())) == null) {
      if (!ZooKeeperVolumeCatalog.has(zookeeper, volume.key(), volume.id())) {
        throw LineageRules.noVolume(volume.name());
      }
      if (System.nanoTime() - deadline >= 0) {
        throw new LineageException(
            Reason.REFUSED,
            "volume '"
                + volume.name()
                + "' isn't ready for its first snapshot yet; repeat in a few seconds");
      }
      Thread.sleep(PLACEMENT_PAUSE.toMillis());
    }
  }

  private Volume volumeOf(SnapshotName name) {
    return catalog.find(name.volume()).orElseThrow(() -> LineageRules.noVolume(name.volume()));
  }

  private Instant now() {
    return clock.instant().truncatedTo(ChronoUnit.MILLIS);
  }
}
