package io.sandrift.server.net.peer;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.DeadlineClock;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Compares this server's clock with those of its peers, to find a pause that a hypervisor has
 * hidden from one of them. It keeps the last reading of each peer, across connections. Safe for all
 * threads.
 *
 * <p>If the peer's clock has gained on ours between two readings, ours catches up. In the other
 * direction, each {@link ClockFrame} tells the peer what its clock must show at least.
 */
final class PeerClocks {

  /** Clocks may drift apart by one part in this many. */
  private static final long DRIFT = 1000;

  /**
   * One reading of a peer's clock.
   *
   * @param askedNanos by our clock, before the peer read its own
   * @param answeredNanos by our clock, after that
   */
  record Reading(long clockId, long nanos, long askedNanos, long answeredNanos) {

    boolean isExact() {
      return answeredNanos - askedNanos < DeadlineClock.TOLERANCE.toNanos();
    }
  }

  private final DeadlineClock own;
  private final Map<ServerId, Reading> last = new ConcurrentHashMap<>();

  PeerClocks(DeadlineClock own) {
    this.own = own;
  }

  long now() {
    return own.getAsLong();
  }

  /** The request for a peer's next reading. */
  ClockFrame request(int id, ServerId peer) {
    Reading known = last.get(peer);
    return known == null
        ? new ClockFrame(id, 0, 0)
        : new ClockFrame(
            id, known.clockId(), known.nanos() + atLeast(now() - known.answeredNanos()));
  }

  /** Takes an answer that has just come. Our clock may jump. */
  Reading read(ServerId peer, long clockId, long nanos, long askedNanos) {
    Reading before = last.get(peer);
    Reading known = before != null && before.clockId() == clockId ? before : null;
    if (known != null) {
      own.catchUp(known.askedNanos() + atLeast(nanos - known.nanos()), peer.value());
    }
    Reading reading = new Reading(clockId, nanos, askedNanos, now());
    if (known == null || reading.isExact()) {
      last.put(peer, reading);
    }
    return reading;
  }

  /** The time that has surely passed on one clock while this much passed on another. */
  private static long atLeast(long elapsedNanos) {
    return elapsedNanos - Math.abs(elapsedNanos) / DRIFT;
  }
}
