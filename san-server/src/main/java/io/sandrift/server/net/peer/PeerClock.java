package io.sandrift.server.net.peer;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.BlockRequest;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Translates deadlines to the clock of the server at the other end of one connection. Confined to
 * the connection's event loop.
 *
 * <p>The connection asks for a reading of that clock before its first request, and then every
 * second while it is in use. A reading is at least as old as its answer, so a translated deadline
 * is never later than the original. The two clocks need not agree, and only have to run at about
 * the same speed.
 *
 * <p>On the wire, a deadline is 32 bits of ticks of 17 ms, which wrap around after two years.
 */
final class PeerClock {

  /** On the wire: no deadline. */
  static final int NONE = 0;

  /** How often an unused connection with a nexus takes a reading, so that drift stays small. */
  static final Duration IDLE_INTERVAL = Duration.ofMinutes(5);

  private static final long INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();
  private static final int TICK_BITS = 24;

  /**
   * Clocks drift apart, so a reading is extrapolated by no more than this. A write after a longer
   * pause is refused once, and has a new reading when it is sent again.
   */
  private static final long LONGEST_EXTRAPOLATION_NANOS = Duration.ofMinutes(10).toNanos();

  private final ServerId peer;
  private final PeerClocks clocks;
  private PeerClocks.@Nullable Reading reading;
  private long nextRequestNanos;

  PeerClock(ServerId peer, PeerClocks clocks) {
    this.peer = peer;
    this.clocks = clocks;
    this.nextRequestNanos = clocks.now();
  }

  /** The time by this server's clock that a deadline from a peer stands for. */
  static long deadlineNanos(int deadline, long nowNanos) {
    long nowTicks = nowNanos >> TICK_BITS;
    int ticksLeft = deadline - (int) nowTicks;
    return (nowTicks + ticksLeft) << TICK_BITS;
  }

  /** Registers a request for a clock reading and returns its frame, or null if none is due. */
  @Nullable ClockFrame askIfDue(PendingRequests inFlight) {
    long now = clocks.now();
    if (now - nextRequestNanos < 0) {
      return null;
    }
    nextRequestNanos = now + INTERVAL_NANOS;
    return clocks.request(inFlight.add(new PendingClock(this, now)), peer);
  }

  /** Takes the reading of an answer that has just come. */
  void read(long clockId, long nanos, long askedNanos) {
    reading = clocks.read(peer, clockId, nanos, askedNanos);
  }

  /** A deadline by the peer's clock; {@link #NONE} if that has not been read. */
  int translate(long deadlineNanos) {
    if (reading == null || deadlineNanos == BlockRequest.NO_DEADLINE) {
      return NONE;
    }
    long ahead = Math.min(deadlineNanos - reading.answeredNanos(), LONGEST_EXTRAPOLATION_NANOS);
    int ticks = (int) ((reading.nanos() + ahead) >> TICK_BITS);
    return ticks == NONE ? NONE - 1 : ticks;
  }
}
