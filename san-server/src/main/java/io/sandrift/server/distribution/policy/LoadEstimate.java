package io.sandrift.server.distribution.policy;

import io.sandrift.load.link.Link;
import io.sandrift.load.pressure.ImpairmentDetector;
import io.sandrift.load.pressure.Pressure.Part;
import io.sandrift.load.pressure.PressureFormula;
import io.sandrift.load.sample.Bottleneck;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.sample.SessionLoad;
import io.sandrift.load.view.ServerLoad;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The adaptive policy's estimate of one server's load: its smoothed pressure (normalised load), how
 * much its samples vary, whether it is hot or cold (well above or below the mean), how much each
 * session contributes, and whether the last session moves away from it helped. The thresholds in
 * the diagram are those of {@link AdaptiveRules}.
 *
 * <pre>
 *            above enter, N windows in a row               below leave
 *   NORMAL ───────────────────────────────▶ HOT ─────────────────────────▶ NORMAL
 *     │  ▲                                   └── moves didn't help ──▶ NORMAL, held
 *     │  └──────── above (1 - idle / 2) ──── COLD
 *     └── below (1 - idle), N in a row ──────▶
 * </pre>
 */
final class LoadEstimate {

  /** The server's pressure relative to the mean. */
  enum Temperature {
    NORMAL,
    HOT,
    COLD
  }

  /** The assumed relative noise of samples, before any has been measured. */
  private static final double FIRST_NOISE = 0.1;

  /** The ratio of a normal distribution's standard deviation to its mean absolute deviation. */
  private static final double DEVIATION_OF_SPREAD = 1.25;

  /** Moves are evaluated together, this long after the first. */
  private static final Duration TRIAL = Duration.ofSeconds(8);

  /** Samples needed after the moves to evaluate them. */
  private static final int TRIAL_SAMPLES = 3;

  /** Moves count as helpful if they bring at least this share of the expected drop in pressure. */
  private static final double MIN_HELPFUL_SHARE = 0.25;

  /** A trial of fewer moves is within the noise. */
  private static final int TRIAL_MOVES = 3;

  private static final int MAX_HOLD_FACTOR = 16;

  /** Keeps ratios finite. */
  private static final double EPSILON = 1e-6;

  /** How long a server is skipped when none of its sessions is worth moving. */
  private static final Duration REST = Duration.ofSeconds(5);

  private static final class Trial {
    private final Instant began;
    private final double before;
    private final double noise;
    private double expected;
    private int moves;
    private final List<Double> after = new ArrayList<>();

    Trial(Instant began, double before, double noise) {
      this.began = began;
      this.before = before;
      this.noise = noise;
    }
  }

  private final AdaptiveRules rules;
  private ServerLoad load;
  private SampleWindow measured;
  private double smoothedPressure;
  private double spread;

  /** The averages of the samples themselves, without the moves in progress. */
  private double pressure;

  private double outstanding;
  private boolean isStuck;
  private final Instant knownSince;
  private final Instant availableSince;
  private Temperature temperature = Temperature.NORMAL;
  private int above;
  private int below;
  private int fullWindows;
  private Instant fullAt = Instant.EPOCH;
  private int sessions;
  private Instant steadySince;
  private Map<String, Double> weights = Map.of();
  private @Nullable Trial trial;
  private Instant heldUntil = Instant.EPOCH;
  private Instant restsUntil = Instant.EPOCH;
  private int holds = 1;

  /**
   * @param first a load that has a sample
   * @param pendingPressure the pressure that unfinished moves will add; negative for load that
   *     leaves
   */
  LoadEstimate(AdaptiveRules rules, ServerLoad first, double pendingPressure, Instant now) {
    this.availableSince = now;
    this.steadySince = now;
    this.rules = rules;
    this.load = first;
    this.measured = SampleWindow.of(first);
    this.knownSince = measured.from();
    this.smoothedPressure = Math.max(0, first.pressure().value() + pendingPressure);
    this.spread = FIRST_NOISE * smoothedPressure;
    updateWeights(1);
  }

  /** Takes a later view of the server; a sample that is already known changes nothing. */
  void observe(ServerLoad next, double pendingPressure, double mean) {
    SampleWindow when = SampleWindow.of(next);
    boolean fresh = !sameSample(next);
    load = next;
    if (!fresh) {
      return;
    }
    double seconds = Math.max(0.05, Duration.between(measured.to(), when.to()).toMillis() / 1000.0);
    measured = when;
    double value = next.pressure().value() + pendingPressure;
    // Start with the plain mean of all samples, so that the first sample isn't
    // overweighted.
    double first = seconds * 1000 / Math.max(1, Duration.between(knownSince, when.to()).toMillis());
    double share = Math.min(1, Math.max(first, share(seconds, 1)));
    double difference = value - smoothedPressure;
    smoothedPressure = Math.max(0, smoothedPressure + share * difference);
    spread += Math.min(1, Math.max(first, share(seconds, 2))) * (Math.abs(difference) - spread);
    updateWeights(share);
    Trial running = trial;
    if (running != null && mean > 0 && !when.from().isBefore(running.began.plus(TRIAL))) {
      running.after.add(value / mean);
    }
  }

  private boolean sameSample(ServerLoad next) {
    Sample before = load.sample();
    Sample now = next.sample();
    return before != null
        && now != null
        && before.sequence() == now.sequence()
        && before.takenAt().equals(now.takenAt());
  }

  /** The weight of a sample in the average, given the time since the previous sample. */
  private double share(double seconds, double times) {
    return 1 - Math.exp(-seconds * 1000 / (times * rules.smoothing().toMillis()));
  }

  private void updateWeights(double share) {
    Sample sample = load.sample();
    if (sample == null) {
      return;
    }
    pressure += share * (load.pressure().value() - pressure);
    outstanding += share * (sample.outstanding() - outstanding);
    Bottleneck cause = load.pressure().largest().bottleneck();
    if (cause != null
        && PressureFormula.DEFAULT.measured(sample, cause) < load.pressure().value() / 2) {
      // The pressure is that of a remembered impairment, and no move lowers it.
      weights = Map.of();
      return;
    }
    Map<String, Double> next = new HashMap<>();
    for (SessionLoad session : sample.clients()) {
      double now = contribution(session, sample);
      Double before = weights.get(session.session());
      next.put(session.session(), before == null ? now : before + share * (now - before));
    }
    weights = next;
  }

  /** A session's contribution to the server's pressure. */
  private double contribution(SessionLoad session, Sample sample) {
    Part part = load.pressure().largest();
    double own;
    double all;
    if (part.bottleneck() != null) {
      own = session.outstanding();
      all = sample.outstanding();
    } else if (part == Part.NETWORK || part == Part.STORAGE) {
      own = session.bytesPerSecond();
      all = sample.bytesPerSecond();
    } else {
      own = session.queue();
      all = sample.inFlight();
    }
    return all <= 0 ? 0 : load.pressure().value() * Math.min(1, own / all);
  }

  /** Updates the server's temperature, once in each window. */
  void updateTemperature(double mean, boolean mayBegin, Instant now) {
    double deviation = deviation();
    double hotAbove =
        Math.max(mean * rules.enter(), mean * rules.leave() + rules.noise() * deviation);
    double coldBelow =
        Math.min(
            mean * (1 - rules.idle()), mean * (1 - rules.idle() / 2) - rules.noise() * deviation);
    boolean known = !now.isBefore(knownSince.plus(rules.smoothing()));
    above = known && smoothedPressure > hotAbove ? above + 1 : 0;
    below = known && smoothedPressure < coldBelow ? below + 1 : 0;
    fullWindows = sample().hasFullLink() ? fullWindows + 1 : 0;
    fullAt = fullWindows > 0 ? now : fullAt;
    if (sessions != load.sessions() || !isLimitedByLink()) {
      steadySince = now;
    }
    sessions = load.sessions();
    isStuck &= smoothedPressure > mean && hasWaits();
    switch (temperature) {
      case NORMAL -> {
        if (mayBegin && above >= rules.windows() && !isHeld(now)) {
          temperature = Temperature.HOT;
        } else if (mayBegin && below >= rules.windows()) {
          temperature = Temperature.COLD;
        }
      }
      case HOT -> {
        if (smoothedPressure <= mean * rules.leave() || isHeld(now)) {
          temperature = Temperature.NORMAL;
          above = 0;
        }
      }
      case COLD -> {
        if (smoothedPressure >= mean * (1 - rules.idle() / 2)) {
          temperature = Temperature.NORMAL;
          below = 0;
        }
      }
    }
  }

  /**
   * Checks whether the last moves from this server helped, once enough samples exist. If not, the
   * server is left alone.
   */
  void evaluateTrial(Instant now) {
    Trial running = trial;
    if (running == null) {
      return;
    }
    if (running.after.size() >= TRIAL_SAMPLES) {
      trial = null;
      double after = running.after.stream().mapToDouble(Double::doubleValue).average().orElse(0);
      // Sessions leave an impaired server for their own sake, even if its pressure stays.
      if (running.moves < TRIAL_MOVES || running.expected < running.noise || isImpaired()) {
        return;
      }
      if (running.before - after < MIN_HELPFUL_SHARE * running.expected) {
        hold(now);
        holds = Math.min(MAX_HOLD_FACTOR, holds * 2);
      } else {
        holds = 1;
      }
    } else if (now.isAfter(running.began.plus(TRIAL.multipliedBy(10)))) {
      trial = null;
    }
  }

  private void hold(Instant now) {
    isStuck = hasWaits();
    heldUntil = now.plus(rules.hold().multipliedBy(holds));
  }

  /** Skips the server for some windows, because no move from it is worth its cost now. */
  void rest(Instant now) {
    restsUntil = now.plus(REST);
    isStuck = hasWaits();
  }

  boolean isResting(Instant now) {
    return now.isBefore(restsUntil);
  }

  boolean isHeld(Instant now) {
    return now.isBefore(heldUntil);
  }

  /**
   * Whether the server is still above the threshold for leaving HOT, counting the moves decided in
   * this window.
   */
  boolean isStillHot(double mean) {
    return smoothedPressure > mean * rules.leave();
  }

  /** Records that a session is leaving this server. */
  void recordDeparture(double pressure, double mean, Instant now) {
    Trial running = trial;
    if (running == null) {
      running = new Trial(now, smoothedPressure / mean, deviation() / mean);
      trial = running;
    }
    running.expected += pressure / mean;
    running.moves++;
    isStuck = false;
    smoothedPressure = Math.max(0, smoothedPressure - pressure);
  }

  /** Records that a session is coming to this server. A negative value cancels an earlier call. */
  void recordArrival(double pressure) {
    smoothedPressure = Math.max(0, smoothedPressure + pressure);
  }

  /** Whether the largest part of the server's pressure is a wait, which has no upper limit. */
  boolean hasWaits() {
    return load.pressure().largest().bottleneck() != null;
  }

  /** Whether its bottleneck is the link that also carries the traffic between the servers. */
  boolean isLimitedByLink() {
    Link link = load.link();
    return link != null
        && !isImpaired()
        && (link.isFull()
            || (load.pressure().largest() == Part.NETWORK && link.share() >= sample().network()));
  }

  /**
   * Whether its smoothed pressure may still come from waits for a full link. Those are many times
   * the usual pressures, so they take several smoothing times to fade.
   */
  boolean hadAFullLink(Instant now) {
    return now.isBefore(fullAt.plus(rules.smoothing().multipliedBy(4)));
  }

  /** Whether its link has limited equally many sessions since that time. */
  boolean isSteadySince(Instant time) {
    return steadySince.isBefore(time);
  }

  /** Whether that link has been full for some windows, or much busier than the other servers. */
  boolean needsLinkRelieved() {
    return isLimitedByLink() && (fullWindows >= rules.windows() || temperature == Temperature.HOT);
  }

  /**
   * Whether the server may still be finding out that it is impaired. It needs two sessions for
   * that, and would otherwise look healthy once they have left.
   */
  boolean isDiagnosingImpairment() {
    return hasWaits() && !isImpaired() && above < rules.windows() + ImpairmentDetector.WINDOWS;
  }

  boolean isImpaired() {
    return load.impairment() != null;
  }

  /** Whether the server's clients wait, and moves can't change that. */
  boolean isStuck() {
    return isStuck;
  }

  /** The average number of commands that the server's hosts wait for. */
  double outstanding() {
    return outstanding;
  }

  /** The pressure that one outstanding command causes here; above 0. */
  double pressurePerCommand() {
    return Math.max(EPSILON, pressure) / Math.max(EPSILON, outstanding);
  }

  /** Since when the policy could send sessions to the server without a break. */
  Instant availableSince() {
    return availableSince;
  }

  ServerLoad load() {
    return load;
  }

  Sample sample() {
    return Objects.requireNonNull(load.sample());
  }

  double smoothedPressure() {
    return smoothedPressure;
  }

  /**
   * The standard deviation of the server's samples, estimated from their mean absolute deviation.
   * That forgets a sudden change sooner than squares would.
   */
  double deviation() {
    return DEVIATION_OF_SPREAD * spread;
  }

  Temperature temperature() {
    return temperature;
  }

  /** The weight of a session on this server; 0 if the session wasn't in the last sample. */
  double weight(String session) {
    return weights.getOrDefault(session, 0.0);
  }
}
