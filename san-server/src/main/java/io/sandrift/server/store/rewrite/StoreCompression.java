package io.sandrift.server.store.rewrite;

import io.sandrift.server.store.compression.SlotAges;
import io.sandrift.server.store.dispatch.IoThreads;
import io.sandrift.server.store.file.SuperblockFile;
import io.sandrift.server.store.index.ExtentIndex;
import io.sandrift.server.store.index.Lineages;
import io.sandrift.server.store.index.Savings;
import io.sandrift.server.store.logged.LineageLog;
import io.sandrift.server.store.space.StoreSpace;
import io.sandrift.server.store.space.StoreUsage;
import io.sandrift.server.store.unit.UnitIo;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.space.Fullness;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Owns what all volumes of a store share for compression: the slots' ages, the threads for changes
 * of compressed units, and the {@link ColdUnitCompressor}. Compressed units are always served; the
 * background work is idle until it is started. Safe for all threads.
 */
public final class StoreCompression {
  /** What is to become of a lineage's cold stripe units. */
  public enum Policy {
    COMPRESS,
    DECOMPRESS,

    /** For a lineage whose wish isn't known now. */
    LEAVE
  }

  /** So many changes wait for one sync. They hold none of the threads that reads need. */
  private static final int THREADS = 16;

  private static final int MAX_WAITING = 16 * 1024;

  /** So many copied units may wait. Their other parts have arrived by the time they are due. */
  private static final int MAX_ARRIVALS = 64;

  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);

  private record Arrival(UnitRewriter lineage, long unit) {}

  private final ExtentIndex index;
  private final SuperblockFile superblock;
  private final StoreSpace space;
  private final Lineages<UnitRewriter> lineages;
  private final ColdUnitCompressor.Disk disk;
  private final Map<Integer, SlotAges> agesBySlotSize = new ConcurrentHashMap<>();
  private final ExecutorService threads =
      IoThreads.pool("store-unpack-", THREADS, THREADS, new LinkedBlockingQueue<>(MAX_WAITING));

  // Guarded by this.
  private final Set<Arrival> arrivals = new LinkedHashSet<>();
  private @Nullable ColdUnitCompressor compressor;
  private boolean isClosed;

  public StoreCompression(
      ExtentIndex index,
      SuperblockFile superblock,
      StoreSpace space,
      Lineages<UnitRewriter> lineages,
      ColdUnitCompressor.Disk disk) {
    this.index = index;
    this.superblock = superblock;
    this.space = space;
    this.lineages = lineages;
    this.disk = disk;
  }

  /**
   * Starts the background work, unless it runs. Doesn't block.
   *
   * @param coldAfter how long a unit must have been unwritten
   */
  public synchronized void start(Duration coldAfter, Function<VolumeId, Policy> policies) {
    if (compressor == null && !isClosed) {
      compressor = newCompressor(coldAfter, policies);
      compressor.start();
    }
  }

  public ColdUnitCompressor newCompressor(Duration coldAfter, Function<VolumeId, Policy> policies) {
    return new ColdUnitCompressor(this, lineages, disk, coldAfter, policies);
  }

  /** Makes the rewriter of one lineage. */
  public UnitRewriter newRewriter(UnitIo io, LineageLog log) {
    return new UnitRewriter(io, log, superblock, this::isSpaceScarce);
  }

  /** Of all volumes. */
  public Savings savings() {
    return index.summary().volumes().stream()
        .map(volume -> volume.totals().savings())
        .reduce(Savings.NONE, Savings::plus);
  }

  public Savings savings(VolumeId lineage) {
    return lineages
        .find(lineage)
        .map(its -> its.io().records().slots().compressed().savings())
        .orElse(Savings.NONE);
  }

  /** The bytes that background work may decompress, before the disk counts as filling up. */
  public static long spareBytes(StoreUsage usage) {
    return new Fullness(usage.capacity(), usage.allocated()).bytesBelow(Fullness.Level.FILLING);
  }

  /** A disk that can't tell its free space counts as full. */
  boolean isSpaceScarce() {
    try {
      return !space.disk().hasFreeSpace(System.nanoTime()) || spareBytes(space.usageOnDisk()) <= 0;
    } catch (IOException e) {
      return true;
    }
  }

  public Executor threads() {
    return threads;
  }

  public SlotAges ages(int slotBytes) {
    return agesBySlotSize.computeIfAbsent(slotBytes, first -> new SlotAges());
  }

  public void beginPeriod() {
    agesBySlotSize.values().forEach(SlotAges::beginPeriod);
  }

  /**
   * Has a unit compressed soon that is compressed at the source of its copy, so that the copy takes
   * the space that was planned for it. If many wait, the caller does that, and so slows the copy.
   */
  public void noteArrival(UnitRewriter lineage, long unit) {
    List<Arrival> due;
    synchronized (this) {
      arrivals.remove(new Arrival(lineage, unit));
      arrivals.add(new Arrival(lineage, unit));
      due = arrivals.size() > MAX_ARRIVALS ? takeArrivals() : List.of();
    }
    compress(due);
  }

  /** Compresses those that wait now. Blocks. */
  public void compressArrivals() {
    int batches = MAX_ARRIVALS / ColdUnitCompressor.BATCH_UNITS;
    while (batches-- > 0) {
      compress(takeArrivals());
    }
  }

  /** The oldest batch. */
  private synchronized List<Arrival> takeArrivals() {
    List<Arrival> oldest = arrivals.stream().limit(ColdUnitCompressor.BATCH_UNITS).toList();
    oldest.forEach(arrivals::remove);
    return oldest;
  }

  private static void compress(List<Arrival> batch) {
    batch.stream()
        .collect(
            Collectors.groupingBy(
                Arrival::lineage, Collectors.mapping(Arrival::unit, Collectors.toList())))
        .forEach((lineage, units) -> lineage.compress(units));
  }

  /** Returns false if some work hasn't ended in time. */
  public boolean close() throws InterruptedException {
    ColdUnitCompressor running;
    synchronized (this) {
      isClosed = true;
      running = compressor;
    }
    threads.shutdown();
    boolean hasCompressorEnded = running == null || running.close(CLOSE_TIMEOUT);
    return threads.awaitTermination(CLOSE_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
        && hasCompressorEnded;
  }
}
