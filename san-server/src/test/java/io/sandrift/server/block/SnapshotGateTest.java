package io.sandrift.server.block;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.Branch;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.SnapshotPoint;
import io.sandrift.volume.lineage.View;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class SnapshotGateTest {
  private static final VolumeId ID = VolumeId.random();
  private static final List<SnapshotPoint> MONDAY =
      List.of(
          new SnapshotPoint(
              1, 0, ID, "monday", Instant.EPOCH, 1 << 20, SnapshotPoint.State.READY, true, "", 0));
  private static final Lineage TAKEN = new Lineage(ID, 1, 1, List.of(new Branch(0, 0, ID)), MONDAY);
  private static final Lineage DELETED = new Lineage(ID, 2, 1, TAKEN.branches(), List.of());
  private static final Lineage ROLLED_BACK =
      new Lineage(ID, 2, 2, List.of(new Branch(0, 0, null), new Branch(2, 1, ID)), MONDAY);

  private final List<BlockRequest> passed = new ArrayList<>();
  private Lineage stored = Lineage.plain(ID);
  private final SnapshotGate gate =
      new SnapshotGate(ID, passed::add, () -> CompletableFuture.completedFuture(stored));

  @Test
  void aSnapshotIsNeverWritten() {
    gate.follow(TAKEN);
    assertThat(ask(Operation.WRITE, 1)).isCompletedWithValue(IoStatus.FENCED);
    assertThat(passed).isEmpty();
  }

  @Test
  void aLoginFromBeforeARollbackIsFenced() {
    gate.follow(ROLLED_BACK);
    assertThat(ask(Operation.WRITE, 0)).isCompletedWithValue(IoStatus.FENCED);
    assertThat(ask(Operation.READ, 0)).isCompletedWithValue(IoStatus.FENCED);
  }

  @Test
  void aReadOfASnapshotThatIsDeletedMeanwhileIsNotServed() {
    gate.follow(TAKEN);
    CompletableFuture<IoStatus> read = ask(Operation.READ, 1);
    gate.follow(DELETED);
    passed.get(0).end(IoStatus.OK);
    assertThat(read).isCompletedWithValue(IoStatus.FENCED);
  }

  @Test
  void anUnknownViewIsLookedUpAndServedAtTheNextAttempt() {
    gate.begin(TAKEN);
    stored = ROLLED_BACK;
    assertThat(ask(Operation.WRITE, 2)).isCompletedWithValue(IoStatus.MOVED);
    ask(Operation.WRITE, 2);
    assertThat(passed.get(0).view()).isEqualTo(new View(2, 2, View.NOW, new View(0, 1, 1, null)));
  }

  @Test
  void anOlderLineageIsIgnored() {
    gate.follow(TAKEN);
    gate.follow(Lineage.plain(ID));
    ask(Operation.WRITE, 0);
    assertThat(passed.get(0).view().from()).isEqualTo(1);
  }

  @Test
  void aTakeoverWaitsForWritesThatKnowNothingOfTheSnapshot() {
    gate.begin(Lineage.plain(ID));
    stored = TAKEN;
    ask(Operation.WRITE, 0);
    CompletableFuture<Void> ready = gate.refreshForTakeover();
    assertThat(ready).isNotDone();
    passed.get(0).end(IoStatus.MOVED);
    assertThat(ready).isCompleted();
  }

  private CompletableFuture<IoStatus> ask(Operation operation, long view) {
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    BlockRequest request =
        new BlockRequest(operation, 0, 0, 512, (same, status) -> ended.complete(status));
    request.setViewNumber(view);
    gate.submit(request);
    return ended;
  }
}
