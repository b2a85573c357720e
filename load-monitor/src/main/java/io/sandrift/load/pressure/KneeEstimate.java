package io.sandrift.load.pressure;

import java.util.Arrays;

/**
 * Learns how many commands a server can have in flight before they begin to queue. A graph of
 * latency over queue depth is flat at first and then bends upwards; the depth at that bend is the
 * <em>knee</em>. The balancer divides a server's queue depth by its knee, so that a small and a
 * large server can be compared. Immutable: {@link #after} returns the next estimate.
 *
 * <p>The input is one <em>window</em> of measurements at a time: the mean queue depth and the
 * latencies of one sample. Two things are learned from the windows:
 *
 * <ol>
 *   <li>The <em>unloaded latency</em>, which commands have when nothing queues. It falls fast, but
 *       rises slowly and only under light load, so that load is never mistaken for slow hardware.
 *   <li>For the depths 1, 2, 4 and so on, the <em>climb</em>: the median latency divided by the
 *       unloaded one. The knee is the depth at which the climb passes two. With a climb of 1.5 at
 *       depth 16, and of 2.5 at depth 32, it is about 23.
 * </ol>
 *
 * <p>If the climb has never passed two, the knee rises to twice the greatest depth that was seen.
 * It never falls for lack of load.
 *
 * <p>One bad minute must not make two equal servers differ. So a depth counts only after enough
 * windows, older windows weigh less, and the knee moves slowly. Windows in which other processes
 * keep the processors busy are ignored. Each climb uses the unloaded latency of its own time, so
 * that the slow start before JIT compilation doesn't count against the server.
 */
public final class KneeEstimate {

  /** Initial estimate, before any measurement. */
  public static final double INITIAL_KNEE = 32;

  /** The lowest knee: latency can't double from queueing with fewer than two commands in flight. */
  static final double MIN_KNEE = 2;

  /** Windows with fewer commands are ignored. */
  static final long MIN_OPERATIONS = 20;

  /** Minimum number of windows for a depth to count; older windows weigh less. */
  static final double MIN_WINDOWS = 30;

  /** Depths of 2^0 to 2^12. */
  private static final int DEPTHS = 13;

  /** Ratio to its unloaded value at which the median counts as having climbed. */
  private static final double CLIMB = 2;

  private static final double FALL_RATE = 0.2;
  private static final double RISE_RATE = 0.01;
  private static final double KNEE_STEP = 0.02;

  /** Decay factor: a window's weight halves after 400 later windows. */
  private static final double DECAY = Math.pow(0.5, 1.0 / 400);

  /** Load is light up to this share of the knee, or up to one command in flight. */
  private static final double LIGHT = 0.25;

  /**
   * A window is ignored if other processes use more than this share of the machine's processors.
   */
  private static final double MAX_OTHERS_CPU = 0.5;

  public static final KneeEstimate INITIAL =
      new KneeEstimate(INITIAL_KNEE, 0, 0, new double[DEPTHS], new double[DEPTHS]);

  private final double knee;
  private final double unloadedP50;
  private final double unloadedP99;

  /** The mean ratio of the median to its unloaded value, for each depth. Never modified. */
  private final double[] climbs;

  /** The number of windows behind each mean, with older windows weighing less. Never modified. */
  private final double[] windows;

  private KneeEstimate(
      double knee, double unloadedP50, double unloadedP99, double[] climbs, double[] windows) {
    this.knee = knee;
    this.unloadedP50 = unloadedP50;
    this.unloadedP99 = unloadedP99;
    this.climbs = climbs;
    this.windows = windows;
  }

  /** The number of commands in flight from which latency climbs, 2 to 8192. */
  public double knee() {
    return knee;
  }

  /** The 99th percentile under light load, in microseconds; 0 before the first busy window. */
  public double unloadedP99Micros() {
    return unloadedP99;
  }

  /**
   * Returns the estimates after one more window.
   *
   * @param inFlight mean number of commands in flight
   * @param operations completed commands
   * @param p50Micros their median latency
   * @param p99Micros their 99th percentile
   * @param othersCpu share of the machine's processors that other processes used, 0 to 1
   */
  public KneeEstimate after(
      double inFlight, long operations, double p50Micros, double p99Micros, double othersCpu) {
    if (operations < MIN_OPERATIONS
        || othersCpu > MAX_OTHERS_CPU
        || !(p50Micros > 0)
        || !(p99Micros > 0)
        || !Double.isFinite(inFlight + p50Micros + p99Micros)) {
      return this;
    }
    boolean isLight = inFlight <= Math.max(1, LIGHT * knee);
    double nextP50 = follow(unloadedP50, p50Micros, isLight);
    double nextP99 = follow(unloadedP99, p99Micros, isLight);
    double[] nextClimbs = Arrays.copyOf(climbs, DEPTHS);
    double[] nextWindows = new double[DEPTHS];
    Arrays.setAll(nextWindows, depth -> DECAY * windows[depth]);
    int depth = depthIndex(inFlight);
    // Queueing multiplies latency by at most the number of commands in flight. A larger
    // climb has other causes.
    double climb = Math.min(Math.max(1, inFlight), p50Micros / nextP50);
    nextWindows[depth]++;
    nextClimbs[depth] += (climb - climbs[depth]) / nextWindows[depth];
    double target = target(nextClimbs, nextWindows);
    double nextKnee = Math.exp((1 - KNEE_STEP) * Math.log(knee) + KNEE_STEP * Math.log(target));
    return new KneeEstimate(nextKnee, nextP50, nextP99, nextClimbs, nextWindows);
  }

  /**
   * Returns the estimates with the knee of the other servers, if that is lower and this server has
   * no evidence of its own yet. Otherwise a new server would look larger than its equals.
   */
  public KneeEstimate assuming(double othersKnee) {
    boolean hasEvidence = Arrays.stream(windows).anyMatch(count -> count >= MIN_WINDOWS);
    return hasEvidence || othersKnee < MIN_KNEE || othersKnee >= knee
        ? this
        : new KneeEstimate(othersKnee, unloadedP50, unloadedP99, climbs, windows);
  }

  private static double follow(double known, double seen, boolean mayRise) {
    if (known == 0) {
      return seen;
    }
    if (seen < known) {
      return known + FALL_RATE * (seen - known);
    }
    return mayRise ? known + RISE_RATE * (seen - known) : known;
  }

  private double target(double[] climbs, double[] windows) {
    int deepestGood = -1;
    for (int depth = 0; depth < DEPTHS; depth++) {
      if (windows[depth] >= MIN_WINDOWS && climbs[depth] < CLIMB) {
        deepestGood = depth;
      }
    }
    for (int depth = deepestGood + 1; depth < DEPTHS; depth++) {
      if (windows[depth] >= MIN_WINDOWS) {
        return Math.max(MIN_KNEE, between(climbs, deepestGood, depth));
      }
    }
    return deepestGood < 0 ? knee : Math.max(knee, Math.scalb(1.0, deepestGood + 1));
  }

  /**
   * Returns the depth at which the climb passes two, or half of the first observed depth if the
   * climb is above two at all depths.
   */
  private static double between(double[] climbs, int good, int bad) {
    if (good < 0) {
      return Math.scalb(1.0, bad - 1);
    }
    double share = (CLIMB - climbs[good]) / (climbs[bad] - climbs[good]);
    return Math.pow(2, good + share * (bad - good));
  }

  private static int depthIndex(double inFlight) {
    int index = (int) Math.round(Math.log(Math.max(1, inFlight)) / Math.log(2));
    return Math.min(DEPTHS - 1, index);
  }

  @Override
  public String toString() {
    return "knee " + knee + ", unloaded p50 " + unloadedP50 + " µs, p99 " + unloadedP99 + " µs";
  }
}
