package io.sandrift.load.task;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * The clock for failure detectors: it counts only the time in which this process was running. A
 * server that was paused, as by its hypervisor or by a long garbage collection, must not blame its
 * disks and peers for that time. Leases and write deadlines must not use it, since safety needs
 * real time; see {@link BootClock}. Safe for all threads.
 *
 * <p>A thread ticks the clock. Of any gap between two ticks, only {@link #MAX_GAP} counts.
 */
public final class RunningClock implements LongSupplier {

  private static final Duration TICK = Duration.ofMillis(100);

  static final Duration MAX_GAP = Duration.ofMillis(200);

  /** A gap of this length is a long pause: it costs a server its leases. */
  public static final Duration LONG_PAUSE = Duration.ofSeconds(1);

  /** Requests from before a long pause time out, and mean delays forget it, within this time. */
  private static final Duration RECOVERY = Duration.ofSeconds(15);

  /** Measures {@link ProcessorLag} too. */
  static final Worker THREAD = new Worker("running-clock");

  /** This process's clock. */
  public static final RunningClock SYSTEM = start();

  private record State(long tickedAt, long paused) {}

  private final LongSupplier nanoTime;
  private volatile State state;
  private volatile OptionalLong longPauseEndedAt = OptionalLong.empty();

  RunningClock(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.state = new State(nanoTime.getAsLong(), 0);
  }

  private static RunningClock start() {
    RunningClock clock = new RunningClock(System::nanoTime);
    THREAD.every(TICK, clock::tick);
    return clock;
  }

  /** Nanoseconds since an arbitrary moment. Right after a pause too, before the next tick. */
  @Override
  public long getAsLong() {
    State known = state;
    long gap = nanoTime.getAsLong() - known.tickedAt;
    return known.tickedAt - known.paused + Math.min(gap, MAX_GAP.toNanos());
  }

  /** The total time that hasn't counted, in nanoseconds. Includes a pause that has just ended. */
  public long paused() {
    State known = state;
    return known.paused + Math.max(0, nanoTime.getAsLong() - known.tickedAt - MAX_GAP.toNanos());
  }

  /** Whether a {@link #LONG_PAUSE} has ended within this time, even before the next tick. */
  public boolean hasPausedWithin(Duration time) {
    long tickedAt = state.tickedAt;
    OptionalLong endedAt = longPauseEndedAt;
    long now = nanoTime.getAsLong();
    return now - tickedAt >= LONG_PAUSE.toNanos()
        || (endedAt.isPresent() && now - endedAt.getAsLong() < time.toNanos());
  }

  /**
   * Whether a lack of processor time, or a recent pause of this process, may explain a delay. The
   * delay is then no evidence against a disk, a link or ZooKeeper.
   *
   * @param stretch the factor of the servers that are involved; see {@link StretchLevels}
   */
  public boolean mayExplainDelay(int stretch) {
    return StretchLevels.isLagging(stretch) || hasPausedWithin(RECOVERY);
  }

  /** Called by one thread. */
  void tick() {
    State known = state;
    long now = nanoTime.getAsLong();
    if (now - known.tickedAt >= LONG_PAUSE.toNanos()) {
      longPauseEndedAt = OptionalLong.of(now);
    }
    state = new State(now, known.paused + Math.max(0, now - known.tickedAt - MAX_GAP.toNanos()));
  }
}
