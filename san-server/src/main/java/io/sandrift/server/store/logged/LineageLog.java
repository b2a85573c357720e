package io.sandrift.server.store.logged;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoCompletion;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.health.DiskWaits;
import io.sandrift.server.store.log.LogRecord;
import io.sandrift.server.store.slot.SlotPool;
import io.sandrift.server.store.sync.Syncer;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the write log's records of one lineage (a volume with its snapshots and clones), so that a
 * replay never undoes a newer write, and decides what the lineage's flushes must do. Safe for all
 * threads.
 *
 * <p>Large writes, unmaps and resyncs bypass the log, and a replay of older records would undo
 * them. So if such a change overlaps a record, it <em>outdates</em> all records of its stripe unit.
 * The next flush syncs, and then revokes the outdated records. A flush that follows only logged
 * writes has nothing to do.
 *
 * <p>A crash of the process must not lose such a change even before that flush. So the change is
 * acknowledged only once the log has an overwrite notice for it, which costs one write to the log.
 *
 * <p>See docs/decisions/0020-a-write-log-on-each-disk.md.
 */
public final class LineageLog {
  /** The lineage's data, to which its records are applied. */
  public interface Target {

    /** Writes what a durable record holds, and ends the request. */
    void write(BlockRequest request, LoggedWrite record);

    /**
     * Writes a record again after a crash. Blocks.
     *
     * @param mayAbandon whether data that the write needs, and the disk can't read, become damaged
     */
    IoStatus replay(LogRecord record, ByteBuffer data, boolean mayAbandon);

    /** Has the next sync cover a record that a killed process may have applied. Blocks. */
    IoStatus adopt(LogRecord record);

    /** Has a unit's map read from the index, unless memory has it. Doesn't block. */
    void prefetchMap(long unit);

    /** Has the disk fetch the checksum that a record's write is going to replace. */
    void prefetchChecksums(LogRecord record);

    boolean hasSlots();
  }

  private final VolumeId id;
  private final Syncer.Volume volume;
  private final Target target;
  private final DiskWaits.Wait writeBehindSync;
  private final StoreLog log;
  private final Syncer syncer;
  private final AtomicBoolean isBeingIndexed = new AtomicBoolean();

  /** A replay skips a lineage that the index doesn't know, so its entry is synced first. */
  private volatile boolean isIndexed;

  /** Whether an unlogged change has ended since the last flush began. */
  private volatile boolean isChanged = true;

  private volatile boolean hasRecords;

  // Guarded by this. Records are in their order in the log.
  private final List<LoggedWrite> unapplied = new ArrayList<>(0);
  private final Map<Long, Collection<LoggedWrite>> appliedByUnit = new HashMap<>();
  private final Set<LoggedWrite> outdated = new LinkedHashSet<>();

  private final ReplayedWrites replayed = new ReplayedWrites();

  /** Unapplied records that an unlogged change has raced with. */
  private final Set<LoggedWrite> overtaken = new HashSet<>();

  /** Counts the flushes that have found {@link #isChanged} set. */
  private long wantedFlush;

  private long completedFlush;
  private int zerosInFlight;

  LineageLog(
      VolumeId id,
      Syncer.Volume volume,
      Target target,
      StoreLog log,
      Syncer syncer,
      DiskWaits.Wait writeBehindSync) {
    this.id = id;
    this.volume = volume;
    this.target = target;
    this.writeBehindSync = writeBehindSync;
    this.log = log;
    this.syncer = syncer;
  }

  public Target target() {
    return target;
  }

  SlotPool mainExtents() {
    return volume.mainExtents();
  }

  /** Null if the write must bypass the log. Never waits for the disk. */
  public @Nullable LoggedWrite append(LogRecord record, ByteBuffer data) {
    if (!prepare()) {
      return null;
    }
    synchronized (this) {
      // Overlapping writes could be applied in one order, and replayed in the other.
      if (isAnyAt(unapplied, record.unit(), record.offset(), record.length())) {
        return null;
      }
      LoggedWrite write = log.append(this, record, data);
      if (write != null) {
        unapplied.add(write);
        replayed.add(write);
        hasRecords = true;
      }
      return write;
    }
  }

  /** Returns whether writes can be logged. If not, begins what that needs. */
  public boolean prepare() {
    if (!log.prepare()) {
      return false;
    }
    if (!isIndexed && isBeingIndexed.compareAndSet(false, true)) {
      volume.dirty().markMap();
      sync(
          status -> {
            isIndexed |= status == IoStatus.OK;
            isBeingIndexed.set(false);
          });
    }
    return isIndexed;
  }

  /** Whether the log's file may have data of this lineage. */
  boolean wasUsed() {
    return isIndexed;
  }

  /**
   * Called under the unit's lock, so that a later change finds the record applied. Returns whether
   * the write needs no flush.
   */
  synchronized boolean applied(LoggedWrite write) {
    long unit = write.record().unit();
    unapplied.remove(write);
    appliedByUnit.computeIfAbsent(unit, first -> new ArrayDeque<>(2)).add(write);
    if (!overtaken.remove(write)) {
      return true;
    }
    outdated.addAll(appliedByUnit.remove(unit));
    changed();
    return false;
  }

  /** Ends a record that wasn't written. Unless the disk has failed, its write is to be repeated. */
  IoStatus unwritten(LoggedWrite write) {
    forget(write);
    return syncer.isFailed() ? IoStatus.MEDIUM_ERROR : IoStatus.UNAVAILABLE;
  }

  /** Revokes a record that wasn't applied. If that fails, so do flushes, until it is gone. */
  CompletableFuture<?> abandon(LoggedWrite write) {
    return revoke(List.of(write))
        .thenAccept(
            status -> {
              if (status != IoStatus.OK) {
                outdateUnapplied(write);
              }
            });
  }

  private synchronized void outdateUnapplied(LoggedWrite write) {
    if (unapplied.remove(write)) {
      outdated.add(write);
      changed();
    }
  }

  /** For a record that is retired or revoked. */
  synchronized void forget(LoggedWrite write) {
    if (!outdated.remove(write) && !unapplied.remove(write)) {
      appliedByUnit.computeIfPresent(
          write.record().unit(), (unit, its) -> its.remove(write) && its.isEmpty() ? null : its);
    }
    overtaken.remove(write);
    replayed.remove(write);
    hasRecords = !unapplied.isEmpty() || !appliedByUnit.isEmpty() || !outdated.isEmpty();
  }

  /** Notes an unlogged change, after it was made and before it is answered. */
  public void changed(long unit, int offset, int length) {
    if (hasRecords) {
      outdate(unit, offset, length);
    }
    changed();
  }

  /**
   * Keeps a replay after a kill from undoing an unlogged change. Called after {@link #changed(long,
   * int, int)}, and before the change is answered. Never waits for the disk.
   */
  public void protect(long unit, int offset, int length, IoCompletion then) {
    // After a failed sync, the next start repeats all writes, and reports the loss.
    if (!hasRecords || syncer.isFailed()) {
      then.done(IoStatus.OK);
      return;
    }
    LogRecord range = LogRecord.overwriteNotice(id, unit, offset, length);
    List<ReplayedWrites.Entry> undoing;
    synchronized (this) {
      undoing = replayed.undoing(range);
    }
    if (undoing.isEmpty()) {
      then.done(IoStatus.OK);
      return;
    }
    log.appendNotice(this, range)
        .thenAccept(
            isDurable -> {
              if (isDurable) {
                noteCovered(undoing, range);
                then.done(IoStatus.OK);
              } else {
                flush(then); // which revokes the records
              }
            })
        .exceptionally(FaultHandler::endOfChain);
  }

  private synchronized void noteCovered(List<ReplayedWrites.Entry> writes, LogRecord notice) {
    writes.forEach(write -> write.noteCovered(notice));
  }

  /**
   * Has flushes cover a ZERO before it completes: a second ZERO may find the stripe unit already
   * freed, and then flush.
   */
  public synchronized void beginZero(BlockRequest zero) {
    zerosInFlight++;
    outdate(zero.unit(), zero.offset(), zero.length());
    zero.onEnd(
        (same, status) -> {
          endZero();
          same.end(status);
        });
  }

  private synchronized void endZero() {
    zerosInFlight--;
  }

  /** Gives the next flush work. */
  public void changed() {
    if (!isChanged) {
      isChanged = true;
    }
  }

  private synchronized void outdate(long unit, int offset, int length) {
    if (isAnyAt(appliedIn(unit), unit, offset, length)) {
      outdated.addAll(appliedByUnit.remove(unit));
    }
    for (LoggedWrite write : unapplied) {
      if (write.record().overlaps(unit, offset, length)) {
        overtaken.add(write);
      }
    }
  }

  /** Has the next flush revoke all applied records, before work that renames or seals layers. */
  public synchronized void outdateAll() {
    appliedByUnit.values().forEach(outdated::addAll);
    appliedByUnit.clear();
    changed();
  }

  /** Whether a replay would repeat such a write of a unit. */
  public synchronized boolean hasApplied(long unit, Predicate<LogRecord> isWanted) {
    Predicate<LoggedWrite> matches =
        write -> write.record().unit() == unit && isWanted.test(write.record());
    return appliedIn(unit).stream().anyMatch(matches) || outdated.stream().anyMatch(matches);
  }

  /** Makes all completed changes outlast a power cut and its replay. */
  public void flush(IoCompletion completion) {
    long number;
    boolean hasWork;
    List<LoggedWrite> toRevoke;
    synchronized (this) {
      if (isChanged || zerosInFlight > 0) {
        isChanged = false;
        wantedFlush++;
      }
      number = wantedFlush;
      hasWork = completedFlush < number;
      toRevoke = outdated.isEmpty() ? List.of() : List.copyOf(outdated);
    }
    if (!hasWork && hasRecords && !syncer.isFailed()) {
      completion.done(IoStatus.OK);
      return;
    }
    syncer.flush(
        volume,
        !toRevoke.isEmpty(),
        status -> {
          if (status != IoStatus.OK || toRevoke.isEmpty()) {
            completion.done(flushed(number, status));
          } else {
            revoke(toRevoke)
                .thenAccept(revoked -> completion.done(flushed(number, revoked)))
                .exceptionally(FaultHandler::endOfChain);
          }
        });
  }

  private synchronized IoStatus flushed(long number, IoStatus status) {
    if (status == IoStatus.OK) {
      completedFlush = Math.max(completedFlush, number);
    }
    return status;
  }

  /** Makes the applied writes durable in their places, with their checksums. */
  public void sync(IoCompletion completion) {
    syncer.flush(volume, true, completion);
  }

  /** The same while another change waits for it. */
  public void syncForWrite(IoCompletion completion) {
    sync(writeBehindSync.until(completion));
  }

  /** Syncs the data and the index, but revokes no record. */
  public void syncData(IoCompletion completion) {
    syncer.flush(volume, false, completion);
  }

  /** For a lineage that has left the store, and may return to it empty. */
  public CompletableFuture<IoStatus> revokeAll() {
    List<LoggedWrite> all = new ArrayList<>();
    synchronized (this) {
      outdateAll();
      all.addAll(outdated);
      all.addAll(unapplied);
    }
    return revoke(all);
  }

  private CompletableFuture<IoStatus> revoke(List<LoggedWrite> writes) {
    return log.revoke(writes)
        .thenApply(
            status -> {
              if (status == IoStatus.OK) {
                writes.forEach(this::forget);
              }
              return status;
            });
  }

  private Collection<LoggedWrite> appliedIn(long unit) {
    return appliedByUnit.getOrDefault(unit, List.of());
  }

  private static boolean isAnyAt(
      Collection<LoggedWrite> writes, long unit, int offset, int length) {
    for (LoggedWrite write : writes) {
      if (write.record().overlaps(unit, offset, length)) {
        return true;
      }
    }
    return false;
  }
}
