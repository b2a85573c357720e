package io.sandrift.server.node;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.distribution.Distribution;
import io.sandrift.server.replication.reconcile.ClusterView;
import io.sandrift.server.replication.reconcile.KnownVersions;
import io.sandrift.server.replication.repair.DiskScrubs;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** What the reconciler knows of the servers. */
record NodeClusterView(
    Membership membership,
    NodeLoad load,
    Distribution distribution,
    KnownVersions versions,
    DiskScrubs mender)
    implements ClusterView {

  static NodeClusterView of(
      StorageStage storage, ClusterStage cluster, VolumeStage volumes, Distribution distribution) {
    NodeLoad load = volumes.data().load();
    Predicate<ServerId> hasLeft =
        id -> distribution.isDraining(id) && volumes.mirror().replicasAt(id) == 0;
    return new NodeClusterView(
        cluster.membership(),
        load,
        distribution,
        new KnownVersions(storage.zookeeper(), hasLeft, System::nanoTime),
        volumes.upkeep().scrubs());
  }

  @Override
  public List<Member> members() {
    return membership.members();
  }

  @Override
  public boolean isDraining(ServerId server) {
    return load.isDraining(server);
  }

  @Override
  public boolean isRemoved(ServerId server) {
    return distribution.isRemoved(server);
  }

  @Override
  public Set<ServerId> inMaintenance() {
    return distribution.maintenance().ends().keySet();
  }

  @Override
  public boolean isUpgraded() {
    return versions.areAllNew(members());
  }

  @Override
  public boolean isRepairing() {
    return mender.report().isRepairing();
  }

  List<ServerId> absentAndOlder() {
    return versions.absentAndOlder(members());
  }
}
