package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What a primary keeps about one secondary for the lifetime of one link (replication session): the
 * unanswered messages and their timeouts, the secondary's lease, the progress of its resync, and
 * whether it counts as in sync.
 */
final class SecondaryLink {

  /** After this time without an answer the other server counts as lost. */
  static final long TIMEOUT = Duration.ofSeconds(1).toNanos();

  /**
   * The timeout for writes, which may queue at a busy disk. A server that hangs, or whose disk
   * hangs, loses its lease long before.
   */
  static final long WRITE_TIMEOUT = Duration.ofSeconds(10).toNanos();

  /** The timeout for messages that wait for a sync. */
  static final long SYNC_TIMEOUT = Duration.ofMinutes(5).toNanos();

  /** The progress of the secondary's resync. */
  enum Step {
    /** The link isn't accepted yet. */
    OPENING,
    /** The replica gets every write, and the grains that differ. */
    COPYING,
    /** The replica is complete, and is being flushed. */
    COMPLETING,
    COMPLETE
  }

  /** A message that awaits its answer. Instances are compared by identity. */
  private final class OutstandingMessage implements Consumer<Answer> {
    private final long askedAt = primary.environment().runningTime();
    private final long timeout;
    private final Consumer<Answer> then;

    private OutstandingMessage(long timeout, Consumer<Answer> then) {
      this.timeout = timeout;
      this.then = then;
    }

    @Override
    public void accept(Answer answer) {
      if (outstanding.remove(this)) {
        hasFailed |= answer == Answer.Plain.FAILED || answer == Answer.Plain.FULL;
        isSilent |= answer == Answer.Plain.LOST;
        hasRefusedLink |= answer == Answer.Plain.REFUSED && step == Step.OPENING;
        then.accept(answer);
      }
    }
  }

  final ServerId server;
  final LinkId link;
  private final Replica primary;

  /** Unanswered messages, the oldest first, since it is usually answered next. */
  private final Queue<OutstandingMessage> outstanding = new ArrayDeque<>(2);

  Step step = Step.OPENING;

  /**
   * Whether the member is, or may be, in the in-sync set. The primary acknowledges nothing without
   * it.
   */
  boolean isCounted;

  /**
   * Whether a counted member has timed out or refused, and is being removed from the in-sync set.
   */
  boolean isLost;

  /** Whether it was lost because it didn't answer, so that this server's link may be at fault. */
  boolean isSilent;

  /** Whether it has refused to accept the link, as it does while it takes over. */
  boolean hasRefusedLink;

  /** The process of the other server that accepted the link. */
  long process;

  /** The lease that the member has granted; none before it has accepted the link. */
  @Nullable LeaseTerm lease;

  /** Without leases, the lowest renewal number that the latest request to this member will have. */
  long awaitedRenewal;

  /** When the lease was first seen to have ended, in running time; or 0. */
  long withoutLeaseSince;

  final ResyncBacklog backlog;

  /** Whether the replica had never been in sync when it accepted the link. */
  boolean isNew;

  /** The grains that its resync has read undamaged, and sent. */
  final GrainSet undamagedGrains = new GrainSet();

  /** When its resync ended. */
  long resyncedAt;

  /** Whether the long flush at the end of its resync has begun, and has ended. */
  boolean isSyncing;

  boolean isSynced;

  /** Whether it has said that its store is full, or has failed. */
  boolean hasFailed;

  private boolean isClosed;

  SecondaryLink(ServerId server, LinkId link, boolean isCounted, Replica primary) {
    this.server = server;
    this.link = link;
    this.isCounted = isCounted;
    this.primary = primary;
    this.backlog = new ResyncBacklog(primary.store());
  }

  /**
   * Sends a message to the member.
   *
   * @param timeout the time after which the member counts as lost
   * @param then gets the answer, or REFUSED if the link is closed first
   */
  void ask(Message message, long timeout, Consumer<Answer> then) {
    OutstandingMessage sent = new OutstandingMessage(timeout, then);
    outstanding.add(sent);
    primary.wake();
    primary.environment().send(server, message, sent);
  }

  boolean awaitsAnswer() {
    return !outstanding.isEmpty();
  }

  /**
   * Whether the replica is being resynced outside the in-sync set, so that a write may go to its
   * backlog.
   */
  boolean isCatchingUp() {
    return !isCounted && step == Step.COPYING && !isClosed;
  }

  boolean isOverdue() {
    for (OutstandingMessage sent : outstanding) {
      if (primary.environment().hasTimedOut(server, sent.askedAt, sent.timeout)) {
        return true;
      }
    }
    return false;
  }

  /** The member's lease, which may be over; null while the member is lost or incomplete. */
  @Nullable LeaseTerm usableLease() {
    return isLost || step.compareTo(Step.COPYING) <= 0 ? null : lease;
  }

  /** Whether the member has granted a lease that was requested after the given time. */
  boolean hasGrantedAfter(long askedAt) {
    return lease != null && lease.holds(askedAt + Leases.LEASE_DURATION);
  }

  boolean isClosed() {
    return isClosed;
  }

  /** Ends all requests to this member. */
  void close() {
    isClosed = true;
    List<OutstandingMessage> open = new ArrayList<>(outstanding);
    outstanding.clear();
    open.forEach(sent -> sent.then.accept(Answer.Plain.REFUSED));
  }
}
