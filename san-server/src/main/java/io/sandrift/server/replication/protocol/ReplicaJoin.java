package io.sandrift.server.replication.protocol;

import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Brings another copy to the primary's: from the moment its link is accepted it gets every write,
 * and besides the pieces that differ, each while its range is held.
 */
final class ReplicaJoin {

  /** Pieces of one member that are under way at a time. */
  static final int AT_ONCE = 8;

  /** For a copy to end what it had under way, and to become durable. */
  static final long PATIENCE = Duration.ofSeconds(10).toNanos();

  /** For a member that has to open the volume before it answers. */
  private static final long PATIENCE_WITH_RESUMING = Duration.ofSeconds(3).toNanos();

  private final Replica replica;
  private final PrimaryRole leading;
  private final RangeLocks ranges;
  private final ReplicatedWrites writes;
  private final boolean isResumed;

  ReplicaJoin(
      Replica replica,
      PrimaryRole leading,
      RangeLocks ranges,
      ReplicatedWrites writes,
      boolean isResumed) {
    this.replica = replica;
    this.leading = leading;
    this.ranges = ranges;
    this.writes = writes;
    this.isResumed = isResumed;
  }

  /**
   * @param unfinished what may differ, if the member is in the set already
   */
  void begin(SecondaryLink member, List<Range> unfinished) {
    long patienceWithMembers = isResumed ? PATIENCE_WITH_RESUMING : SecondaryLink.PATIENCE;
    member.ask(
        new Message.Open(
            replica.partition(),
            member.link,
            replica.process(),
            replica.entry(),
            replica.copy().record().cleared(),
            replica.ids().known()),
        member.isCounted ? patienceWithMembers : PATIENCE,
        answer -> {
          if (answer instanceof Answer.Opened opened) {
            opened(member, opened, unfinished);
          } else {
            leading.lost(member);
          }
        });
  }

  private void opened(SecondaryLink member, Answer.Opened opened, List<Range> unfinished) {
    if (member.isCounted && (opened.record().isNone() || opened.record().isUnsure())) {
      // It was whole when it settled, and has lost power since.
      leading.lost(member);
      return;
    }
    if (member.isCounted && isResumed && !differing(opened).isEmpty()) {
      // It may have a write that never reached the primary's own copy.
      leading.lost(member);
      return;
    }
    member.process = opened.process();
    member.lease = replica.leases().from(new ServerRun(member.server, opened.process()), now());
    member.step = SecondaryLink.Step.COPYING;
    if (member.isCounted) {
      unfinished.forEach(range -> add(member.toCopy, range));
      writes.opened(member);
    } else {
      member.toCopy = differing(opened);
      // Writes that were sent before the link was there, and land here later.
      ranges.taken().forEach(range -> add(member.toCopy, range));
    }
    goOn(member);
  }

  private BitSet differing(Answer.Opened opened) {
    LocalCopy copy = replica.store();
    BitSet pieces = copy.marks();
    if (replica.rules().has(SafetyRule.MARKS_OF_BOTH_SIDES_COUNT)) {
      pieces.or(opened.marks());
    }
    if (!opened.record().isCoveredBy(replica.copy().record().cleared())) {
      pieces.or(copy.allocated());
    }
    return pieces;
  }

  private void add(BitSet pieces, Range range) {
    LocalCopy copy = replica.store();
    pieces.set(copy.pieceAt(range.offset()), copy.pieceAt(range.end() - 1) + 1);
  }

  private void goOn(SecondaryLink member) {
    while (member.copying < AT_ONCE && !member.toCopy.isEmpty() && !member.isClosed()) {
      int piece = member.toCopy.nextSetBit(member.nextToCopy);
      Range range = replica.store().piece(piece);
      member.nextToCopy = replica.store().pieceAt(range.end() - 1) + 1;
      member.toCopy.clear(piece, member.nextToCopy);
      member.copying++;
      if (member.isCounted) {
        // Clients wait for these.
        hold(member, range, sent -> {});
      } else {
        replica
            .around()
            .inTurn(
                replica.partition(),
                member.server,
                replica.entry().inSync().size(),
                ended -> hold(member, range, ended));
      }
    }
    if (member.copying == 0
        && member.toCopy.isEmpty()
        && member.step == SecondaryLink.Step.COPYING
        && !member.isClosed()) {
      if (member.isCounted
          || member.isSynced
          || !replica.rules().has(SafetyRule.JOINS_END_WITH_A_FLUSH)) {
        complete(member);
      } else if (!member.isSyncing) {
        member.isSyncing = true;
        // What this copy has from its time as the only one has no marks, so it must not go back.
        // If that fails, the join is needed all the more.
        replica.copy().sync(isDone -> sync(member));
      }
    }
  }

  /**
   * Takes back a write that a joining member has, and for which the primary had no space. If the
   * join began anew each time, a full server could never be emptied.
   *
   * @return false if it is too late for that
   */
  boolean takeBack(SecondaryLink member, Range written) {
    if (member.step != SecondaryLink.Step.COPYING) {
      return false;
    }
    for (long offset = written.offset(); offset < written.end(); ) {
      Range piece = replica.store().piece(replica.store().pieceAt(offset));
      offset = piece.end();
      member.copying++;
      hold(member, piece, sent -> {});
    }
    return true;
  }

  private void hold(SecondaryLink member, Range range, Consumer<@Nullable Content> ended) {
    if (member.isClosed() || !replica.rules().has(SafetyRule.COPIES_HOLD_THEIR_RANGE)) {
      copy(member, range, null, ended);
      return;
    }
    ranges.take(
        range,
        hold ->
            copy(
                member,
                range,
                null,
                sent -> {
                  ranges.release(hold);
                  ended.accept(sent);
                }));
  }

  private void copy(
      SecondaryLink member,
      Range range,
      @Nullable Content after,
      Consumer<@Nullable Content> ended) {
    if (member.isClosed()) {
      ended.accept(null);
      return;
    }
    replica
        .store()
        .readToCopy(
            range,
            after,
            content -> {
              if (content == null && member.isCounted && !member.isLost) {
                // This copy has failed, and the other one has all that was acknowledged.
                leading.stepDown();
                ended.accept(null);
              } else if (content == null || member.isClosed()) {
                member.hasFailed = true;
                ended.accept(null);
                leading.lost(member);
              } else if (member.isCounted && !content.isLastPart()) {
                // Between two parts its snapshots may be wrong, and a member of the set may take
                // over.
                ended.accept(null);
                leading.lost(member);
              } else {
                send(member, range, content, ended);
              }
            });
  }

  private void send(
      SecondaryLink member, Range range, Content content, Consumer<@Nullable Content> ended) {
    member.ask(
        writes.copy(member, range, content),
        SecondaryLink.PATIENCE_WITH_WRITES,
        answer -> {
          if (answer == Answer.Plain.DONE && !content.isLastPart()) {
            copy(member, range, content, ended);
            return;
          }
          ended.accept(content);
          member.copying--;
          if (answer == Answer.Plain.DONE) {
            goOn(member);
          } else {
            leading.lost(member);
          }
        });
  }

  /** The long flush, during which others needn't wait; the short one comes with the completion. */
  private void sync(SecondaryLink member) {
    if (member.isClosed()) {
      return;
    }
    member.ask(
        new Message.Clear(
            replica.partition(), member.link, Message.Clear.Step.SYNC, replica.entry().epoch()),
        SecondaryLink.PATIENCE_WITH_SYNCS,
        answer -> {
          if (answer == Answer.Plain.DONE) {
            member.isSynced = true;
            goOn(member);
          } else {
            leading.lost(member);
          }
        });
  }

  private void complete(SecondaryLink member) {
    member.step = SecondaryLink.Step.COMPLETING;
    leading.changed();
    member.ask(
        new Message.Complete(
            replica.partition(), member.link, replica.entry(), replica.ids().known()),
        member.isCounted ? SecondaryLink.PATIENCE_WITH_SYNCS : PATIENCE,
        answer -> {
          if (answer == Answer.Plain.DONE) {
            member.step = SecondaryLink.Step.COMPLETE;
            leading.completed();
          } else {
            leading.lost(member);
          }
        });
  }

  private long now() {
    return replica.now();
  }
}
