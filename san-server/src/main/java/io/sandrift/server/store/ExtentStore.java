package io.sandrift.server.store;

import io.sandrift.load.task.ProcessorLag;
import io.sandrift.load.task.RunningClock;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.checksum.ChecksummedFile;
import io.sandrift.server.store.checksum.ChecksummedFileOpener;
import io.sandrift.server.store.dispatch.Dispatch;
import io.sandrift.server.store.file.DirectoryLock;
import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.FileSystemProbe;
import io.sandrift.server.store.file.RunRecord;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.file.StoreFeature;
import io.sandrift.server.store.file.SuperblockFile;
import io.sandrift.server.store.file.Threads;
import io.sandrift.server.store.health.BackgroundThrottle;
import io.sandrift.server.store.health.DiskBenchmark;
import io.sandrift.server.store.health.DiskFailureDetector;
import io.sandrift.server.store.health.DiskGauges;
import io.sandrift.server.store.health.DiskHangDetector;
import io.sandrift.server.store.health.DiskHealth;
import io.sandrift.server.store.health.DiskMeter;
import io.sandrift.server.store.health.DiskWaits;
import io.sandrift.server.store.health.PartitionHeat;
import io.sandrift.server.store.health.RequestLatencies;
import io.sandrift.server.store.health.WriteProbe;
import io.sandrift.server.store.index.ExtentIndex;
import io.sandrift.server.store.index.FlushGenerations;
import io.sandrift.server.store.index.LayerJournal;
import io.sandrift.server.store.index.Lineages;
import io.sandrift.server.store.index.VolumeSummary;
import io.sandrift.server.store.logged.LogReplay;
import io.sandrift.server.store.logged.StoreLog;
import io.sandrift.server.store.logged.WriteCounts;
import io.sandrift.server.store.logged.WritePath;
import io.sandrift.server.store.request.StoreReads;
import io.sandrift.server.store.request.StoreWrites;
import io.sandrift.server.store.rewrite.ColdUnitCompressor;
import io.sandrift.server.store.rewrite.StoreCompression;
import io.sandrift.server.store.scrub.Scrubber;
import io.sandrift.server.store.scrub.StoreDamage;
import io.sandrift.server.store.slot.SlotPool;
import io.sandrift.server.store.slot.SlotPools;
import io.sandrift.server.store.slot.Writeback;
import io.sandrift.server.store.space.SlotReclaimer;
import io.sandrift.server.store.space.SpaceCounter;
import io.sandrift.server.store.space.StoreSpace;
import io.sandrift.server.store.space.StoreUsage;
import io.sandrift.server.store.sync.ChecksumMarkClearer;
import io.sandrift.server.store.sync.ChecksumSyncer;
import io.sandrift.server.store.sync.SyncStatus;
import io.sandrift.server.store.sync.Syncer;
import io.sandrift.server.store.sync.UnsyncedFiles;
import io.sandrift.server.store.unit.CompressedSlots;
import io.sandrift.server.store.unit.UnitIo;
import io.sandrift.server.store.unit.UnitLocks;
import io.sandrift.server.store.unit.UnitRecords;
import io.sandrift.server.store.unit.VolumeSlots;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The storage engine of one disk: it keeps the volumes' stripe units in flat files, with an index
 * in RocksDB, checksums and a write log. Its disk opens it once and closes it. Its methods are safe
 * for all threads.
 *
 * <p>It guarantees that a completed write survives a crash of the process, that a flushed write
 * survives a power cut, that a reused slot never shows one volume the data of another, and that
 * bytes which the disk has corrupted are not served.
 *
 * <p>It makes the store's parts, gives each the others that it uses, and starts and ends them. No
 * part refers back to it.
 *
 * <p>See docs/decisions/0001-extents-in-flat-files-map-in-rocksdb.md.
 */
public final class ExtentStore implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ExtentStore.class);

  /** More volumes than this share their locks, which take 12 KB a set. */
  private static final int LOCK_SETS = 64;

  private final Path directory;
  private final StoreOptions options;
  private final FileLayer layer;
  private final DirectoryLock lock;
  private final SuperblockFile superblock;
  private final ExtentIndex index;
  private final RunRecord run;
  private final Dispatch dispatch;
  private final DiskGauges gauges;
  private final DiskHangDetector.Progress waitingReads;
  private final SlotPools pools;
  private final SyncStatus status;
  private final Syncer syncer;
  private final SlotReclaimer reclaimer;
  private final Writeback writeback;
  private final Thread writebackThread;
  private final StoreSpace space;
  private final SpaceCounter counter;
  private final LayerJournal layers;
  private final ChecksummedFileOpener fileOpener;
  private final StoreDamage damage;
  private final ChecksumMarkClearer clearer;
  private final ChecksumSyncer checksumSyncer;
  private final StoreCompression compression;
  private final Scrubber scrubber;
  private final StoreLog log;
  private final WriteProbe probe;
  private final WriteCounts writeCounts = new WriteCounts();

  private final LongAdder unflushedBytes = new LongAdder();

  /** Held while a volume is written to the index, so that a disk that hangs blocks no reports. */
  private final Object adding = new Object();

  /** Guarded by this. */
  private final Queue<UnitLocks> lockSets = new ArrayDeque<>();

  /** Guarded by this. */
  private final Map<VolumeId, LineageStore> volumes = new HashMap<>();

  private boolean isClosed;
  private volatile boolean hasFileSystemFailed;
  private final DiskHealth health =
      new DiskHealth(this::hasFailed, RunningClock.SYSTEM, ProcessorLag.SYSTEM::stretch);

  /** For {@link StoreOpener}, which registers the index's volumes, and then starts it. */
  ExtentStore(
      Path directory,
      StoreOptions options,
      FileLayer layer,
      DirectoryLock lock,
      SuperblockFile superblock,
      ExtentIndex index,
      RunRecord run,
      boolean hasLostPower) {
    this.directory = directory;
    this.options = options;
    this.layer = layer;
    this.lock = lock;
    this.superblock = superblock;
    this.index = index;
    this.run = run;
    this.layers = new LayerJournal(directory, layer, index.writer(), superblock);
    this.dispatch = new Dispatch(options.isIsolated(), options.ioThreads());

    DiskMeter meter = new DiskMeter();
    this.probe = new WriteProbe(layer, directory.resolve("probe"), health.watch());
    this.waitingReads =
        options.isIsolated() ? health.watch().misses : DiskHangDetector.Progress.unwatched();
    DiskWaits waits = new DiskWaits(health.watch(), waitingReads, meter, probe::wake);
    this.gauges = new DiskGauges(meter, waits, new RequestLatencies(), new DiskFailureDetector());

    this.syncer = new Syncer(index, waits.sync, this::noteEnd);
    this.status = new SyncStatus(syncer, run, hasLostPower);
    this.writeback = new Writeback(options.flushTarget(), syncer::failed);
    this.writebackThread = new Thread(writeback, "store-writeback");
    writebackThread.setDaemon(true);

    this.space =
        new StoreSpace(
            layer, directory, options.capacityBytes(), options.reserveBytes(), superblock);
    this.reclaimer = new SlotReclaimer(syncer, new BackgroundThrottle(meter), space::hasAmpleSpace);
    this.fileOpener =
        new ChecksummedFileOpener(
            layer,
            hasLostPower,
            index::areChecksumsValid,
            space.disk()::hadFreeSpace,
            syncer::isFailed,
            syncer::failed,
            this::noteDamage);
    this.pools = new SlotPools(fileOpener, writeback, directory, this::addPool);
    this.counter =
        new SpaceCounter(
            pools,
            space,
            hasLostPower,
            layer,
            directory.resolve("used"),
            lineages(LineageStore::records));

    this.clearer = new ChecksumMarkClearer(pools::all, syncer, this::maintainVolumes);
    this.checksumSyncer = new ChecksumSyncer(pools, syncer, space.disk());
    this.damage = new StoreDamage(pools, fileOpener, lineages(LineageStore::io));
    this.scrubber =
        new Scrubber(pools::all, layer, directory.resolve("scrub"), InstantSource.system());

    this.log =
        new StoreLog(
            new StoreLog.Ring(layer, directory.resolve("write-log"), options.logBytes()),
            superblock,
            syncer,
            status,
            space,
            waits,
            dispatch.inline(),
            lineages(LineageStore::log));
    this.compression =
        new StoreCompression(
            index,
            superblock,
            space,
            lineages(LineageStore::rewriter),
            new ColdUnitCompressor.Disk(directory, meter, health, status, damage));
  }

  /**
   * Opens the store in a directory, or makes a new one if there is none.
   *
   * @throws StoreException when another process has it open, when it is damaged, or when a newer
   *     version wrote it; the message says what to do, and nothing has been changed
   */
  public static ExtentStore open(Path directory, StoreOptions options) throws StoreException {
    return new StoreOpener(directory, options).open();
  }

  static ExtentStore open(Path directory, StoreOptions options, FileLayer layer)
      throws StoreException {
    return new StoreOpener(directory, options, layer, List.of()).open();
  }

  /** This server's share of a volume, made on first use. */
  public LineageStore replica(VolumeId id, int unitBytes) throws StoreException {
    LineageStore volume = find(id).orElse(null);
    if (volume == null) {
      volume = add(id, unitBytes);
    }
    if (volume.slots().slotBytes() != unitBytes) {
      throw new StoreException(
          "volume "
              + id
              + " has stripe units of "
              + volume.slots().slotBytes()
              + " bytes here, not "
              + unitBytes);
    }
    return volume;
  }

  private LineageStore add(VolumeId id, int unitBytes) throws StoreException {
    synchronized (adding) {
      LineageStore meanwhile = find(id).orElse(null);
      try {
        return meanwhile != null
            ? meanwhile
            : register(index.addVolume(id, unitBytes), FlushGenerations.NONE);
      } catch (RocksDBException e) {
        throw new StoreException(
            "volume " + id + " can't be entered into the extent index: " + e.getMessage(), e);
      }
    }
  }

  /** This server's share of a volume, if it has been made. */
  public synchronized Optional<LineageStore> find(VolumeId id) {
    return Optional.ofNullable(volumes.get(id));
  }

  /** The volumes that this store has anything of. */
  public synchronized Set<VolumeId> volumes() {
    return Set.copyOf(volumes.keySet());
  }

  /** Frees all that a volume has here, durably. Does nothing for an unknown volume. */
  public void delete(VolumeId id) throws StoreException {
    LineageStore volume;
    synchronized (this) {
      volume = volumes.get(id);
    }
    if (volume == null) {
      return;
    }
    try {
      volume.retire();

      index.sync();
    } catch (RocksDBException e) {
      throw new StoreException(
          "volume " + id + " can't be taken out of the extent index: " + e.getMessage(), e);
    }
    // The revocation may need this space. A replay skips a volume that the index lacks.
    volume.records().freeAll();
    reclaimer.wake();
    if (volume.log().revokeAll().join() == IoStatus.NO_SPACE) {
      throw new StoreException("volume " + id + " can't be taken out of the write log: no space");
    }
    synchronized (this) {
      volumes.remove(id, volume);
    }
    log.noteDeleted(volume.log());
  }

  /** The space that a volume takes here: its written blocks. It is 0 only without any extent. */
  public long allocatedBytes(VolumeId id) {
    return find(id).map(volume -> volume.records().slots().space().usedBytes()).orElse(0L);
  }

  /** The size of a volume's extents here, written or not. */
  public long extentBytes(VolumeId id) {
    return find(id).map(LineageStore::allocatedBytes).orElse(0L);
  }

  /** Asks the file system, which may hang, and so doesn't take the lock. */
  public StoreUsage usage() throws IOException {
    return space.usage();
  }

  /** By how much scarce slots have lowered the capacity in the last {@link #usage}. */
  public long bytesWithoutSlots() {
    return space.bytesWithoutSlots();
  }

  /** As {@link #usage}, but with no more capacity than the disk has, whatever was set. */
  public StoreUsage usageOnDisk() throws IOException {
    return space.usageOnDisk();
  }

  public DiskHealth health() {
    return health;
  }

  public WriteProbe probe() {
    return probe;
  }

  /** Finds a file system that has shut down, without waiting for I/O to fail. */
  public void checkFileSystem() {
    boolean hasFailed = FileSystemProbe.hasFailed(directory, "store.json");
    if (hasFailed && !hasFileSystemFailed) {
      LOG.error("the file system of {} has shut down or is read-only; see dmesg", directory);
    }
    hasFileSystemFailed = hasFailed;
  }

  /** Whether flushes can succeed; false from the first failed sync on. */
  public boolean isHealthy() {
    return status.isHealthy();
  }

  /**
   * Whether there is space beyond the reserve. If not, reads and overwrites still work, and only
   * writes that need new space are refused.
   */
  public boolean hasFreeSpace() {
    return space.disk().hasFreeSpace(System.nanoTime());
  }

  /** The last result of {@link #hasFreeSpace}. Doesn't ask the disk. */
  public boolean hadFreeSpace() {
    return space.disk().hadFreeSpace();
  }

  /** Whether a write has found no space within that time. Doesn't ask the disk. */
  public boolean hasRefusedSpaceWithin(Duration time) {
    return space.hasRefusedWithin(time);
  }

  /** Flush counts and unflushed bytes, for the load monitor. */
  public synchronized StoreActivity activity() {
    if (isClosed) {
      return new StoreActivity(0, syncer.syncs(), syncer.syncNanos(), false);
    }
    return new StoreActivity(
        Math.max(0, unflushedBytes.sum()),
        syncer.syncs(),
        syncer.syncNanos(),
        index.isStalled() || syncer.isStuck());
  }

  /** Idle until it is started; it ends with the store. */
  public Scrubber scrubber() {
    return scrubber;
  }

  /** Idle until it is started; it ends with the store. */
  public ChecksumSyncer checksumSyncer() {
    return checksumSyncer;
  }

  public StoreCompression compression() {
    return compression;
  }

  /** Reads a sample of a lineage's units, for a few seconds at most. Doesn't block. */
  public CompletableFuture<CompressionEstimate> estimateCompression(VolumeId id) {
    return find(id)
        .map(
            its ->
                CompletableFuture.supplyAsync(
                    () -> CompressionEstimate.of(its), compression.threads()))
        .orElse(CompletableFuture.completedFuture(CompressionEstimate.NONE));
  }

  /** Takes no writes until it is started; it ends with the store. */
  public StoreLog log() {
    return log;
  }

  /** The unique id that the store got when it was made. */
  public String id() {
    return superblock.contents().id();
  }

  /** Whether earlier runs have lost writes. */
  public RunRecord run() {
    return run;
  }

  public StoreDamage damage() {
    return damage;
  }

  /** Stops the threads, makes everything durable, and unlocks the directory. */
  @Override
  public void close() {
    synchronized (this) {
      if (isClosed) {
        return;
      }
      isClosed = true;
    }
    boolean isQuiet = dispatch.inline().close(30);
    log.stop();
    probe.close();
    scrubber.close();
    checksumSyncer.close();
    clearer.close();
    reclaimer.close();
    writeback.stop();
    Threads.join(writebackThread);
    dispatch.ioThreads().shutdown();
    try {
      isQuiet &= compression.close();
      if (!dispatch.ioThreads().awaitEnd(30) || !isQuiet) {
        LOG.warn("some I/O was still in flight after 30 s; the disk may be failing");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    dispatch.endCopies();
    flushVolumes();
    syncer.close();
    counter.close();
    closeFiles();
    lowerFormat();
    noteEnd();
    index.close();
    try {
      lock.close();
    } catch (IOException e) {
      LOG.warn("the lock of {} could not be closed", directory, e);
    }
  }

  // ---- Measurements.

  public RequestLatencies times() {
    return gauges.times();
  }

  /** Whether reads miss the page cache, and one more would only wait behind the others. */
  public boolean isBusyReading() {
    return dispatch.dispatcher().expectsMisses()
        && waitingReads.inFlight() >= dispatch.misses().usefulDepth();
  }

  public DiskWaits waits() {
    return gauges.waits();
  }

  /** The counter of the writes that have taken this path since the start. */
  public LongAdder writes(WritePath writePath) {
    return writeCounts.of(writePath);
  }

  /** Shares the counters of another store, so that a server has one set. */
  public void countWritesWith(ExtentStore other) {
    writeCounts.shareWith(other.writeCounts);
  }

  public DiskMeter meter() {
    return gauges.meter();
  }

  public DiskBenchmark benchmark() {
    return new DiskBenchmark(layer, directory);
  }

  // ---- What the parts tell and ask each other.

  /** The lineages, of which a part gets only what it uses. */
  private <T> Lineages<T> lineages(Function<LineageStore, T> used) {
    return new Lineages<>() {
      @Override
      public Optional<T> find(VolumeId id) {
        return ExtentStore.this.find(id).map(used);
      }

      @Override
      public List<T> all() {
        return allVolumes().stream().map(used).toList();
      }
    };
  }

  private boolean hasFailed() {
    return !status.isHealthy() || gauges.failures().hasFailed() || hasFileSystemFailed;
  }

  private void addPool(SlotPool pool) {
    reclaimer.add(pool);
    space.add(pool);
  }

  private void noteDamage() {
    clearer.wakeNow();
    damage.mayHaveGrown();
  }

  private void noteFreed() {
    reclaimer.wake();
    log.noteFreed();
  }

  private synchronized UnitLocks nextLocks() {
    UnitLocks locks = lockSets.size() < LOCK_SETS ? new UnitLocks() : lockSets.remove();
    lockSets.add(locks);
    return locks;
  }

  /** Flushes pending layers. Returns whether there may be more to do later. */
  private boolean maintainVolumes() {
    index.holdSpare();
    counter.save();
    boolean hasWork = false;
    for (LineageStore volume : allVolumes()) {
      if (volume.records().generations().hasPending()) {
        volume.flush(status -> {});
        hasWork = true;
      }
    }
    return hasWork;
  }

  private synchronized List<LineageStore> allVolumes() {
    return List.copyOf(volumes.values());
  }

  // ---- For the opener and the tests.

  ExtentIndex index() {
    return index;
  }

  LayerJournal layers() {
    return layers;
  }

  SuperblockFile superblock() {
    return superblock;
  }

  StoreSpace space() {
    return space;
  }

  Syncer syncer() {
    return syncer;
  }

  ChecksumMarkClearer clearer() {
    return clearer;
  }

  SlotPools pools() {
    return pools;
  }

  Dispatch dispatch() {
    return dispatch;
  }

  SyncStatus status() {
    return status;
  }

  // ---- Opening and closing.

  /** Makes the parts of a volume that is in the index. */
  synchronized LineageStore register(VolumeSummary summary, long syncedGeneration) {
    int unitBytes = summary.unitBytes();
    VolumeSlots slots =
        new VolumeSlots(
            summary,
            pools,
            space,
            new UnsyncedFiles(unflushedBytes),
            new CompressedSlots(index, options.cache(), pools.of(unitBytes), summary),
            compression.ages(unitBytes),
            checksumSyncer,
            this::noteFreed);
    UnitRecords records =
        new UnitRecords(
            summary,
            syncedGeneration,
            slots,
            nextLocks(),
            new UnitRecords.Shared(index, options.cache(), layers, syncer, clearer));
    UnitIo io = new UnitIo(records, gauges.failures());
    PartitionHeat heat = new PartitionHeat();
    LineageStore volume =
        new LineageStore(
            io,
            heat,
            new StoreReads(io, heat, dispatch, gauges, status),
            new StoreWrites(io, heat, log, compression, dispatch, gauges, writeback, space),
            new LineageStore.Shared(
                dispatch,
                gauges,
                writeCounts,
                status,
                checksumSyncer,
                damage,
                reclaimer,
                compression));
    volumes.put(summary.id(), volume);
    return volume;
  }

  /**
   * Begins to serve, once everything was read and found intact.
   *
   * @param used the slots that have an owner, for each pool that has any
   * @param replay null unless the last run has left a write log
   */
  void start(Map<SlotPool, BitSet> used, @Nullable LogReplay replay)
      throws IOException, RocksDBException {
    for (SlotPool slotPool : pools.all()) {
      syncer.inherit(slotPool, slotPool.begin(used.getOrDefault(slotPool, new BitSet())));
      if (replay != null && status.hasLostPower()) {
        slotPool.dropChecksumsAfterLastSlot();
      }
    }
    index.noteChecksumsValid();
    counter.begin(used);
    syncer.start();
    try {
      if (replay != null) {
        log.recover(replay, fileOpener);
      }
      run.noteRunning();
    } catch (IOException | RuntimeException e) {
      abortStart(e);
      throw e;
    }
    counter.start();
    clearer.start();
    reclaimer.start();
    writebackThread.start();
  }

  /** A disk that can't start is tried again, or unmounted. So it must keep no thread or file. */
  private void abortStart(Exception failure) {
    syncer.close();
    try {
      for (SlotPool slotPool : pools.all()) {
        slotPool.close();
      }
      layers.lowerFormat();
    } catch (IOException | RocksDBException e) {
      failure.addSuppressed(e);
    }
  }

  /** So that no block is pending, and lost by a power cut after the next start. */
  private synchronized void flushVolumes() {
    volumes.values().forEach(volume -> volume.flush(status -> {}));
  }

  private void lowerFormat() {
    try {
      layers.lowerFormat();
      log.lowerFormat();
      if (isHealthy() && !compression.savings().isAny()) {
        index.sync();
        superblock.release(StoreFeature.COMPRESSION);
      }
    } catch (IOException | RocksDBException e) {
      status.noteLastSyncFailed();
      LOG.error("the journal or write log in {} could not be closed in order", directory, e);
    }
  }

  private void noteEnd() {
    try {
      if (isHealthy()) {
        run.noteClosed();
      } else {
        run.noteFailedSync();
      }
    } catch (IOException e) {
      LOG.error("the state of the store in {} can't be recorded; check its disk", directory, e);
    }
  }

  private synchronized void closeFiles() {
    for (SlotPool slotPool : pools.all()) {
      try (slotPool) {
        syncer.syncInherited();
        for (Map.Entry<String, Long> file : slotPool.syncAll().entrySet()) {
          index.putFile(file.getKey(), file.getValue());
        }
        if (!syncer.isFailed()) {
          for (ChecksummedFile file : slotPool.openFiles().values()) {
            file.upkeep().finish();
          }
        }
        index.sync();
      } catch (IOException | RocksDBException e) {
        status.noteLastSyncFailed();
        LOG.error("the extent files in {} could not be closed in order", directory, e);
      }
    }
  }
}
