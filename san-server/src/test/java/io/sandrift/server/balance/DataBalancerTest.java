package io.sandrift.server.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.view.SystemLoad;
import io.sandrift.server.block.MemoryPeers;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.replication.reconcile.ClusterView;
import io.sandrift.server.replication.repartition.PlannerMoves;
import io.sandrift.volume.balance.DiskOrServer;
import io.sandrift.volume.balance.ServerReport;
import io.sandrift.volume.balance.ServerReport.Activity;
import io.sandrift.volume.balance.ServerReport.CopyLoad;
import io.sandrift.volume.balance.ServerReport.DiskLoad;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.repartition.Plan;
import io.sandrift.volume.repartition.PlanRecord;
import io.sandrift.volume.repartition.PlanState;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** One server with a nearly full disk and an empty one. The test is its agent. */
@Tag("D7")
class DataBalancerTest {
  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private static final ServerId A = OneServer.A;
  private static final VolumeId DB = VolumeId.random();
  private static final long GIB = 1L << 30;

  private volatile PlannerOrders lastOrders = PlannerOrders.NONE;
  private long laggingServers;

  @Test
  void noMoveBeginsWhileMostServersLag() {
    try (MemoryPeers peers = new MemoryPeers(any -> true);
        Membership membership = new Membership(ENSEMBLE.client());
        BalanceTable table = new BalanceTable(ENSEMBLE.client())) {
      membership.register(
          new Member(
              A,
              UUID.randomUUID(),
              List.of("127.0.0.1:1"),
              "127.0.0.1:2",
              "127.0.0.1:3",
              1,
              Set.of(),
              "1",
              Instant.EPOCH));
      table.start(true);
      await().until(() -> table.state().mode() != null);
      try (DataBalancer balancer = balancer(membership, table, peers.at(A))) {
        laggingServers = 1;
        runRounds(balancer);
        assertThat(lastOrders.shifts()).isEmpty();

        laggingServers = 0;
        runRounds(balancer);
        assertThat(lastOrders.shifts()).isNotEmpty();
      }
    }
  }

  /** Enough to ask for the copies, to plan, and to send the orders. */
  private static void runRounds(DataBalancer balancer) {
    for (int i = 0; i < 3; i++) {
      balancer.runOnce();
    }
  }

  private DataBalancer balancer(Membership membership, BalanceTable table, PeerCalls calls) {
    new PeerRpc(calls)
        .serve(
            PlannerOrders.TOPIC,
            (from, orders) -> CompletableFuture.completedFuture(answer(orders)));
    DataBalancer.Cluster cluster =
        new DataBalancer.Cluster(
            membership,
            new View(membership.members()),
            () -> Set.of(A),
            () -> true,
            () -> laggingServers,
            () -> SystemLoad.EMPTY);
    return new DataBalancer(A, cluster, table, new NoPlans(), calls, InstantSource.system());
  }

  private PlannerOrders.Answer answer(PlannerOrders orders) {
    lastOrders = orders;
    ServerReport report =
        new ServerReport(
            A, List.of(disk(1, 90), disk(2, 0)), List.of(), null, List.of(), false, null);
    return new PlannerOrders.Answer(report, orders.shifts(), true, false);
  }

  private static DiskLoad disk(int number, int copies) {
    List<CopyLoad> its =
        IntStream.range(0, copies)
            .mapToObj(
                p ->
                    new CopyLoad(DB, new VolumeName("db"), p, GIB, 0, 0, List.of(A), true, "", GIB))
            .toList();
    return new DiskLoad(
        new DiskOrServer(A, number, "d" + number),
        "ssd",
        true,
        true,
        100 * GIB,
        copies * GIB,
        0,
        Activity.NONE,
        null,
        its);
  }

  private record View(List<Member> members) implements ClusterView {
    @Override
    public boolean isDraining(ServerId server) {
      return false;
    }

    @Override
    public boolean isRemoved(ServerId server) {
      return false;
    }
  }

  /** Moves within a server need no plan. */
  private static final class NoPlans implements PlannerMoves {
    @Override
    public List<PlanRecord> history() {
      return List.of();
    }

    @Override
    public OptionalLong runForPlanner(Plan plan, long bytesPerSecond) {
      return OptionalLong.empty();
    }

    @Override
    public void stopPlanner() {}

    @Override
    public PlanState stateOf(long id) {
      return PlanState.DONE;
    }

    @Override
    public List<PlanRecord> unfinished() {
      return List.of();
    }
  }
}
