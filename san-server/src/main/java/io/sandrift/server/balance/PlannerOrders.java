package io.sandrift.server.balance;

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
 * @param evensSpace whether the planner moves data off filling disks; only servers of 0.3.0 read it
 * @param wantedLineage a lineage (a volume with its snapshots and clones) of which the report is to
 *     list all replicas
 * @param followingLineages further such lineages; null from release 0.5
 */
record PlannerOrders(
    Set<DiskOrServer> tests,
    List<ReplicaMove> shifts,
    List<NeighbourLimit> limits,
    boolean wantsCopies,
    boolean evensSpace,
    @Nullable VolumeId wantedLineage,
    @Nullable List<VolumeId> followingLineages) {

  static final PlannerOrders NONE =
      new PlannerOrders(Set.of(), List.of(), List.of(), false, false, null, null);

  PlannerOrders withoutTests() {
    return new PlannerOrders(
        Set.of(), shifts, limits, wantsCopies, evensSpace, wantedLineage, followingLineages);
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
