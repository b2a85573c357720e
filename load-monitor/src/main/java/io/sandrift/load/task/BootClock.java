package io.sandrift.load.task;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The clock for leases: like {@link System#nanoTime}, but it also counts the time for which the
 * machine was suspended, as Linux's CLOCK_BOOTTIME does. Safe for all threads.
 *
 * <p>Java can't read that clock cheaply. But the wall clock runs during a suspend too, and
 * otherwise keeps its distance from the monotonic clock. So each reading compares those two, and
 * only when the distance has changed is the kernel asked whether this was a suspend. Setting the
 * wall clock therefore moves nothing.
 */
public final class BootClock implements LongSupplier {

  private static final Path UPTIME = Path.of("/proc/uptime");

  /** This machine's clock. */
  public static final BootClock SYSTEM =
      new BootClock(System::nanoTime, System::currentTimeMillis, () -> uptime(UPTIME));

  /** Smaller differences are ignored until they add up. The uptime has steps of 10 ms. */
  private static final long TOLERANCE = TimeUnit.MILLISECONDS.toNanos(25);

  /** A sample that takes longer was interrupted, and is taken again. */
  private static final long MAX_SAMPLE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  private static final int SAMPLES = 20;

  /** How far the wall clock and the uptime are ahead of the monotonic clock. */
  private record Sample(long wallLead, OptionalLong uptimeLead) {}

  private record State(long wallLead, long suspended) {}

  private final LongSupplier monotonicNanos;
  private final LongSupplier wallMillis;
  private final Supplier<OptionalLong> uptimeNanos;
  private final OptionalLong firstUptimeLead;
  private volatile State state;

  /**
   * @param uptimeNanos empty where it is unknown; suspends aren't counted then
   */
  BootClock(
      LongSupplier monotonicNanos, LongSupplier wallMillis, Supplier<OptionalLong> uptimeNanos) {
    this.monotonicNanos = monotonicNanos;
    this.wallMillis = wallMillis;
    this.uptimeNanos = uptimeNanos;
    Sample first = sample();
    this.firstUptimeLead = first.uptimeLead();
    this.state = new State(first.wallLead(), 0);
  }

  /** Nanoseconds since an arbitrary moment. */
  @Override
  public long getAsLong() {
    State known = state;
    long now = monotonicNanos.getAsLong();
    return Math.abs(wallLead(now) - known.wallLead()) < TOLERANCE
        ? now + known.suspended()
        : resynchronize();
  }

  /** Milliseconds since the machine's boot, so that all its processes read the same. */
  public long uptimeMillis() {
    return TimeUnit.NANOSECONDS.toMillis(getAsLong() + firstUptimeLead.orElse(0));
  }

  private synchronized long resynchronize() {
    Sample sample = sample();
    long suspended = state.suspended();
    if (sample.uptimeLead().isPresent() && firstUptimeLead.isPresent()) {
      long total = sample.uptimeLead().getAsLong() - firstUptimeLead.getAsLong();
      suspended = total - suspended >= TOLERANCE ? total : suspended;
    }
    // If the uptime is unreadable only now, as without free descriptors, the next call tries again.
    if (sample.uptimeLead().isEmpty() && firstUptimeLead.isPresent()) {
      return monotonicNanos.getAsLong()
          + suspended
          + Math.max(0, sample.wallLead() - state.wallLead());
    }
    state = new State(sample.wallLead(), suspended);
    return monotonicNanos.getAsLong() + suspended;
  }

  /** Reads the uptime last, so that it includes every suspend that the wall clock has shown. */
  private Sample sample() {
    for (int attempt = 1; ; attempt++) {
      long before = monotonicNanos.getAsLong();
      long wallLead = wallLead(before);
      OptionalLong uptime = uptimeNanos.get();
      if (monotonicNanos.getAsLong() - before < MAX_SAMPLE_NANOS || attempt == SAMPLES) {
        return new Sample(
            wallLead, uptime.isEmpty() ? uptime : OptionalLong.of(uptime.getAsLong() - before));
      }
    }
  }

  private long wallLead(long monotonic) {
    return TimeUnit.MILLISECONDS.toNanos(wallMillis.getAsLong()) - monotonic;
  }

  /** The first number of the file, which Linux takes from CLOCK_BOOTTIME. */
  static OptionalLong uptime(Path file) {
    try (InputStream in = new FileInputStream(file.toFile())) {
      String seconds = new String(in.readAllBytes(), StandardCharsets.US_ASCII).split(" ", 2)[0];
      return OptionalLong.of(new BigDecimal(seconds).movePointRight(9).longValue());
    } catch (IOException | NumberFormatException e) {
      return OptionalLong.empty();
    }
  }
}
