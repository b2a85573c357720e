package io.sandrift.volume.space;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Server a has a partition of 200 bytes, whose other copy is at b. Each disk has 1,000 bytes. */
@Tag("D3")
class RebuildMarginTest {

  private static final ServerId A = new ServerId("a");
  private static final ServerId B = new ServerId("b");
  private static final ServerId C = new ServerId("c");

  @Test
  void freeSpaceOnSeveralDisksOrBesideTheOtherCopyDoesNotCount() {
    assertThat(margin(0, 750, 750, 750)).hasValue(0);
  }

  @Test
  void theMarginEndsWhenPartitionAndDiskHaveGrownToNineTenths() {
    assertThat(margin(0, 600, 750)).hasValue(12);
  }

  @Test
  void smallReplicasTakeTheirShareFirst() {
    assertThat(margin(0, 400)).isEmpty();
    assertThat(margin(1000, 400)).hasValue(0);
  }

  private static OptionalInt margin(long smallBytes, long... usedAtC) {
    return new RebuildMargin(
            List.of(new RebuildMargin.Replica(200, List.of(A, B))),
            smallBytes,
            Map.of(
                B, List.of(new Fullness(1000, 200)),
                C, Arrays.stream(usedAtC).mapToObj(used -> new Fullness(1000, used)).toList()))
        .percent();
  }
}
