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
 *
 * <p>Its state has three parts, whose types draw their transitions: {@link LinkMembership}, {@link
 * ResyncStep} and {@link LongSync}. Any other transition is a bug. The link then keeps its state,
 * and takes the primary's replica out of service, which ends its term and acknowledges nothing
 * more. A method that returns a boolean for a transition returns false in that case, and its caller
 * must stop.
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

  /** A member counts as lost once its lease has been expired for this long. */
  private static final long LEASE_GRACE = Duration.ofMillis(250).toNanos();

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
        hasRefusedLink |= answer == Answer.Plain.REFUSED && step == ResyncStep.OPENING;
        then.accept(answer);
      }
    }
  }

  final ServerId server;
  final LinkId link;
  final ResyncBacklog backlog;

  /** The grains that its resync has read undamaged, and sent. */
  final GrainSet undamagedGrains = new GrainSet();

  private final Replica primary;

  /** Unanswered messages, the oldest first, since it is usually answered next. */
  private final Queue<OutstandingMessage> outstanding = new ArrayDeque<>(2);

  private LinkMembership membership;
  private ResyncStep step = ResyncStep.OPENING;
  private LongSync longSync = LongSync.NOT_STARTED;

  // What is known of the secondary's failure. These decide how the primary reacts to it.
  private boolean isSilent;
  private boolean hasRefusedLink;
  private boolean hasFailed;

  /** The process of the other server that accepted the link. */
  private long process;

  private boolean isNew;
  private long resyncedAt;
  private @Nullable LeaseTerm lease;

  /** Without leases, the lowest renewal number that the latest request to this member will have. */
  private long awaitedRenewal;

  /** When the lease was first seen to have ended, in running time; or 0. */
  private long withoutLeaseSince;

  SecondaryLink(ServerId server, LinkId link, boolean isCounted, Replica primary) {
    this.server = server;
    this.link = link;
    this.membership = isCounted ? LinkMembership.COUNTED : LinkMembership.UNCOUNTED;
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

  boolean isOverdue() {
    for (OutstandingMessage sent : outstanding) {
      if (primary.environment().hasTimedOut(server, sent.askedAt, sent.timeout)) {
        return true;
      }
    }
    return false;
  }

  /** The secondary is in the in-sync set, or its addition is about to be sent to ZooKeeper. */
  boolean count() {
    return become(LinkMembership.COUNTED);
  }

  /** A counted secondary has timed out or refused, and is to be removed from the in-sync set. */
  void lose() {
    become(LinkMembership.LOST);
  }

  /** Ends all requests to this member. It may be called again. */
  void close() {
    become(LinkMembership.CLOSED);
    List<OutstandingMessage> open = new ArrayList<>(outstanding);
    outstanding.clear();
    open.forEach(sent -> sent.then.accept(Answer.Plain.REFUSED));
  }

  /** The secondary has accepted the link, and has thereby granted a lease. */
  boolean beginCopying(Answer.Opened opened) {
    if (!become(ResyncStep.COPYING)) {
      return false;
    }
    process = opened.process();
    isNew = opened.record().isNone();
    lease = primary.leases().from(run(), primary.now());
    return true;
  }

  boolean beginLongSync() {
    return step == ResyncStep.COPYING ? become(LongSync.RUNNING) : refuse("begin its long sync");
  }

  boolean endLongSync() {
    return become(LongSync.DONE);
  }

  /** Whether the copied grains must be synced before the resync may complete. */
  boolean needsLongSync() {
    return !isCounted()
        && longSync != LongSync.DONE
        && primary.rules().has(SafetyRule.RESYNCS_END_WITH_A_FLUSH);
  }

  /** The secondary is about to be told that its replica is complete. */
  boolean beginCompleting() {
    boolean isDurable = backlog.isEmpty() && !needsLongSync();
    return isDurable
        ? become(ResyncStep.COMPLETING)
        : refuse("complete before all grains are copied and synced");
  }

  /** The secondary has confirmed that its replica is complete. */
  boolean complete() {
    if (!become(ResyncStep.COMPLETE)) {
      return false;
    }
    resyncedAt = primary.now();
    return true;
  }

  private boolean become(LinkMembership next) {
    if (!membership.mayBecome(next)) {
      return refuse("become " + next);
    }
    membership = next;
    return true;
  }

  private boolean become(ResyncStep next) {
    if (!step.mayBecome(next)) {
      return refuse("become " + next);
    }
    step = next;
    return true;
  }

  private boolean become(LongSync next) {
    if (!longSync.mayBecome(next)) {
      return refuse("have its long sync " + next);
    }
    longSync = next;
    return true;
  }

  private boolean refuse(String transition) {
    primary.goOutOfService(
        "its link to %s is %s and %s, with its long sync %s, and was to %s"
            .formatted(server, membership, step, longSync, transition));
    return false;
  }

  LinkMembership membership() {
    return membership;
  }

  ResyncStep step() {
    return step;
  }

  LongSync longSync() {
    return longSync;
  }

  /**
   * Whether the member is, or may be, in the in-sync set, even if it is lost. The primary
   * acknowledges nothing without it.
   */
  boolean isCounted() {
    return membership == LinkMembership.COUNTED || membership == LinkMembership.LOST;
  }

  boolean isLost() {
    return membership == LinkMembership.LOST;
  }

  boolean isClosed() {
    return membership == LinkMembership.CLOSED;
  }

  /** Whether the link is neither lost nor closed. */
  boolean isActive() {
    return membership == LinkMembership.UNCOUNTED || membership == LinkMembership.COUNTED;
  }

  /** Whether the link is active, and the secondary has accepted it. */
  boolean isEstablished() {
    return isActive() && step != ResyncStep.OPENING;
  }

  /**
   * Whether the replica is being resynced outside the in-sync set, so that a write may go to its
   * backlog.
   */
  boolean isCatchingUp() {
    return membership == LinkMembership.UNCOUNTED && step == ResyncStep.COPYING;
  }

  /** Whether the link is active, and its resync is complete. */
  boolean isUpToDate() {
    return isActive() && step == ResyncStep.COMPLETE;
  }

  /** Whether the replica had never been in sync when it accepted the link. */
  boolean isNew() {
    return isNew;
  }

  /** When its resync ended. */
  long resyncedAt() {
    return resyncedAt;
  }

  /** The run of the other server that accepted the link. */
  ServerRun run() {
    return new ServerRun(server, process);
  }

  boolean wasAcceptedBy(long process) {
    return this.process == process;
  }

  void noteSilence() {
    isSilent = true;
  }

  /** Whether it was lost because it didn't answer, so that this server's link may be at fault. */
  boolean isSilent() {
    return isSilent;
  }

  /** Whether it has refused to accept the link, as it does while it takes over. */
  boolean hasRefusedLink() {
    return hasRefusedLink;
  }

  void noteFailure() {
    hasFailed = true;
  }

  /** Whether its store is full or has failed, or a grain couldn't be copied to it. */
  boolean hasFailed() {
    return hasFailed;
  }

  /** The lease that the member has granted; null before it has accepted the link. */
  @Nullable LeaseTerm lease() {
    return lease;
  }

  /** The member's lease, which may be over; null while the member is lost or incomplete. */
  @Nullable LeaseTerm usableLease() {
    return isActive() && step.hasReached(ResyncStep.COMPLETING) ? lease : null;
  }

  /** Whether the member has granted a lease, and {@link #checkLeaseOverdue} last found it valid. */
  boolean hadLeaseAtLastCheck() {
    return lease != null && withoutLeaseSince == 0;
  }

  /** Notes whether the lease holds, and returns whether it has been expired for too long. */
  boolean checkLeaseOverdue(long now) {
    if (lease == null || lease.holds(now)) {
      withoutLeaseSince = 0;
      return false;
    }
    if (withoutLeaseSince == 0) {
      withoutLeaseSince = primary.environment().runningTime();
    }
    // A lease may have expired during a pause of this server, which then hasn't asked for it.
    return primary.environment().hasTimedOut(server, withoutLeaseSince, LEASE_GRACE)
        && !primary.renewals().contacts().hasJustGranted(run());
  }

  /** Without leases, requests the renewal with this number, unless that was done already. */
  void requestRenewal(long renewal) {
    if (awaitedRenewal < renewal) {
      awaitedRenewal = renewal;
      primary.renewals().renewSoon(server, primary);
    }
  }

  /** Whether the member has granted a lease that was requested after the given time. */
  boolean hasGrantedAfter(long askedAt) {
    return lease != null && lease.holds(askedAt + Leases.LEASE_DURATION);
  }
}
