package io.sandrift.load.pressure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.sandrift.load.Draws;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class KneeEstimateTest {

  /** A simulated server with a number of parallel units, each of which takes 100 µs per command. */
  private record Hardware(int units) {

    double medianMicros(double inFlight) {
      return 100 * Math.max(1, inFlight / units);
    }
  }

  @Test
  void windowsWithFewCommandsAreIgnored() {
    assertThat(KneeEstimate.INITIAL.after(50, 3, 100, 200, 0)).isSameAs(KneeEstimate.INITIAL);
  }

  @Test
  void theKneeIsFoundWhereLatencyClimbs() {
    for (int units : List.of(2, 8, 64)) {
      KneeEstimate learned = KneeEstimate.INITIAL;
      Random random = new Random(units);
      for (int window = 0; window < 1000; window++) {
        learned =
            window(learned, new Hardware(units), Math.pow(2, random.nextDouble() * 10), random);
      }
      // Latency is twice its unloaded value at twice the units.
      assertThat(learned.knee()).as("%d units", units).isBetween(units * 1.2, units * 3.5);
      assertThat(learned.unloadedP99Micros()).isBetween(150.0, 450.0);
    }
  }

  @Test
  void aServerThatWasNeverLoadedKeepsItsFirstKnee() {
    KneeEstimate learned = KneeEstimate.INITIAL;
    Random random = new Random(1);
    for (int window = 0; window < 500; window++) {
      learned = window(learned, new Hardware(4), random.nextDouble(), random);
    }
    assertThat(learned.knee()).isEqualTo(KneeEstimate.INITIAL_KNEE);
  }

  @Test
  void theKneeRisesOnAServerThatIsLargerThanExpected() {
    KneeEstimate learned = KneeEstimate.INITIAL;
    Random random = new Random(2);
    for (int window = 0; window < 500; window++) {
      learned = window(learned, new Hardware(1000), 100 * random.nextDouble(), random);
    }
    assertThat(learned.knee()).isGreaterThan(100);
  }

  @Test
  void hoursOfLoadDoNotRaiseTheUnloadedLatency() {
    KneeEstimate learned = KneeEstimate.INITIAL;
    Random random = new Random(3);
    for (int window = 0; window < 100; window++) {
      learned = window(learned, new Hardware(4), 1, random);
    }
    double before = learned.unloadedP99Micros();
    for (int window = 0; window < 7200; window++) {
      learned = window(learned, new Hardware(4), 64, random);
    }
    assertThat(learned.unloadedP99Micros()).isLessThanOrEqualTo(before * 1.5);
  }

  /** A worked example, in which the median latency doubles between the depths 8 and 16. */
  @Test
  void theExampleOfTheDocumentationIsRight() {
    KneeEstimate learned = KneeEstimate.INITIAL;
    for (int round = 0; round < 400; round++) {
      learned = learned.after(1, 1000, 100, 300, 0);
      learned = learned.after(8, 1000, 160, 500, 0);
      learned = learned.after(16, 1000, 320, 900, 0);
    }
    assertThat(learned.knee()).isCloseTo(9.5, within(0.2));
  }

  @Test
  void slownessBeforeJitCompilationDoesNotCountAgainstTheServer() {
    KneeEstimate learned = KneeEstimate.INITIAL;
    double micros = 2000;
    for (int window = 0; window < 120; window++) {
      learned = learned.after(1 + window % 12, 1000, micros, 3 * micros, 0);
      micros = Math.max(6, 0.95 * micros);
    }
    for (int window = 0; window < 600; window++) {
      learned = learned.after(0.3, 1000, 6, 18, 0);
    }
    assertThat(learned.knee()).isGreaterThanOrEqualTo(0.9 * KneeEstimate.INITIAL_KNEE);
  }

  @Test
  void latencyThatQueueingCannotExplainDoesNotLowerTheKnee() {
    KneeEstimate learned = KneeEstimate.INITIAL;
    for (int window = 0; window < 300; window++) {
      // Hardly ever two commands are in flight, yet every other window is ten times as slow.
      learned = learned.after(1.2, 1000, window % 2 == 0 ? 100 : 1000, 5000, 0);
    }
    assertThat(learned.knee()).isGreaterThanOrEqualTo(KneeEstimate.INITIAL_KNEE);
  }

  @Test
  void aBadMomentLeavesTheKneeNearWhereItWas() {
    Hardware hardware = new Hardware(16);
    Random random = new Random(4);
    KneeEstimate learned = KneeEstimate.INITIAL;
    for (int window = 0; window < 1000; window++) {
      learned = window(learned, hardware, 64 * random.nextDouble(), random);
    }
    double before = learned.knee();
    for (int window = 0; window < 10; window++) {
      learned = learned.after(8, 1000, 50_000, 200_000, 0);
    }
    assertThat(learned.knee()).isBetween(before / 1.15, before * 1.15);
  }

  @Test
  @Tag("I12")
  void equalServersWithDifferentHistoriesLearnSimilarValues() {
    for (int seed = 0; seed < 20; seed++) {
      Random random = new Random(seed);
      KneeEstimate one = slowStart(KneeEstimate.INITIAL, 1 + random.nextInt(10), random);
      KneeEstimate other = slowStart(KneeEstimate.INITIAL, 100 + random.nextInt(200), random);
      for (int window = 0; window < 1200; window++) {
        double inFlight = 40 * random.nextDouble();
        one = window(one, new Hardware(8), inFlight, random);
        other = window(other, new Hardware(8), inFlight, random);
      }
      assertThat(other.knee() / one.knee()).as("seed %d", seed).isBetween(1 / 1.15, 1.15);
    }
  }

  /** Feeds the windows of a server that starts a hundred times slower than its final speed. */
  private static KneeEstimate slowStart(KneeEstimate learned, int windows, Random random) {
    KneeEstimate next = learned;
    for (int window = 0; window < windows; window++) {
      double inFlight = 40 * random.nextDouble();
      double micros =
          new Hardware(8).medianMicros(inFlight) * Math.pow(100, 1 - (double) window / windows);
      next = next.after(inFlight, 1000, micros, 4 * micros, 0);
    }
    return next;
  }

  @Test
  void fewWindowsNeverMoveTheKnee() {
    Draws.each(
        1000,
        draw -> {
          int windows = draw.anInt(1, 29);
          double depth = draw.aDouble(0, 10_000);
          double p50 = draw.aDouble(1, 1_000_000);
          long seed = draw.seed();
          Random random = new Random(seed);
          KneeEstimate learned = KneeEstimate.INITIAL;
          for (int i = 0; i < windows; i++) {
            double micros = p50 * (0.1 + random.nextDouble());
            learned = learned.after(depth * random.nextDouble(), 100, micros, 3 * micros, 0);
          }
          assertThat(learned.knee()).isCloseTo(KneeEstimate.INITIAL_KNEE, within(1e-6));
        });
  }

  @Test
  void windowsWithBusyNeighboursAreIgnored() {
    Draws.each(
        1000,
        draw -> {
          int windows = draw.anInt(1, 300);
          double depth = draw.aDouble(0, 1_000);
          double othersCpu = draw.aDouble(0.51, 1);
          KneeEstimate learned = KneeEstimate.INITIAL;
          for (int i = 0; i < windows; i++) {
            learned = learned.after(depth, 100, 100 + 100 * i, 1000 + 100 * i, othersCpu);
          }
          assertThat(learned).isSameAs(KneeEstimate.INITIAL);
        });
  }

  @Test
  void aUniformlyFasterServerHasTheSameKnee() {
    Draws.each(
        100,
        draw -> {
          double times = draw.aDouble(0.01, 100);
          long seed = draw.seed();
          Random random = new Random(seed);
          KneeEstimate one = KneeEstimate.INITIAL;
          KneeEstimate other = KneeEstimate.INITIAL;
          for (int i = 0; i < 300; i++) {
            double inFlight = 100 * random.nextDouble();
            double micros = new Hardware(8).medianMicros(inFlight);
            one = one.after(inFlight, 1000, micros, 3 * micros, 0);
            other = other.after(inFlight, 1000, micros * times, 3 * micros * times, 0);
          }
          assertThat(other.knee()).isCloseTo(one.knee(), withinPercentage(0.1));
        });
  }

  @Test
  void learnedKneeAndLatencyStayInBounds() {
    Draws.each(
        1000,
        draw -> {
          int windows = draw.anInt(1, 60);
          double depth = draw.aDouble(0, 10_000);
          double p50 = draw.aDouble(1, 1_000_000);
          long seed = draw.seed();
          KneeEstimate learned = KneeEstimate.INITIAL;
          Random random = new Random(seed);
          for (int i = 0; i < windows; i++) {
            double scale = 0.1 + random.nextDouble();
            learned =
                learned.after(depth * random.nextDouble(), 100, p50 * scale, p50 * scale * 3, 0);
            assertThat(learned.knee()).isBetween(2.0, 8192.0);
            assertThat(learned.unloadedP99Micros()).isBetween(p50 * 0.29, p50 * 3.4);
          }
        });
  }

  private static KneeEstimate window(
      KneeEstimate learned, Hardware hardware, double inFlight, Random random) {
    double p50 = hardware.medianMicros(inFlight) * (0.9 + 0.2 * random.nextDouble());
    double p99 = p50 * (2 + 2 * random.nextDouble());
    return learned.after(inFlight, 1000, p50, p99, 0);
  }
}
