package io.sandrift.server.store;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.ExtentUsage;
import io.sandrift.server.block.IoCompletion;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.Stage;
import io.sandrift.server.store.CompressedSlotException.Fallback;
import io.sandrift.server.store.checksum.ReadSource;
import io.sandrift.server.store.checksum.ReadableSectors;
import io.sandrift.server.store.index.UnitMap;
import io.sandrift.server.store.index.VolumeSummary;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.LiveViews;
import io.sandrift.server.store.log.LogRecord;
import io.sandrift.server.store.slot.SlotPool;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import io.sandrift.volume.stripe.StripeLayout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the requests for one lineage (a volume with its snapshots and clones) on one disk. A
 * request's {@link View} says which volume or snapshot it addresses. Safe for all threads. Reads
 * and writes run on the calling thread as long as the {@link IoDispatcher} expects them not to
 * block.
 *
 * <p>A thread that is in one of its methods must not be interrupted: that would close the files.
 */
public final class LineageStore implements Stage, ExtentUsage {

  private static final Logger LOG = LoggerFactory.getLogger(LineageStore.class);

  private static final long FLUSH_TIMEOUT_SECONDS = 120;

  private final ExtentStore store;
  private final VolumeId id;
  private final UnitRecords records;
  private final UnitIo io;
  private final PartitionHeat heat = new PartitionHeat();
  private final StoreReads reads;
  private final AtomicRequests atomic;
  private final LineageLog log;
  private final UnitRewriter rewriter;
  private volatile @Nullable WriteListener writeListener;

  /** Made on first use. Guarded by this. */
  private @Nullable LayerGarbageCollector collector;

  LineageStore(ExtentStore store, VolumeSummary summary, long syncedGeneration) {
    this.store = store;
    this.id = summary.id();
    this.records = new UnitRecords(store, summary, syncedGeneration);
    this.io = new UnitIo(id, records, store.layers(), store.failures());
    this.reads = new StoreReads(store, id, io, heat);
    this.atomic = new AtomicRequests(io, store.dispatcher());
    this.log = new LineageLog(this, store.log(), store.syncer());
    this.rewriter = new UnitRewriter(store, records, io, log);
  }

  VolumeId id() {
    return id;
  }

  public PartitionHeat heat() {
    return heat;
  }

  LineageLog log() {
    return log;
  }

  UnitRecords records() {
    return records;
  }

  UnitRewriter rewriter() {
    return rewriter;
  }

  /** The slots for whole units. */
  SlotPool slots() {
    return records.slots().mainExtents();
  }

  UnsyncedFiles dirty() {
    return records.slots().dirty();
  }

  /** The size of all its slots, written or not. */
  long allocatedBytes() {
    return records.slots().space().slotBytes();
  }

  /**
   * Takes it out of the index, and ends all use: every later request is answered with UNAVAILABLE,
   * and none is in flight when this returns, except for flushes, which also end with UNAVAILABLE.
   */
  void retire() throws RocksDBException {
    io.retire();
    records.retire();
  }

  /** Tells one listener of all changes that end from now on; null for none. */
  public void watchWrites(@Nullable WriteListener listener) {
    writeListener = listener;
  }

  /** Ends a change that has bypassed the log. */
  private void written(long unit, int offset, int length, IoStatus status, IoCompletion then) {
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

  // ---- Requests.

  /** For a partition with one copy, which has no resync marks. */
  @Override
  public void submit(BlockRequest request) {
    if (request.operation() == BlockRequest.Operation.WRITE) {
      int facts =
          WritePath.ofLength(request.length())
              | (request.wantsDurability() ? WritePath.DURABLE : 0);
      WritePath path = WritePath.choose(facts);
      if (path.isLogged() && !logAndWrite(request)) {
        path = WritePath.choose(facts | WritePath.NO_LOG);
      }
      store.writes(path).increment();
      if (path.isLogged()) {
        return;
      }
    }
    submitUnlogged(request);
  }

  /** For a replica, which has chosen the path of its write itself. */
  public void submitUnlogged(BlockRequest request) {
    store.times().time(id, request);
    switch (request.operation()) {
      case READ -> reads.read(request);
      case WRITE -> write(request, null);
      case ZERO -> zero(request);
      case COMPARE_AND_WRITE -> change(request, () -> atomic.compareAndWrite(request));
      case OR -> change(request, () -> atomic.or(request));
      case FLUSH -> log.flush(status -> request.end(unlessRetired(status)));
      case ALLOCATION -> allocation(request);
    }
  }

  /** Has the next flush make durable that the store has this volume, even without an extent. */
  public void recordWithNextFlush() {
    dirty().markMap();
    log.changed();
  }

  /** Whether the unit has anything, in any layer. */
  @Override
  public boolean isAllocated(long unit) {
    return records.isAllocated(unit);
  }

  /** Whether the unit has data, and is known to have no layers. Never waits. */
  public boolean isPlain(long unit) {
    return isAllocated(unit) && records.isKnownPlain(unit);
  }

  @Override
  public long nextAllocated(long from) {
    return records.nextAllocated(from);
  }

  /** Whether the store has no space for another unit of this lineage. */
  public boolean isFull() {
    return store.space().isFull(slots());
  }

  /** False if a failed sync may have left data in the page cache that the disk lacks. */
  public boolean isCacheTrusted() {
    return store.isCacheTrusted();
  }

  /** No unit from this one on has anything. */
  @Override
  public long unitLimit() {
    return records.unitLimit();
  }

  /** Returns whether its disk has a log for it. If not, has one made for later writes. */
  public boolean prepareLog() {
    return log.prepare();
  }

  /**
   * Appends a write to the disk's log. Never waits for the disk. It declines a write that needs a
   * decompression, since a replay of many such records could lack the space.
   *
   * @param grains which the caller has marked in memory
   * @return null if the write must be submitted as usual
   */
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
  private boolean logAndWrite(BlockRequest request) {
    LoggedWrite write =
        append(
            request.view(), request.unit(), request.offset(), data(request), LogRecord.Grains.NONE);
    if (write != null) {
      write.written().thenRun(() -> write.apply(request)).exceptionally(FaultHandler::endOfChain);
      write.commit();
    }
    return write != null;
  }

  /** Has a unit's map read from the index, unless memory has it. Doesn't block. */
  void prefetchMap(long unit) {
    if (records.knownMainExtent(unit) == UnitMap.UNKNOWN) {
      runAsync(
          store.ioThreads(), () -> io.shared(unit, () -> records.mainExtent(unit)), status -> {});
    }
  }

  IoStatus replay(LogRecord record, ByteBuffer data, Fallback fallback) {
    return rewriter.decompressingFor(
        record.unit(), fallback.around(() -> io.replay(record, data.duplicate())));
  }

  void writeLogged(BlockRequest request, LoggedWrite logged) {
    store.waits().write.until(request);
    store.times().time(id, request, logged.waitedNanos());
    write(request, logged);
  }

  private void write(BlockRequest request, @Nullable LoggedWrite logged) {
    store.meter().wrote(request.length());
    heat.wrote(request);
    if (store.writeback().isBehind()) {
      store.waits().slowWrite.until(request);
      store.writeback().hold(request.length(), () -> writePooled(request, logged));
    } else if (!store.dispatcher().isInline()) {
      store.waits().slowWrite.until(request);
      writePooled(request, logged);
    } else if (logged != null) {
      // The log's thread must not wait, and a closed store must not write.
      store
          .inline()
          .attemptOnLoop(
              id, () -> writeAtOnce(request, logged), status -> wrote(request, logged, status));
    } else {
      store
          .inline()
          .attempt(id, () -> writeAtOnce(request, null), status -> wrote(request, null, status));
    }
  }

  private @Nullable IoStatus writeAtOnce(BlockRequest request, @Nullable LoggedWrite logged) {
    IoStatus status =
        store.dispatcher().isInline() // the writes that were queued before it may have been slow
            ? io.writeAtOnce(store.dispatcher(), request, data(request), logged)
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
    runAsync(
        threadsToChange(request.unit()),
        () -> rewriter.decompressingFor(request.unit(), write),
        status -> wrote(request, logged, status));
  }

  /** Nothing else watches a single copy's write on the first disk, once its caller has returned. */
  private IoStatus writeWatched(BlockRequest request, @Nullable LoggedWrite logged) {
    store.waits().write.begin();
    try {
      return io.prepareAndWrite(store.dispatcher(), request, data(request), logged);
    } finally {
      store.waits().write.end();
    }
  }

  private boolean isWorthWaiting(IoStatus status) {
    return status == IoStatus.NO_SPACE && store.space().isBeingFreed();
  }

  /** Repeats a write that lacked space which was freed, and not yet reclaimed. */
  private IoStatus withFreedSpace(Supplier<IoStatus> write) {
    IoStatus status = write.get();
    if (!isWorthWaiting(status)) {
      return status;
    }
    store.space().awaitFreed(slots());
    return write.get();
  }

  /**
   * A replay writes to the newest layer that has a block, and zeros can enter a newer layer durably
   * without a sync. So a write that was logged before the last snapshot is synced first.
   */
  private void zero(BlockRequest request) {
    if (!records.isAllocated(request.unit())) {
      // Another ZERO may have freed the unit, and still wait for its notice.
      log.protect(
          request.unit(),
          request.offset(),
          request.length(),
          status -> request.end(unlessRetired(status)));
      return;
    }
    log.beginZero(request);
    if (log.hasApplied(
        request.unit(),
        record ->
            !record.view().equals(request.view())
                && record.overlaps(request.unit(), request.offset(), request.length()))) {
      syncForWrite(synced -> zeroPooled(request, synced));
    } else {
      zeroPooled(request, IoStatus.OK);
    }
  }

  private void zeroPooled(BlockRequest request, IoStatus synced) {
    long unit = request.unit();
    runAsync(
        threadsToChange(unit),
        () ->
            synced == IoStatus.OK
                ? rewriter.recompressingAfter(unit, () -> io.zero(request))
                : synced,
        status -> end(request, status));
  }

  /** Syncs the logged writes while another change waits for that. */
  void syncForWrite(IoCompletion completion) {
    log.sync(store.waits().writeBehindSync.until(completion));
  }

  /** Syncs, but revokes no record. */
  void flush(IoCompletion completion) {
    store.syncer().flush(this, false, status -> completion.done(unlessRetired(status)));
  }

  /** Makes durable what was written, so that no replay writes any of it again. Blocks. */
  public IoStatus flushAndWait() {
    CompletableFuture<IoStatus> flushed = new CompletableFuture<>();
    log.outdateAll();
    log.flush(status -> flushed.complete(unlessRetired(status)));
    return flushed
        .completeOnTimeout(IoStatus.UNAVAILABLE, FLUSH_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .join();
  }

  private void allocation(BlockRequest request) {
    if (LongStream.range(request.unit(), request.unit() + request.length())
        .allMatch(records::isKnownPlain)) {
      request.end(findAllocated(request, unit -> false));
    } else {
      pooled(request, () -> findAllocated(request, records::isLayered));
    }
  }

  private IoStatus findAllocated(BlockRequest request, LongPredicate isLayered) {
    BitSet allocated = new BitSet(request.length());
    IoStatus status = IoStatus.OK;
    for (int i = 0; i < request.length() && status == IoStatus.OK; i++) {
      int bit = i;
      long unit = request.unit() + i;
      if (isLayered.test(unit)) {
        status =
            io.shared(
                unit,
                () -> allocated.set(bit, records.resolve(unit, request.view(), false).hasData()));
      } else {
        allocated.set(bit, records.isAllocated(unit));
      }
    }
    request.setAllocated(allocated);
    return unlessRetired(status);
  }

  private IoStatus unlessRetired(IoStatus status) {
    return io.isRetired() ? IoStatus.UNAVAILABLE : status;
  }

  static ByteBuffer data(BlockRequest request) {
    return request.buffer().nioBuffer(request.index(), request.length());
  }

  // ---- Copies between stores.

  /** Frees all layers of a unit. Blocks. */
  @Override
  public IoStatus erase(long unit) {
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    written(unit, 0, records.unitBytes(), eraseLayers(unit), ended::complete);
    return ended.join();
  }

  private IoStatus eraseLayers(long unit) {
    return io.exclusive(unit, "freed", () -> records.erase(unit));
  }

  /** The same without blocking. */
  public void eraseLater(long unit, IoCompletion completion) {
    runAsync(
        store.layers().copyThreads(),
        () -> eraseLayers(unit),
        status -> written(unit, 0, records.unitBytes(), status, completion));
  }

  /**
   * Reads one part of the history of some grains, without blocking. Nobody may write a grain from
   * its first part to its last.
   *
   * @param end the grain of the unit before which the part ends at the latest
   * @param then gets null if that failed; else it releases the part
   */
  public void readHistory(
      long unit,
      HistoryPart.Place from,
      int end,
      ReadSource source,
      Consumer<@Nullable HistoryPart> then) {
    @Nullable HistoryPart[] part = new HistoryPart[1];
    runAsync(
        store.layers().copyThreads(),
        () -> {
          part[0] = new HistoryReader(records, unit, from, end, source).read(io);
          return IoStatus.OK;
        },
        store
            .times()
            .timeCopy(
                () -> part[0] == null ? 0 : part[0].lengthBytes(), status -> then.accept(part[0])));
  }

  /** Has the disk fetch the beginning of a unit that is soon to be copied. Doesn't block. */
  public void prefetch(long unit) {
    runAsync(
        store.layers().copyThreads(),
        () -> io.shared(unit, () -> records.prefetch(unit, 0)),
        status -> {});
  }

  /**
   * Digests the history of the grains from one to before another, without blocking.
   *
   * @param then gets null if that failed, or the history of a grain has several parts
   */
  public void digestHistory(long unit, int first, int end, Consumer<@Nullable List<Long>> then) {
    digest(unit, () -> new UnitDigests(records, unit).ofHistory(first, end), then);
  }

  /**
   * Digests the data or the checksums of what views show of a unit, one word for each grain,
   * without blocking.
   *
   * @param views gives null for a view that is gone, or not known yet
   * @param then gets null in that case, and if the store has failed
   */
  public void digestViews(
      long unit,
      List<Long> numbers,
      LongFunction<@Nullable View> views,
      boolean readsData,
      Consumer<@Nullable List<Long>> then) {
    digest(unit, () -> new UnitDigests(records, unit).ofViews(numbers, views, readsData), then);
  }

  private interface Digesting {
    @Nullable List<Long> run() throws IOException, RocksDBException;
  }

  private void digest(long unit, Digesting work, Consumer<@Nullable List<Long>> then) {
    AtomicReference<@Nullable List<Long>> words = new AtomicReference<>();
    runAsync(
        store.layers().copyThreads(),
        () -> io.shared(unit, () -> words.set(work.run())),
        status -> then.accept(words.get()));
  }

  /**
   * Replaces the layers that one part concerns, without blocking. Parts come in order, each after
   * the completion of the one before. Like a write, it is durable after a flush.
   *
   * @param part borrowed until the completion
   * @param isInSync whether this copy has every acknowledged write already
   */
  public void restoreHistory(
      long unit, HistoryPart part, boolean isInSync, IoCompletion completion) {
    restoreHistory(unit, part, isInSync, null, completion);
  }

  /**
   * The same for a replica.
   *
   * @param others supply the compressed frames that this disk can't read
   */
  public void restoreHistory(
      long unit,
      HistoryPart part,
      boolean isInSync,
      @Nullable OtherCopies others,
      IoCompletion completion) {
    store.meter().wrote(part.lengthBytes());
    int grain = part.firstGrain();
    HistoryRestorer restoring;
    Set<Long> borrowed = new HashSet<>();
    Function<UnitIo.Work, IoStatus> exclusive =
        step -> {
          Supplier<IoStatus> change =
              Fallback.fetchingFrom(others).around(() -> io.exclusive(unit, "restored", step));
          // An empty part brings a trim, which a copy on a full disk needs to catch up.
          return part.isEmpty()
              ? rewriter.borrowingFor(unit, change, borrowed)
              : rewriter.decompressingFor(unit, change);
        };
    try {
      restoring = new HistoryRestorer(records, exclusive, unit, part, isCacheTrusted(), isInSync);
    } catch (IllegalArgumentException e) {
      LOG.error(
          "volume {}: the copy of grain {} of unit {} is refused: {}",
          id,
          grain,
          unit,
          e.getMessage());
      completion.done(IoStatus.MEDIUM_ERROR);
      return;
    }
    int offset = grain * BlockMasks.GRAIN_BYTES;
    int length = part.grains().size() * BlockMasks.GRAIN_BYTES;
    IoCompletion timed = store.times().timeCopy(part::lengthBytes, completion);
    runAsync(
        store.layers().copyThreads(),
        () -> {
          IoStatus status = restore(unit, restoring, isInSync);
          rewriter.compressIfSpaceIsScarce(borrowed);
          if (status == IoStatus.OK && part.isCompressed()) {
            store.compression().noteArrival(this, unit);
          }
          return status;
        },
        status -> written(unit, offset, length, status, timed));
  }

  /** A history may bring zeros; see {@link #zero}. Only a copy that is in sync has data to lose. */
  private IoStatus restore(long unit, HistoryRestorer restoring, boolean isInSync) {
    IoStatus synced =
        isInSync && log.hasApplied(unit, record -> true) ? flushAndWait() : IoStatus.OK;
    return synced == IoStatus.OK
        ? io.unsealed(unit, () -> restoring.restore(this::flushAndWait))
        : synced;
  }

  /**
   * Reads what can be read of whole sectors of a unit, without blocking.
   *
   * @param view gives null once the view is gone; then all counts as lost
   * @param then gets null if the store has failed, or is busy
   */
  public void salvage(
      Supplier<@Nullable View> view,
      long unit,
      int offset,
      int length,
      Consumer<@Nullable ReadableSectors> then) {
    ReadableSectors found = ReadableSectors.lost(length);
    runAsync(
        store.ioThreads(),
        () ->
            io.shared(unit, () -> new UnitDamage(records, unit).salvage(view.get(), offset, found)),
        status -> then.accept(status == IoStatus.OK ? found : null));
  }

  /**
   * Replaces the lost or unverified sectors that a view shows, in whichever layer they are, without
   * blocking. Nobody may have written them since the good sectors were read from the other copy.
   *
   * @param view gives null once the view is gone; then nothing is done
   * @param others supply the compressed frames that this disk can't read
   */
  public void repair(
      Supplier<@Nullable View> view,
      long unit,
      int offset,
      ReadableSectors good,
      @Nullable OtherCopies others,
      IoCompletion completion) {
    UnitIo.Work repair = () -> new UnitDamage(records, unit).repair(view.get(), offset, good);
    runAsync(
        threadsToChange(unit),
        () ->
            rewriter.recompressingAfter(
                unit,
                Fallback.fetchingFrom(others).around(() -> io.exclusive(unit, "repaired", repair))),
        status -> written(unit, offset, good.bytes().capacity(), status, completion));
  }

  /** What is known to be damaged in a unit, as far as these views show it. Blocks. */
  List<DamagedRange> damage(long unit, Map<Long, View> views) {
    List<DamagedRange> ranges = new ArrayList<>();
    io.shared(unit, () -> ranges.addAll(new UnitDamage(records, unit).ranges(views)));
    return ranges;
  }

  /**
   * Has the {@link SnapshotSeal} cover the snapshots up to a number, in the background. To be
   * repeated now and then.
   *
   * @param number no snapshot up to it is still being taken
   */
  public void seal(long number) {
    if (records.seal().mayBeBelow(number)) {
      store.checksumSyncer().seal(this, number);
    }
  }

  IoStatus shared(long unit, UnitIo.Work work) {
    return io.shared(unit, work);
  }

  // ---- Passes over all units, which block.

  /**
   * Frees what no view needs, and merges layers that no view tells apart. It reads only units that
   * have changed since the last call, unless a view is gone. Writes can leave work too, so it is to
   * be called now and then.
   *
   * @param live all views of the lineage; if there are none, nothing is done
   * @param number the lineage's, as of those views; units with newer layers are skipped
   * @param shouldContinue asked before each unit, with no unit locked, so it may sleep
   * @return whether nothing is left to do
   */
  public boolean collect(Collection<View> live, long number, BooleanSupplier shouldContinue) {
    BooleanSupplier pass =
        () -> records.scan(() -> collector().collect(new LiveViews(live), number, shouldContinue));
    return live.isEmpty() || store.reclaimer().duringMerge(pass);
  }

  /** See {@link LayerGarbageCollector#isFreeOf}. */
  public boolean isFreeOf(Set<Long> branches, boolean isFinal) {
    return records.scan(() -> collector().isFreeOf(branches, isFinal));
  }

  /** See {@link LayerGarbageCollector#mayHaveLayerOf}. */
  public boolean mayHaveLayerOf(LongPredicate branches) {
    return records.scan(() -> collector().mayHaveLayerOf(branches));
  }

  private synchronized LayerGarbageCollector collector() {
    if (collector == null) {
      collector =
          new LayerGarbageCollector(
              records, io, rewriter, this::flushAndWait, new BackgroundThrottle(store.meter()));
    }
    return collector;
  }

  /**
   * Tells where two views may differ, to 4 KiB; everywhere else they are equal.
   *
   * @param since null for all in which {@code to} may have data
   * @param units those to look at, from {@code firstUnit} to before {@code endUnit}
   * @throws UncheckedIOException if the index can't be read, or the volume was deleted
   */
  public void changes(
      @Nullable View since,
      View to,
      long firstUnit,
      long endUnit,
      LongPredicate units,
      ChangeSink sink) {
    try {
      records.scan(
          () -> {
            new IndexQueries(records).changes(since, to, firstUnit, endUnit, units, sink);
            return sink;
          });
    } catch (RocksDBException e) {
      throw unreadable(e);
    }
    requirePresent();
  }

  /**
   * The first unit of a range in which any two views may differ, or -1.
   *
   * @throws UncheckedIOException if the index can't be read, or the volume was deleted
   */
  public long nextLayered(long from, long end) {
    try {
      long next = records.index().nextUnit(from, end);
      requirePresent();
      return next;
    } catch (RocksDBException e) {
      throw unreadable(e);
    }
  }

  /** Called after a query, since the index of a deleted volume shows no changes. */
  private void requirePresent() {
    if (io.isRetired()) {
      throw new UncheckedIOException(new IOException("volume " + id + " has left this store"));
    }
  }

  /**
   * The space of each view within some units.
   *
   * @param views all of the lineage
   * @throws UncheckedIOException if the index can't be read
   */
  public Map<Long, ViewUsage> usage(Map<Long, View> views, LongPredicate units) {
    try {
      return records.scan(() -> new IndexQueries(records).usage(views, units));
    } catch (RocksDBException e) {
      throw unreadable(e);
    }
  }

  @Override
  public long[] bytesByPartition(StripeLayout layout) {
    try {
      return records.scan(() -> new IndexQueries(records).bytesByPartition(layout));
    } catch (RocksDBException e) {
      throw unreadable(e);
    }
  }

  @Override
  public boolean hasCompressedUnits() {
    return records.slots().compressed().savings().isAny();
  }

  private UncheckedIOException unreadable(RocksDBException e) {
    return new UncheckedIOException(
        new IOException("the layers of volume " + id + " can't be read: " + e.getMessage(), e));
  }

  // ---- On other threads.

  /** A change of a compressed unit waits for a sync. */
  private Executor threadsToChange(long unit) {
    return records.mayBeCompressed(unit) ? store.compression().threads() : store.ioThreads();
  }

  private void change(BlockRequest request, Supplier<IoStatus> work) {
    runAsync(
        threadsToChange(request.unit()),
        () -> rewriter.decompressingFor(request.unit(), work),
        status -> end(request, status));
  }

  private void pooled(BlockRequest request, Supplier<IoStatus> work) {
    runAsync(store.ioThreads(), work, status -> end(request, status));
  }

  private void runAsync(Executor threads, Supplier<IoStatus> work, IoCompletion completion) {
    try {
      threads.execute(() -> completion.done(Objects.requireNonNull(InlineIo.guarded(id, work))));
    } catch (RejectedExecutionException e) {
      // The store is closing, or the queue is full: the initiator tries again.
      completion.done(IoStatus.UNAVAILABLE);
    }
  }
}
