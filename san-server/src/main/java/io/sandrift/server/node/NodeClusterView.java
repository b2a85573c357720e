package io.sandrift.server.node;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.distribution.Distribution;
import io.sandrift.server.replication.reconcile.ClusterView;
import io.sandrift.server.replication.repair.DiskScrubs;
import io.sandrift.volume.balance.Standings;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.space.ClusterSpace;
import java.util.List;
import java.util.Set;

/**
 * Gives the replica reconciler its view of the cluster: which servers run, which are draining or in
 * maintenance, and how much space they have.
 */
record NodeClusterView(
    Membership membership,
    NodeLoad load,
    Distribution distribution,
    DiskScrubs scrubs,
    NodeDisks disks,
    NodeSpace spaces,
    Standings standings)
    implements ClusterView {

  static NodeClusterView of(ClusterStage cluster, VolumeStage volumes, Distribution distribution) {
    return new NodeClusterView(
        cluster.membership(),
        volumes.data().load(),
        distribution,
        volumes.upkeep().scrubs(),
        volumes.data().disks(),
        volumes.data().space(),
        volumes.data().balance());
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
  public Set<ServerId> withoutClass(LineageSpec volume) {
    return disks.classes().lackingClassOf(volume);
  }

  @Override
  public ClusterSpace space() {
    return spaces.get();
  }

  @Override
  public boolean isFailing(int disk) {
    return disks.service().isFailing(disk);
  }

  @Override
  public boolean isRepairing() {
    return scrubs.report().isRepairing();
  }
}
