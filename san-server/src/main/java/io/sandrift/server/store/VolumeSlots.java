package io.sandrift.server.store;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.checksum.BlockChecksum;
import io.sandrift.server.store.checksum.CheckedFile;
import io.sandrift.server.store.file.AioQueue;
import io.sandrift.server.store.file.Zeros;
import io.sandrift.server.store.index.UnitMap;
import io.sandrift.server.store.index.VolumeSummary;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.Patch;
import io.sandrift.server.store.slot.SlotPool;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The slots of one volume: all its reads and writes of extent files go through here, and are marked
 * for the next flush. Safe for all threads; callers hold the unit's lock.
 *
 * <p>A place is given by the unit's {@code home}, the {@code slot} of a {@link Patch}, and an
 * {@code offset} from the unit's start.
 */
final class VolumeSlots {

  private final ExtentStore store;
  private final SlotPool homes;
  private final SlotPool pieces;
  private final UnsyncedFiles dirty;
  private final VolumeSpace space;
  private final boolean isLogged;

  VolumeSlots(ExtentStore store, VolumeSummary volume) {
    this.store = store;
    this.homes = store.family(volume.unitBytes());
    this.pieces = store.family(BlockMasks.PIECE_BYTES);
    this.dirty = new UnsyncedFiles(store.unflushedBytes());
    this.space = new VolumeSpace(store.space(), volume.totals().bytes());
    this.isLogged = false;
  }

  private VolumeSlots(VolumeSlots same) {
    this.store = same.store;
    this.homes = same.homes;
    this.pieces = same.pieces;
    this.dirty = same.dirty;
    this.space = same.space;
    this.isLogged = true;
  }

  /** The same slots for logged writes of whole blocks, which wait for no mark. */
  VolumeSlots logged() {
    return new VolumeSlots(this);
  }

  SlotPool homes() {
    return homes;
  }

  SlotPool pieces() {
    return pieces;
  }

  UnsyncedFiles dirty() {
    return dirty;
  }

  VolumeSpace space() {
    return space;
  }

  /** Adds one of its slots to its space, unless that is done. Needs no lock. */
  void count(SlotPool family, long slot) {
    int bytes = family.count(slot);
    if (bytes >= 0) {
      space.count(family.slotBytes(), bytes);
    }
  }

  long takeHome() throws IoStatusException {
    return take(homes);
  }

  int takePiece() throws IoStatusException {
    return (int) take(pieces);
  }

  private long take(SlotPool family) throws IoStatusException {
    long slot = store.space().takeSlot(family, System.nanoTime());
    if (slot < 0) {
      throw new IoStatusException(IoStatus.NO_SPACE);
    }
    family.countAsEmpty(slot);
    space.add(family.slotBytes(), 0);
    return slot;
  }

  /** Notes that a write has found no space, in the files or in the index. */
  void noteRefusal() {
    store.space().noteRefusal();
  }

  /** To be called when the index doesn't name the slot any more, or never did. */
  void freeHome(long home) {
    free(homes, home);
  }

  void freePiece(int slot) {
    free(pieces, slot);
  }

  private void free(SlotPool family, long slot) {
    count(family, slot);
    int bytes = family.writtenBytes(slot);
    space.add(-family.slotBytes(), -bytes);
    family.addFreedData(bytes);
    store.giveBack(family, slot);
  }

  /** For a volume that was deleted. */
  void freeAll(BitSet allHomes, BitSet allPieces) {
    double fill = (double) space.writtenBytes() / Math.max(1, space.slotBytes());
    space.delete();
    homes.addFreedData((long) (fill * allHomes.cardinality() * homes.slotBytes()));
    pieces.addFreedData((long) (fill * allPieces.cardinality() * pieces.slotBytes()));
    dirty.forgetBytes();
    allHomes.stream().forEach(homes::free);
    allPieces.stream().forEach(pieces::free);
  }

  /**
   * @param mayWait whether it may wait for the disk
   */
  ReadResult read(long home, int slot, int offset, ByteBuffer destination, boolean mayWait)
      throws IOException {
    if (slot == Patch.NO_SLOT) {
      Zeros.fill(destination);
      return ReadResult.ZEROS;
    }
    if (mayWait) {
      family(slot).read(number(home, slot), within(slot, offset), destination);
      return ReadResult.FROM_FILE;
    }
    return family(slot).readCached(number(home, slot), within(slot, offset), destination)
        ? ReadResult.FROM_FILE
        : ReadResult.WOULD_WAIT;
  }

  /** See {@link CheckedFile#readDirectly}. */
  boolean readDirectly(
      AioQueue queue,
      long home,
      int slot,
      int offset,
      int length,
      Consumer<@Nullable ByteBuffer> then)
      throws IOException {
    return slot != Patch.NO_SLOT
        && family(slot).readDirectly(queue, number(home, slot), within(slot, offset), length, then);
  }

  /** Has the disk fetch some blocks of a piece, without waiting for them. */
  void prefetch(long home, int slot, int piece, int blocks) throws IOException {
    for (BlockMasks.Run run : BlockMasks.runs(piece, blocks)) {
      prefetch(home, slot, run);
    }
  }

  void prefetch(long home, int slot, BlockMasks.Run run) throws IOException {
    if (slot != Patch.NO_SLOT) {
      family(slot).prefetch(number(home, slot), within(slot, run.offset()), run.length());
    }
  }

  /** Reads whole blocks, damaged or not; see {@link CheckedFile#salvage}. */
  long @Nullable [] salvage(long home, int slot, int offset, ByteBuffer destination)
      throws IOException {
    if (slot == Patch.NO_SLOT) {
      Zeros.fill(destination);
      return null;
    }
    return family(slot).salvage(number(home, slot), within(slot, offset), destination);
  }

  /** The same for a copy to another store; see {@link CheckedFile#rescue}. */
  long @Nullable [] rescue(long home, int slot, int offset, ByteBuffer destination)
      throws IOException {
    return slot == Patch.NO_SLOT
        ? salvage(home, slot, offset, destination)
        : family(slot).rescue(number(home, slot), within(slot, offset), destination);
  }

  /** See {@link CheckedFile#checksum}. */
  long checksum(long home, int slot, int offset) throws IOException {
    return slot == Patch.NO_SLOT
        ? BlockChecksum.OF_ZEROS
        : family(slot).checksum(number(home, slot), within(slot, offset));
  }

  boolean isDamaged(long home, int slot, int offset, int length) {
    return slot != Patch.NO_SLOT
        && family(slot).isDamaged(number(home, slot), within(slot, offset), length);
  }

  boolean isDoubted(long home, int slot, int offset) {
    return slot != Patch.NO_SLOT
        && family(slot).isDoubted(number(home, slot), within(slot, offset), BlockMasks.BYTES);
  }

  /** See {@link SlotPool#believe}. */
  void believe(long home, int slot, int offset, int length) throws IOException {
    family(slot).believe(number(home, slot), within(slot, offset), length);
  }

  /** See {@link CheckedFile#doubt}. */
  void doubt(long home, int slot, int offset, long sum) throws IOException {
    family(slot).doubt(number(home, slot), within(slot, offset), sum);
  }

  /** See {@link CheckedFile#condemn}. */
  void condemn(long home, int slot, int offset) throws IOException {
    family(slot).condemn(number(home, slot), within(slot, offset));
  }

  /** See {@link CheckedFile#replaceDoubted}. */
  void replaceDoubted(long home, int slot, int offset, ByteBuffer block) throws IOException {
    space.add(0, family(slot).replaceDoubted(number(home, slot), within(slot, offset), block));
  }

  /**
   * Whether a write would need no sync. Asked without the lock.
   *
   * @param slot {@link Patch#NO_SLOT} for a new one
   */
  boolean isPrepared(long home, int slot) {
    long number = numberOrNext(home, slot);
    return isLogged ? family(slot).isPreparedIfLogged(number) : family(slot).isPrepared(number);
  }

  void prepare(long home, int slot) throws IOException {
    if (!isLogged) {
      family(slot).prepare(numberOrNext(home, slot));
    }
  }

  void prefetchSum(long home, int slot, int offset) {
    family(slot).prefetchSum(number(home, slot), within(slot, offset));
  }

  private long numberOrNext(long home, int slot) {
    return home == UnitMap.NONE || slot == Patch.NO_SLOT ? family(slot).next() : number(home, slot);
  }

  void write(long home, int slot, int offset, ByteBuffer source, long now) throws IOException {
    write(home, slot, offset, source, null, now);
  }

  /**
   * @param damaged as {@link #salvage} gives it
   */
  void write(
      long home, int slot, int offset, ByteBuffer source, long @Nullable [] damaged, long now)
      throws IOException {
    requireRoom(home, slot, offset, source.remaining(), now);
    put(home, slot, offset, source, damaged);
  }

  /** For a merge, which may borrow from the reserve since it frees at least as much. */
  void copy(long home, int from, int to, BlockMasks.Run run) throws IOException {
    if (from == Patch.NO_SLOT) {
      zero(home, to, run.offset(), run.length());
      return;
    }
    if (!store.space().hasHalfTheReserve()) {
      requireRoom(home, to, run.offset(), run.length(), System.nanoTime());
    }
    ByteBuf buffer = PooledByteBufAllocator.DEFAULT.directBuffer(run.length());
    try {
      long[] damaged = salvage(home, from, run.offset(), buffer.nioBuffer(0, run.length()));
      put(home, to, run.offset(), buffer.nioBuffer(0, run.length()), damaged);
    } finally {
      buffer.release();
    }
  }

  void zero(long home, int slot, int offset, int length) throws IOException {
    try {
      space.add(0, family(slot).zero(number(home, slot), within(slot, offset), length));
    } finally {
      mark(home, slot);
    }
  }

  /** See {@link SlotPool#trimAround}. */
  void trimAround(long home, int offset, int length) throws IOException {
    try {
      space.add(0, homes.trimAround(home, offset, length));
    } finally {
      mark(home, Patch.HOME);
    }
  }

  private void requireRoom(long home, int slot, int offset, int length, long now)
      throws IOException {
    if (!store
        .space()
        .mayWrite(family(slot), number(home, slot), within(slot, offset), length, now)) {
      throw new IoStatusException(IoStatus.NO_SPACE);
    }
  }

  private void put(long home, int slot, int offset, ByteBuffer source, long @Nullable [] damaged)
      throws IOException {
    int length = source.remaining();
    try {
      long number = number(home, slot);
      space.add(
          0,
          damaged == null
              ? family(slot).write(number, within(slot, offset), source, isLogged)
              : family(slot).writeSalvaged(number, within(slot, offset), source, damaged));
    } finally {
      // After the write, so that a flush that takes the mark syncs the data as well.
      mark(home, slot);
    }
    dirty.count(length);
    if (!isLogged) {
      store.checksumSyncer().wrote();
    }
  }

  /** Has the next sync cover a slot. */
  void mark(long home, int slot) {
    if (isLogged) {
      dirty.markSums(slot != Patch.HOME, family(slot).fileIndexOf(number(home, slot)));
    }
    if (slot == Patch.HOME) {
      dirty.markFile(homes.fileIndexOf(home), home);
    } else {
      dirty.markPieceFile(pieces.fileIndexOf(slot), slot);
    }
  }

  private SlotPool family(int slot) {
    return slot == Patch.HOME ? homes : pieces;
  }

  private static long number(long home, int slot) {
    return slot == Patch.HOME ? home : slot;
  }

  private static int within(int slot, int offset) {
    return slot == Patch.HOME ? offset : offset % BlockMasks.PIECE_BYTES;
  }
}
