package io.sandrift.load.task;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The monotonic clock against which the deadlines of writes are checked. A hypervisor can pause a
 * machine together with all its clocks, so this clock also jumps ahead when another server's clock
 * shows that it has fallen behind. Safe for all threads.
 */
public final class DeadlineClock implements LongSupplier {

  /** This process's clock. */
  public static final DeadlineClock SYSTEM = new DeadlineClock(BootClock.SYSTEM);

  /** A smaller lag is ignored: it may be drift, and no host times out a write that soon. */
  public static final Duration TOLERANCE = Duration.ofSeconds(2);

  private static final Logger LOG = LoggerFactory.getLogger(DeadlineClock.class);

  private final long id = new SecureRandom().nextLong() | 1;
  private final LongSupplier machineNanos;
  private final AtomicLong skipped = new AtomicLong();

  public DeadlineClock(LongSupplier machineNanos) {
    this.machineNanos = machineNanos;
  }

  /** Readings can be compared only if their clocks have the same id. Never 0. */
  public long id() {
    return id;
  }

  /** Nanoseconds since an arbitrary moment. */
  @Override
  public long getAsLong() {
    return machineNanos.getAsLong() + skipped.get();
  }

  /**
   * Jumps to a time that is known to have passed, if it is further ahead than the tolerance.
   *
   * @param witness the server whose clock shows that, for the log
   */
  public void catchUp(long passedNanos, String witness) {
    while (true) {
      long before = skipped.get();
      long lag = passedNanos - (machineNanos.getAsLong() + before);
      if (lag <= TOLERANCE.toNanos()) {
        return;
      }
      if (skipped.compareAndSet(before, before + lag)) {
        LOG.warn(
            "This machine's clock has missed {} s that passed at {}; was the machine paused? Hosts"
                + " must confirm their connections before their writes continue",
            Duration.ofNanos(lag).toSeconds(),
            witness);
        return;
      }
    }
  }
}
