package io.sandrift.server.replication.ledger;

import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.IntConsumer;

/**
 * A volume's persistent clean/dirty flag on one disk. Clean means that all writes to its replicas
 * there are synced, so a power cut loses none. No write begins until "dirty" is durable. A volume
 * without a row is dirty.
 *
 * <p>The row is a key and one byte. Thread-safe; the lock is never held during disk I/O.
 */
final class CleanFlag implements TableChange {

  /** A row as it was read. */
  record Row(VolumeId volume, boolean isClean) {
    static Row read(ByteBuffer row) {
      return new Row(PartitionKey.read(row).volume(), row.get() == 1);
    }

    ByteBuffer content() {
      return new PartitionKey(volume, 0).newRow().put((byte) (isClean ? 1 : 0));
    }
  }

  private final VolumeId volume;
  private final GroupCommit commits;
  private final CommitWaiters waiters = new CommitWaiters();

  /** What the row should say. */
  private volatile boolean isClean;

  /** Whether the disk says "dirty", and no commit that says otherwise is in progress. */
  private volatile boolean isDurablyDirty = true;

  private boolean isStagedDirty;
  private boolean isRetired;

  /** Owned by the ledger's thread. */
  private int row = MirroredTable.NO_ROW;

  CleanFlag(VolumeId volume, GroupCommit commits) {
    this.volume = volume;
    this.commits = commits;
  }

  /** For startup. */
  void restore(int savedRow, boolean wasClean) {
    row = savedRow;
    isClean = wasClean;
    isDurablyDirty = !wasClean;
  }

  boolean isClean() {
    return isClean;
  }

  /** Marks the volume clean. All its writes must have ended, and been synced. */
  synchronized void setClean() {
    if (!isClean && !isRetired && waiters.isEmpty()) {
      isClean = true;
      isDurablyDirty = false;
      isStagedDirty = false;
      commits.submit(this);
    }
  }

  /** Returns whether a write may begin at once; else see {@link #whenDirty}. */
  boolean setDirty() {
    if (isDurablyDirty) {
      return true;
    }
    synchronized (this) {
      if (isClean) {
        isClean = false;
        commits.submit(this);
      }
      return isDurablyDirty;
    }
  }

  /**
   * Waits until {@link #setDirty} is durable.
   *
   * @param then gets false if the disk has failed
   */
  void whenDirty(Consumer<Boolean> then) {
    boolean isDurable;
    synchronized (this) {
      isDurable = setDirty();
      if (!isDurable && !isRetired) {
        waiters.add(then);
        if (isStagedDirty) {
          waiters.stage(); // the commit in progress serves this caller too
        }
        return;
      }
    }
    then.accept(isDurable);
  }

  @Override
  public void stage(MirroredTable table) throws IOException {
    if (row == MirroredTable.NO_ROW && isClean) {
      row = table.freeRow();
    }
    synchronized (this) {
      isStagedDirty = !isClean;
      waiters.stage();
      if (row != MirroredTable.NO_ROW && !isRetired) {
        table.put(row, new Row(volume, isClean).content());
      }
    }
  }

  @Override
  public void committed() {
    synchronized (this) {
      isDurablyDirty |= isStagedDirty;
      isStagedDirty = false;
    }
    waiters.answer(true);
  }

  @Override
  public void failed() {
    synchronized (this) {
      isStagedDirty = false;
      waiters.stage();
    }
    waiters.answer(false);
  }

  /** Stops saving the flag, and releases its row. Runs on the ledger's thread. */
  void retire(IntConsumer rows) {
    synchronized (this) {
      if (!isRetired && row != MirroredTable.NO_ROW) {
        rows.accept(row);
      }
      isRetired = true;
    }
    failed();
  }
}
