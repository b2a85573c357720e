package io.sandrift.server.hosting.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.channel.embedded.EmbeddedChannel;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.LineageGates;
import io.sandrift.server.block.SnapshotGate;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.Branch;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.SnapshotPoint;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.stripe.StripeLayout;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two primaries with real gates, a partition each. */
@Tag("S12")
@Timeout(60)
class SnapshotBarrierTest {
  private static final VolumeId ID = VolumeId.random();
  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final Lineage TAKING =
      new Lineage(
          ID,
          0,
          1,
          List.of(new Branch(0, 0, ID)),
          List.of(
              new SnapshotPoint(
                  1,
                  0,
                  ID,
                  "monday",
                  Instant.EPOCH,
                  1 << 20,
                  SnapshotPoint.State.TAKING,
                  false,
                  "",
                  1)));

  /** Its time passes only when a test says so. */
  private final EmbeddedChannel clock = new EmbeddedChannel();

  private final Map<ServerId, Server> servers = new HashMap<>();

  /** By topic: what happens before the first such call arrives. */
  private final Map<String, Runnable> before = new HashMap<>();

  private Lineage stored = Lineage.plain(ID);
  private PartitionMap map = map(1, B);
  private IoStatus flushed = IoStatus.OK;

  @BeforeEach
  void start() {
    clock.freezeTime();
    servers.put(A, new Server(A));
    servers.put(B, new Server(B));
  }

  @Test
  void writesAreInTheSnapshotUntilTheHoldThoughThePointIsKnown() {
    before.put(SnapshotBarrierHandler.HOLD.name(), () -> servers.get(A).write().end(IoStatus.OK));
    cut();
    servers.get(A).write();
    assertThat(servers.get(A).layers).containsExactly(0L, 1L);
  }

  @Test
  void aWriteDuringTheHoldWaitsAndIsNotInTheSnapshot() {
    Server a = servers.get(A);
    before.put(
        SnapshotBarrierHandler.RELEASE.name(),
        () -> {
          a.write();
          assertThat(a.layers).isEmpty();
        });
    cut();
    assertThat(a.layers).containsExactly(1L);
  }

  @Test
  void aHoldWaitsForWritesInFlight() {
    Server a = servers.get(A);
    BlockRequest write = a.write();
    a.gate.follow(TAKING);
    CompletableFuture<Boolean> held = a.gate.hold(1);
    assertThat(held).isNotDone();
    write.end(IoStatus.OK);
    assertThat(held).isCompletedWithValue(true);
  }

  @Test
  void aServerLetsGoByItselfAndTheCutFails() {
    before.put(
        SnapshotBarrierHandler.RELEASE.name(),
        () -> {
          clock.advanceTimeBy(101, TimeUnit.MILLISECONDS);
          clock.runScheduledPendingTasks();
        });
    assertFails("within 100 ms");
  }

  @Test
  void aServerThatCountsThePointAlreadyFailsTheCutAndTheOtherIsReleased() {
    before.put(SnapshotBarrierHandler.HOLD.name(), () -> servers.get(B).gate.refreshForTakeover());
    assertFails("b has just taken partitions over");
    servers.get(A).write();
    assertThat(servers.get(A).layers).hasSize(1);
  }

  @Test
  void aTakeoverFailsTheCut() {
    before.put(SnapshotBarrierHandler.HOLD.name(), () -> map = map(2, A));
    assertFails("changing their servers");
  }

  @Test
  void aLeadThatMayHaveLeftAndReturnedFailsTheCut() {
    before.put(SnapshotBarrierHandler.HOLD.name(), () -> map = map(3, B));
    assertFails("changing their servers");
  }

  @Test
  void aFailedFlushFailsTheCut() {
    flushed = IoStatus.MEDIUM_ERROR;
    assertFails("MEDIUM_ERROR");
  }

  @Test
  void aRestartBeforeTheFlushHasEndedFailsTheCut() {
    before.put(SnapshotBarrierHandler.CONFIRM.name(), () -> servers.put(B, new Server(B)));
    assertFails("b was started again");
  }

  @Test
  void aDiskThatLostPowerBeforeTheFlushFailsTheCut() {
    int afterGap = (int) map.entry(1).afterGap(List.of(B)).epoch();
    before.put(SnapshotBarrierHandler.CONFIRM.name(), () -> map = map(afterGap, B));

    assertFails("may have lost writes");
  }

  private void assertFails(String cause) {
    assertThatThrownBy(this::cut)
        .isInstanceOf(RetryableSnapshotException.class)
        .hasMessageContaining(cause);
  }

  private void cut() {
    SnapshotBarrier cut =
        new SnapshotBarrier(Set.of(ID), servers.get(A), new PeerRpc(servers.get(A)));
    stored = TAKING;
    cut.announce(List.of(TAKING));
    cut.make(Duration.ofMillis(100));
  }

  private static PartitionMap map(int epoch, ServerId second) {
    return new PartitionMap(
        ID,
        epoch,
        List.of(
            PartitionState.first(List.of(A)),
            new PartitionState(epoch, List.of(second), List.of(second))));
  }

  private final class Server implements LineageAccess, PeerCalls {
    /** Of the writes that have reached the store. */
    final List<Long> layers = new ArrayList<>();

    final Map<String, PeerCalls.Handler> handlers = new HashMap<>();
    final SnapshotGate gate;

    Server(ServerId id) {
      gate =
          new LineageGates(
                  id,
                  new StripeLayout(1 << 16, 2),
                  write -> layers.add(write.view().from()),
                  map,
                  new LineageGates.Records(
                      CompletableFuture::new, () -> CompletableFuture.completedFuture(stored)))
              .snapshotGate();
      gate.begin(stored);
      new SnapshotBarrierHandler(this, new Worker(clock.eventLoop())).serve(new PeerRpc(this));
    }

    BlockRequest write() {
      BlockRequest write =
          new BlockRequest(BlockRequest.Operation.ZERO, 0, 0, 512, (same, status) -> {});
      write.setEpoch(1);
      gate.submit(write);
      return write;
    }

    @Override
    public SnapshotGate gate(VolumeId lineage) {
      return gate;
    }

    @Override
    public CompletableFuture<PartitionMap> freshMap(VolumeId lineage) {
      return CompletableFuture.completedFuture(map);
    }

    @Override
    public CompletableFuture<IoStatus> flush(VolumeId lineage) {
      return CompletableFuture.completedFuture(flushed);
    }

    @Override
    public CompletableFuture<byte[]> call(
        ServerId server, String topic, byte[] request, Duration deadline) {
      Optional.ofNullable(before.remove(topic)).ifPresent(Runnable::run);
      return servers.get(server).handlers.get(topic).handle(A, request);
    }

    @Override
    public void serve(String topic, PeerCalls.Handler handler) {
      handlers.put(topic, handler);
    }
  }
}
