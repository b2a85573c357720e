package io.sandrift.server.hosting.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("S12")
class FlapRuleTest {
  private final FlapRule rule = new FlapRule();

  @ParameterizedTest
  @CsvSource({
    "true, true, true, true",
    "false, true, true, false",
    "true, false, true, false",
    "true, true, false, false"
  })
  void aFlappingLinkKeepsOutOnlyCopiesThatAreOutAndSpare(
      boolean flaps, boolean isBehind, boolean isSpare, boolean staysOut) {
    assertThat(rule.staysOut(flaps, true, false, () -> isBehind, () -> isSpare))
        .isEqualTo(staysOut);
  }

  @ParameterizedTest
  @CsvSource({"10, 0, true", "10, 2, true", "10, 10, false", "40, 0, false"})
  void copiesStayOutUntilTheMapsAreReadAgain(
      int roundsWithoutZooKeeper, int roundsSince, boolean staysOut) {
    boolean last = false;
    for (int round = 0; round < roundsWithoutZooKeeper + roundsSince; round++) {
      last = rule.staysOut(true, round >= roundsWithoutZooKeeper, false, () -> false, () -> true);
    }

    assertThat(last).isEqualTo(staysOut);
  }

  @Test
  void anElectionKeepsNeitherOfAPairOut() {
    assertThat(rule.staysOut(true, false, true, () -> false, () -> true)).isFalse();
  }

  @Test
  void copiesCatchUpInTheEnd() {
    assertThat(
            LongStream.range(0, 2 * FlapRule.LONGEST_STAY_OUT)
                .filter(round -> rule.staysOut(true, true, false, () -> true, () -> true)))
        .hasSize((int) FlapRule.LONGEST_STAY_OUT);
  }
}
