package io.sandrift.server.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.load.ensemble.FreshZooKeeper;
import io.sandrift.load.json.Json;
import io.sandrift.load.link.Following;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.MemoryPeers;
import io.sandrift.server.disks.DiskList;
import io.sandrift.server.iscsi.qos.Qos;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.PeerTraffic;
import io.sandrift.server.replication.ReplicaControl;
import io.sandrift.server.replication.ReplicaStatus;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.volume.balance.BalanceMode;
import io.sandrift.volume.balance.BalanceState;
import io.sandrift.volume.balance.NeighbourLimit;
import io.sandrift.volume.balance.ReplicaMove;
import io.sandrift.volume.balance.ServerReport.DiskLoad;
import io.sandrift.volume.balance.Standing;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The test is the master, and its orders travel as JSON. */
@Tag("D3")
class BalanceAgentTest {
  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private static final ServerId A = OneServer.A;
  private static final ServerId B = OneServer.B;

  @TempDir private Path directory;
  private final MemoryPeers peers = new MemoryPeers(any -> true);
  private final PeerRpc master = new PeerRpc(peers.at(B));
  private final List<List<ServerId>> placed = new CopyOnWriteArrayList<>();
  private OneServer server;
  private BalanceTable table;
  private Qos qos;
  private BalanceAgent agent;
  private VolumeId db;
  private volatile boolean isDisturbed;

  private final ReplicaControl replicas =
      new ReplicaControl() {
        @Override
        public void place(VolumeId volume, int partition, long epoch, List<ServerId> order) {
          placed.add(order);
        }

        @Override
        public void handOver(VolumeId volume, int partition, ServerId to) {}

        @Override
        public void onChange(Runnable listener) {}

        @Override
        public List<ReplicaStatus> statuses(VolumeId volume) {
          return List.of();
        }

        @Override
        public long copiedBytes() {
          return 0;
        }

        @Override
        public double copiedBytesPerSecond() {
          return 0;
        }

        @Override
        public long takeovers() {
          return 0;
        }
      };

  @BeforeEach
  void start() throws Exception {
    server = new OneServer(directory);
    db = server.add("db", 2);
    server.write(db, 0);
    PeerCalls calls = peers.at(A);
    table = new BalanceTable(ENSEMBLE.client());
    table.start(true);
    qos =
        new Qos(
            name -> Optional.empty(),
            name -> Optional.empty(),
            ENSEMBLE.client(),
            calls,
            List::of,
            (volume, initiator) -> false);
    List<DiskList.Entry> entries =
        List.of(entry(Disk.FIRST, DiskList.DATA_DIRECTORY), entry(1, "missing"));
    BalanceAgent.Service service =
        new BalanceAgent.Service(() -> entries, disk -> "ssd", disk -> List.of(), () -> false);
    agent =
        new BalanceAgent(
            new BalanceAgent.LocalComponents(
                A, server.disks, service, server, replicas, qos, () -> false),
            table,
            new LinkGauge(calls, PeerTraffic::new, Optional::empty, any -> false),
            () -> Set.of(A, B),
            (volume, partitions) -> null,
            any -> isDisturbed);
    agent.start(calls);
  }

  @AfterEach
  void close() {
    agent.close();
    qos.close();
    table.close();
    peers.close();
    server.close();
  }

  @Test
  void aMissingDiskIsReportedAsNotWorking() {
    assertThat(ask(PlannerOrders.NONE).report().disks())
        .extracting(DiskLoad::works)
        .containsExactly(true, false);
  }

  @Test
  @Tag("D7")
  void aDisturbedServerSaysSo() {
    assertThat(ask(PlannerOrders.NONE).report().isDisturbed()).isFalse();

    isDisturbed = true;

    assertThat(ask(PlannerOrders.NONE).report().isDisturbed()).isTrue();
  }

  @Test
  void copiesAreListedOnlyOnRequest() {
    PlannerOrders wanting =
        new PlannerOrders(Set.of(), List.of(), List.of(), true, null, null, null);

    assertThat(ask(PlannerOrders.NONE).report().disks().get(0).copies()).isEmpty();
    assertThat(ask(wanting).report().disks().get(0).copies()).hasSize(2);
  }

  @Test
  void aCopyIsAwaitedAtItsPlannedDiskUntilItIsInSync() {
    ReplicaMove shift =
        OneServer.shift(db, 1, OneServer.THERE, OneServer.HERE, ReplicaMove.Goal.SPACE);
    server.place(db, 1, List.of(B, A), List.of(B));
    assertThat(order(shift).awaited()).containsExactly(shift);
    assertThat(server.disks.planned()).isEqualTo(Map.of(db, Map.of(1, Disk.FIRST)));

    server.place(db, 1, List.of(B, A), List.of(B, A));
    assertThat(order(shift).awaited()).isEmpty();
  }

  @Test
  void aCopyOfADeletedVolumeIsNotAwaited() {
    server.delete(db);

    assertThat(
            order(OneServer.shift(db, 1, OneServer.THERE, OneServer.HERE, ReplicaMove.Goal.SPACE))
                .awaited())
        .isEmpty();
  }

  @Test
  void theLeadGoesOnlyToACopyThatIsInSync() {
    ReplicaMove lead =
        OneServer.shift(db, 0, OneServer.HERE, OneServer.THERE, ReplicaMove.Goal.LEAD);
    server.place(db, 0, List.of(A, B), List.of(A));
    order(lead);
    assertThat(placed).isEmpty();

    server.place(db, 0, List.of(A, B), List.of(A, B));
    order(lead);
    assertThat(placed).containsExactly(List.of(B, A));
  }

  @Test
  void noRoleIsHandedOverWhileACopyOfItsPartitionMoves() {
    List<ServerId> moving = List.of(A, B, new ServerId("c"), new ServerId("d"));
    server.place(db, 0, moving, moving);
    order(OneServer.shift(db, 0, OneServer.HERE, OneServer.THERE, ReplicaMove.Goal.LEAD));
    assertThat(placed).isEmpty();
  }

  @Test
  void nothingFollowsASessionUnderAMasterOfRelease08() throws Exception {
    String json = "{\"tests\": [], \"shifts\": [], \"limits\": []}";
    PlannerOrders orders = Json.MAPPER.readValue(json, PlannerOrders.class);
    assertThat(orders.following(db)).isEqualTo(Following.NOTHING);
  }

  @Test
  void aLimitHoldsOnlyWhileOrdersRepeatIt() {
    NeighbourLimit limit = new NeighbourLimit("noisy", 100, "db");
    ask(new PlannerOrders(Set.of(), List.of(), List.of(limit), false, null, null, null));
    assertThat(qos.loweredFor("noisy")).contains(limit);

    ask(PlannerOrders.NONE);
    assertThat(qos.loweredFor("noisy")).isEmpty();
  }

  @Test
  void aMissingCopyIsReportedByItsPrimary() {
    server.place(db, 0, List.of(A, B), List.of(B));
    assertThat(ask(PlannerOrders.NONE).report().lacksCopies()).isFalse();

    server.place(db, 0, List.of(A, B), List.of(A));
    assertThat(ask(PlannerOrders.NONE).report().lacksCopies()).isTrue();
  }

  @Test
  void aCopyThatHasLeftCountsAsFreeBeforeItIsErased() {
    long used =
        order(OneServer.shift(db, 0, OneServer.HERE, OneServer.THERE, ReplicaMove.Goal.SPACE))
            .report()
            .disks()
            .get(0)
            .usedBytes();

    server.place(db, 0, List.of(B), List.of(B));

    assertThat(ask(PlannerOrders.NONE).report().disks().get(0).usedBytes())
        .isEqualTo(used - OneServer.UNIT);
  }

  @Test
  void aDiskFollowsItsStanding() {
    BalanceState before = await().until(table::state, state -> state.mode() != null);
    BalanceState.SlowPart slow =
        new BalanceState.SlowPart(OneServer.HERE, Standing.AVOIDED, "", Instant.EPOCH, 6, 60);

    table.replace(before, new BalanceState(BalanceMode.FULL, false, List.of(slow), List.of()));

    await().atMost(Duration.ofMinutes(1)).until(server.disk::isSlow);
  }

  private static DiskList.Entry entry(int number, String name) {
    return new DiskList.Entry(number, new UUID(1, number), name, "", DiskList.Use.ACTIVE, null);
  }

  private PlannerOrders.Answer order(ReplicaMove shift) {
    return ask(new PlannerOrders(Set.of(), List.of(shift), List.of(), false, null, null, null));
  }

  private PlannerOrders.Answer ask(PlannerOrders orders) {
    return master
        .ask(A, PlannerOrders.TOPIC, orders, Duration.ofMinutes(1))
        .orTimeout(1, TimeUnit.MINUTES)
        .join();
  }
}
