package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Copies one grain (64 KiB), or several adjacent ones, from the primary to another replica under a
 * range lock. A resync first tries to repair a damaged grain, since the replica that it overwrites
 * may have the good blocks.
 */
final class GrainCopier {
  /** When the grain is sent. */
  enum Mode {
    ALWAYS,
    /** The other copy may have it from a resync that was interrupted. */
    UNLESS_EQUAL,
    /** The grain is sent only if it is empty, and so needs no space at the receiver. */
    IF_EMPTY
  }

  enum Result {
    EQUAL,
    /** The grain has data, and the mode was {@link Mode#IF_EMPTY}. */
    NOT_SENT,
    /** A resyncing replica has no space for it. */
    NO_SPACE,
    /** The link is closed, or its member is being removed from the in-sync set. */
    FAILED
  }

  interface Ending {
    /**
     * @param sent the last part, if all parts were sent
     */
    void ended(Result result, @Nullable Content sent);
  }

  private final Replica replica;
  private final PrimaryRole primaryRole;
  private final RangeLocks ranges;
  private final ReplicatedWrites writes;

  GrainCopier(
      Replica replica, PrimaryRole primaryRole, RangeLocks ranges, ReplicatedWrites writes) {
    this.replica = replica;
    this.primaryRole = primaryRole;
    this.ranges = ranges;
    this.writes = writes;
  }

  /** The grains that a range touches, as {@link #copy} takes them. */
  List<Range> grainsOf(Range range) {
    List<Range> grains = new ArrayList<>();
    for (long offset = range.offset(); offset < range.end(); ) {
      Range grain = replica.store().grain(replica.store().grainAt(offset));
      grains.add(grain);
      offset = grain.end();
    }
    return grains;
  }

  /** Copies grains to in-sync members. Afterwards each member has them, or is marked as lost. */
  void copyAll(Map<SecondaryLink, List<Range>> grains, Runnable then) {
    Countdown left = new Countdown(then);
    grains.forEach(
        (member, its) -> {
          for (Range grain : its) {
            Runnable ended = left.add();
            copy(member, grain, Mode.ALWAYS, (result, sent) -> ended.run());
          }
        });
    left.start();
  }

  void copy(SecondaryLink member, Range grain, Mode mode, Ending then) {
    if (member.isClosed() || !replica.rules().has(SafetyRule.COPIES_HOLD_THEIR_RANGE)) {
      new Transfer(member, grain, mode, then).begin();
      return;
    }
    ranges.take(
        grain,
        hold -> {
          Ending release =
              (result, sent) -> {
                ranges.release(hold);
                then.ended(result, sent);
              };
          new Transfer(member, grain, mode, release).begin();
        });
  }

  /**
   * Reads a grain of the primary's replica, and sends nothing.
   *
   * @param then gets whether it is undamaged, and its last part if that could be read
   */
  void inspect(Range grain, BiConsumer<Boolean, @Nullable Content> then) {
    replica.store().readToCopy(grain, null, first -> inspectFrom(first, grain, true, then));
  }

  /** Reads all further parts, since the first one pins the layers until the last. */
  private void inspectFrom(
      @Nullable Content part,
      Range grain,
      boolean isSoundSoFar,
      BiConsumer<Boolean, @Nullable Content> then) {
    boolean isSound = isSoundSoFar && part != null && !part.isDamaged();
    if (part == null || part.isLastPart()) {
      then.accept(isSound, part);
    } else {
      replica.store().readToCopy(grain, part, next -> inspectFrom(next, grain, isSound, then));
    }
  }

  /** The transfer of one grain. */
  private final class Transfer {
    private final SecondaryLink member;
    private final Range grain;
    private final Mode mode;
    private final Ending then;
    private boolean mayRepair = true;
    private boolean isSound = true;

    Transfer(SecondaryLink member, Range grain, Mode mode, Ending then) {
      this.member = member;
      this.grain = grain;
      this.mode = mode;
      this.then = then;
    }

    void begin() {
      if (mode == Mode.UNLESS_EQUAL && !member.isClosed()) {
        member.ask(
            new Message.AskHistoryDigest(replica.partition(), member.link, grain),
            SecondaryLink.WRITE_TIMEOUT,
            this::compare);
      } else {
        read(null);
      }
    }

    private void compare(Answer answer) {
      if (!(answer instanceof Answer.Digested other)) {
        read(null);
        return;
      }
      replica.store().digestHistory(grain, own -> skipEqualGrains(own, other.digest()));
    }

    /** If only some grains of a run differ, they return to the backlog, and are copied later. */
    private void skipEqualGrains(@Nullable Digest own, Digest other) {
      int count = replica.store().grainAt(grain.end()) - replica.store().grainAt(grain.offset());
      long length = grain.length() / count;
      List<Range> differing = new ArrayList<>();
      for (int i = 0; i < count; i++) {
        if ((own == null || !own.ofGrain(i, count).equals(other.ofGrain(i, count)))
            && replica.rules().has(SafetyRule.RESYNCS_SKIP_ONLY_EQUAL_GRAINS)) {
          differing.add(new Range(grain.offset() + i * length, length));
        }
      }
      if (differing.size() == count) {
        read(null);
      } else {
        differing.forEach(member.backlog::add);
        replica.environment().resyncAdvanced(-differing.size());
        then.ended(Result.EQUAL, null);
      }
    }

    private void read(@Nullable Content after) {
      if (member.isClosed()) {
        then.ended(Result.FAILED, null);
      } else {
        replica.store().readToCopy(grain, after, this::hasRead);
      }
    }

    private void hasRead(@Nullable Content content) {
      if (content == null && member.membership() == LinkMembership.COUNTED) {
        // The primary's replica has failed, and the member has all acknowledged writes.
        primaryRole.stepDown();
        then.ended(Result.FAILED, null);
      } else if (content == null || member.isClosed()) {
        member.noteFailure();
        fail();
      } else if (member.isCounted() && !content.isLastPart()) {
        // Between two parts the member's snapshots may be inconsistent, and an in-sync member could
        // take over at that moment. So it must be removed from the in-sync set first.
        fail();
      } else if (member.isCounted() && content.hasUnverified()) {
        // The member may have the right blocks. Its resync asks for them before it overwrites them.
        fail();
      } else if (mode == Mode.IF_EMPTY && !content.isEmpty() && content.isLastPart()) {
        // A grain of several parts is sent to its end, since its first part has pinned its layers.
        then.ended(Result.NOT_SENT, null);
      } else if (mustInspectFirst(content)) {
        mayRepair = false;
        inspectFrom(content, grain, true, (isWhole, last) -> repairUnless(isWhole));
      } else {
        isSound &= !content.isDamaged();
        member.ask(
            writes.copy(member, grain, content),
            SecondaryLink.WRITE_TIMEOUT,
            answer -> answered(content, answer));
      }
    }

    /** Damage may also lie in a later part, while an earlier one already changes the layers. */
    private boolean mustInspectFirst(Content first) {
      return mayRepair
          && (first.isDamaged() || (!first.isLastPart() && !member.isNew()))
          && member.isCatchingUp();
    }

    private void repairUnless(boolean isWhole) {
      if (isWhole) {
        read(null);
      } else if (writes.isRollingBack(grain)) {
        // A repair could spread the refused write.
        sendUnlessNeeded(Set.of(member.server));
      } else {
        primaryRole.repairAllViews(grain, this::sendUnlessNeeded);
      }
    }

    private void sendUnlessNeeded(Set<ServerId> unread) {
      if (!member.isNew() && (unread.contains(member.server) || unread.contains(replica.self()))) {
        // The member may have the only good blocks, so it resyncs later.
        member.noteFailure();
        fail();
      } else {
        read(null);
      }
    }

    private void answered(Content content, Answer answer) {
      if (answer == Answer.Plain.DONE && !content.isLastPart()) {
        read(content);
      } else if (answer == Answer.Plain.DONE) {
        ReplicaStorage store = replica.store();
        if (!member.isCounted()) {
          member.undamagedGrains.set(
              store.grainAt(grain.offset()), store.grainAt(grain.end() - 1) + 1, isSound);
        }
        then.ended(Result.EQUAL, content);
      } else if (answer == Answer.Plain.FULL && member.isCatchingUp()) {
        then.ended(Result.NO_SPACE, null);
      } else {
        if (content.hasUnverified()) {
          member.noteFailure(); // an older server can't take it, so the next attempt is delayed
        }
        fail();
      }
    }

    private void fail() {
      primaryRole.lost(member);
      then.ended(Result.FAILED, null);
    }
  }
}
