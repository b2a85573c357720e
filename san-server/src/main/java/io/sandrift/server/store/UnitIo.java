package io.sandrift.server.store;

import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.checksum.ChecksumException;
import io.sandrift.server.store.checksum.StaleChecksumMap;
import io.sandrift.server.store.index.IndexDatabase;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.Patch;
import io.sandrift.server.store.layer.ResolvedUnit;
import io.sandrift.server.store.slot.SlotPool;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.locks.StampedLock;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does I/O on one unit of a volume, on the calling thread: takes the unit's lock, chooses the plain
 * or the layered path, and turns failures into statuses. Safe for all threads.
 *
 * <p>Writers hold the lock exclusively. The kernel copies cached pages without locking, so a
 * concurrent read of the same block could otherwise see a partial write.
 */
final class UnitIo {

  private static final Logger LOG = LoggerFactory.getLogger(UnitIo.class);

  interface Work {
    void run() throws IOException, RocksDBException;
  }

  private final VolumeId id;
  private final UnitRecords records;
  private final StoreLayers layers;
  private final DiskFailureDetector failures;
  private final UnitLocks locks;
  private final PlainIo plain;
  private final LayeredIo layered;
  private volatile boolean isRetired;

  UnitIo(VolumeId id, UnitRecords records, StoreLayers layers, DiskFailureDetector failures) {
    this.id = id;
    this.records = records;
    this.locks = records.locks();
    this.layers = layers;
    this.failures = failures;
    this.plain = new PlainIo(records);
    this.layered = new LayeredIo(records);
  }

  UnitLocks locks() {
    return locks;
  }

  /** All later work ends with UNAVAILABLE, and none is under way when this returns. */
  void retire() {
    isRetired = true;
    locks.lock(0, Integer.MAX_VALUE).close();
  }

  boolean isRetired() {
    return isRetired;
  }

  /**
   * Whether a read or a write needs no lookup in the index. Asked without the lock: if the map is
   * evicted just then, the caller loads it itself.
   */
  boolean isAtHand(long unit, View view, boolean isWrite) {
    if (!records.isAtHand(unit)) {
      return false;
    }
    if (!records.isLayered(unit)) {
      return !isWrite || view.from() == 0 || layers.isFormatRaised();
    }
    ResolvedUnit map = records.resolved(unit, view, false);
    return map != null
        && (!isWrite || (map.view().from() <= view.from() && layers.isFormatRaised()));
  }

  /**
   * Whether a write would begin in a region that has its {@link StaleChecksumMap mark}. Asked
   * without the lock.
   */
  boolean isPrepared(BlockRequest write) {
    return records.slots().isPrepared(records.home(write.unit()), likelySlot(write));
  }

  /** Waits for that mark before it takes the unit's lock, which an event loop may want. */
  IoStatus prepareAndWrite(IoDispatcher gate, BlockRequest write, ByteBuffer source) {
    try {
      if (!isRetired) {
        records.slots().prepare(records.home(write.unit()), likelySlot(write));
      }
    } catch (IOException | UncheckedIOException e) {
      return failed(write.unit(), "written", e);
    }
    return writeAndUnlock(locks.of(write.unit()).writeLock(), gate, write, source);
  }

  private int likelySlot(BlockRequest write) {
    long unit = write.unit();
    boolean isLayered = records.isLayered(unit);
    if ((!isLayered && write.view().from() == 0) || !records.hasHome(unit)) {
      return Patch.HOME;
    }
    ResolvedUnit map = isLayered ? records.resolved(unit, write.view(), false) : null;
    return map == null || map.open().isEmpty() || map.view().from() != write.view().from()
        ? Patch.NO_SLOT
        : map.open().get(map.open().size() - 1).patch(BlockMasks.pieceOf(write.offset())).slot();
  }

  /** Null if it would have to wait for the unit's lock, or is found to need the disk. */
  @Nullable IoStatus readAtOnce(IoDispatcher gate, BlockRequest request, ByteBuffer destination) {
    StampedLock lock = locks.of(request.unit());
    long stamp = lock.tryReadLock();
    if (stamp == 0) {
      return null;
    }
    try {
      return attempt(gate, request.view(), request.unit(), request.offset(), destination, true);
    } finally {
      lock.unlockRead(stamp);
    }
  }

  /**
   * @param wasTried by {@link #readAtOnce}; then the cache isn't asked again
   */
  IoStatus read(IoDispatcher gate, BlockRequest request, ByteBuffer destination, boolean wasTried) {
    StampedLock lock = locks.of(request.unit());
    long stamp = lock.readLock();
    try {
      return wasTried
          ? readWaiting(gate, request.view(), request.unit(), request.offset(), destination)
          : readLocked(gate, request.view(), request.unit(), request.offset(), destination);
    } finally {
      lock.unlockRead(stamp);
    }
  }

  /**
   * @param gate is told how long an event loop would have been blocked
   */
  IoStatus readLocked(IoDispatcher gate, View view, long unit, int offset, ByteBuffer destination) {
    int start = destination.position();
    IoStatus cached = attempt(gate, view, unit, offset, destination, true);
    return cached != null
        ? cached
        : readWaiting(gate, view, unit, offset, destination.position(start));
  }

  private IoStatus readWaiting(
      IoDispatcher gate, View view, long unit, int offset, ByteBuffer destination) {
    return Objects.requireNonNull(attempt(gate, view, unit, offset, destination, false));
  }

  /** A first attempt is what an event loop would do, and is timed; the second one waits. */
  private @Nullable IoStatus attempt(
      IoDispatcher gate,
      View view,
      long unit,
      int offset,
      ByteBuffer destination,
      boolean isFirst) {
    if (isRetired) {
      return IoStatus.UNAVAILABLE;
    }
    try {
      ResolvedUnit map = records.isLayered(unit) ? records.resolve(unit, view, false) : null;
      int length = destination.remaining();
      boolean mayWait = !isFirst || !gate.asksFirst();
      ReadResult fetch = ReadResult.FROM_FILE;
      long began = System.nanoTime();
      try {
        fetch =
            map == null
                ? plain.read(unit, offset, destination, mayWait)
                : layered.read(unit, map, offset, destination, mayWait);
      } finally {
        if (fetch == ReadResult.WOULD_WAIT) {
          gate.recordMiss(System.nanoTime() - began);
        } else if (fetch == ReadResult.FROM_FILE && isFirst) {
          gate.recordRead(System.nanoTime() - began, length);
        }
      }
      if (fetch == ReadResult.FROM_FILE) {
        failures.succeeded();
      }
      return fetch == ReadResult.WOULD_WAIT ? null : IoStatus.OK;
    } catch (IOException | UncheckedIOException | RocksDBException e) {
      return failed(unit, "read", e);
    }
  }

  /** Null if it would have to wait for the unit's lock, which a read may hold across the disk. */
  @Nullable IoStatus writeAtOnce(IoDispatcher gate, BlockRequest request, ByteBuffer source) {
    long stamp = locks.of(request.unit()).tryWriteLock();
    return stamp == 0 ? null : writeAndUnlock(stamp, gate, request, source);
  }

  private IoStatus writeAndUnlock(
      long stamp, IoDispatcher gate, BlockRequest request, ByteBuffer source) {
    try {
      return writeLocked(gate, request.view(), request.unit(), request.offset(), source);
    } finally {
      locks.of(request.unit()).unlockWrite(stamp);
    }
  }

  /**
   * @param gate learns how long it took, the index included
   */
  IoStatus writeLocked(IoDispatcher gate, View view, long unit, int offset, ByteBuffer source) {
    if (isRetired) {
      return IoStatus.UNAVAILABLE;
    }
    int length = source.remaining();
    long began = System.nanoTime();
    try {
      if (staysPlain(unit, view)) {
        plain.write(unit, offset, source, began);
      } else {
        layered.write(unit, records.resolve(unit, view, true), offset, source, began);
      }
      failures.succeeded();
      return IoStatus.OK;
    } catch (IOException | UncheckedIOException | RocksDBException e) {
      return failed(unit, "written", e);
    } finally {
      gate.recordWrite(System.nanoTime() - began, length);
    }
  }

  IoStatus zero(BlockRequest request) {
    long unit = request.unit();
    return alone(
        unit,
        "zeroed",
        () -> {
          if (staysPlain(unit, request.view())) {
            plain.zero(unit, request.offset(), request.length());
          } else {
            layered.zero(unit, request.view(), request.offset(), request.length());
          }
        });
  }

  private boolean staysPlain(long unit, View writer) throws IoStatusException {
    if (!writer.isWritable()) {
      throw new IoStatusException(IoStatus.FENCED);
    }
    return writer.from() == 0 && !records.isLayered(unit);
  }

  /**
   * Runs work under the unit's exclusive lock.
   *
   * @param done the participle for the log message "unit can't be ..."
   */
  IoStatus alone(long unit, String done, Work work) {
    return holding(locks.of(unit).writeLock(), unit, done, work);
  }

  /** Runs work under the unit's shared lock. */
  IoStatus shared(long unit, Work work) {
    return holding(locks.of(unit).readLock(), unit, "read", work);
  }

  private IoStatus holding(long stamp, long unit, String done, Work work) {
    try {
      if (isRetired) {
        return IoStatus.UNAVAILABLE;
      }
      work.run();
      return IoStatus.OK;
    } catch (IOException | UncheckedIOException | RocksDBException e) {
      return failed(unit, done, e);
    } finally {
      locks.of(unit).unlock(stamp);
    }
  }

  private IoStatus failed(long unit, String done, Exception e) {
    IoStatus status = statusOf(unit, done, e);
    if (status == IoStatus.NO_SPACE) {
      records.slots().noteRefusal();
    }
    return status;
  }

  private IoStatus statusOf(long unit, String done, Exception e) {
    if (e instanceof ChecksumException) {
      return IoStatus.MEDIUM_ERROR;
    }
    if (e instanceof IoStatusException refusal) {
      return refusal.status();
    }
    if (e instanceof RocksDBException index && IndexDatabase.isNoSpace(index)) {
      return IoStatus.NO_SPACE; // the index has already logged this
    }
    String message = String.valueOf(e.getMessage()).toLowerCase(Locale.ROOT);
    if (message.contains("no space left") || message.contains("quota exceeded")) {
      LOG.warn(
          "volume {}: no space for unit {} in {}: {}", id, unit, place(unit, e), e.getMessage());
      return IoStatus.NO_SPACE;
    }
    failures.failed(unit);
    LOG.error("volume {}: unit {} can't be {} in {}", id, unit, done, place(unit, e), e);
    return IoStatus.MEDIUM_ERROR;
  }

  private String place(long unit, Exception e) {
    if (e instanceof RocksDBException || e instanceof UncheckedIOException) {
      return "the extent index";
    }
    SlotPool homes = records.slots().homes();
    boolean isInOneFile =
        records.isAtHand(unit) && records.hasHome(unit) && !records.isLayered(unit);
    return String.valueOf(
        isInOneFile
            ? homes.path(homes.fileIndexOf(records.home(unit)))
            : homes.path(0).getParent());
  }
}
