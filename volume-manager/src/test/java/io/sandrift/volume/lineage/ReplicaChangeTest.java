package io.sandrift.volume.lineage;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicaChangeTest {

  @ParameterizedTest
  @CsvSource({
    // replicas, in sync, may change the relatives, is the oldest
    "3, 2, false, false, ALLOWED",
    "4, 2, true,  false, ALLOWED",
    "2, 1, true,  true,  ALLOWED",
    "4, 2, false, true,  REACHES_OTHERS",
    "3, 3, false, true,  REACHES_OTHERS",
    "2, 2, false, false, REACHES_OTHERS",
    "2, 2, true,  false, WEAKENS_ORIGIN",
    "4, 1, true,  false, WEAKENS_ORIGIN"
  })
  void aChangeNeedsAllRelativesAndLowersOnlyAtTheOldest(
      int replicas,
      int minInSync,
      boolean mayChange,
      boolean isOldest,
      ReplicaChange.Verdict verdict) {
    assertThat(new ReplicaChange(3, 2, replicas, minInSync).judge(() -> mayChange, () -> isOldest))
        .isEqualTo(verdict);
  }
}
