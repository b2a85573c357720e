package io.sandrift.server.hosting.lun;

import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Tracks how long this server may assume that it is still a cluster member, and is thus notified of
 * every change.
 *
 * <p>The server periodically asks ZooKeeper whether its membership exists. A positive answer proves
 * that ZooKeeper heard from the server after the query was sent, so the session can't expire until
 * one session timeout after that time. The lease lasts two thirds of the timeout. The last third
 * allows for clock drift, and for delays among ZooKeeper's own servers.
 *
 * <pre>
 *   asked ─────── answered ─────────── lease ends ──────── membership may end, and the others
 *     └───────────── 2/3 of the session timeout ──┘        continue without this server
 * </pre>
 */
final class MembershipLease {

  private record Term(long membership, long untilNanos) {}

  private final long lengthNanos;
  private final LongSupplier nanoClock;
  private volatile Term term;

  /**
   * @param sessionTimeout the silence after which ZooKeeper ends a membership
   */
  MembershipLease(Duration sessionTimeout, LongSupplier nanoClock) {
    this.lengthNanos = sessionTimeout.toNanos() * 2 / 3;
    this.nanoClock = nanoClock;
    this.term = new Term(0, nanoClock.getAsLong());
  }

  /** The number of the membership that is certainly valid now; 0 if in doubt. Any thread. */
  long current() {
    Term now = term;
    return now.membership() != 0 && nanoClock.getAsLong() - now.untilNanos() < 0
        ? now.membership()
        : 0;
  }

  /** The number of the membership that was confirmed last, 0 when it has ended. */
  long last() {
    return term.membership();
  }

  /**
   * Extends the lease after ZooKeeper has confirmed a membership.
   *
   * @param askedNanos when the query was sent
   * @return whether the membership differs from the previous one
   */
  boolean confirm(long membership, long askedNanos) {
    boolean isNew = membership != term.membership();
    term = new Term(membership, askedNanos + lengthNanos);
    return isNew;
  }

  /** Ends the lease, because the membership is gone. */
  void end() {
    term = new Term(0, nanoClock.getAsLong());
  }
}
