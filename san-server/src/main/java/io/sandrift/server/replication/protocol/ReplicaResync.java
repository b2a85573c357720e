package io.sandrift.server.replication.protocol;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Brings a secondary's replica back in sync, by copying from the primary. Once the secondary has
 * accepted the primary's link (replication session), it gets every new write, and the grains (64
 * KiB ranges) that differ, each under a range lock. Stripe units that neither side has allocated
 * are skipped. A secondary that runs out of space keeps its link, but gets only writes that free
 * space until it has space again.
 */
final class ReplicaResync {

  /** The maximum number of copies in flight to one member. */
  static final int MAX_IN_FLIGHT = 8;

  /** The timeout for a resyncing replica to complete its earlier writes, and for its final sync. */
  static final long TIMEOUT = Duration.ofSeconds(10).toNanos();

  /** The timeout for a member that must open the volume before it answers. */
  private static final long RESUME_TIMEOUT = Duration.ofSeconds(3).toNanos();

  private final Replica replica;
  private final PrimaryRole primaryRole;
  private final RangeLocks ranges;
  private final ReplicatedWrites writes;
  private final GrainCopier copier;
  private final boolean isResumed;

  ReplicaResync(
      Replica replica,
      PrimaryRole primaryRole,
      RangeLocks ranges,
      ReplicatedWrites writes,
      GrainCopier copier,
      boolean isResumed) {
    this.replica = replica;
    this.primaryRole = primaryRole;
    this.ranges = ranges;
    this.writes = writes;
    this.copier = copier;
    this.isResumed = isResumed;
  }

  /**
   * @param unfinished the ranges that may differ, if the member is in the in-sync set already
   */
  void begin(SecondaryLink member, List<Range> unfinished) {

    boolean isJoining = !member.isCounted();
    long askedAt = now();
    long memberTimeout = isResumed ? RESUME_TIMEOUT : SecondaryLink.TIMEOUT;
    member.ask(
        new Message.Open(
            replica.partition(),
            member.link,
            replica.process(),
            replica.entry(),
            replica.copy().record().cleared(),
            replica.ids().known()),
        member.isCounted() ? memberTimeout : TIMEOUT,
        answer -> {
          if (isJoining) {
            replica.host().joins().ended(member.server, replica, answer, now() - askedAt);
          }
          if (answer instanceof Answer.Opened opened) {
            opened(member, opened, unfinished);
          } else if (answer == Answer.Plain.OPENING
              && member.membership() == LinkMembership.COUNTED) {
            begin(member, unfinished);
          } else {
            primaryRole.lost(member);
          }
        });
  }

  private void opened(SecondaryLink member, Answer.Opened opened, List<Range> unfinished) {
    if (member.isCounted() && (opened.record().isNone() || opened.record().isUnsure())) {
      // The replica was complete when it settled, and has lost power since.
      primaryRole.lost(member);
      return;
    }
    if (member.isCounted() && isResumed && !differing(opened).isEmpty()) {
      // The replica may have a write that never reached the primary's own.
      primaryRole.lost(member);
      return;
    }
    if (!member.beginCopying(opened)) {
      return;
    }
    if (member.isCounted()) {
      unfinished.forEach(member.backlog::add);
      writes.opened(member);
    } else {
      fillBacklog(member, opened);
    }
    proceed(member);
  }

  private void fillBacklog(SecondaryLink member, Answer.Opened opened) {
    GrainSet differing = differing(opened);
    GrainSet allocated = replica.store().allocatedAmong(differing);
    GrainSet empty = differing.without(allocated);
    member.backlog.begin(allocated, opened.marks(), member.isNew());
    // These writes began before the link was open, and reach the primary's replica later.
    ranges.taken().forEach(member.backlog::add);
    GrainSet skipped = empty.copy();
    if (!isCovered(opened)) {
      // Such a replica offers all its grains for comparison, so it may not have marked an equal
      // one.
      skipped.addAll(replica.store().marks().within(opened.marks()));
    }
    if (skipped.isEmpty()) {
      member.backlog.free(empty);
      return;
    }
    member.ask(
        new Message.Skip(replica.partition(), member.link, skipped),
        TIMEOUT,
        answer -> {
          if (!member.isClosed()) {
            GrainSet surplus =
                answer instanceof Answer.Held held ? held.grains().within(empty) : empty;
            member.backlog.free(
                replica.rules().has(SafetyRule.RESYNCS_FREE_WHAT_THE_PRIMARY_LACKS)
                    ? surplus
                    : new GrainSet());
            proceed(member);
          }
        });
  }

  private GrainSet differing(Answer.Opened opened) {
    ReplicaStorage copy = replica.store();
    GrainSet grains = copy.marks();
    if (replica.rules().has(SafetyRule.MARKS_OF_BOTH_SIDES_COUNT)) {
      grains.addAll(opened.marks());
    }
    if (!isCovered(opened)) {
      grains.addAll(copy.allocated());
    }
    return grains;
  }

  private boolean isCovered(Answer.Opened opened) {
    return opened.record().isCoveredBy(replica.copy().record().cleared());
  }

  /** Retries stalled resyncs. */
  void tick() {
    for (SecondaryLink member : List.copyOf(primaryRole.membership().members())) {
      if (member.backlog.isStalled()) {
        proceed(member);
      }
    }
  }

  private void proceed(SecondaryLink member) {
    while (member.backlog.inFlight() < MAX_IN_FLIGHT && member.isActive()) {
      ResyncBacklog.Next next = member.backlog.next(now(), longestRun(member));
      if (next == null) {
        break;
      }
      if (member.isCounted()) {
        // Client requests wait for these grains, so they bypass the resync queue.
        copy(member, next, sent -> {});
      } else {
        replica
            .environment()
            .scheduleCopy(
                replica.partition(),
                member.server,
                replica.entry().inSync().size(),
                next.mode() == GrainCopier.Mode.IF_EMPTY ? 1 : next.count(),
                ended -> copy(member, next, ended));
      }
    }
    if (member.backlog.isEmpty() && member.step() == ResyncStep.COPYING && !member.isClosed()) {
      if (!member.needsLongSync()) {
        complete(member);
      } else if (member.longSync() == LongSync.NOT_STARTED && member.beginLongSync()) {
        // Data that the primary wrote as the only replica have no marks, so it syncs them lest it
        // lose them later. If the sync fails, the resync continues: it is needed all the more.
        replica.copy().sync(isDone -> sync(member));
      }
    }
  }

  /**
   * An in-sync replica gets single grains, since a copy in several parts would remove it from the
   * in-sync set.
   */
  private int longestRun(SecondaryLink member) {
    return !member.isCounted()
        ? replica.environment().longestRun(replica.partition(), member.server)
        : 1;
  }

  /**
   * Rolls back a write that reached a resyncing member, but for which the primary had no space. If
   * each such write restarted the resync, a full server could never be drained.
   *
   * @return false if the resync is past its copying step
   */
  boolean rollBack(SecondaryLink member, Range written) {
    if (member.step() != ResyncStep.COPYING) {
      return false;
    }
    for (Range grain : copier.grainsOf(written)) {
      copy(member, member.backlog.aheadOfQueue(grain), sent -> {});
    }
    return true;
  }

  private void copy(
      SecondaryLink member, ResyncBacklog.Next next, Consumer<@Nullable Content> ended) {
    copier.copy(
        member,
        next.grain(),
        next.mode(),
        (result, sent) -> {
          ended.accept(sent);
          if (result == GrainCopier.Result.EQUAL && !member.isCounted()) {
            replica.environment().resyncAdvanced(next.count());
          }
          member.backlog.ended(next, result, now());
          proceed(member);
        });
  }

  /**
   * Runs the long sync at the end of a resync, while requests continue. The short one in {@link
   * #complete} then has little left to write.
   */
  private void sync(SecondaryLink member) {
    if (member.isClosed()) {
      return;
    }
    member.ask(
        new Message.Clear(
            replica.partition(), member.link, Message.Clear.Step.SYNC, replica.entry().epoch()),
        SecondaryLink.SYNC_TIMEOUT,
        answer -> {
          if (answer != Answer.Plain.DONE) {
            primaryRole.lost(member);
          } else if (member.endLongSync()) {
            proceed(member);
          }
        });
  }

  private void complete(SecondaryLink member) {
    if (!member.beginCompleting()) {
      return;
    }
    primaryRole.changed();
    member.ask(
        new Message.Complete(
            replica.partition(), member.link, replica.entry(), replica.ids().known()),
        member.isCounted() ? SecondaryLink.SYNC_TIMEOUT : TIMEOUT,
        answer -> {
          if (answer != Answer.Plain.DONE) {
            primaryRole.lost(member);
          } else if (member.complete()) {
            primaryRole.completed();
          }
        });
  }

  private long now() {
    return replica.now();
  }
}
