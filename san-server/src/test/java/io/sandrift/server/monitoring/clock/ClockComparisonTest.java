package io.sandrift.server.monitoring.clock;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.json.Json;
import io.sandrift.server.monitoring.clock.ClockComparison.Answer;
import io.sandrift.server.monitoring.clock.ClockComparison.Saved;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The clock of server "a" is {@code error} ahead of the true time. */
class ClockComparisonTest {

  private static final Duration MONTH = Duration.ofDays(30);
  private static final Duration RIGHT = Duration.ZERO;

  private Instant truth = Instant.parse("2026-05-01T00:00:00Z");
  private Duration error = RIGHT;
  private long uptime = 5_000_000;
  private ClockComparison clock = started("first boot");

  @Test
  void aLoneSteadyClockIsTrusted() {
    hear();
    pass(Duration.ofDays(3));

    assertTrusted();
  }

  @Test
  void nothingHasExpiredUntilAnotherServerHasAnswered() {
    clock.compare(2, Map.of(), uptime);

    assertThat(clock.earliest()).isEqualTo(Instant.EPOCH);
    assertThat(clock.doubt()).isPresent();
    assertThat(clock.trouble()).isEmpty();
  }

  @Test
  void aNewServerThatIsAheadGoesByTheOthers() {
    error = MONTH;
    clock = started("first boot");

    hear(RIGHT, RIGHT);

    assertThat(clock.earliest()).isEqualTo(truth);
    assertThat(clock.doubt())
        .contains("the clock of server a is 30 days ahead of that of server b");
  }

  @Test
  void aServerThatIsBehindBeginsPeriodsByTheOthers() {
    error = MONTH.negated();
    clock = started("first boot");

    hear(RIGHT);

    assertThat(clock.latest()).isEqualTo(truth);
  }

  @Test
  void oneWrongClockOfThreeHoldsNothingUp() {
    hear(RIGHT, MONTH.negated());

    assertTrusted();
  }

  @Test
  void twoServersGoByTheEarlierClock() {
    hear(MONTH.negated());

    assertThat(clock.earliest()).isEqualTo(truth.minus(MONTH));
    assertThat(clock.doubt()).isPresent();
  }

  @Test
  void aContradictionOutlastsTheOtherServerAndARestart() throws IOException {
    error = MONTH;
    clock = started("first boot");
    hear(RIGHT);

    restart("first boot", Duration.ofMinutes(5));

    assertThat(clock.earliest()).isEqualTo(truth);
  }

  @Test
  void theClockFromBeforeAJumpRunsOn() {
    hear();
    error = MONTH;
    assertThat(clock.doubt().orElseThrow()).contains("has jumped: it is 30 days ahead");

    pass(Duration.ofHours(23));

    assertThat(clock.earliest()).isEqualTo(truth);
    assertThat(clock.doubt()).isPresent();
  }

  @Test
  void aJumpIsAcceptedAfterADay() {
    error = MONTH;
    hear();

    pass(Duration.ofHours(25));

    assertTrusted();
  }

  @Test
  void aJumpBackShortensNoPeriod() {
    error = MONTH.negated();

    assertThat(clock.latest()).isEqualTo(truth);
  }

  @Test
  void aClockThatIsSetRightAgainIsTrustedAtOnce() {
    for (int days = 40; days >= 0; days--) {
      error = Duration.ofDays(days);
      hear();
    }

    assertTrusted();
  }

  @Test
  void clocksThatJumpTogetherDoNotConfirmEachOther() {
    error = MONTH;
    Answer jumped = clock.answer();

    clock.compare(2, Map.of("b", jumped, "c", jumped), uptime);

    assertThat(clock.earliest()).isEqualTo(truth);
  }

  @Test
  void steadyClocksConfirmACorrection() {
    error = MONTH.negated();
    clock = started("first boot");
    hear(RIGHT);

    error = RIGHT;
    hear(RIGHT);

    assertTrusted();
  }

  @Test
  void aJumpWhileTheServerWasStoppedIsNoticed() throws IOException {
    Saved saved = clock.saved();
    error = Duration.ofDays(2);

    resume(saved, "first boot", Duration.ofMinutes(5));
    restart("first boot", Duration.ofMinutes(5));

    assertThat(clock.earliest()).isEqualTo(truth);
    assertThat(clock.doubt()).isPresent();
  }

  @Test
  void aLongStopWithoutABootIsNoJump() throws IOException {
    restart("first boot", MONTH);

    assertTrusted();
  }

  @Test
  void aShortTimeOffRaisesNoAlertAndIsNotCountedYet() throws IOException {
    Instant off = truth;

    restart("second boot", Duration.ofHours(20));

    assertThat(clock.doubt()).isEmpty();
    assertThat(clock.earliest()).isEqualTo(off);
  }

  @Test
  void daysAcrossABootAreDoubted() throws IOException {
    restart("second boot", MONTH);

    assertThat(clock.doubt().orElseThrow()).endsWith("unless the machine was off for that long");
  }

  private void assertTrusted() {
    assertThat(clock.doubt()).isEmpty();
    assertThat(clock.earliest()).isEqualTo(clock.latest()).isEqualTo(truth.plus(error));
  }

  private ClockComparison started(String boot) {
    return new ClockComparison("a", boot, () -> truth.plus(error), () -> uptime, Duration.ZERO);
  }

  private void restart(String boot, Duration stop) throws IOException {
    resume(clock.saved(), boot, stop);
  }

  private void resume(Saved saved, String boot, Duration stop) throws IOException {
    pass(stop);
    clock = started(boot);
    clock.resume(Json.read(Json.bytes(saved), Saved.class));
    hear();
  }

  private void pass(Duration time) {
    truth = truth.plus(time);
    uptime += time.toMillis();
  }

  /** Hears servers b, c and so on, whose clocks are steady and have these errors. */
  private void hear(Duration... errors) {
    Map<String, Answer> answers = new HashMap<>();
    for (Duration its : errors) {
      answers.put(
          Character.toString('b' + answers.size()),
          new Answer(truth.plus(its).toEpochMilli(), true));
    }
    clock.compare(errors.length, answers, uptime);
  }
}
