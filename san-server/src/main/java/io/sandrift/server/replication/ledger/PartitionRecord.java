package io.sandrift.server.replication.ledger;

import io.sandrift.server.replication.protocol.ReplicaRecord;
import java.io.IOException;
import java.util.function.IntConsumer;

/**
 * Holds one partition's replica record (how recent its data are) and its move number (which shows
 * which of the server's disks has the newest data), and saves them through a {@link GroupCommit}.
 * Its lock is never held during disk I/O.
 */
final class PartitionRecord implements TableChange {

  private final PartitionKey key;
  private final GroupCommit commits;
  private final CommitWaiters waiters = new CommitWaiters();

  /** Unlike {@link #waiters}, they are answered when a commit fails. */
  private final CommitWaiters observers = new CommitWaiters();

  private volatile ReplicaRecord record = ReplicaRecord.NONE;
  private volatile long move;
  private volatile boolean isRetired;

  /** Owned by the ledger's thread. */
  private int row = MirroredTable.NO_ROW;

  PartitionRecord(PartitionKey key, GroupCommit commits) {
    this.key = key;
    this.commits = commits;
  }

  void restore(int savedRow, ReplicaRecord saved, long savedMove) {
    row = savedRow;
    record = saved;
    move = savedMove;
  }

  ReplicaRecord get() {
    return record;
  }

  long move() {
    return move;
  }

  synchronized void saveMove(long next, Runnable then) {
    move = next;
    save(record, then);
  }

  boolean isDurable() {
    return waiters.isEmpty();
  }

  synchronized void save(ReplicaRecord next, Runnable then) {
    if (!isRetired) {
      record = next;
      waiters.add(isDurable -> then.run());
      commits.submit(this);
    }
  }

  synchronized void whenSaveFails(Runnable then) {
    if (!isRetired && !isDurable()) {
      observers.add(
          isDurable -> {
            if (!isDurable) {
              then.run();
            }
          });
    }
  }

  @Override
  public void stage(MirroredTable table) throws IOException {
    if (isRetired) {
      return;
    }
    if (row == MirroredTable.NO_ROW) {
      row = table.freeRow();
    }
    synchronized (this) {
      waiters.stage();
      table.put(row, new RecordRow(key, record, move).content());
    }
  }

  @Override
  public void committed() {
    if (!isRetired) {
      waiters.answer(true);
    }
    synchronized (this) {
      if (isDurable()) {
        observers.stage();
      }
    }
    observers.answer(true);
  }

  @Override
  public void failed() {
    // The waiters keep waiting for a successful commit.
    synchronized (this) {
      observers.stage();
    }
    observers.answer(false);
  }

  /** Stops saving the record, and releases its row. */
  synchronized void retire(IntConsumer rows) {
    if (!isRetired && row != MirroredTable.NO_ROW) {
      rows.accept(row);
    }
    isRetired = true;
    record = ReplicaRecord.NONE;
  }
}
