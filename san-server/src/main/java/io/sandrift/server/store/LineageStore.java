package io.sandrift.server.store;

import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.ExtentUsage;
import io.sandrift.server.block.IoCompletion;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.Stage;
import io.sandrift.server.store.checksum.ReadSource;
import io.sandrift.server.store.checksum.ReadableSectors;
import io.sandrift.server.store.dispatch.Dispatch;
import io.sandrift.server.store.dispatch.IoDispatcher;
import io.sandrift.server.store.health.BackgroundThrottle;
import io.sandrift.server.store.health.DiskGauges;
import io.sandrift.server.store.health.PartitionHeat;
import io.sandrift.server.store.history.HistoryPart;
import io.sandrift.server.store.history.HistoryReader;
import io.sandrift.server.store.history.HistoryRestorer;
import io.sandrift.server.store.history.UnitDigests;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.LiveViews;
import io.sandrift.server.store.log.LogRecord;
import io.sandrift.server.store.logged.LineageLog;
import io.sandrift.server.store.logged.LoggedWrite;
import io.sandrift.server.store.logged.WriteCounts;
import io.sandrift.server.store.logged.WritePath;
import io.sandrift.server.store.request.StoreReads;
import io.sandrift.server.store.request.StoreWrites;
import io.sandrift.server.store.request.WriteListener;
import io.sandrift.server.store.rewrite.StoreCompression;
import io.sandrift.server.store.rewrite.UnitRewriter;
import io.sandrift.server.store.scrub.StoreDamage;
import io.sandrift.server.store.slot.SlotPool;
import io.sandrift.server.store.snapshot.ChangeSink;
import io.sandrift.server.store.snapshot.IndexQueries;
import io.sandrift.server.store.snapshot.LayerGarbageCollector;
import io.sandrift.server.store.snapshot.ViewUsage;
import io.sandrift.server.store.space.SlotReclaimer;
import io.sandrift.server.store.sync.ChecksumSyncer;
import io.sandrift.server.store.sync.SnapshotSeal;
import io.sandrift.server.store.sync.SyncStatus;
import io.sandrift.server.store.sync.UnsyncedFiles;
import io.sandrift.server.store.unit.CompressedSlotException.Fallback;
import io.sandrift.server.store.unit.OtherCopies;
import io.sandrift.server.store.unit.UnitDamage;
import io.sandrift.server.store.unit.UnitIo;
import io.sandrift.server.store.unit.UnitRecords;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import io.sandrift.volume.stripe.StripeLayout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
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

  /** The parts of the store that all its lineages use. */
  record Shared(
      Dispatch dispatch,
      DiskGauges gauges,
      WriteCounts writeCounts,
      SyncStatus status,
      ChecksumSyncer checksums,
      StoreDamage damage,
      SlotReclaimer reclaimer,
      StoreCompression compression) {}

  private final Shared shared;
  private final Dispatch dispatch;
  private final DiskGauges gauges;
  private final VolumeId id;
  private final UnitRecords records;
  private final UnitIo io;
  private final PartitionHeat heat;
  private final StoreReads reads;
  private final StoreWrites writes;
  private final LineageLog log;
  private final UnitRewriter rewriter;

  /** Made on first use. Guarded by this. */
  private @Nullable LayerGarbageCollector collector;

  LineageStore(UnitIo io, PartitionHeat heat, StoreReads reads, StoreWrites writes, Shared shared) {
    this.io = io;
    this.heat = heat;
    this.reads = reads;
    this.writes = writes;
    this.shared = shared;
    this.dispatch = shared.dispatch;
    this.gauges = shared.gauges;
    this.records = io.records();
    this.id = records.id();
    this.log = writes.log();
    this.rewriter = writes.rewriter();
  }

  UnitIo io() {
    return io;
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
    writes.watch(listener);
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
      if (path.isLogged() && !writes.logAndWrite(request)) {
        path = WritePath.choose(facts | WritePath.NO_LOG);
      }
      shared.writeCounts.of(path).increment();
      if (path.isLogged()) {
        return;
      }
    }
    submitUnlogged(request);
  }

  /** For a replica, which has chosen the path of its write itself. */
  public void submitUnlogged(BlockRequest request) {
    gauges.times().time(id, request);
    switch (request.operation()) {
      case READ -> reads.read(request);
      case WRITE -> writes.writeUnlogged(request);
      case ZERO -> writes.zero(request);
      case COMPARE_AND_WRITE -> writes.compareAndWrite(request);
      case OR -> writes.or(request);
      case FLUSH -> log.flush(status -> request.end(io.unlessRetired(status)));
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
    return writes.isFull();
  }

  /** False if a failed sync may have left data in the page cache that the disk lacks. */
  public boolean isCacheTrusted() {
    return shared.status.isCacheTrusted();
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
    return writes.append(view, unit, offset, data, grains);
  }

  /** Syncs, but revokes no record. */
  void flush(IoCompletion completion) {
    log.syncData(status -> completion.done(io.unlessRetired(status)));
  }

  /** Makes durable what was written, so that no replay writes any of it again. Blocks. */
  public IoStatus flushAndWait() {
    CompletableFuture<IoStatus> flushed = new CompletableFuture<>();
    log.outdateAll();
    log.flush(status -> flushed.complete(io.unlessRetired(status)));
    return flushed
        .completeOnTimeout(IoStatus.UNAVAILABLE, FLUSH_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .join();
  }

  private void allocation(BlockRequest request) {
    if (LongStream.range(request.unit(), request.unit() + request.length())
        .allMatch(records::isKnownPlain)) {
      request.end(findAllocated(request, unit -> false));
    } else {
      Dispatch.runAsync(
          id, dispatch.ioThreads(), () -> findAllocated(request, records::isLayered), request::end);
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
    return io.unlessRetired(status);
  }

  // ---- Copies between stores.

  /** Frees all layers of a unit. Blocks. */
  @Override
  public IoStatus erase(long unit) {
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    writes.written(unit, 0, records.unitBytes(), eraseLayers(unit), ended::complete);
    return ended.join();
  }

  private IoStatus eraseLayers(long unit) {
    return io.exclusive(unit, "freed", () -> records.erase(unit));
  }

  /** The same without blocking. */
  public void eraseLater(long unit, IoCompletion completion) {
    Dispatch.runAsync(
        id,
        dispatch.copyThreads(),
        () -> eraseLayers(unit),
        status -> writes.written(unit, 0, records.unitBytes(), status, completion));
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
    Dispatch.runAsync(
        id,
        dispatch.copyThreads(),
        () -> {
          part[0] = new HistoryReader(records, unit, from, end, source).read(io);
          return IoStatus.OK;
        },
        gauges
            .times()
            .timeCopy(
                () -> part[0] == null ? 0 : part[0].lengthBytes(), status -> then.accept(part[0])));
  }

  /** Has the disk fetch the beginning of a unit that is soon to be copied. Doesn't block. */
  public void prefetch(long unit) {
    Dispatch.runAsync(
        id,
        dispatch.copyThreads(),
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
    Dispatch.runAsync(
        id,
        dispatch.copyThreads(),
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
    gauges.meter().wrote(part.lengthBytes());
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
    IoCompletion timed = gauges.times().timeCopy(part::lengthBytes, completion);
    Dispatch.runAsync(
        id,
        dispatch.copyThreads(),
        () -> {
          IoStatus status = restore(unit, restoring, isInSync);
          rewriter.compressIfSpaceIsScarce(borrowed);
          if (status == IoStatus.OK && part.isCompressed()) {
            shared.compression.noteArrival(rewriter, unit);
          }
          return status;
        },
        status -> writes.written(unit, offset, length, status, timed));
  }

  /**
   * A history may bring zeros; see {@link StoreWrites#zero}. Only a copy that is in sync has data
   * to lose.
   */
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
    Dispatch.runAsync(
        id,
        dispatch.ioThreads(),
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
    Dispatch.runAsync(
        id,
        writes.threadsToChange(unit),
        () ->
            rewriter.recompressingAfter(
                unit,
                Fallback.fetchingFrom(others).around(() -> io.exclusive(unit, "repaired", repair))),
        status -> writes.written(unit, offset, good.bytes().capacity(), status, completion));
  }

  /**
   * Has the {@link SnapshotSeal} cover the snapshots up to a number, in the background. To be
   * repeated now and then.
   *
   * @param number no snapshot up to it is still being taken
   */
  public void seal(long number) {
    if (records.seal().mayBeBelow(number)) {
      shared.checksums.seal(
          id,
          records.seal(),
          number,
          shared.damage::hasNoUnverifiedBlocks,
          () -> isCacheTrusted() && flushAndWait() == IoStatus.OK);
    }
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
    return live.isEmpty() || shared.reclaimer.duringMerge(pass);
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
              records, io, rewriter, this::flushAndWait, new BackgroundThrottle(gauges.meter()));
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
}
