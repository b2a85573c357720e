package io.sandrift.volume.redundancy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("S11")
class NoRoomWordsTest {

  @ParameterizedTest
  @ValueSource(strings = {"a", "ab"})
  void aRebuildThatLacksRoomIsNotSaidToBeUnderWay(String replicas) {
    Redundancy volume =
        new Scene(2, 1)
            .partition(replicas, "a")
            .says("a", new Report(Map.of(), 0, 0, null, Set.of("b")))
            .judged();

    assertThat(volume.state()).isEqualTo(Redundancy.State.DEGRADED);
    assertThat(RedundancyWords.summary(volume)).endsWith("b has no free space for them");
    assertThat(RedundancyWords.advice(volume, Scene.NO_OTHER_TROUBLE).orElseThrow())
        .startsWith("free space at b");
  }
}
