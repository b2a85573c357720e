package io.sandrift.server.replication.repartition;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.repartition.Move;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** When a move that failed is tried again. */
@Tag("S12")
class MoveFailuresTest {

  private final Move move = move(3);
  private long now;
  private final MoveFailures troubles = new MoveFailures(() -> now);

  @Test
  void aMoveIsTriedAgainAfterAPauseThatDoublesUpToFifteenSeconds() {
    assertThat(troubles.holdingUp(move)).isNull();
    for (long pause : new long[] {250, 500, 1000, 2000, 4000, 8000, 15_000, 15_000}) {
      assertPause(pause);
    }
    for (int attempt = 9; attempt < 100; attempt++) {
      assertPause(15_000);
    }
    assertThat(troubles.failed(move, "it is full").attempts()).isEqualTo(100);
  }

  private void assertPause(long millis) {
    troubles.failed(move, "it is full");
    now += TimeUnit.MILLISECONDS.toNanos(millis) - 1;
    assertThat(troubles.holdingUp(move)).isNotNull();
    now++;
    assertThat(troubles.holdingUp(move)).isNull();
  }

  @Test
  void failureIsReportedForItsPartitionUntilThatHasMoved() {
    troubles.failed(move, "it is full");
    assertThat(troubles.with(move(4))).isNull();
    assertThat(troubles.with(move))
        .isNotNull()
        .satisfies(
            trouble ->
                assertThat(trouble.what())
                    .isEqualTo("partition 3 of volume 'v' can't move from a to b yet: it is full"));
    troubles.forget(move);
    assertThat(troubles.with(move)).isNull();
    troubles.failed(move, "it is full");
    troubles.forgetAll();
    assertThat(troubles.with(move)).isNull();
  }

  private static Move move(int partition) {
    return new Move(
        new VolumeName("v"),
        new VolumeId(new UUID(1, 2)),
        partition,
        new ServerId("a"),
        new ServerId("b"),
        1);
  }
}
