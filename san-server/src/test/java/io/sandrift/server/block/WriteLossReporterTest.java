package io.sandrift.server.block;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.stripe.StripeLayout;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class WriteLossReporterTest {

  private static final int UNIT = 65_536;
  private static final StripeLayout LAYOUT = new StripeLayout(UNIT, 4);
  private static final List<ServerId> SERVERS = List.of(new ServerId("a"));

  private final List<BlockRequest> held = new ArrayList<>();
  private PartitionMap map =
      new PartitionMap(VolumeId.random(), 0, Collections.nCopies(4, PartitionState.first(SERVERS)));

  /** Requests for all partitions wait while one of them is away. */
  private boolean isAPartitionAway;

  private boolean isListed;
  private boolean syncsWrites = true;
  private boolean isZooKeeperDown;

  private final WriteLossReporter notice =
      new WriteLossReporter(this::route, LAYOUT, () -> map, new Listed(), "host");
  private final StripedDevice device = new StripedDevice(LAYOUT, 16 * UNIT, notice);

  @Test
  void onlyTheNextFlushAfterALossFails() {
    notice.start();
    lose(2);

    assertThat(flush()).isCompletedWithValue(IoStatus.WRITES_LOST);
    assertThat(flush()).isCompletedWithValue(IoStatus.OK);
  }

  @Test
  void aLossFromBeforeTheLoginFailsNothing() {
    lose(2);
    notice.start();

    assertThat(flush()).isCompletedWithValue(IoStatus.OK);
  }

  @Test
  void allFlushesThatWaitedForThePartitionFail() {
    notice.start();
    isAPartitionAway = true;
    List<CompletableFuture<IoStatus>> flushes = List.of(flush(), flush());

    lose(2);

    assertThat(flushes).allMatch(flush -> flush.join() == IoStatus.WRITES_LOST);
  }

  @Test
  void aHostThatLoggedInDuringTheOutageHasLostNothing() {
    isAPartitionAway = true;
    notice.start();
    write(1);

    lose(2);

    assertThat(flush()).isCompletedWithValue(IoStatus.OK);
  }

  @Test
  void aSessionsOwnWritesStillCount() {
    isAPartitionAway = true;
    notice.start();
    write(1);

    lose(1);

    assertThat(flush()).isCompletedWithValue(IoStatus.WRITES_LOST);
    assertThat(flush()).isCompletedWithValue(IoStatus.OK);
  }

  @Test
  void aWriteWithFuaDoesNotUseUpTheNotice() {
    notice.start();
    lose(2);

    assertThat(flushOneUnit()).isCompletedWithValue(IoStatus.WRITES_LOST);
    assertThat(flushOneUnit()).isCompletedWithValue(IoStatus.OK);
    assertThat(flush()).isCompletedWithValue(IoStatus.WRITES_LOST);
  }

  @Test
  void aFlushThatIsRefusedDoesNotUseUpTheNotice() {
    notice.start();
    lose(2);
    isAPartitionAway = true;
    CompletableFuture<IoStatus> refused = flush();
    held.remove(0).end(IoStatus.UNAVAILABLE);
    isAPartitionAway = false;

    assertThat(refused).isCompletedWithValue(IoStatus.UNAVAILABLE);
    assertThat(flush()).isCompletedWithValue(IoStatus.WRITES_LOST);
  }

  @Test
  void aHostThatReconnectsInheritsTheNoticeOnce() {
    isListed = true;
    lose(2);
    notice.start();

    assertThat(flush()).isCompletedWithValue(IoStatus.WRITES_LOST);
    assertThat(flush()).isCompletedWithValue(IoStatus.OK);
    assertThat(isListed).isFalse();
  }

  @Test
  void aHostThatHasRestartedInheritsNothing() {
    isListed = true;
    lose(2);
    notice.start();

    device.sizeWasRead();

    assertThat(isListed).isFalse();
    assertThat(flush()).isCompletedWithValue(IoStatus.OK);
  }

  @Test
  void aFlushIsRefusedWhileTheInheritanceIsUnknown() {
    isListed = true;
    isZooKeeperDown = true;
    lose(2);
    notice.start();
    assertThat(flush()).isCompletedWithValue(IoStatus.UNAVAILABLE);

    isZooKeeperDown = false;

    assertThat(flush()).isCompletedWithValue(IoStatus.WRITES_LOST);
  }

  @Test
  void aWriteThatTheReplicasHaveSyncedTellsOfALossLikeAFlushOfItsRange() {
    notice.start();
    lose(2);

    assertThat(writeDurably()).isCompletedWithValue(IoStatus.WRITES_LOST);
    assertThat(writeDurably()).isCompletedWithValue(IoStatus.OK);
    assertThat(flush()).isCompletedWithValue(IoStatus.WRITES_LOST);
  }

  @Test
  void aDurableWriteWaitsForAFlushOnlyIfTheReplicasHaveNotSyncedIt() {
    notice.start();
    isAPartitionAway = true;
    assertThat(writeDurably()).isCompletedWithValue(IoStatus.OK);

    syncsWrites = false;

    assertThat(writeDurably()).isNotDone();
  }

  private CompletableFuture<IoStatus> writeDurably() {
    CompletableFuture<IoStatus> done = new CompletableFuture<>();
    device.writeDurably(0, Unpooled.wrappedBuffer(new byte[512]), 0, 512, done::complete);
    return done;
  }

  private final class Listed implements PendingLossNotices {
    @Override
    public CompletableFuture<?> addAll() {
      throw new AssertionError("a session lists nobody");
    }

    @Override
    public CompletableFuture<Boolean> isInheritedBy(String nexus, long losses) {
      return isZooKeeperDown
          ? CompletableFuture.failedFuture(new TimeoutException())
          : CompletableFuture.completedFuture(isListed);
    }

    @Override
    public void remove(String nexus, long losses) {
      isListed = false;
    }
  }

  private void route(BlockRequest request) {
    if (request.operation().concernsBytes()) {
      request.setEpoch(map.entry(LAYOUT.partitionOf(request.unit())).epoch());
      request.setDurable(request.wantsDurability() && syncsWrites);
    } else if (isAPartitionAway) {
      held.add(request);
      return;
    }
    request.end(IoStatus.OK);
  }

  /** The partition returns without its unflushed writes. */
  private void lose(int partition) {
    List<PartitionState> entries = new ArrayList<>(map.entries());
    entries.set(partition, map.entry(partition).afterLoss(SERVERS));
    map = new PartitionMap(map.volume(), map.version() + 1, entries);
    isAPartitionAway = false;
    while (!held.isEmpty()) {
      held.remove(0).end(IoStatus.OK);
    }
  }

  private void write(int unit) {
    device.write((long) unit * UNIT, Unpooled.wrappedBuffer(new byte[512]), 0, 512, status -> {});
  }

  private CompletableFuture<IoStatus> flush() {
    CompletableFuture<IoStatus> done = new CompletableFuture<>();
    device.flush(done::complete);
    return done;
  }

  private CompletableFuture<IoStatus> flushOneUnit() {
    CompletableFuture<IoStatus> done = new CompletableFuture<>();
    device.flush(0, 512, done::complete);
    return done;
  }
}
