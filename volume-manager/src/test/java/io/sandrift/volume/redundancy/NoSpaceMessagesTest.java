package io.sandrift.volume.redundancy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("S11")
class NoSpaceMessagesTest {

  @ParameterizedTest
  @ValueSource(strings = {"a", "ab"})
  void aRebuildThatLacksRoomIsNotSaidToBeInFlight(String replicas) {
    Redundancy volume =
        new RedundancyFixture(2, 1)
            .partition(replicas, "a")
            .says("a", new VolumeReplicaReport(Map.of(), 0, 0, null, Set.of("b")))
            .judged();

    assertThat(volume.state()).isEqualTo(Redundancy.State.DEGRADED);
    assertThat(RedundancyMessages.summary(volume)).endsWith("b has no free space for them");
    assertThat(RedundancyMessages.advice(volume, RedundancyFixture.NO_OTHER_TROUBLE).orElseThrow())
        .startsWith("free space at b");
  }
}
