package io.sandrift.server.store.unit;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.checksum.ChecksumException;
import io.sandrift.server.store.checksum.StaleChecksumMap;
import io.sandrift.server.store.dispatch.IoDispatcher;
import io.sandrift.server.store.file.AioQueue;
import io.sandrift.server.store.file.DiskSpace;
import io.sandrift.server.store.health.DiskFailureDetector;
import io.sandrift.server.store.index.IndexDatabase;
import io.sandrift.server.store.index.UnitMap;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.Patch;
import io.sandrift.server.store.layer.ResolvedUnit;
import io.sandrift.server.store.log.LogRecord;
import io.sandrift.server.store.logged.LoggedWrite;
import io.sandrift.server.store.slot.SlotPool;
import io.sandrift.server.store.sync.SnapshotSeal;
import io.sandrift.server.store.unit.CompressedSlotException.NewBlocks;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.concurrent.locks.StampedLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes a volume's stripe units on the calling thread: it takes the stripe unit's lock,
 * chooses {@link PlainIo} or {@link LayeredIo}, and turns failures into statuses. Safe for all
 * threads.
 *
 * <p>Writers hold the lock exclusively. The kernel copies cached pages without locking, so a
 * concurrent read of the same block could otherwise see a partial write.
 *
 * <p>A change of a compressed main extent throws {@link CompressedSlotException}, so callers make
 * their changes through the {@code UnitRewriter}.
 *
 * <p>An event loop must not wait for the index. So it looks a stripe unit up once, under its lock,
 * and keeps using the result, even if that is evicted from the cache meanwhile.
 *
 * <p>{@link UnitLocks} and {@link AtOnce} check these rules in the tests.
 */
public final class UnitIo {

  private static final Logger LOG = LoggerFactory.getLogger(UnitIo.class);

  public interface Work {
    void run() throws IOException, RocksDBException;
  }

  private record Paths(VolumeSlots slots, PlainIo plain, LayeredIo layered) {
    Paths(UnitRecords records, VolumeSlots slots) {
      this(slots, new PlainIo(records, slots), new LayeredIo(records, slots));
    }
  }

  private final VolumeId id;
  private final UnitRecords records;

  private final DiskFailureDetector failures;
  private final UnitLocks locks;
  private final Paths usual;
  private final Paths logged;
  private volatile boolean isRetired;

  public UnitIo(UnitRecords records, DiskFailureDetector failures) {
    this.id = records.id();
    this.records = records;
    this.locks = records.locks();

    this.failures = failures;
    this.usual = new Paths(records, records.slots());
    this.logged = new Paths(records, records.slots().logged());
  }

  /** A replay can't tell the checksum of a block of which it has only a part. */
  private Paths paths(boolean isLogged, int offset, int length) {
    return isLogged && (offset | length) % BlockMasks.BYTES == 0 ? logged : usual;
  }

  public UnitRecords records() {
    return records;
  }

  /** The bytes that a request reads or writes. */
  public static ByteBuffer data(BlockRequest request) {
    return request.buffer().nioBuffer(request.index(), request.length());
  }

  public UnitLocks locks() {
    return locks;
  }

  /** All later work ends with UNAVAILABLE, and none is in progress when this returns. */
  public void retire() {
    isRetired = true;
    locks.awaitHolders();
  }

  public boolean isRetired() {
    return isRetired;
  }

  public IoStatus unlessRetired(IoStatus status) {
    return isRetired ? IoStatus.UNAVAILABLE : status;
  }

  /** Whether a read needs no lookup in the index, unless a map is evicted before it. */
  public boolean isMapCached(long unit, View view) {
    return records.knownMainExtent(unit) != UnitMap.UNKNOWN
        && (records.isKnownPlain(unit) || records.known(unit, view) != null);
  }

  /**
   * Waits for the {@link StaleChecksumMap mark} of the region that the write is likely to begin in,
   * before it takes the unit's lock, which an event loop may want.
   */
  public IoStatus prepareAndWrite(
      IoDispatcher dispatcher,
      BlockRequest write,
      ByteBuffer source,
      @Nullable LoggedWrite record) {
    Paths paths = paths(record != null, write.offset(), write.length());
    long unit = write.unit();
    try {
      if (!isRetired) {
        long mainExtent = records.mainExtent(unit);
        boolean isLayered = records.isLayered(unit);
        ResolvedUnit map = isLayered ? records.known(unit, write.view()) : null;
        paths.slots.prepare(mainExtent, likelySlot(write, mainExtent, isLayered, map));
      }
    } catch (IOException | UncheckedIOException e) {
      return failed(unit, "written", e);
    }
    long stamp = locks.of(unit).writeLock();
    try {
      IoStatus status = writeLocked(dispatcher, paths, write.view(), unit, write.offset(), source);
      noteStored(record, status);
      return status;
    } finally {
      locks.of(unit).unlockWrite(stamp);
    }
  }

  private void noteStored(@Nullable LoggedWrite record, @Nullable IoStatus status) {
    if (record != null && status == IoStatus.OK) {
      locks.assertExclusive(record.record().unit());
      record.noteStored();
    }
  }

  private static int likelySlot(
      BlockRequest write, long mainExtent, boolean isLayered, @Nullable ResolvedUnit map) {
    if ((!isLayered && write.view().from() == 0) || mainExtent == UnitMap.NONE) {
      return Patch.MAIN;
    }
    return map == null || map.open().isEmpty() || map.view().from() != write.view().from()
        ? Patch.NO_SLOT
        : map.open().get(map.open().size() - 1).patch(BlockMasks.grainOf(write.offset())).slot();
  }

  /** Null if it would have to wait for the unit's lock, or is found to need the disk. */
  public @Nullable IoStatus readAtOnce(
      IoDispatcher dispatcher, BlockRequest request, ByteBuffer destination) {
    StampedLock lock = locks.of(request.unit());
    long stamp = lock.tryReadLock();
    if (stamp == 0) {
      return null;
    }
    AtOnce.begin();
    try {
      long unit = request.unit();
      long mainExtent = records.knownMainExtent(unit);
      boolean isPlain = records.isKnownPlain(unit);
      ResolvedUnit map = isPlain ? null : records.known(unit, request.view());
      if (mainExtent == UnitMap.UNKNOWN || (!isPlain && map == null)) {
        return null;
      }
      return isRetired
          ? IoStatus.UNAVAILABLE
          : fetch(dispatcher, unit, mainExtent, map, request.offset(), destination, true);
    } catch (IOException | UncheckedIOException e) {
      return isUnverified(e) ? null : failed(request.unit(), "read", e);
    } finally {
      AtOnce.end();
      lock.unlockRead(stamp);
    }
  }

  /**
   * Begins a read of whole blocks past the page cache. It holds no lock while the disk works, and
   * counts only if nobody has changed the unit meanwhile.
   *
   * @param then borrows the blocks; gets null if {@link #read} has to do it
   * @return false if nothing was begun
   */
  public boolean readDirectly(
      AioQueue queue, BlockRequest request, Consumer<@Nullable ByteBuffer> then) {
    long unit = request.unit();
    StampedLock lock = locks.of(unit);
    long stamp = lock.tryReadLock();
    if (stamp == 0) {
      return false;
    }
    AtOnce.begin();
    try {
      long version = lock.tryOptimisticRead();
      long mainExtent = records.knownMainExtent(unit);
      return !isRetired
          && mainExtent >= 0
          && records
              .slots()
              .readDirectly(
                  queue,
                  mainExtent,
                  onlySlot(request),
                  request.offset(),
                  request.length(),
                  blocks -> then.accept(lock.validate(version) ? blocks : null));
    } catch (IOException | RuntimeException | Error e) {
      FaultHandler.reportIfBug("A direct read", e);
      return false; // the next read reports an I/O error
    } finally {
      AtOnce.end();
      lock.unlockRead(stamp);
    }
  }

  /** The one slot that memory shows to have all of a read, or {@link Patch#NO_SLOT}. */
  private int onlySlot(BlockRequest read) {
    if (records.isKnownPlain(read.unit())) {
      return Patch.MAIN;
    }
    ResolvedUnit map = records.known(read.unit(), read.view());
    int end = read.offset() + read.length();
    return map != null && map.endOfSlot(read.offset(), end) == end
        ? map.slotAt(read.offset())
        : Patch.NO_SLOT;
  }

  /**
   * @param wasTried by {@link #readAtOnce}; then the cache isn't asked again
   */
  public IoStatus read(
      IoDispatcher dispatcher, BlockRequest request, ByteBuffer destination, boolean wasTried) {
    StampedLock lock = locks.of(request.unit());
    long stamp = lock.readLock();
    try {
      return readLocked(
          dispatcher,
          request.view(),
          request.unit(),
          request.offset(),
          destination,
          wasTried,
          request.reportsUnverified());
    } finally {
      lock.unlockRead(stamp);
    }
  }

  /**
   * @param dispatcher is told how long an event loop would have been blocked
   */
  public IoStatus readLocked(
      IoDispatcher dispatcher, View view, long unit, int offset, ByteBuffer destination) {
    return readLocked(dispatcher, view, unit, offset, destination, false, false);
  }

  /** A first attempt is what an event loop would do, and is timed; the second one waits. */
  private IoStatus readLocked(
      IoDispatcher dispatcher,
      View view,
      long unit,
      int offset,
      ByteBuffer destination,
      boolean wasTried,
      boolean reportsDoubts) {
    if (isRetired) {
      return IoStatus.UNAVAILABLE;
    }
    int start = destination.position();
    try {
      ResolvedUnit map = records.isLayered(unit) ? records.resolve(unit, view, false) : null;
      long mainExtent = records.mainExtent(unit);
      for (boolean isFirst = !wasTried, isDecided = reportsDoubts; ; isFirst = false) {
        try {
          IoStatus status =
              fetch(
                  dispatcher, unit, mainExtent, map, offset, destination.position(start), isFirst);
          if (status != null) {
            return status;
          }
        } catch (ChecksumException e) {
          if (isDecided || !e.isUnverified()) {
            throw e;
          }
          new UnitDamage(records, unit)
              .resolveUnverifiedLocally(view, offset, destination.limit() - start);
          isDecided = true;
        }
      }
    } catch (IOException | UncheckedIOException | RocksDBException e) {
      return failed(unit, "read", e);
    }
  }

  private static boolean isUnverified(Exception e) {
    return e instanceof ChecksumException mismatch && mismatch.isUnverified();
  }

  /**
   * @param map null for a plain unit
   */
  private @Nullable IoStatus fetch(
      IoDispatcher dispatcher,
      long unit,
      long mainExtent,
      @Nullable ResolvedUnit map,
      int offset,
      ByteBuffer destination,
      boolean isFirst)
      throws IOException {
    int length = destination.remaining();
    if (map != null && !isFirst) {
      usual.layered.prefetch(mainExtent, map, offset, offset + length);
    }
    // A small read of a compressed unit decodes a whole grain, and may need the index.
    boolean isCompressed = records.slots().compressed().contains(mainExtent);
    int cost = isCompressed ? length + 2 * BlockMasks.GRAIN_BYTES : length;
    boolean mayWait = !isFirst || !(isCompressed || dispatcher.asksFirst());
    ReadResult fetch = ReadResult.FROM_FILE;
    long began = System.nanoTime();
    try {
      fetch =
          map == null
              ? usual.plain.read(unit, mainExtent, offset, destination, mayWait)
              : usual.layered.read(unit, mainExtent, map, offset, destination, mayWait);
    } finally {
      if (fetch == ReadResult.WOULD_WAIT) {
        dispatcher.recordMiss(System.nanoTime() - began);
      } else if (fetch == ReadResult.FROM_FILE && isFirst) {
        dispatcher.recordRead(System.nanoTime() - began, cost);
      }
    }
    if (fetch == ReadResult.FROM_FILE) {
      failures.succeeded();
    }
    return fetch == ReadResult.WOULD_WAIT ? null : IoStatus.OK;
  }

  /**
   * Null if it would have to wait: for the index, for a mark, or for the unit's lock, which a read
   * may hold across the disk.
   */
  public @Nullable IoStatus writeAtOnce(
      IoDispatcher dispatcher,
      BlockRequest request,
      ByteBuffer source,
      @Nullable LoggedWrite record) {
    long stamp = locks.of(request.unit()).tryWriteLock();
    if (stamp == 0) {
      return null;
    }
    AtOnce.begin();
    try {
      Paths paths = paths(record != null, request.offset(), request.length());
      IoStatus status =
          isRetired ? IoStatus.UNAVAILABLE : writeIfKnown(dispatcher, paths, request, source);
      noteStored(record, status);
      return status;
    } finally {
      AtOnce.end();
      locks.of(request.unit()).unlockWrite(stamp);
    }
  }

  private @Nullable IoStatus writeIfKnown(
      IoDispatcher dispatcher, Paths paths, BlockRequest write, ByteBuffer source) {
    long unit = write.unit();
    View view = write.view();
    long mainExtent = records.knownMainExtent(unit);
    boolean isPlain = records.isKnownPlain(unit);
    if (mainExtent == UnitMap.UNKNOWN || !view.isWritable()) {
      return null;
    }
    ResolvedUnit map = null;
    if (!isPlain || view.from() != 0) {
      ResolvedUnit known =
          isPlain ? records.resolvePlain(mainExtent, view) : records.known(unit, view);
      map = known == null ? null : known.forWrites(view);
      if (map == null || !records.hasJournal()) {
        return null;
      }
    }
    // A part of a block is completed from the main extent, whose frames only the index may know.
    boolean readsFrames =
        (write.offset() | write.length()) % BlockMasks.BYTES != 0
            && records.slots().compressed().contains(mainExtent);
    return !readsFrames
            && !meetsCompressed(mainExtent, map, write.offset(), write.length())
            && paths.slots.isPrepared(mainExtent, likelySlot(write, mainExtent, !isPlain, map))
        ? write(dispatcher, paths, unit, mainExtent, map, write.offset(), source, System.nanoTime())
        : null;
  }

  /**
   * @param map null for a unit that stays plain
   */
  private boolean meetsCompressed(
      long mainExtent, @Nullable ResolvedUnit map, int offset, int length) {
    return records.slots().compressed().contains(mainExtent)
        && (map == null || LayeredIo.writesMainExtent(map, offset, length));
  }

  /** False only if memory shows that a write needs no decompression. Needs no lock. */
  public boolean mayMeetCompressed(View view, long unit, int offset, int length) {
    if (!records.mayBeCompressed(unit)) {
      return false;
    }
    long mainExtent = records.knownMainExtent(unit);
    ResolvedUnit known =
        records.isKnownPlain(unit)
            ? records.resolvePlain(mainExtent, view)
            : records.known(unit, view);
    ResolvedUnit map = known == null ? null : known.forWrites(view);
    return map == null || LayeredIo.writesMainExtent(map, offset, length);
  }

  /** See {@link UnitRecords#mayBeCompressed}. */
  public boolean mayBeCompressed(long unit) {
    return records.mayBeCompressed(unit);
  }

  /**
   * @param dispatcher learns how long it took, the index included
   */
  public IoStatus writeLocked(
      IoDispatcher dispatcher, View view, long unit, int offset, ByteBuffer source) {
    return writeLocked(dispatcher, usual, view, unit, offset, source);
  }

  /** Writes a record of the write log again. */
  public IoStatus replay(LogRecord record, ByteBuffer data) {
    Paths paths = paths(true, record.offset(), record.length());
    long unit = record.unit();
    long stamp = locks.of(unit).writeLock();
    try {
      return writeLocked(new IoDispatcher(), paths, record.view(), unit, record.offset(), data);
    } finally {
      locks.of(unit).unlockWrite(stamp);
    }
  }

  private IoStatus writeLocked(
      IoDispatcher dispatcher, Paths paths, View view, long unit, int offset, ByteBuffer source) {
    if (isRetired) {
      return IoStatus.UNAVAILABLE;
    }
    long began = System.nanoTime();
    try {
      ResolvedUnit map = staysPlain(unit, view) ? null : records.resolve(unit, view, true);
      return write(dispatcher, paths, unit, records.mainExtent(unit), map, offset, source, began);
    } catch (IOException | UncheckedIOException | RocksDBException e) {
      return failed(unit, "written", e);
    }
  }

  /**
   * @param map null for a unit that stays plain
   */
  private IoStatus write(
      IoDispatcher dispatcher,
      Paths paths,
      long unit,
      long mainExtent,
      @Nullable ResolvedUnit map,
      int offset,
      ByteBuffer source,
      long began) {
    int length = source.remaining();
    if (meetsCompressed(mainExtent, map, offset, length)) {
      // Before any part is written, or a repeated COMPARE AND WRITE would find its own data.
      throw new CompressedSlotException(
          mainExtent,
          NewBlocks.of(offset, source)
              .where(at -> map == null || LayeredIo.writesMainExtent(map, at, BlockMasks.BYTES)));
    }
    try {
      if (map == null) {
        paths.plain.write(unit, mainExtent, offset, source, began);
      } else {
        paths.layered.write(unit, mainExtent, map, offset, source, began);
      }
      failures.succeeded();
      return IoStatus.OK;
    } catch (IOException | UncheckedIOException | RocksDBException e) {
      return failed(unit, "written", e);
    } finally {
      dispatcher.recordWrite(System.nanoTime() - began, length);
    }
  }

  public IoStatus zero(BlockRequest request) {
    long unit = request.unit();
    return exclusive(
        unit,
        "zeroed",
        () -> {
          if (staysPlain(unit, request.view())) {
            usual.plain.zero(unit, request.offset(), request.length());
          } else {
            usual.layered.zero(unit, request.view(), request.offset(), request.length());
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
  public IoStatus exclusive(long unit, String done, Work work) {
    return holding(locks.of(unit).writeLock(), unit, done, work);
  }

  /** Runs work that may write the blocks of snapshots, with the {@link SnapshotSeal} broken. */
  public IoStatus unsealed(long unit, Supplier<IoStatus> work) {
    try {
      records.seal().beginRewrite();
    } catch (RocksDBException e) {
      return failed(unit, "rewritten", e);
    }
    try {
      return work.get();
    } finally {
      records.seal().endRewrite();
    }
  }

  /** Runs work under the unit's shared lock. */
  public IoStatus shared(long unit, Work work) {
    return holding(locks.of(unit).readLock(), unit, "read", work);
  }

  private IoStatus holding(long stamp, long unit, String done, Work work) {
    try {
      return unlocked(unit, done, work);
    } finally {
      locks.of(unit).unlock(stamp);
    }
  }

  /** Runs work that needs no lock, as on a slot that no unit has yet. */
  public IoStatus unlocked(long unit, String done, Work work) {
    try {
      if (isRetired) {
        return IoStatus.UNAVAILABLE;
      }
      work.run();
      return IoStatus.OK;
    } catch (IOException | UncheckedIOException | RocksDBException e) {
      return failed(unit, done, e);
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
    if (DiskSpace.isOutOfSpace(e)) {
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
    SlotPool mainExtents = records.slots().mainExtents();
    long mainExtent = records.knownMainExtent(unit);
    boolean isInOneFile = mainExtent >= 0 && records.isKnownPlain(unit);
    return String.valueOf(
        isInOneFile
            ? mainExtents.path(mainExtents.fileIndexOf(mainExtent))
            : mainExtents.path(0).getParent());
  }
}
