package io.sandrift.server.replication.protocol;

import io.sandrift.server.replication.protocol.CutOffReplicas.Fact;
import io.sandrift.server.replication.protocol.ReplicaStorage.Written;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Wraps a replica's local storage to count its writes in flight, remember a failed sync, and cache
 * its {@link ReplicaRecord}. No write or sync succeeds while the stored record says that another
 * replica {@linkplain Fact#HAS_MISSED_NOTHING has missed nothing}.
 */
final class TrackedStorage {

  private final ReplicaStorage copy;
  private final SafetyRule.Book rules;
  private List<Runnable> whenQuiet = new ArrayList<>();
  private ReplicaRecord record;
  private int writing;

  /** The saves in progress that may revoke {@link Fact#HAS_MISSED_NOTHING}. */
  private int revoking;

  /** They get false if the record can't be saved. */
  private List<Consumer<Boolean>> whenRevoked = new ArrayList<>(0);

  private long writes;
  private long syncedWrites;

  /**
   * Whether the last sync has failed. After a failure for lack of space, later syncs can succeed.
   */
  private boolean hasFailed;

  TrackedStorage(ReplicaStorage copy, SafetyRule.Book rules) {
    this.copy = copy;
    this.rules = rules;
    this.record = copy.record();
    if (!copy.isRecordSaved()) {
      // The replica that was open before may have begun a revocation.
      saveRevocation(() -> {});
    }
  }

  void write(Range range, Content content, Consumer<Written> then) {
    writing++;
    writes++;
    if (!(content instanceof SalvagedRange)) {
      noteWriteOrFlush();
    }
    copy.write(
        range,
        content,
        written -> ended(() -> report(written, Written.DONE, Written.FAILED, then)));
  }

  /** Records that the replicas which are out of sync miss a write or a flush. */
  void noteWriteOrFlush() {
    if (record.cutOff().holdsForAny(Fact.HAS_MISSED_NOTHING)) {
      save(record.with(record.cutOff().afterWriteOrFlush()), () -> {});
    }
  }

  /** A success waits for the revocation, and becomes a failure if the disk refuses that. */
  private <T> void report(T result, T success, T failure, Consumer<T> then) {
    if (!result.equals(success) || !isRevoking()) {
      then.accept(result);
      return;
    }
    whenRevoked.add(isRevoked -> then.accept(isRevoked ? success : failure));
    if (whenRevoked.size() == 1) {
      endWaitsIfSaveFails();
    }
  }

  private void endWaitsIfSaveFails() {
    copy.whenSaveFails(() -> endWaits(false));
  }

  private void endWaits(boolean isRevoked) {
    List<Consumer<Boolean>> waiting = whenRevoked;
    whenRevoked = new ArrayList<>(0);
    waiting.forEach(then -> then.accept(isRevoked));
  }

  /** Whether the stored record may still have a fact that {@link #record} has dropped. */
  boolean isRevoking() {
    return revoking > 0;
  }

  /** As {@link #whenQuiet}, but the writes have also been reported as ended. */
  void whenAllReported(Runnable then) {
    whenQuiet(
        () -> {
          if (whenRevoked.isEmpty()) {
            then.run();
          } else {
            whenRevoked.add(isRevoked -> then.run());
          }
        });
  }

  /** Until its record is revoked, an abandoned write counts as in flight. */
  void abandon(ReplicaStorage.Logged write, Runnable then) {
    writing++;
    write.abandon(() -> ended(then));
  }

  private void ended(Runnable then) {
    writing--;
    then.run();
    if (writing == 0) {
      List<Runnable> waiting = whenQuiet;
      whenQuiet = new ArrayList<>();
      waiting.forEach(Runnable::run);
    }
  }

  /** Runs something once nothing is being written, perhaps at once. */
  void whenQuiet(Runnable then) {
    if (writing == 0 || !rules.has(SafetyRule.COPIES_ARE_QUIET_FIRST)) {
      then.run();
    } else {
      whenQuiet.add(then);
    }
  }

  /**
   * Makes completed writes durable. If that fails, the replica is unsure until it has resynced
   * again, even across restarts.
   */
  void sync(Consumer<Boolean> then) {
    long ended = writes - writing;
    noteWriteOrFlush();
    copy.sync(
        isDone -> {
          hasFailed = !isDone;
          syncedWrites = isDone ? ended : syncedWrites;
          if (!isDone && !record.isUnsure() && rules.has(SafetyRule.FAILED_SYNCS_ARE_RECORDED)) {
            // Don't wait for the save: the disk has just failed, and may never complete it.
            save(record.unsure(), () -> {});
          }
          report(isDone, true, false, then);
        });
  }

  /** One step of clearing the marks. */
  void clear(Message.Clear.Step step, long epoch, Consumer<Boolean> then) {
    switch (step) {
      case TURN -> {
        copy.rotateMarks();
        then.accept(true);
      }
      case SYNC -> sync(then);
      case DROP ->
          save(
              record.cleared(epoch),
              () -> {
                copy.dropMarks();
                then.accept(true);
              });
    }
  }

  /** Records that the replica has all writes that were acknowledged at this epoch. */
  void inSync(long epoch, long sourceCleared, Runnable then) {
    saveInSync(record.inSync(epoch, sourceCleared), then);
  }

  /** The same for a new primary, whose takeover may have removed replicas from the set. */
  void leads(long epoch, CutOffReplicas cutOff, Runnable then) {
    saveInSync(record.inSync(epoch, 0).with(cutOff), then);
  }

  private void saveInSync(ReplicaRecord sure, Runnable then) {
    save(hasFailed && rules.has(SafetyRule.FAILED_SYNCS_ARE_RECORDED) ? sure.unsure() : sure, then);
  }

  /** How many writes have begun. */
  long writes() {
    return writes;
  }

  /** Whether a sync has followed the last write, as far as this replica has seen. */
  boolean isFlushed() {
    return syncedWrites == writes;
  }

  boolean isWriting() {
    return writing > 0;
  }

  boolean hasFailed() {
    return hasFailed;
  }

  ReplicaRecord record() {
    return record;
  }

  void save(ReplicaRecord newRecord, Runnable then) {
    boolean revokes =
        record.cutOff().holdsForAny(Fact.HAS_MISSED_NOTHING)
            && !record.cutOff().equals(newRecord.cutOff());
    record = newRecord;
    if (revokes) {
      saveRevocation(then);
    } else {
      copy.save(record, then);
    }
  }

  private void saveRevocation(Runnable then) {
    revoking++;
    copy.save(
        record,
        () -> {
          if (--revoking == 0) {
            endWaits(true);
          } else if (!whenRevoked.isEmpty()) {
            endWaitsIfSaveFails();
          }
          then.run();
        });
  }
}
