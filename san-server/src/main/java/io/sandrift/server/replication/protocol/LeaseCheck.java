package io.sandrift.server.replication.protocol;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Delays a primary's response until it is certain that no other server has taken over since the
 * request arrived. The proof is a valid lease from every in-sync secondary or, where clocks can't
 * be relied on, a lease renewal ({@link LeaseRenewals}) that was requested after the request
 * arrived.
 */
final class LeaseCheck {

  private record Waiting(long renewal, Runnable answer) {}

  private final Replica replica;
  private final Collection<SecondaryLink> members;
  private final Queue<Waiting> waiting = new ArrayDeque<>(1);

  /** The renewal that the latest request needs. */
  private long needed;

  /**
   * @param members the servers that the primary has links to; maintained by the primary
   */
  LeaseCheck(Replica replica, Collection<SecondaryLink> members) {
    this.replica = replica;
    this.members = members;
  }

  /**
   * Returns until when the leases allow answers, if the members stay the same; {@code now} if they
   * allow none.
   */
  long validUntil(long now) {
    long left = Leases.LEASE_DURATION;
    for (SecondaryLink member : members) {
      if (member.isCounted()) {
        LeaseTerm lease = member.usableLease();
        left =
            replica.hasLeases() && lease != null && lease.holds(now)
                ? Math.min(left, lease.until() - now)
                : 0;
      }
    }
    return now + left;
  }

  /**
   * Without leases, requests a renewal from the members for a request that has just arrived.
   *
   * @return the renewal that the request needs
   */
  long askFromNow() {
    long renewal = needNextRenewal();
    askMembers();
    return renewal;
  }

  private long needNextRenewal() {
    boolean mustBeNew = replica.rules().has(SafetyRule.CONFIRMATIONS_ARE_YOUNGER_THAN_REQUESTS);
    needed = mustBeNew ? replica.renewals().next() : 0;
    return needed;
  }

  /**
   * @param answer runs when the request may be answered, perhaps before this returns
   */
  void whenConfirmed(Runnable answer) {
    whenConfirmed(needNextRenewal(), answer);
  }

  /**
   * Like {@link #whenConfirmed(Runnable)}, for a request that has called {@link #askFromNow}
   * earlier.
   */
  void whenConfirmed(long renewal, Runnable answer) {
    if (isSure(renewal)) {
      answer.run();
    } else {
      waiting.add(new Waiting(renewal, answer));
      askMembers();
    }
  }

  /** A lease was renewed, or the members have changed. */
  void check() {
    while (!waiting.isEmpty() && isSure(waiting.element().renewal)) {
      waiting.remove().answer.run();
    }
    if (!waiting.isEmpty()) {
      askMembers();
    }
  }

  private boolean isSure(long renewal) {
    for (SecondaryLink member : members) {
      if (member.isCounted() && !assures(member.usableLease(), renewal)) {
        return false;
      }
    }
    return true;
  }

  private boolean assures(@Nullable LeaseTerm lease, long renewal) {
    return lease != null
        && (replica.hasLeases() ? lease.holds(replica.now()) : lease.isRenewedSince(renewal));
  }

  private void askMembers() {
    if (replica.hasLeases()) {
      return;
    }
    for (SecondaryLink member : members) {
      if (member.isCounted() && member.usableLease() != null) {
        member.requestRenewal(needed);
      }
    }
  }
}
