package io.sandrift.server.hosting.snapshot;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.Membership;
import io.sandrift.server.block.HostedLineages;
import io.sandrift.server.block.KnownLineage;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.lineage.SnapshotPoint;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.data.Stat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the records of unfinished snapshots whose coordinating server has died or abandoned them,
 * since each would block further snapshots of its lineage (a volume with its snapshots and clones).
 * One run is active at a time.
 */
final class OrphanedSnapshots {

  private static final Logger LOG = LoggerFactory.getLogger(OrphanedSnapshots.class);

  private final CuratorFramework zookeeper;
  private final Lineages lineages;
  private final HostedLineages volumes;
  private final Predicate<VolumeId> isBeingCutHere;
  private Set<SnapshotPoint> seenBefore = Set.of();

  OrphanedSnapshots(
      CuratorFramework zookeeper,
      Lineages lineages,
      HostedLineages volumes,
      Predicate<VolumeId> isBeingCutHere) {
    this.zookeeper = zookeeper;
    this.lineages = lineages;
    this.volumes = volumes;
    this.isBeingCutHere = isBeingCutHere;
  }

  /** Returns whether another round is needed. */
  boolean runOnce() {
    List<Lineage> watched = watched();
    check(watched);
    return watched.stream().anyMatch(lineage -> !lineage.beingTaken().isEmpty());
  }

  /**
   * The open lineages, since only those can have another cut. A closed one matters only if a group
   * of snapshots is incomplete without it.
   */
  private List<Lineage> watched() {
    List<Lineage> watched = new ArrayList<>();
    volumes.allHosted().forEach(volume -> watched.add(volume.gates().snapshotGate().lineage()));
    try {
      if (zookeeper.getZookeeperClient().isConnected()) {
        for (VolumeId id : lineages.partlyFinished()) {
          volumes.known().find(id).map(KnownLineage::lineage).ifPresent(watched::add);
        }
      }
    } catch (CatalogException e) {
      LOG.debug("Partly finished snapshots are checked again later", e);
    }
    return watched;
  }

  private void check(List<Lineage> watched) {
    Set<SnapshotPoint> taking =
        watched.stream()
            .filter(lineage -> !isBeingCutHere.test(lineage.id()))
            .flatMap(lineage -> lineage.beingTaken().stream())
            .collect(Collectors.toSet());
    Set<Long> coordinators =
        taking.stream()
            .filter(seenBefore::contains)
            .map(SnapshotPoint::coordinator)
            .collect(Collectors.toSet());
    seenBefore = taking;
    if (coordinators.isEmpty() || !zookeeper.getZookeeperClient().isConnected()) {
      return;
    }
    try {
      removeIfGone(coordinators);
    } catch (Exception e) {
      FaultHandler.reportIfBug("Checking unfinished snapshots", e);
      LOG.debug("Unfinished snapshots are checked again later", e);
    }
  }

  /** A cut whose point is removed by mistake is tried again, so races do no harm. */
  private void removeIfGone(Set<Long> coordinators) throws Exception {
    Set<Long> live = new HashSet<>();
    for (String server : zookeeper.getChildren().forPath(Membership.SERVERS)) {
      Stat stat = zookeeper.checkExists().forPath(Membership.SERVERS + "/" + server);
      if (stat != null) {
        live.add(stat.getEphemeralOwner());
      }
    }
    long own = zookeeper.getZookeeperClient().getZooKeeper().getSessionId();
    if (coordinators.contains(own)) {
      live.remove(own); // the server abandoned a cut while ZooKeeper was unreachable
    }
    if (!live.containsAll(coordinators)) {
      lineages.removeOrphans(live);
    }
  }
}
