package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.StretchLevels;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Makes a primary that was away, in a pause or a restart, wait for a secondary that may be taking
 * over. Whichever of the two changes the entry first drops the other's copy, and that should be the
 * copy of the server that was away. The wait is limited, and safety doesn't depend on it. An
 * instance serves for one entry.
 *
 * <p>See docs/decisions/0023-overload-slows-down.md.
 */
final class SuccessorWait {
  /** Even a starved secondary notices the end of the former process within this time. */
  private static final long RECENT_START = Duration.ofMinutes(1).toNanos();

  private final Replica replica;

  /** The members that were offered the primary role, and aren't taking over. */
  private final Set<ServerId> declined = new HashSet<>();

  /** When the wait began; 0 until then. Further pauses don't extend it. */
  private long beganAt;

  SuccessorWait(Replica replica) {
    this.replica = replica;
  }

  /**
   * For a primary that is about to remove members. Begins or continues to wait if one has left its
   * link during a pause of this server, or has refused a link under lag after its restart.
   */
  boolean awaitBeforeRemoval(Collection<SecondaryLink> members) {
    long timeout = Takeover.HEAD_START * replica.stretch();
    boolean hasPaused = replica.environment().hasPausedWithin(timeout);
    boolean hasRestarted =
        StretchLevels.isLagging(replica.stretch())
            && replica.now() - replica.host().startedAt() < RECENT_START;
    return members.stream()
            .filter(this::hasLeft)
            .anyMatch(member -> hasPaused || (hasRestarted && member.hasRefusedLink()))
        && await(timeout);
  }

  /**
   * For a former primary that is about to take over. Begins or continues to wait if a member may
   * have lacked the processor time to take over. Offers the role to one member at a time, since two
   * that took over would refuse each other.
   *
   * @param since when this server began to take over
   */
  boolean awaitBeforeTakeover(List<ServerId> members, long since) {
    beganAt = since;
    for (ServerId member : members) {
      int stretch = replica.environment().stretch(member);
      if (StretchLevels.isLagging(stretch)
          && !declined.contains(member)
          && replica.renewals().delays().mayLead(member)
          && await(Takeover.HEAD_START * stretch)) {
        replica.offerLeadTo(member, replica.now(), answer -> offerAnswered(member, answer));
        return true;
      }
    }
    return false;
  }

  private boolean hasLeft(SecondaryLink member) {
    return member.isLost()
        && !member.isSilent()
        && !member.hasFailed()
        && replica.entry().inSync().contains(member.server);
  }

  private void offerAnswered(ServerId member, Answer answer) {
    if (answer != Answer.Plain.DONE) {
      declined.add(member);
    }
  }

  private boolean await(long timeout) {
    if (beganAt == 0) {
      beganAt = replica.now();
    }
    return replica.now() - beganAt < timeout;
  }
}
