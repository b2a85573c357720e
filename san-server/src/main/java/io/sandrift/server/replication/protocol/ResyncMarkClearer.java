package io.sandrift.server.replication.protocol;

import io.sandrift.server.replication.protocol.Message.Clear.Step;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Periodically clears the resync bitmaps (the marks) while all replicas are in sync, which keeps
 * the next resync short. The primary drives the steps: new writes switch to a second bitmap,
 * earlier writes complete, all replicas sync, and the first bitmap is dropped.
 *
 * <p>With the sync, each server raises its counter (see {@link RestoreDetection}). So a disk that
 * is restored from an older copy is either recognised by its counter, or lacks only writes that the
 * other replicas still have marked.
 */
final class ResyncMarkClearer {
  /** The answer to a sync from a copy that is durable, but whose server can't raise its counter. */
  static final Answer KEEP_MARKS = Answer.Standing.UNSURE;

  /** A clearing is due at once when the disk has got so many marks (2 GiB) since the last one. */
  static final int MAX_GRAINS = 32_768;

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

  /**
   * The next write's number at the start of this clearing, and at the start of the last completed
   * one.
   */
  private long begunAt;

  private long clearedAt;

  /** {@link ReplicaStorage#grainsMarkedOnDisk} when the last clearing began. */
  private long markedBefore;

  /**
   * Whether the pause has yet to begin. It begins with a write: a clearing right after the first
   * one would cost several syncs to drop one mark.
   */
  private boolean awaitsWrite;

  ResyncMarkClearer(
      Replica replica, PrimaryRole primaryRole, ReplicaSet membership, ReplicatedWrites writes) {
    this.replica = replica;
    this.primaryRole = primaryRole;
    this.membership = membership;
    this.writes = writes;
    this.next = replica.now() + replica.clearEvery();
    this.markedBefore = replica.store().grainsMarkedOnDisk();
  }

  private boolean isDue(long time) {
    return writes.next() != clearedAt
        && (time - next >= 0 || replica.store().grainsMarkedOnDisk() - markedBefore >= MAX_GRAINS);
  }

  private boolean hasFirstWrite() {
    return awaitsWrite && writes.next() != clearedAt;
  }

  boolean isInProgress() {
    return step != null;
  }

  /** Whether no clearing runs, or is due before that time. */
  boolean isIdleUntil(long time) {
    return step == null && !isDue(time) && !hasFirstWrite();
  }

  /** Makes the next tick begin a clearing. */
  void expedite() {
    next = replica.now();
    clearedAt = 0;
    awaitsWrite = false;
  }

  void tick(long now) {
    if (hasFirstWrite()) {
      awaitsWrite = false;
      next = now + replica.clearEvery();
    }
    if (step == null && isDue(now) && membership.isComplete()) {
      begunAt = writes.next();
      markedBefore = replica.store().grainsMarkedOnDisk();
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
          SecondaryLink.SYNC_TIMEOUT,
          answer -> answered(member, answer));
    }
    if (newStep == Step.SYNC && replica.rules().has(SafetyRule.CLEARINGS_RAISE_THE_COUNTER)) {
      awaited++;
      replica.environment().raiseCounter(this::ended);
    }
    replica.copy().clear(newStep, epoch, this::doneHere);
  }

  /**
   * Drops a member whose step failed. On a volume that nobody flushes, only this detects a failed
   * sync.
   */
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
      awaitsWrite = writes.next() == clearedAt;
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
