package io.sandrift.server.store.logged;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.log.LogEntry;
import io.sandrift.server.store.log.LogRecord;
import io.sandrift.server.store.log.WriteLog;

/**
 * A write that goes to the disk's write log before it goes to its final place in a data file (its
 * slot). The caller commits it, and then either applies or abandons it. Safe for all threads.
 *
 * <pre>
 *   appended ─commit─▶ written ─apply─▶ applied ─checkpoint─▶ retired
 *       └───abandon───────┴──▶ revoked ◀───┘ a flush after an unlogged change of its bytes
 * </pre>
 */
public final class LoggedWrite extends LogEntry {
  private final LineageLog lineage;
  private final WriteLog<LoggedWrite> log;
  private volatile boolean needsNoFlush;
  private volatile boolean isSettled;

  LoggedWrite(LineageLog lineage, WriteLog<LoggedWrite> log, LogRecord record) {
    super(record);
    this.lineage = lineage;
    this.log = log;
  }

  LineageLog lineage() {
    return lineage;
  }

  boolean isIn(WriteLog<LoggedWrite> other) {
    return log.equals(other);
  }

  /** Has the record {@link #written}, with all others that wait. */
  public void commit() {
    log.commit();
  }

  /**
   * Writes to the page cache, once {@link #written} has completed. A write that fails is revoked
   * before it ends, so that no replay brings it back; see {@link #abandon}.
   *
   * @param write the same as the record's; it {@link BlockRequest#isDurable} if it needs no flush
   */
  public void apply(BlockRequest write) {
    if (written().getNow(false)) {
      write.onEnd(this::applied);
      lineage.target().write(write, this);
    } else {
      write.end(lineage.unwritten(this));
    }
  }

  /** Called under the unit's lock, once the store has the data. */
  public void noteStored() {
    needsNoFlush = lineage.applied(this);
  }

  private void applied(BlockRequest write, IoStatus status) {
    if (status == IoStatus.OK) {
      write.setDurable(needsNoFlush);
      isSettled = true;
      write.end(status);
      // A unit's first write needs no map, but its next access does.
      lineage.target().prefetchMap(record().unit());
    } else {
      // A part may have been written, and only the log record protects its checksums against a
      // power cut.
      lineage.syncForWrite(synced -> abandon(() -> write.end(status)));
    }
  }

  /**
   * Abandons a write that wasn't applied.
   *
   * @param then runs once no replay would write it, or the log can't be written
   */
  public void abandon(Runnable then) {
    lineage
        .abandon(this)
        .thenRun(
            () -> {
              isSettled = true;
              then.run();
            })
        .exceptionally(FaultHandler::endOfChain);
  }

  @Override
  protected void prefetch() {
    lineage.target().prefetchMap(record().unit());
    lineage.target().prefetchChecksums(record());
  }

  @Override
  protected boolean isSettled() {
    return isSettled || record().isNotice();
  }
}
