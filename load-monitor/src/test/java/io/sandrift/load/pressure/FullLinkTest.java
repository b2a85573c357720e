package io.sandrift.load.pressure;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.link.Link;
import io.sandrift.load.link.Traffic;
import io.sandrift.load.pressure.Pressure.Part;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.sample.Samples;
import io.sandrift.load.sample.Waits;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A full link is load, and a slow link is a fault. */
@Tag("S10")
class FullLinkTest {
  private static final PressureFormula FORMULA = PressureFormula.DEFAULT;
  private static final Waits FOR_PEERS = new Waits(0, 80, 0, 0, 0, 0, 0, null, 0, 0);
  private static final Waits FOR_BOTH = new Waits(100, 80, 0, 0, 0, 0, 0, null, 0, 0);

  @Test
  void theWaitsForAFullLinkCountAsNetwork() {
    Pressure pressure = FORMULA.of(judged(sample(set(95, 100), FOR_BOTH), set(0, 100)));

    assertThat(pressure.largest()).isEqualTo(Part.NETWORK);
    assertThat(pressure.value()).isEqualTo(20);
  }

  @Test
  void aLinkThatCarriesItsSetSpeedIsNotImpairedBesideFasterOnes() {
    Sample own = judged(sample(set(19, 20), FOR_BOTH), set(90, 100));

    assertThat(own.hasFullLink()).isTrue();
    assertThat(own.knownWaits().impairment()).isNull();
  }

  @Test
  void aLinkFarUnderItsSetSpeedIsSlowAndNotFull() {
    Sample own = judged(sample(set(25, 100), FOR_BOTH), set(0, 100));

    assertThat(own.hasFullLink()).isFalse();
    assertThat(own.knownWaits().impairment()).isNotNull();
  }

  @Test
  void aLinkOfUnknownSpeedIsFullIfCommandsWaitForIt() {
    Sample own = judged(sample(reported(100, 0), FOR_PEERS), reported(40, 0));

    assertThat(own.hasFullLink()).isTrue();
    assertThat(own.knownWaits().impairment()).isNull();
  }

  @Test
  void aLinkOfUnknownSpeedIsSlowIfTheOthersCarryFarMore() {
    Sample own = judged(sample(reported(25, 0), FOR_BOTH), reported(100, 0));

    assertThat(own.hasFullLink()).isFalse();
    assertThat(own.knownWaits().impairment()).isNotNull();
  }

  @Test
  void aPortThatHasNegotiatedALowSpeedIsSlow() {
    assertThat(judged(sample(reported(10, 10), FOR_BOTH), reported(80, 100)).hasFullLink())
        .isFalse();
  }

  @Test
  void pingsThatWaitForAProcessorMakeNoLinkFull() {
    Waits starved = new Waits(0, 80, 0, 100, 0, 0, 0, null, 0, 0);

    assertThat(judged(sample(reported(100, 0), starved), reported(40, 0)).hasFullLink()).isFalse();
  }

  @Test
  void waitsForTheHostsDoNotFillASeparateLinkToTheServers() {
    Waits forHosts = new Waits(100, 0, 0, 0, 0, 0, 0, null, 0, 0);
    Link separate = new Link(new Traffic(0, 50), 0, false, false, false);

    assertThat(judged(sample(separate, forHosts), separate).hasFullLink()).isFalse();
  }

  /** The sample after some windows, beside a server that serves its hosts without waits. */
  private static Sample judged(Sample own, Link other) {
    Link link = own.link();
    ImpairmentDetector detector =
        new ImpairmentDetector(FORMULA, link.isSpeedSet() ? link.speed() : 0);
    TypicalServer typical = TypicalServer.of(List.of(sample(other, Waits.NONE)), FORMULA);
    for (int window = 0; window < ImpairmentDetector.WINDOWS; window++) {
      detector.evaluate(own, typical);
    }
    return detector.evaluate(own, typical);
  }

  private static Sample sample(Link link, Waits waits) {
    return Samples.reading("a", 100).with(waits).with(link);
  }

  private static Link set(double sent, double speed) {
    return new Link(new Traffic(0, sent), speed, true, true, false);
  }

  private static Link reported(double sent, double speed) {
    return new Link(new Traffic(0, sent), speed, false, true, false);
  }
}
