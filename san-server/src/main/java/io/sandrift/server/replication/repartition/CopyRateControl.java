package io.sandrift.server.replication.repartition;

import java.time.InstantSource;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Adapts the rate of background copying to the latency that clients see, up to a configured limit.
 * The rate falls by a third in each second in which copying notably raises client latency.
 * Otherwise it rises by a tenth. This is independent of the limit: once that is lifted, copying
 * runs as fast as client latency allows.
 *
 * <p>Baseline latency is measured before copying starts, and again in a pause of a few seconds (a
 * <em>rest</em>) while the baseline is uncertain. This avoids blaming copying for a server that is
 * busy anyway. All servers pause at the same clock times, so that servers copying to one
 * destination don't count each other's traffic as baseline load. Used by one thread.
 */
public final class CopyRateControl {

  /** The latency that clients see. Thread-safe. */
  public interface Foreground {

    /** Used when the latency is unknown. */
    Foreground UNKNOWN = () -> 1;

    /** Current command latency, relative to latency under light load. */
    double slowdown();
  }

  /** Minimum rate, so that a throttled move still finishes. */
  static final double MIN_RATE = 4e6;

  /** The minimum rate while a replica is missing. */
  static final double MIN_RATE_OF_REPAIRS = 32e6;

  /** That minimum is at least this for each disk that is read. */
  static final double MIN_RATE_OF_A_DISK = 16e6;

  /** Copying skips rests for this long, which is enough for a returning server or a short plan. */
  private static final long WITHOUT_REST_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** Where the rate begins when there is no limit. */
  private static final double FIRST_RATE = 200e6;

  private static final double MAX_RATE = 4e9;

  /** Copying slows down while the clients' 99th percentile exceeds its baseline by this factor. */
  private static final double SLOW = 1.25;

  /** Smoothing weight of each new second's slowdown, as percentiles vary widely between seconds. */
  private static final double SMOOTHING_WEIGHT = 0.4;

  /**
   * Long enough for another server's samples to cover only the rest. Samples are medians over a few
   * seconds, and take a few more to arrive.
   */
  private static final long REST_MILLIS = TimeUnit.SECONDS.toMillis(8);

  /** From one rest's beginning to the next one's. */
  private static final long REST_INTERVAL_MILLIS = TimeUnit.SECONDS.toMillis(56);

  /**
   * A server that joins a rest later than this pauses for the remainder, but measures no baseline.
   */
  private static final long LATEST_MILLIS = TimeUnit.SECONDS.toMillis(2);

  /** After this idle time, copying no longer affects the measured client latency. */
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final Foreground foreground;
  private final LongSupplier nanoTime;
  private final InstantSource clock;
  private final boolean isOfRepairs;
  private double limit;
  private double least;

  /** Start of the current period of copying. */
  private long beganNanos;

  /** The rate that client latency allows. */
  private double allowed = FIRST_RATE;

  /** The slowdown, smoothed, and what it would be without copying; 1 or more. */
  private double smoothedSlowdown = 1;

  private double baselineSlowdown = 1;
  private boolean isHeldDown;

  /** True from the start of a rest until its measurement is evaluated. */
  private boolean isResting;

  private long restEndsNanos;

  /** The number of the last rest that was kept. */
  private long lastRest = -1;

  private double credit;
  private long lastNanos;
  private long adaptedNanos;
  private double measured;
  private long countedSince;
  private long counted;

  /**
   * @param clock agrees with those of the other servers to a second or so
   */
  public CopyRateControl(Foreground foreground, LongSupplier nanoTime, InstantSource clock) {
    this(foreground, nanoTime, clock, false);
  }

  private CopyRateControl(
      Foreground foreground, LongSupplier nanoTime, InstantSource clock, boolean isOfRepairs) {
    this.isOfRepairs = isOfRepairs;
    this.least = isOfRepairs ? MIN_RATE_OF_REPAIRS : MIN_RATE;
    this.foreground = foreground;
    this.nanoTime = nanoTime;
    this.clock = clock;
    this.lastNanos = nanoTime.getAsLong() - IDLE_NANOS;
    this.adaptedNanos = nanoTime.getAsLong();
    this.countedSince = adaptedNanos;
    this.restEndsNanos = adaptedNanos;
    limit(0);
  }

  /** A pace for restoring missing copies. It backs off less, and always starts at full speed. */
  static CopyRateControl ofRepairs(
      Foreground foreground, LongSupplier nanoTime, InstantSource clock) {
    return new CopyRateControl(foreground, nanoTime, clock, true);
  }

  /** Sets the limit, in bytes each second; 0 for none. */
  public void limit(double bytesPerSecond) {
    limit = bytesPerSecond <= 0 ? MAX_RATE : bytesPerSecond;
  }

  /** Sets how many disks the repairs read from, which raises their minimum rate. */
  void readsFrom(int disks) {
    least = Math.max(MIN_RATE_OF_REPAIRS, disks * MIN_RATE_OF_A_DISK);
  }

  /** The rate that is aimed at. */
  double rate() {
    return Math.min(limit, allowed);
  }

  /** Bytes each second, lately. */
  double measured() {
    return measured;
  }

  /**
   * Counts bytes that are about to be copied.
   *
   * @return the delay before copying, in nanoseconds
   */
  long due(int bytes) {
    long now = nanoTime.getAsLong();
    if (now - lastNanos >= IDLE_NANOS) {
      beganNanos = now;
      allowed = isOfRepairs ? Math.max(allowed, FIRST_RATE) : allowed;
    }
    if (isResting || now - lastNanos >= IDLE_NANOS) {
      measureBaseline(now);
    } else {
      adapt(now);
    }
    double rate = rate();
    // Little credit accumulates, so that grains are copied one by one rather than in bursts.
    credit = Math.min(rate / 500, credit + (now - lastNanos) / 1e9 * rate);
    lastNanos = now;
    credit -= bytes;
    counted += bytes;
    boolean mayRest = now - beganNanos >= WITHOUT_REST_NANOS;
    long rest = mayRest && (isHeldDown || baselineSlowdown > SLOW) ? beginRest() : 0;
    if (rest > 0) {
      restEndsNanos = now + TimeUnit.MILLISECONDS.toNanos(rest);
      return restEndsNanos - now;
    }
    return credit >= 0 ? 0 : Math.min(LONGEST_PAUSE_NANOS, (long) (-credit / rate * 1e9));
  }

  /** As {@link #due}, for concurrent copies: a rest started by one applies to all. */
  public long dueOfSeveral(int bytes) {
    long restLeft = restEndsNanos - nanoTime.getAsLong();
    return restLeft > 0 ? restLeft : due(bytes);
  }

  /**
   * Starts a rest if one is due.
   *
   * @return the milliseconds that are left of it
   */
  private long beginRest() {
    long millis = clock.millis();
    long into = millis % REST_INTERVAL_MILLIS;
    long number = millis / REST_INTERVAL_MILLIS;
    if (number == lastRest || into >= REST_MILLIS) {
      return 0;
    }
    lastRest = number;
    isResting = into <= LATEST_MILLIS;
    return REST_MILLIS - into;
  }

  /** Nothing was copied recently, so the current client latency is the baseline. */
  private void measureBaseline(long now) {
    baselineSlowdown = Math.max(1, foreground.slowdown());
    smoothedSlowdown = baselineSlowdown;
    isResting = false;
    isHeldDown = false;
    adaptedNanos = now;
    counted = 0;
    countedSince = now;
  }

  private void adapt(long now) {
    if (now - adaptedNanos < TimeUnit.SECONDS.toNanos(1)) {
      return;
    }
    measured = counted / ((now - countedSince) / 1e9);
    counted = 0;
    countedSince = now;
    adaptedNanos = now;
    smoothedSlowdown += (foreground.slowdown() - smoothedSlowdown) * SMOOTHING_WEIGHT;
    // Latency with copying can't be lower than without.
    baselineSlowdown = Math.max(1, Math.min(baselineSlowdown, smoothedSlowdown));
    if (smoothedSlowdown > SLOW * baselineSlowdown) {
      allowed = Math.max(least, rate() * 2 / 3);
      isHeldDown = true;
    } else if (allowed <= limit) {
      // A rate that isn't fully used says nothing about how much higher it could be.
      allowed = Math.min(MAX_RATE, allowed * 1.1);
    }
  }
}
