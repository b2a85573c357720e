package io.sandrift.server.hosting.isolation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("D7")
class PauseRuleTest {
  private static final long SECOND = 1_000_000_000;

  private final PauseRule rule = new PauseRule(Duration.ofMinutes(10));
  private long now;
  private long paused;
  private boolean isStarved;

  @Test
  void onePauseKeepsNoCopyOut() {
    assertThat(runAndPause(8)).isFalse();
  }

  @Test
  void aSecondPauseKeepsTheCopiesOutUntilTheServerIsStable() {
    runAndPause(8);

    assertThat(runAndPause(8)).isTrue();
    assertThat(run(29)).isTrue();
    assertThat(run(2)).isFalse();
  }

  @Test
  void noCopyStaysOutWhileAnotherServerPausesToo() {
    runAndPause(8);
    rule.anotherIsUnstable(now);

    assertThat(runAndPause(8)).isFalse();
    runAndPause(8);
    runAndPause(8);
    assertThat(runAndPause(8)).isTrue();
  }

  @Test
  void rarePausesKeepNoCopyOut() {
    runAndPause(8);

    assertThat(runAndPause(40)).isFalse();
  }

  @Test
  void pausesFromALackOfProcessorTimeKeepNoCopyOut() {
    isStarved = true;
    runAndPause(8);

    assertThat(runAndPause(8)).isFalse();
  }

  @Test
  void copiesThatWereNotRebuiltElsewhereGetTimeToCatchUp() {
    runAndPause(8);

    assertThat(IntStream.range(0, 72).mapToObj(i -> runAndPause(8))).containsOnly(true);
    assertThat(IntStream.range(0, 12).mapToObj(i -> runAndPause(8))).containsOnly(false);
    assertThat(runAndPause(8)).isTrue();
  }

  private boolean runAndPause(int seconds) {
    run(seconds);
    paused += 2 * SECOND;
    return run(2);
  }

  private boolean run(int seconds) {
    now += seconds * SECOND;
    return rule.staysOut(now, paused, isStarved);
  }
}
