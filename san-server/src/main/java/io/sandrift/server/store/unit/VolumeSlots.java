package io.sandrift.server.store.unit;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.checksum.BlockChecksum;
import io.sandrift.server.store.checksum.ChecksummedFile;
import io.sandrift.server.store.checksum.ReadSource;
import io.sandrift.server.store.compression.CompressedSlot;
import io.sandrift.server.store.compression.SlotAges;
import io.sandrift.server.store.file.AioQueue;
import io.sandrift.server.store.file.Zeros;
import io.sandrift.server.store.index.UnitMap;
import io.sandrift.server.store.index.VolumeSummary;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.Patch;
import io.sandrift.server.store.slot.SlotPool;
import io.sandrift.server.store.slot.SlotPools;
import io.sandrift.server.store.space.SpaceClaim;
import io.sandrift.server.store.space.StoreSpace;
import io.sandrift.server.store.space.VolumeSpace;
import io.sandrift.server.store.sync.ChecksumSyncer;
import io.sandrift.server.store.sync.UnsyncedFiles;
import io.sandrift.server.store.unit.CompressedSlotException.NewBlocks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Allocates, frees, reads and writes the slots of one volume. A slot is a fixed-size range of one
 * of the store's extent files (data files), and holds either a whole stripe unit or 64 KiB of a
 * snapshot layer. All of the volume's I/O on extent files passes through here, and each write is
 * recorded for the next flush. Safe for all threads; callers hold the stripe unit's lock.
 *
 * <p>A compressed main extent is read through its frames. Any change of it throws {@link
 * CompressedSlotException}.
 *
 * <p>A location is given by the stripe unit's {@code mainExtent}, the {@code slot} of a {@link
 * Patch}, and an {@code offset} from the stripe unit's start.
 */
public final class VolumeSlots {

  private final StoreSpace storeSpace;
  private final ChecksumSyncer checksums;
  private final Runnable onFreed;
  private final SlotPool mainExtents;
  private final SlotPool grains;
  private final UnsyncedFiles dirty;
  private final VolumeSpace space;
  private final CompressedSlots compressed;
  private final SlotAges ages;
  private final boolean isLogged;

  /**
   * @param onFreed called after a slot has returned to its pool
   */
  public VolumeSlots(
      VolumeSummary volume,
      SlotPools pools,
      StoreSpace storeSpace,
      UnsyncedFiles dirty,
      CompressedSlots compressed,
      SlotAges ages,
      ChecksumSyncer checksums,
      Runnable onFreed) {
    this.storeSpace = storeSpace;
    this.checksums = checksums;
    this.onFreed = onFreed;
    this.mainExtents = pools.of(volume.unitBytes());
    this.grains = pools.of(BlockMasks.GRAIN_BYTES);
    this.dirty = dirty;
    this.space = new VolumeSpace(storeSpace, volume.totals().bytes());
    this.compressed = compressed;
    this.ages = ages;
    this.isLogged = false;
  }

  private VolumeSlots(VolumeSlots same) {
    this.storeSpace = same.storeSpace;
    this.checksums = same.checksums;
    this.onFreed = same.onFreed;
    this.mainExtents = same.mainExtents;
    this.grains = same.grains;
    this.dirty = same.dirty;
    this.space = same.space;
    this.compressed = same.compressed;
    this.ages = same.ages;
    this.isLogged = true;
  }

  /**
   * The same slots for logged writes of whole blocks, which needn't wait for a stale-checksum mark.
   */
  VolumeSlots logged() {
    return new VolumeSlots(this);
  }

  public SlotPool mainExtents() {
    return mainExtents;
  }

  public SlotPool grains() {
    return grains;
  }

  public UnsyncedFiles dirty() {
    return dirty;
  }

  public VolumeSpace space() {
    return space;
  }

  public CompressedSlots compressed() {
    return compressed;
  }

  public SlotAges ages() {
    return ages;
  }

  /** Null unless the location is in a compressed main extent. May read the index. */
  private @Nullable CompressedSlot framesOf(long mainExtent, int slot) {
    return slot == Patch.MAIN ? compressed.find(mainExtent) : null;
  }

  private boolean isCompressed(long mainExtent, int slot) {
    return slot == Patch.MAIN && compressed.contains(mainExtent);
  }

  private void beginChange(long mainExtent, int slot) {
    if (slot == Patch.MAIN) {
      compressed.beginChange(mainExtent);
    }
  }

  /** Adds one of its slots to its space, unless that is done. Needs no lock. */
  void count(SlotPool pool, long slot) {
    int bytes = pool.count(slot);
    if (bytes >= 0) {
      space.count(pool.slotBytes(), bytes);
    }
  }

  long takeMainExtent() throws IoStatusException {
    return take(mainExtents);
  }

  /** For a rewrite, which {@linkplain #fill fills} it. */
  public long takeMainExtent(SpaceClaim claim) throws IoStatusException {
    return own(mainExtents, storeSpace.takeSlot(mainExtents, claim));
  }

  int takeGrain() throws IoStatusException {
    return (int) take(grains);
  }

  private long take(SlotPool pool) throws IoStatusException {
    return own(pool, storeSpace.takeSlot(pool, System.nanoTime()));
  }

  private long own(SlotPool pool, long slot) throws IoStatusException {
    if (slot < 0) {
      throw new IoStatusException(IoStatus.NO_SPACE);
    }
    pool.countAsEmpty(slot);
    space.add(pool.slotBytes(), 0);
    return slot;
  }

  /** Notes that a write has found no space, in the files or in the index. */
  void noteRefusal() {
    storeSpace.noteRefusal();
  }

  /** To be called when the index doesn't name the slot any more, or never did. */
  public void freeMainExtent(long mainExtent) {
    compressed.freed(mainExtent);
    free(mainExtents, mainExtent);
  }

  void freeGrain(int slot) {
    free(grains, slot);
  }

  private void free(SlotPool pool, long slot) {
    count(pool, slot);
    int bytes = pool.writtenBytes(slot);
    space.add(-pool.slotBytes(), -bytes);
    pool.addFreedData(bytes);
    pool.free(slot);
    onFreed.run();
  }

  /** For a volume that was deleted. */
  void freeAll(BitSet allMainExtents, BitSet allGrains) {
    double fill = (double) space.writtenBytes() / Math.max(1, space.slotBytes());
    space.delete();
    mainExtents.addFreedData(
        (long) (fill * allMainExtents.cardinality() * mainExtents.slotBytes()));
    grains.addFreedData((long) (fill * allGrains.cardinality() * grains.slotBytes()));
    dirty.forgetBytes();
    allMainExtents.stream().forEach(mainExtents::free);
    allGrains.stream().forEach(grains::free);
  }

  /**
   * @param mayWait whether it may wait for the disk
   */
  ReadResult read(long mainExtent, int slot, int offset, ByteBuffer destination, boolean mayWait)
      throws IOException {
    if (slot == Patch.NO_SLOT) {
      Zeros.fill(destination);
      return ReadResult.ZEROS;
    }
    if (isCompressed(mainExtent, slot)) {
      return readFrames(mainExtent, offset, destination, mayWait);
    }
    if (mayWait) {
      pool(slot).read(number(mainExtent, slot), within(slot, offset), destination);
      return ReadResult.FROM_FILE;
    }
    return pool(slot).readCached(number(mainExtent, slot), within(slot, offset), destination)
        ? ReadResult.FROM_FILE
        : ReadResult.WOULD_WAIT;
  }

  private ReadResult readFrames(
      long mainExtent, int offset, ByteBuffer destination, boolean mayWait) throws IOException {
    if (mayWait) {
      Objects.requireNonNull(compressed.find(mainExtent)).read(offset, destination);
      return ReadResult.FROM_FILE;
    }
    CompressedSlot frames = compressed.peek(mainExtent);
    return frames != null && frames.readCached(offset, destination)
        ? ReadResult.FROM_FILE
        : ReadResult.WOULD_WAIT;
  }

  /** See {@link ChecksummedFile#readDirectly}. */
  boolean readDirectly(
      AioQueue queue,
      long mainExtent,
      int slot,
      int offset,
      int length,
      Consumer<@Nullable ByteBuffer> then)
      throws IOException {
    return slot != Patch.NO_SLOT
        && !isCompressed(mainExtent, slot)
        && pool(slot)
            .readDirectly(queue, number(mainExtent, slot), within(slot, offset), length, then);
  }

  /** Has the disk fetch some blocks of a grain, without waiting for them. */
  public void prefetch(long mainExtent, int slot, int grain, int blocks) throws IOException {
    for (BlockMasks.Run run : BlockMasks.runs(grain, blocks)) {
      prefetch(mainExtent, slot, run);
    }
  }

  void prefetch(long mainExtent, int slot, BlockMasks.Run run) throws IOException {
    CompressedSlot frames = framesOf(mainExtent, slot);
    if (frames != null) {
      frames.prefetch(run.offset(), run.length());
    } else if (slot != Patch.NO_SLOT) {
      pool(slot).prefetch(number(mainExtent, slot), within(slot, run.offset()), run.length());
    }
  }

  /** Reads whole blocks, damaged or not; see {@link ChecksummedFile#salvage}. */
  public long @Nullable [] salvage(long mainExtent, int slot, int offset, ByteBuffer destination)
      throws IOException {
    if (slot == Patch.NO_SLOT) {
      Zeros.fill(destination);
      return null;
    }
    CompressedSlot frames = framesOf(mainExtent, slot);
    return frames != null
        ? frames.salvage(offset, destination)
        : pool(slot).salvage(number(mainExtent, slot), within(slot, offset), destination);
  }

  /** The same for a copy to another store; see {@link ChecksummedFile#rescue}. */
  public long @Nullable [] rescue(
      long mainExtent, int slot, int offset, ByteBuffer destination, ReadSource source)
      throws IOException {
    CompressedSlot frames = framesOf(mainExtent, slot);
    if (frames != null) {
      return frames.rescue(offset, destination, source);
    }
    return slot == Patch.NO_SLOT
        ? salvage(mainExtent, slot, offset, destination)
        : pool(slot).rescue(number(mainExtent, slot), within(slot, offset), destination, source);
  }

  /** The stored checksums of a grain's blocks; see {@link ChecksummedFile#storedChecksums}. */
  public long[] storedChecksums(long mainExtent, int slot, int grain) throws IOException {
    CompressedSlot frames = framesOf(mainExtent, slot);
    if (frames != null) {
      return frames.storedChecksums(grain);
    }
    int offset = grain * BlockMasks.GRAIN_BYTES;
    return slot == Patch.NO_SLOT
        ? LongStream.generate(() -> BlockChecksum.OF_ZEROS).limit(BlockMasks.PER_GRAIN).toArray()
        : pool(slot)
            .storedChecksums(number(mainExtent, slot), within(slot, offset), BlockMasks.PER_GRAIN);
  }

  /** See {@link ChecksummedFile#checksum}. */
  public long checksum(long mainExtent, int slot, int offset) throws IOException {
    CompressedSlot frames = framesOf(mainExtent, slot);
    if (frames != null) {
      return frames.checksum(offset);
    }
    return slot == Patch.NO_SLOT
        ? BlockChecksum.OF_ZEROS
        : pool(slot).checksum(number(mainExtent, slot), within(slot, offset));
  }

  public boolean isDamaged(long mainExtent, int slot, int offset, int length) {
    CompressedSlot frames = framesOf(mainExtent, slot);
    if (frames != null) {
      return frames.isDamaged(offset, length);
    }
    return slot != Patch.NO_SLOT
        && pool(slot).isDamaged(number(mainExtent, slot), within(slot, offset), length);
  }

  boolean isUnverified(long mainExtent, int slot, int offset) {
    return slot != Patch.NO_SLOT
        && !isCompressed(mainExtent, slot)
        && pool(slot)
            .isUnverified(number(mainExtent, slot), within(slot, offset), BlockMasks.BYTES);
  }

  /** See {@link SlotPool#acceptUnverified}. */
  void acceptUnverified(long mainExtent, int slot, int offset, int length) throws IOException {
    CompressedSlot frames = framesOf(mainExtent, slot);
    if (frames != null) {
      frames.resolveUnverified();
    } else {
      pool(slot).acceptUnverified(number(mainExtent, slot), within(slot, offset), length);
    }
  }

  /** See {@link ChecksummedFile#markUnverified}. */
  public void markUnverified(long mainExtent, int slot, int offset, long sum) throws IOException {
    beginChange(mainExtent, slot);
    pool(slot).markUnverified(number(mainExtent, slot), within(slot, offset), sum);
  }

  /** See {@link ChecksummedFile#markDamaged}. */
  void markDamaged(long mainExtent, int slot, int offset) throws IOException {
    pool(slot).markDamaged(number(mainExtent, slot), within(slot, offset));
  }

  /** See {@link ChecksummedFile#replaceUnverified}. */
  void replaceUnverified(long mainExtent, int slot, int offset, ByteBuffer block)
      throws IOException {
    beginChange(mainExtent, slot);
    space.add(
        0, pool(slot).replaceUnverified(number(mainExtent, slot), within(slot, offset), block));
  }

  /**
   * Whether a write would need no sync. Asked without the lock.
   *
   * @param slot {@link Patch#NO_SLOT} for a new one
   */
  boolean isPrepared(long mainExtent, int slot) {
    long number = numberOrNext(mainExtent, slot);
    return isLogged ? pool(slot).isPreparedIfLogged(number) : pool(slot).isPrepared(number);
  }

  void prepare(long mainExtent, int slot) throws IOException {
    if (!isLogged && !isCompressed(mainExtent, slot)) {
      pool(slot).prepare(numberOrNext(mainExtent, slot));
    }
  }

  void prefetchChecksum(long mainExtent, int slot, int offset) {
    pool(slot).prefetchChecksum(number(mainExtent, slot), within(slot, offset));
  }

  private long numberOrNext(long mainExtent, int slot) {
    return mainExtent == UnitMap.NONE || slot == Patch.NO_SLOT
        ? pool(slot).next()
        : number(mainExtent, slot);
  }

  public void write(long mainExtent, int slot, int offset, ByteBuffer source, long now)
      throws IOException {
    write(mainExtent, slot, offset, source, null, now);
  }

  /**
   * @param damaged as {@link #salvage} gives it
   */
  void write(
      long mainExtent, int slot, int offset, ByteBuffer source, long @Nullable [] damaged, long now)
      throws IOException {
    if (damaged == null && isCompressed(mainExtent, slot)) {
      throw new CompressedSlotException(mainExtent, NewBlocks.of(offset, source));
    }
    beginChange(mainExtent, slot);
    requireSpace(mainExtent, slot, offset, source.remaining(), now);
    put(mainExtent, slot, offset, source, damaged);
  }

  /** For a merge, which may borrow from the reserve since it frees at least as much. */
  void copy(long mainExtent, int from, int to, BlockMasks.Run run) throws IOException {
    if (from == Patch.NO_SLOT) {
      zero(mainExtent, to, run.offset(), run.length());
      return;
    }
    beginChange(mainExtent, to);
    if (!storeSpace.hasHalfTheReserve()) {
      requireSpace(mainExtent, to, run.offset(), run.length(), System.nanoTime());
    }
    ByteBuf buffer = PooledByteBufAllocator.DEFAULT.directBuffer(run.length());
    try {
      long[] damaged = salvage(mainExtent, from, run.offset(), buffer.nioBuffer(0, run.length()));
      put(mainExtent, to, run.offset(), buffer.nioBuffer(0, run.length()), damaged);
    } finally {
      buffer.release();
    }
  }

  /**
   * Writes to a main extent that a rewrite has taken. The next sync with checksums makes it
   * durable.
   */
  public void fill(long mainExtent, int offset, ByteBuffer source, long @Nullable [] damaged)
      throws IOException {
    mainExtents.requireChecksums(mainExtent, offset);
    put(mainExtent, Patch.MAIN, offset, source, damaged);
    dirty.markChecksums(false, mainExtents.fileIndexOf(mainExtent));
  }

  /**
   * Whether zeroing a range has any work to do. In a compressed main extent, it has none where that
   * reads as zeros, so that a host's weekly trim of its free space rewrites nothing.
   *
   * @throws CompressedSlotException if it has, but can't
   */
  boolean needsZeroing(long mainExtent, int slot, int offset, int length) throws IOException {
    CompressedSlot frames = framesOf(mainExtent, slot);
    if (frames == null) {
      beginChange(mainExtent, slot);
      return true;
    }
    if (frames.readsAsZeros(offset, length)) {
      return false;
    }
    throw new CompressedSlotException(mainExtent, NewBlocks.zeros(offset, length));
  }

  public void zero(long mainExtent, int slot, int offset, int length) throws IOException {
    if (!needsZeroing(mainExtent, slot, offset, length)) {
      return;
    }
    try {
      space.add(0, pool(slot).zero(number(mainExtent, slot), within(slot, offset), length));
    } finally {
      mark(mainExtent, slot);
    }
  }

  /** See {@link SlotPool#trimAround}. */
  void trimAround(long mainExtent, int offset, int length) throws IOException {
    beginChange(mainExtent, Patch.MAIN);
    try {
      space.add(0, mainExtents.trimAround(mainExtent, offset, length));
    } finally {
      mark(mainExtent, Patch.MAIN);
    }
  }

  private void requireSpace(long mainExtent, int slot, int offset, int length, long now)
      throws IOException {
    if (!storeSpace.mayWrite(
        pool(slot), number(mainExtent, slot), within(slot, offset), length, now)) {
      throw new IoStatusException(IoStatus.NO_SPACE);
    }
  }

  private void put(
      long mainExtent, int slot, int offset, ByteBuffer source, long @Nullable [] damaged)
      throws IOException {
    int length = source.remaining();
    try {
      long number = number(mainExtent, slot);
      space.add(
          0,
          damaged == null
              ? pool(slot).write(number, within(slot, offset), source, isLogged)
              : pool(slot).writeSalvaged(number, within(slot, offset), source, damaged));
    } finally {
      // After the write, so that a flush that takes the mark syncs the data as well.
      mark(mainExtent, slot);
    }
    dirty.count(length);
    if (slot == Patch.MAIN) {
      ages.wrote(mainExtent);
    }
    if (!isLogged) {
      checksums.wrote();
    }
  }

  /** The blocks of a main extent that may have data. Needs no lock. */
  public BitSet blocksWithData(long mainExtent) {
    CompressedSlot frames = compressed.find(mainExtent);
    return frames != null ? frames.blocksWithData() : mainExtents.writtenBlocks(mainExtent);
  }

  /** See {@link ChecksummedFile#isKnownHole}. */
  boolean isKnownHole(long mainExtent, BlockMasks.Run run) throws IOException {
    CompressedSlot frames = compressed.find(mainExtent);
    return frames != null
        ? frames.isHole(run.offset(), run.length())
        : mainExtents.isKnownHole(mainExtent, run.offset(), run.length());
  }

  /** See {@link SlotPool#restoreWrittenBlock}. */
  void restoreWrittenBlock(long mainExtent, int slot, int offset) throws IOException {
    if (slot != Patch.NO_SLOT) {
      pool(slot).restoreWrittenBlock(number(mainExtent, slot), within(slot, offset));
    }
  }

  /** Has the next sync cover a slot. */
  void mark(long mainExtent, int slot) {
    if (isLogged) {
      dirty.markChecksums(slot != Patch.MAIN, pool(slot).fileIndexOf(number(mainExtent, slot)));
    }
    if (slot == Patch.MAIN) {
      dirty.markFile(mainExtents.fileIndexOf(mainExtent), mainExtent);
    } else {
      dirty.markGrainFile(grains.fileIndexOf(slot), slot);
    }
  }

  private SlotPool pool(int slot) {
    return slot == Patch.MAIN ? mainExtents : grains;
  }

  private static long number(long mainExtent, int slot) {
    return slot == Patch.MAIN ? mainExtent : slot;
  }

  private static int within(int slot, int offset) {
    return slot == Patch.MAIN ? offset : offset % BlockMasks.GRAIN_BYTES;
  }
}
