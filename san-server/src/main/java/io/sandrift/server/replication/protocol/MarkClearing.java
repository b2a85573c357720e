package io.sandrift.server.replication.protocol;

import io.sandrift.server.replication.protocol.Message.Clear.Step;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Clears the marks once in a while, when all replicas are in sync: new writes mark a second bitmap,
 * earlier ones end, all copies become durable, and the first bitmap is dropped. Done by the primary
 * alone.
 *
 * <p>With the sync each server raises its counter. So a disk that goes back is either recognised by
 * its counter, or lacks only writes that the other copies still have marked.
 */
final class MarkClearing {
  /** The answer to a sync from a copy that is durable, but whose server can't raise its counter. */
  static final Answer KEEP_MARKS = Answer.Standing.UNSURE;

  private final Replica replica;
  private final PrimaryRole primaryRole;
  private final ReplicaSet membership;
  private final ReplicatedWrites writes;

  /** The step that all replicas are in; null between two clearings. */
  private @Nullable Step step;

  private int awaited;
  private boolean hasFailed;
  private long epoch;
  private long earlier;
  private long next;

  /** The number of the next write when this clearing began, and when the last whole one did. */
  private long begunAt;

  private long clearedAt;

  MarkClearing(
      Replica replica, PrimaryRole primaryRole, ReplicaSet membership, ReplicatedWrites writes) {
    this.replica = replica;
    this.primaryRole = primaryRole;
    this.membership = membership;
    this.writes = writes;
    this.next = replica.now() + replica.clearEvery();
  }

  boolean isUnderWay() {
    return step != null;
  }

  /** Has the next tick begin a clearing. */
  void hasten() {
    next = replica.now();
    clearedAt = 0;
  }

  void tick(long now) {
    if (step == null && now - next >= 0 && writes.next() != clearedAt && membership.isComplete()) {
      begunAt = writes.next();
      epoch = replica.entry().epoch();
      hasFailed = false;
      all(Step.TURN);
    } else if (step == Step.TURN && awaited == 0 && writes.finished() >= earlier) {
      all(Step.SYNC);
    }
  }

  private void all(Step newStep) {
    step = newStep;
    awaited = 1;
    for (SecondaryLink member : new ArrayList<>(membership.members())) {
      awaited++;
      member.ask(
          new Message.Clear(replica.partition(), member.link, newStep, epoch),
          SecondaryLink.PATIENCE_WITH_SYNCS,
          answer -> answered(member, answer));
    }
    if (newStep == Step.SYNC && replica.rules().has(SafetyRule.CLEARINGS_RAISE_THE_COUNTER)) {
      awaited++;
      replica.around().raiseCounter(this::ended);
    }
    replica.copy().clear(newStep, epoch, this::doneHere);
  }

  /** On a volume that nobody flushes, this is where a failed sync shows. */
  private void answered(SecondaryLink member, Answer answer) {
    if (answer != Answer.Plain.DONE && answer != KEEP_MARKS) {
      primaryRole.lost(member);
    }
    ended(answer == Answer.Plain.DONE);
  }

  private void doneHere(boolean isDone) {
    if (!isDone) {
      primaryRole.stepDown();
    }
    ended(isDone);
  }

  private void ended(boolean isDone) {
    hasFailed |= !isDone;
    awaited--;
    if (awaited > 0 || primaryRole.isOver()) {
      return;
    }
    if (hasFailed || step == Step.DROP) {
      clearedAt = hasFailed ? 0 : begunAt;
      step = null;
      next = replica.now() + replica.clearEvery();
    } else if (step == Step.TURN) {
      earlier = writes.next();
    } else if (replica.entry().epoch() == epoch && membership.isComplete()) {
      all(Step.DROP);
    } else {
      step = null;
    }
  }
}
