package io.sandrift.load.pressure;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.pressure.Pressure.Part;
import io.sandrift.load.sample.Bottleneck;
import io.sandrift.load.sample.Impairment;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.sample.Samples;
import io.sandrift.load.sample.Waits;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S1")
class ImpairmentDetectorTest {

  private static final PressureFormula FORMULA = PressureFormula.DEFAULT;
  private static final Waits FULL_LINK = new Waits(100, 0, 0, 0, 0, 16, 0, null, 0, 0);
  private static final Waits SLOW_DISK = new Waits(0, 0, 80, 0, 0, 0, 0, null, 0, 0);
  private static final Waits STARVED = new Waits(0, 0, 0, 80, 0, 0, 0, null, 0, 0);
  private static final Waits FAILING = new Waits(0, 0, 0, 0, 0.3, 0, 0, null, 0, 0);

  private ImpairmentDetector impairments = new ImpairmentDetector(FORMULA, 0);
  private Instant now = Samples.NOON;
  private List<Sample> others = List.of(sample(160, Waits.NONE));

  @Test
  void aLinkThatIsFullAtAQuarterOfTheOthersThroughputIsImpaired() {
    assertThat(pass(ImpairmentDetector.WINDOWS, 40, FULL_LINK))
        .isEqualTo(new Impairment(Bottleneck.LINK, 20, 0.25));
  }

  @Test
  void aLinkThatIsFullAtTheOthersThroughputIsOnlyBusy() {
    assertThat(pass(60, 160, FULL_LINK)).isNull();
  }

  @Test
  void aLoneServerComparesItsLinkWithTheConfiguredSpeed() {
    others = List.of();
    assertThat(pass(60, 40, FULL_LINK)).isNull();
    impairments = new ImpairmentDetector(FORMULA, 160 * 65_536);
    assertThat(pass(60, 40, FULL_LINK)).isNotNull();
  }

  @Test
  void aFewBadWindowsAreNoImpairment() {
    assertThat(pass(ImpairmentDetector.WINDOWS - 1, 40, FULL_LINK)).isNull();
  }

  @Test
  void waitsThatAllServersHaveAreNoImpairment() {
    others = List.of(sample(160, STARVED));
    assertThat(pass(60, 100, STARVED)).isNull();
  }

  @Test
  void aServerThatWaitsBecauseItDoesMoreThanTheOthersIsNotImpaired() {
    assertThat(pass(60, 800, STARVED)).isNull();
  }

  @Test
  void anImpairedServerKeepsItsPressureAfterItsClientsHaveLeft() {
    pass(10, 40, FULL_LINK);
    pass(1, 0, new Waits(10, 0, 0, 0, 0, 0, 0, null, 0, 0));
    Impairment kept = pass(600, 0, Waits.NONE);
    Pressure pressure = FORMULA.of(sample(0, Waits.NONE.with(kept, 0)));
    assertThat(pressure.value()).isEqualTo(20);
    assertThat(pressure.largest()).isEqualTo(Part.LINK);
  }

  @Test
  void anImpairmentEndsWhenTheServerDoesMoreThanItCould() {
    pass(10, 40, FULL_LINK);
    assertThat(pass(10, 35, Waits.NONE)).isNotNull();
    assertThat(pass(ImpairmentDetector.WINDOWS, 150, Waits.NONE)).isNull();
  }

  @Test
  void anImpairmentThatReturnsIsRememberedLonger() {
    long first = ImpairmentDetector.FIRST_PROCESSOR_MEMORY.toSeconds();
    pass(10, 100, STARVED);
    assertThat(pass(first + 1, 0, Waits.NONE)).isNull();
    pass(10, 100, STARVED);
    assertThat(pass(ImpairmentDetector.MEMORY.toSeconds() - 1, 0, Waits.NONE)).isNotNull();
    assertThat(pass(2, 0, Waits.NONE)).isNull();
  }

  @Test
  void theSameWorkWithoutWaitsEndsAnImpairmentButNotItsRelapse() {
    pass(10, 100, STARVED);
    assertThat(pass(10, 100, Waits.NONE)).isNull();
    pass(10, 100, STARVED);
    assertThat(pass(10, 100, Waits.NONE)).isNotNull();
  }

  @Test
  void aWaitForProcessorsThatAllServersShareIsNoPressure() {
    TypicalServer typical = TypicalServer.of(List.of(sample(160, STARVED)), FORMULA);
    assertThat(FORMULA.of(impairments.evaluate(sample(160, STARVED), typical)).value()).isZero();
  }

  @Test
  void aServerIsNotFoundWorseThanServersThatMeasureNoWaits() {
    TypicalServer older = TypicalServer.of(List.of(sample(160, null)), FORMULA);
    for (int window = 0; window < 10; window++) {
      impairments.evaluate(sample(100, STARVED), older);
    }
    assertThat(impairments.current()).isNull();
  }

  @Test
  void aSlowLinkToTheHostsIsNoReasonToMovePartitions() {
    assertThat(FORMULA.of(sample(40, FULL_LINK)).ofPartitions()).isLessThan(1);
    assertThat(FORMULA.of(sample(40, SLOW_DISK)).ofPartitions()).isEqualTo(8);
  }

  @Test
  void waitsForADiskAreNoImpairment() {
    assertThat(pass(60, 100, SLOW_DISK)).isNull();
  }

  @Test
  void aServerThatFailsIsImpairedHoweverFastItAnswers() {
    assertThat(pass(10, 9000, FAILING)).isEqualTo(new Impairment(Bottleneck.ERRORS, 30, 0));
    assertThat(pass(1, 100, Waits.NONE)).as("the window in which its clients leave").isNotNull();
    assertThat(pass(ImpairmentDetector.WINDOWS, 100, Waits.NONE)).isNull();
  }

  @Test
  void commandsThatWaitForTheirHostAreNoPressure() {
    Sample deep = Samples.of("a", 1, now, 64, 32, 900_000, 200);
    assertThat(FORMULA.of(deep.with(new Waits(0, 0, 0, 0, 0, 0, 63, null, 0, 0))).value())
        .isLessThan(0.05);
  }

  @Test
  void aNewServerAssumesTheLowerKneeOfTheOthers() {
    assertThat(KneeEstimate.INITIAL.assuming(8).knee()).isEqualTo(8);
    KneeEstimate learned = KneeEstimate.INITIAL;
    for (int window = 0; window < 100; window++) {
      learned = learned.after(16, 1000, 100, 200, 0);
    }
    assertThat(learned.assuming(8).knee()).isEqualTo(learned.knee());
  }

  private Impairment pass(long windows, double reads, Waits waits) {
    for (int window = 0; window < windows; window++) {
      now = now.plusSeconds(1);
      impairments.evaluate(sample(reads, waits), TypicalServer.of(others, FORMULA));
    }
    return impairments.current();
  }

  private Sample sample(double reads, Waits waits) {
    return new Sample(
        new ServerId("a"),
        1,
        now,
        Duration.ofSeconds(1),
        4,
        0,
        32,
        reads,
        0,
        65_536 * reads,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        0,
        List.of(),
        List.of(),
        0,
        waits,
        null);
  }
}
