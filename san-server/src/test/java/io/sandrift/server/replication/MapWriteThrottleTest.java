package io.sandrift.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D7")
class MapWriteThrottleTest {

  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final PartitionState BOTH = PartitionState.first(List.of(A, B));
  private static final PartitionState ALONE = BOTH.next(List.of(A));

  @Test
  void additionsOnALaggingServerAreWrittenTogether() {
    Duration first = MapWriteThrottle.delay(ALONE, ALONE.with(B), 1024, 10, 1_000);
    Duration later = MapWriteThrottle.delay(ALONE, ALONE.with(B), 1024, 10, 5_000);

    assertThat(first).isGreaterThan(Duration.ofMillis(500)).isEqualTo(later.plusNanos(4_000));
  }

  @Test
  void nothingWaitsOnACalmServer() {
    assertThat(MapWriteThrottle.delay(ALONE, ALONE.with(B), 1024, 1, 1_000)).isZero();
  }

  @Test
  void changesThatHostsWaitForNeverWait() {
    assertThat(List.of(ALONE, BOTH.next(List.of(B, A)), BOTH.next(List.of(A, B))))
        .allSatisfy(to -> assertThat(MapWriteThrottle.delay(BOTH, to, 1024, 10, 1_000)).isZero());
  }
}
