package io.sandrift.server.disks;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.disks.DiskPass.Outcome;
import io.sandrift.volume.catalog.VolumeId;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class DiskPassTest {

  private static final VolumeId A = VolumeId.parse(new UUID(1, 1).toString());
  private static final VolumeId B = VolumeId.parse(new UUID(2, 2).toString());

  private final DiskPass pass = new DiskPass(List.of(A, B));
  private final List<VolumeId> steps = new ArrayList<>();

  @Test
  void aPassStopsInsideALargeLineageAndGoesOnThere() {
    assertThat(takeSteps(2, Outcome.UNFINISHED)).isFalse();
    assertThat(takeSteps(5, Outcome.DONE)).isTrue();

    assertThat(steps).containsExactly(A, A, A, B);
    assertThat(pass.hasFailed()).isFalse();
  }

  @Test
  void aLineageThatFailsDoesNotHoldUpTheNext() {
    takeSteps(1, Outcome.FAILED);
    takeSteps(1, Outcome.DONE);

    assertThat(steps).containsExactly(A, B);
    assertThat(pass.hasFailed()).isTrue();
  }

  private boolean takeSteps(int most, Outcome outcome) {
    int end = steps.size() + most;
    return pass.advance(
        id -> {
          steps.add(id);
          return outcome;
        },
        () -> steps.size() < end);
  }
}
