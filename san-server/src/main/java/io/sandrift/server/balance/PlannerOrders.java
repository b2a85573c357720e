package io.sandrift.server.balance;

import io.sandrift.load.link.Following;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.balance.DiskOrServer;
import io.sandrift.volume.balance.NeighbourLimit;
import io.sandrift.volume.balance.ReplicaMove;
import io.sandrift.volume.balance.ServerReport;
import io.sandrift.volume.catalog.VolumeId;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The message that tells one server which replica moves, speed probes and IOPS limits to carry out.
 * The master of the data planner, the server that balances replicas across the cluster, sends it in
 * each run. The answer is the server's report. Orders expire unless they are repeated, so a master
 * that dies leaves nothing behind.
 *
 * @param shifts the replica moves in progress that concern this server
 * @param followingLineages the lineages (volumes with their snapshots and clones) of which the
 *     report is to list all replicas
 * @param wantedLineage a further such lineage, from a master of release 0.8
 * @param restrained the lineages in use at this server of which less than all copies would follow a
 *     session; null from release 0.8, whose master lets nothing follow within minutes
 */
record PlannerOrders(
    Set<DiskOrServer> tests,
    List<ReplicaMove> shifts,
    List<NeighbourLimit> limits,
    boolean wantsCopies,
    @Nullable VolumeId wantedLineage,
    @Nullable List<VolumeId> followingLineages,
    @Nullable List<Restrained> restrained) {

  /** What would follow a lineage's session to another server. */
  record Restrained(VolumeId lineage, Following following) {}

  static final PlannerOrders NONE =
      new PlannerOrders(Set.of(), List.of(), List.of(), false, null, null, null);

  PlannerOrders withoutTests() {
    return new PlannerOrders(
        Set.of(), shifts, limits, wantsCopies, wantedLineage, followingLineages, restrained);
  }

  /** The most that would follow a lineage's session, as far as the master is concerned. */
  Following following(VolumeId lineage) {
    return restrained == null
        ? Following.NOTHING
        : restrained.stream()
            .filter(each -> each.lineage.equals(lineage))
            .map(Restrained::following)
            .findAny()
            .orElse(Following.COPIES);
  }

  /** The lineages of which the report is to list all copies. */
  List<VolumeId> listed() {
    return Stream.concat(
            Stream.ofNullable(wantedLineage),
            Stream.ofNullable(followingLineages).flatMap(List::stream))
        .toList();
  }

  static final Topic<PlannerOrders, Answer> TOPIC =
      Topic.json("balance.orders", PlannerOrders.class, Answer.class);

  /**
   * @param awaited the moves whose replica isn't on its disk of this server yet
   * @param ready whether copies that arrive now would go to their planned disks
   * @param copying whether a copy is moving between the server's disks
   */
  record Answer(ServerReport report, List<ReplicaMove> awaited, boolean ready, boolean copying) {}
}
