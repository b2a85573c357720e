package io.sandrift.server.replication.protocol;

import io.sandrift.load.task.StretchLevels;
import io.sandrift.volume.partition.PartitionState;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Saves the first {@link ReplicaRecord} (the metadata that say how recent a replica's data are) of
 * an empty replica of a new partition. Without a record, the replica could not become primary
 * later.
 *
 * <p>This is safe only while the partition's entry in the partition map is blank, which means that
 * the partition never had a primary. The entry was read after this process started, and was still
 * blank. So this server has lost no write of the partition, even if its disk is new. If another
 * member has become primary since, this one is out of the in-sync set, and the record says only
 * that it was once empty.
 */
final class BlankReplicaRecorder {

  private enum State {
    UNRECORDED,
    RECORDING,
    RECORDED,
    /** The copy has data, or its disk has failed. */
    UNFIT
  }

  private final Replica replica;
  private final List<Consumer<Answer>> waiting = new ArrayList<>(0);
  private long waitingSince;
  private State state = State.UNRECORDED;

  BlankReplicaRecorder(Replica replica) {
    this.replica = replica;
  }

  /** Whether the record is durable. */
  boolean isRecorded() {
    return state == State.RECORDED;
  }

  boolean isRecording() {
    return state == State.RECORDING;
  }

  /** Begins to save the record, unless that was tried before. */
  void record() {
    if (state != State.UNRECORDED || !isMember()) {
      return;
    }
    if (!isEmpty() && replica.rules().has(SafetyRule.ONLY_EMPTY_COPIES_ARE_BLANK)) {
      state = State.UNFIT;
      return;
    }
    state = State.RECORDING;
    if (!replica.rules().has(SafetyRule.BLANK_COPIES_ARE_RECORDED_FIRST)) {
      end(State.RECORDED);
    } else if (replica.rules().has(SafetyRule.BLANK_COPIES_ARE_SYNCED_FIRST)) {
      replica.copy().sync(this::save);
    } else {
      save(true);
    }
  }

  /** Tells a member that wants to become the first primary whether it can count on this copy. */
  void answer(Consumer<Answer> reply) {
    record();
    if (state == State.RECORDING) {
      if (waiting.isEmpty()) {
        waitingSince = replica.now();
      }
      waiting.add(reply);
    } else if (state == State.UNRECORDED) {
      reply.accept(Answer.Plain.REFUSED);
    } else {
      reply.accept(isRecorded() ? Answer.Standing.SURE : Answer.Standing.NONE);
    }
  }

  /**
   * On a lagging server, the record may wait behind those of many volumes. The waiting members are
   * told so before they time out. A hung disk is detected separately.
   */
  void tick(long now) {
    int stretch = replica.environment().stretch(replica.self());
    if (StretchLevels.isLagging(stretch)
        && now - waitingSince > Takeover.FIRST_SETTLE_TIMEOUT / 4 * stretch) {
      takeWaiting().forEach(reply -> reply.accept(Answer.Plain.OPENING));
    }
  }

  private List<Consumer<Answer>> takeWaiting() {
    List<Consumer<Answer>> replies = List.copyOf(waiting);
    waiting.clear();
    return replies;
  }

  private void save(boolean isSynced) {
    if (!isSynced) {
      end(State.UNFIT);
    } else if (!isMember()) {
      // A primary may be copying to this replica already.
      end(State.UNRECORDED);
    } else {
      replica.copy().save(ReplicaRecord.empty(replica.entry().epoch()), () -> end(State.RECORDED));
    }
  }

  private void end(State outcome) {
    state = outcome;
    takeWaiting().forEach(this::answer);
    if (isRecorded() && isMember()) {
      replica.tick();
    }
  }

  private boolean isMember() {
    PartitionState entry = replica.entry();
    return entry.isBlank() && entry.inSync().contains(replica.self()) && !replica.isClosed();
  }

  private boolean isEmpty() {
    return replica.store().allocated().isEmpty() && replica.store().marks().isEmpty();
  }
}
