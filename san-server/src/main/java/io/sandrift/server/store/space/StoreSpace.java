package io.sandrift.server.store.space;

import io.sandrift.server.store.checksum.BlockChecksum;
import io.sandrift.server.store.file.DiskSpace;
import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.StoreFeature;
import io.sandrift.server.store.file.SuperblockFile;
import io.sandrift.server.store.slot.SlotPool;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the space that a store uses, and decides whether a write fits, both within the configured
 * capacity and on the disk. Only written blocks count as used. Whether a write fits on the disk is
 * decided by the file system's free space, never by that count. Safe for all threads.
 */
public final class StoreSpace {
  private static final Logger LOG = LoggerFactory.getLogger(StoreSpace.class);

  /** Well below the second after which a disk counts as hung. */
  private static final long LONGEST_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /** Below this share of a pool's slots, how thinly they are written says little of the future. */
  private static final double SCARCE_SLOTS = 0.75;

  /** Slots without any data still give a capacity, since one of 0 is never full. */
  private static final long MIN_SCARCE_BYTES = 1 << 20;

  /** By so much a {@link SpaceClaim#LOAN} may exceed the configured capacity. */
  private static final int MAX_LOAN_BYTES = 64 << 20;

  private final SuperblockFile superblock;
  private volatile boolean areHighSlotsAllowed;
  private volatile long bytesWithoutSlots;
  private final FileLayer layer;
  private final Path directory;
  private final long capacityBytes;
  private final long reserveBytes;
  private final DiskSpace disk;
  private final List<SlotPool> pools = new CopyOnWriteArrayList<>();
  private final AtomicLong usedBytes = new AtomicLong();

  /** The capacity refuses nothing meanwhile, since the estimate may be far too high. */
  private volatile boolean isEstimated;

  /**
   * The bytes still to be reclaimed when a wait last timed out. Later calls don't wait for these
   * again.
   */
  private volatile long stalledBytes;

  /** Set while the write log is replayed, which may use the reserve. */
  private volatile boolean isUnlimited;

  /** When a write was last refused; at first, long ago. */
  private volatile long refusedNanos = System.nanoTime() - TimeUnit.DAYS.toNanos(1);

  /**
   * @param capacityBytes 0 for as many as fit in the file system
   */
  public StoreSpace(
      FileLayer layer,
      Path directory,
      long capacityBytes,
      long reserveBytes,
      SuperblockFile superblock) {
    this.superblock = superblock;
    this.layer = layer;
    this.directory = directory;
    this.capacityBytes = capacityBytes;
    this.reserveBytes = reserveBytes;
    this.disk = new DiskSpace(layer, directory, reserveBytes, System.nanoTime());
  }

  public DiskSpace disk() {
    return disk;
  }

  public void add(SlotPool pool) {
    pools.add(pool);
  }

  void countUsed(long bytes) {
    usedBytes.addAndGet(bytes);
  }

  /** Says whether the {@link SpaceCounter} is at work. */
  void setEstimated(boolean is) {
    isEstimated = is;
  }

  public void setUnlimited(boolean is) {
    isUnlimited = is;
  }

  public StoreUsage usage() throws IOException {
    long used = usedBytes.get();
    long reclaiming = pools.stream().mapToLong(SlotPool::freedDataBytes).sum();
    long capacity = capacityBytes;
    if (capacity == 0) {
      capacity = used + reclaiming + Math.max(0, bytesBeyondReserve());
    }
    StoreUsage limited = limitedBySlots(new StoreUsage(capacity, used, reclaiming));
    bytesWithoutSlots = capacity - limited.capacity();
    return limited;
  }

  /** As {@link #usage}, but with no more capacity than the disk has, whatever was set. */
  public StoreUsage usageOnDisk() throws IOException {
    StoreUsage usage = usage();
    if (capacityBytes == 0) {
      return usage;
    }
    long free = Math.max(0, bytesBeyondReserve());
    return new StoreUsage(
        Math.min(usage.capacity(), usage.allocated() + usage.reclaiming() + free),
        usage.allocated(),
        usage.reclaiming());
  }

  /** The file system's free space less the reserve, which may be negative. Asks the disk. */
  public long bytesBeyondReserve() throws IOException {
    return layer.usableBytes(directory) - reserveBytes;
  }

  public boolean hasAmpleSpace() {
    try {
      return usageOnDisk().hasAmpleSpace();
    } catch (IOException e) {
      return false; // a disk that can't tell its free space counts as full
    }
  }

  public long bytesWithoutSlots() {
    return bytesWithoutSlots;
  }

  /**
   * Where the slots run out before the bytes, the capacity is what the store will hold by then, if
   * further slots are written as thinly. So all that goes by a disk's fullness counts them too.
   */
  private StoreUsage limitedBySlots(StoreUsage bytes) {
    double share = pools.stream().mapToDouble(SlotPool::ownedShare).max().orElse(0);
    long used = Math.max(MIN_SCARCE_BYTES, bytes.allocated());
    return share > SCARCE_SLOTS && used / share < bytes.capacity()
        ? new StoreUsage((long) (used / share), used, bytes.reclaiming())
        : bytes;
  }

  public boolean hasHalfTheReserve() {
    return disk.hasHalfTheReserve(System.nanoTime());
  }

  /** Whether there is no space for another slot of a pool. */
  public boolean isFull(SlotPool pool) {
    return !isBelowCapacity(pool.slotBytes()) || !disk.hasFreeSpace(System.nanoTime());
  }

  /** The same, without asking the disk. */
  public boolean wasFull(SlotPool pool) {
    return !isBelowCapacity(pool.slotBytes()) || !disk.hadFreeSpace();
  }

  /** A slot that reads as zeros, or -1 when the store or the disk is full. */
  public long takeSlot(SlotPool pool, long now) {
    boolean isDiskFull = !hasFreeSpace(now);
    if (!isBelowCapacity(pool.slotBytes()) || (isDiskFull && pool.hasHoles())) {
      return -1;
    }
    // Where there are no holes, a clean slot still has the blocks that it had.
    return unlessTooHigh(pool, pool.take(!isDiskFull));
  }

  /** The same for a rewrite, which may wait a moment for space that is being freed. */
  public long takeSlot(SlotPool pool, SpaceClaim claim) {
    long slot = tryToTake(pool, claim, System.nanoTime());
    if (slot >= 0 || !isBeingFreed()) {
      return slot;
    }
    awaitFreed(pool);
    return tryToTake(pool, claim, System.nanoTime());
  }

  private long tryToTake(SlotPool pool, SpaceClaim claim, long now) {
    boolean fits =
        switch (claim) {
          case FREE_SPACE -> isBelowCapacity(pool.slotBytes()) && hasFreeSpace(now);
          case LOAN ->
              isBelowCapacity(-MAX_LOAN_BYTES)
                  && (hasFreeSpace(now) || disk.hasHalfTheReserve(now));
          case REPAYMENT -> hasFreeSpace(now) || disk.hasAQuarterOfTheReserve(now);
        };
    return fits ? unlessTooHigh(pool, pool.take(true)) : -1;
  }

  private long unlessTooHigh(SlotPool pool, long slot) {
    if (pool.isHigh(slot) && !mayUseHighSlots()) {
      pool.free(slot);
      return -1;
    }
    return slot;
  }

  private boolean mayUseHighSlots() {
    if (!areHighSlotsAllowed) {
      try {
        superblock.require(StoreFeature.HIGH_SLOTS);
        areHighSlotsAllowed = true;
      } catch (IOException e) {
        LOG.error("the format of {} can't be raised for more slots; check the disk", directory, e);
      }
    }
    return areHighSlotsAllowed;
  }

  /** Whether a part of a slot may be written: in a full store, what takes no more space. */
  public boolean mayWrite(SlotPool pool, long slot, int offset, int length, long now)
      throws IOException {
    if (!isBelowCapacity(length + 2 * BlockChecksum.BLOCK_BYTES)) {
      int more = pool.unwrittenBytes(slot, offset, length);
      if (more > 0 && !isBelowCapacity(more)) {
        return false;
      }
    }
    return hasFreeSpace(now)
        || pool.isSolid(slot, offset, length)
        || (!pool.hasHoles() && disk.hasHalfTheReserve(now));
  }

  public void noteRefusal() {
    refusedNanos = System.nanoTime();
  }

  public boolean hasRefusedWithin(Duration time) {
    return System.nanoTime() - refusedNanos < time.toNanos();
  }

  /** Whether space was freed that can't be used yet, and soon will. */
  public boolean isBeingFreed() {
    long reclaiming = reclaimingBytes();
    return reclaiming > 0 && reclaiming != stalledBytes;
  }

  /** Waits a moment for that space, so that a write may follow a trim at once. */
  public void awaitFreed(SlotPool pool) {
    long end = System.nanoTime() + LONGEST_WAIT_NANOS;
    do {
      LockSupport.parkNanos(POLL_NANOS);
      if (System.nanoTime() - end > 0) {
        stalledBytes = reclaimingBytes();
        return;
      }
    } while (isBeingFreed() && isFull(pool));
  }

  /** Space that the file system has only preallocated for the store's files counts as free. */
  private boolean hasFreeSpace(long now) {
    if (disk.hasFreeSpace(now) || isUnlimited) {
      return true;
    }
    for (SlotPool pool : pools) {
      try {
        if (pool.releasePreallocation()) {
          disk.refresh(now);
        }
      } catch (IOException e) {
        LOG.debug("Space behind an extent file can't be given back", e);
      }
    }
    return disk.hadFreeSpace();
  }

  private long reclaimingBytes() {
    return pools.stream().mapToLong(SlotPool::freedBytes).sum();
  }

  /** Freed slots count only where they don't become holes: there the files would grow past them. */
  private boolean isBelowCapacity(int moreBytes) {
    if (capacityBytes == 0 || isEstimated || isUnlimited) {
      return true;
    }
    long used = usedBytes.get();
    for (SlotPool pool : pools) {
      used += pool.hasHoles() ? 0 : pool.freedBytes();
    }
    return used + moreBytes <= capacityBytes;
  }
}
