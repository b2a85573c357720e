package io.sandrift.server.net.path;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("S12")
class PathQualityTest {

  private final PathQuality path = new PathQuality();

  /** In each round both pings pass (+), only the small one does (s), or neither (-). */
  @ParameterizedTest
  @CsvSource({
    "+--,",
    "+---, DOWN",
    "+---+,",
    "+ssssss, LARGE_FRAMES",
    "ssssssss,",
    "+---+---+,",
    "+---+---+---+, FLAPPING",
    "---+---+---+,",
    "+-+s+-+s+-+,",
    "+-+s+-+s+-+s+, LOSSY"
  })
  void theAnswersShowTheFault(String rounds, PathFault fault) {
    note(rounds);

    assertThat(path.fault()).isEqualTo(fault);
  }

  @ParameterizedTest
  @ValueSource(strings = {"+---", "+-"})
  void aFaultThatComesAndGoesEndsOnlyAfterACalmMinute(String trouble) {
    note(trouble.repeat(6) + "+".repeat(PathQuality.RECOVERY_ROUNDS - 10));
    assertThat(path.fault()).isNotNull();

    note("+".repeat(20));
    assertThat(path.isHealthy()).isTrue();
  }

  @Test
  void rareOutagesDoNotAddUp() {
    note(("+".repeat(PathQuality.RECOVERY_ROUNDS) + "---+").repeat(5));

    assertThat(path.fault()).isNull();
  }

  @Test
  void largePingsThatNeverPassedAreAFaultIfTheyPassElsewhere() {
    note("ssss");
    path.compare(true);
    note("ssssss");

    assertThat(path.fault()).isEqualTo(PathFault.LARGE_FRAMES);
  }

  @Test
  void aHostThatHasLoweredItsMtuIsSoundAgain() {
    note("+" + "s".repeat(PathQuality.RECOVERY_ROUNDS));
    path.compare(false);
    note("ssssssss");

    assertThat(path.isHealthy()).isTrue();
  }

  private void note(String rounds) {
    rounds.chars().forEach(each -> path.note(new PathQuality.Answers(each != '-', each == '+')));
  }
}
