package io.sandrift.server.replication.protocol;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Releases an answer once it is certain that no other server has taken over since the request
 * arrived. The proof is the leases of all members or, where clocks can't be relied on, {@link
 * LeaseRenewals} that were requested after the request.
 */
final class LeaseCheck {

  private record Waiting(long renewal, Runnable answer) {}

  private final Replica replica;
  private final Collection<SecondaryLink> members;
  private final Queue<Waiting> waiting = new ArrayDeque<>();

  /** The renewal that the latest request needs. */
  private long needed;

  /**
   * @param members the servers that the primary has links to; maintained by the primary
   */
  LeaseCheck(Replica replica, Collection<SecondaryLink> members) {
    this.replica = replica;
    this.members = members;
  }

  /** Until when answers may go if the members stay the same; {@code now} if none may. */
  long sureUntil(long now) {
    long left = Leases.SERVE;
    for (SecondaryLink member : members) {
      if (member.isCounted) {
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
   * @param answer run when it may go, perhaps before this returns
   */
  void whenSure(Runnable answer) {
    whenSure(needNextRenewal(), answer);
  }

  /** The same for a request that has {@linkplain #askFromNow asked} earlier. */
  void whenSure(long renewal, Runnable answer) {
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
      if (member.isCounted && !assures(member.usableLease(), renewal)) {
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
      if (member.isCounted && member.awaitedRenewal < needed && member.usableLease() != null) {
        member.awaitedRenewal = needed;
        replica.renewals().renewSoon(member.server, replica);
      }
    }
  }
}
