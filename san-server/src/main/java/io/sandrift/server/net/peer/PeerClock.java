package io.sandrift.server.net.peer;

import io.sandrift.server.block.BlockRequest;
import java.time.Duration;

/**
 * Translates deadlines to the clock of the server at the other end of one connection. Confined to
 * the connection's event loop.
 *
 * <p>Each answer to an OPEN or a write carries a reading of that clock. The reading is at least as
 * old as the answer, so a translated deadline is never later than the original. The two clocks need
 * not agree, and only have to run at about the same speed.
 *
 * <p>On the wire, a time is 32 bits of ticks of 17 ms, which wrap around after two years.
 */
final class PeerClock {

  /** The version of the protocol that has readings and deadlines. */
  static final int SINCE = 3;

  /** On the wire: no reading, or no deadline. */
  static final int NONE = 0;

  private static final int TICK_BITS = 24;

  /**
   * Clocks drift apart, so a reading is extrapolated by no more than this. A write after a longer
   * pause is refused once, and that answer brings a new reading.
   */
  private static final long LONGEST_EXTRAPOLATION_NANOS = Duration.ofMinutes(10).toNanos();

  private int reading = NONE;
  private long readAtNanos;

  /** A reading of this server's clock, for an answer. */
  static int reading(long nowNanos) {
    return notNone((int) (nowNanos >> TICK_BITS));
  }

  /** The time by this server's clock that a deadline from a peer stands for. */
  static long deadlineNanos(int deadline, long nowNanos) {
    long nowTicks = nowNanos >> TICK_BITS;
    int ticksLeft = deadline - (int) nowTicks;
    return (nowTicks + ticksLeft) << TICK_BITS;
  }

  /** Takes the reading of an answer that has just come. */
  void read(int peerReading, long nowNanos) {
    reading = peerReading;
    readAtNanos = nowNanos;
  }

  /** A deadline by the peer's clock; {@link #NONE} if the peer is too old to know deadlines. */
  int translate(long deadlineNanos) {
    if (reading == NONE || deadlineNanos == BlockRequest.NO_DEADLINE) {
      return NONE;
    }
    long ahead = Math.min(deadlineNanos - readAtNanos, LONGEST_EXTRAPOLATION_NANOS);
    return notNone(reading + (int) (ahead >> TICK_BITS));
  }

  private static int notNone(int ticks) {
    return ticks == NONE ? NONE - 1 : ticks;
  }
}
