package io.sandrift.server.store.request;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoCompletion;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.dispatch.Dispatch;
import io.sandrift.server.store.health.DiskGauges;
import io.sandrift.server.store.health.PartitionHeat;
import io.sandrift.server.store.index.UnitMap;
import io.sandrift.server.store.log.LogRecord;
import io.sandrift.server.store.logged.LineageLog;
import io.sandrift.server.store.logged.LoggedWrite;
import io.sandrift.server.store.logged.StoreLog;
import io.sandrift.server.store.rewrite.StoreCompression;
import io.sandrift.server.store.rewrite.UnitRewriter;
import io.sandrift.server.store.slot.Writeback;
import io.sandrift.server.store.space.StoreSpace;
import io.sandrift.server.store.sync.Syncer;
import io.sandrift.server.store.unit.CompressedSlotException.Fallback;
import io.sandrift.server.store.unit.UnitIo;
import io.sandrift.server.store.unit.UnitRecords;
import io.sandrift.server.store.unit.VolumeSlots;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import java.nio.ByteBuffer;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches the changes that hosts make to one lineage (a volume with its snapshots and clones) in
 * a store. A write runs on the caller's thread unless it is likely to wait; other changes run on
 * the store's threads. A change that has bypassed the write log ends only once no replay would undo
 * it. Safe for all threads.
 */
public final class StoreWrites implements LineageLog.Target {

  private final VolumeId id;
  private final UnitRecords records;
  private final UnitIo io;
  private final PartitionHeat heat;
  private final StoreCompression compression;
  private final Dispatch dispatch;
  private final DiskGauges gauges;
  private final Writeback writeback;
  private final StoreSpace space;
  private final AtomicRequests atomic;
  private final LineageLog log;
  private final UnitRewriter rewriter;
  private volatile @Nullable WriteListener writeListener;

  public StoreWrites(
      UnitIo io,
      PartitionHeat heat,
      StoreLog storeLog,
      StoreCompression compression,
      Dispatch dispatch,
      DiskGauges gauges,
      Writeback writeback,
      StoreSpace space) {
    this.records = io.records();
    this.id = records.id();
    this.io = io;
    this.heat = heat;
    this.compression = compression;
    this.dispatch = dispatch;
    this.gauges = gauges;
    this.writeback = writeback;
    this.space = space;
    this.atomic = new AtomicRequests(io, dispatch.dispatcher());
    VolumeSlots slots = records.slots();
    Syncer.Volume synced =
        new Syncer.Volume(
            slots.dirty(), records.generations(), slots.mainExtents(), slots.grains());
    this.log = storeLog.forLineage(id, synced, this);
    this.rewriter = compression.newRewriter(io, log);
  }

  public LineageLog log() {
    return log;
  }

  public UnitRewriter rewriter() {
    return rewriter;
  }

  public void watch(@Nullable WriteListener listener) {
    writeListener = listener;
  }

  /** Whether the store has no space for another unit of this lineage. */
  public boolean isFull() {
    return space.isFull(records.slots().mainExtents());
  }

  /** Ends a change that has bypassed the log. */
  public void written(long unit, int offset, int length, IoStatus status, IoCompletion then) {
    log.changed(unit, offset, length);
    tellListener(unit, offset, length, status);
    if (status == IoStatus.OK) {
      log.protect(unit, offset, length, then);
    } else {
      then.done(status);
    }
  }

  private IoStatus tellListener(long unit, int offset, int length, IoStatus status) {
    WriteListener listener = writeListener;
    if (listener != null) {
      listener.written(unit, offset, length);
    }
    return status;
  }

  private void end(BlockRequest request, IoStatus status) {
    if (request.operation().isChange()) {
      written(request.unit(), request.offset(), request.length(), status, request::end);
    } else {
      request.end(status);
    }
  }

  // ---- The write log.

  /** Null if the write must bypass the log. Never waits for the disk. */
  public @Nullable LoggedWrite append(
      View view, long unit, int offset, ByteBuffer data, LogRecord.Grains grains) {
    return data.remaining() > BlockRequest.MAX_LOGGED_BYTES
            || !view.isWritable()
            || io.isRetired()
            || io.mayMeetCompressed(view, unit, offset, data.remaining())
        ? null
        : log.append(new LogRecord(id, view, unit, offset, data.remaining(), grains), data);
  }

  /** Returns false if the log doesn't take the write. */
  public boolean logAndWrite(BlockRequest request) {
    LoggedWrite write =
        append(
            request.view(),
            request.unit(),
            request.offset(),
            UnitIo.data(request),
            LogRecord.Grains.NONE);
    if (write != null) {
      write.written().thenRun(() -> write.apply(request)).exceptionally(FaultHandler::endOfChain);
      write.commit();
    }
    return write != null;
  }

  @Override
  public void prefetchMap(long unit) {
    if (records.knownMainExtent(unit) == UnitMap.UNKNOWN) {
      Dispatch.runAsync(
          id,
          dispatch.ioThreads(),
          () -> io.shared(unit, () -> records.mainExtent(unit)),
          status -> {});
    }
  }

  @Override
  public void prefetchChecksums(LogRecord record) {
    records.prefetchChecksums(record.unit(), record.view(), record.offset());
  }

  @Override
  public IoStatus replay(LogRecord record, ByteBuffer data, boolean mayAbandon) {
    Fallback fallback = mayAbandon ? Fallback.ABANDON : Fallback.REFUSE;
    return rewriter.decompressingFor(
        record.unit(), fallback.around(() -> io.replay(record, data.duplicate())));
  }

  @Override
  public IoStatus adopt(LogRecord record) {
    return io.shared(record.unit(), () -> records.adopt(record));
  }

  @Override
  public boolean hasSlots() {
    return records.space().slotBytes() != 0;
  }

  @Override
  public void write(BlockRequest request, LoggedWrite logged) {
    gauges.waits().write.until(request);
    gauges.times().time(id, request, logged.waitedNanos());
    beginWrite(request, logged);
  }

  // ---- Changes.

  public void writeUnlogged(BlockRequest request) {
    beginWrite(request, null);
  }

  private void beginWrite(BlockRequest request, @Nullable LoggedWrite logged) {
    gauges.meter().wrote(request.length());
    heat.wrote(request);
    if (writeback.isBehind()) {
      gauges.waits().slowWrite.until(request);
      writeback.hold(request.length(), () -> writePooled(request, logged));
    } else if (!dispatch.dispatcher().isInline()) {
      gauges.waits().slowWrite.until(request);
      writePooled(request, logged);
    } else if (logged != null) {
      // The log's thread must not wait, and a closed store must not write.
      dispatch
          .inline()
          .attemptOnLoop(
              id, () -> writeAtOnce(request, logged), status -> wrote(request, logged, status));
    } else {
      dispatch
          .inline()
          .attempt(id, () -> writeAtOnce(request, null), status -> wrote(request, null, status));
    }
  }

  private @Nullable IoStatus writeAtOnce(BlockRequest request, @Nullable LoggedWrite logged) {
    IoStatus status =
        dispatch.dispatcher().isInline() // the writes that were queued before it may have been slow
            ? io.writeAtOnce(dispatch.dispatcher(), request, UnitIo.data(request), logged)
            : null;
    return status == null || isWorthWaiting(status) ? null : status;
  }

  private void wrote(
      BlockRequest request, @Nullable LoggedWrite logged, @Nullable IoStatus status) {
    if (status == null) {
      writePooled(request, logged);
    } else if (logged != null) {
      request.end(tellListener(request.unit(), request.offset(), request.length(), status));
    } else {
      end(request, status);
    }
  }

  private void writePooled(BlockRequest request, @Nullable LoggedWrite logged) {
    Supplier<IoStatus> write = () -> withFreedSpace(() -> writeWatched(request, logged));
    Dispatch.runAsync(
        id,
        threadsToChange(request.unit()),
        () -> rewriter.decompressingFor(request.unit(), write),
        status -> wrote(request, logged, status));
  }

  /** Nothing else watches a single copy's write on the first disk, once its caller has returned. */
  private IoStatus writeWatched(BlockRequest request, @Nullable LoggedWrite logged) {
    gauges.waits().write.begin();
    try {
      return io.prepareAndWrite(dispatch.dispatcher(), request, UnitIo.data(request), logged);
    } finally {
      gauges.waits().write.end();
    }
  }

  private boolean isWorthWaiting(IoStatus status) {
    return status == IoStatus.NO_SPACE && space.isBeingFreed();
  }

  /** Repeats a write that lacked space which was freed, and not yet reclaimed. */
  private IoStatus withFreedSpace(Supplier<IoStatus> write) {
    IoStatus status = write.get();
    if (!isWorthWaiting(status)) {
      return status;
    }
    space.awaitFreed(records.slots().mainExtents());
    return write.get();
  }

  /**
   * A replay writes to the newest layer that has a block, and zeros can enter a newer layer durably
   * without a sync. So a write that was logged before the last snapshot is synced first.
   */
  public void zero(BlockRequest request) {
    if (!records.isAllocated(request.unit())) {
      // Another ZERO may have freed the unit, and still wait for its notice.
      log.protect(
          request.unit(),
          request.offset(),
          request.length(),
          status -> request.end(io.unlessRetired(status)));
      return;
    }
    log.beginZero(request);
    if (log.hasApplied(
        request.unit(),
        record ->
            !record.view().equals(request.view())
                && record.overlaps(request.unit(), request.offset(), request.length()))) {
      log.syncForWrite(synced -> zeroPooled(request, synced));
    } else {
      zeroPooled(request, IoStatus.OK);
    }
  }

  private void zeroPooled(BlockRequest request, IoStatus synced) {
    long unit = request.unit();
    Dispatch.runAsync(
        id,
        threadsToChange(unit),
        () ->
            synced == IoStatus.OK
                ? rewriter.recompressingAfter(unit, () -> io.zero(request))
                : synced,
        status -> end(request, status));
  }

  public void compareAndWrite(BlockRequest request) {
    change(request, () -> atomic.compareAndWrite(request));
  }

  public void or(BlockRequest request) {
    change(request, () -> atomic.or(request));
  }

  private void change(BlockRequest request, Supplier<IoStatus> work) {
    Dispatch.runAsync(
        id,
        threadsToChange(request.unit()),
        () -> rewriter.decompressingFor(request.unit(), work),
        status -> end(request, status));
  }

  /** A change of a compressed unit waits for a sync. */
  public Executor threadsToChange(long unit) {
    return records.mayBeCompressed(unit) ? compression.threads() : dispatch.ioThreads();
  }
}
