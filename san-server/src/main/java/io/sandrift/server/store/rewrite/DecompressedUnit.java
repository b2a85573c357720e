package io.sandrift.server.store.rewrite;

import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.checksum.BlockChecksum;
import io.sandrift.server.store.checksum.ReadSource;
import io.sandrift.server.store.compression.Scratch;
import io.sandrift.server.store.compression.UnitFrames;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.Patch;
import io.sandrift.server.store.layer.UnitLayers;
import io.sandrift.server.store.unit.CompressedSlotException;
import io.sandrift.server.store.unit.CompressedSlotException.Fallback;
import io.sandrift.server.store.unit.IoStatusException;
import io.sandrift.server.store.unit.UnitRecords;
import io.sandrift.server.store.unit.UnreadableBlocks;
import io.sandrift.server.store.unit.VolumeSlots;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * The original blocks of a compressed main extent, on their way to a plain slot. It decides which
 * frames may be left behind, since the old slot is freed afterwards. Used once, by one thread.
 *
 * <p>A frame that doesn't match its checksum is lost, and a change carries that damage along. A
 * frame that the disk fails to read may come back. So the change must replace the blocks of that
 * frame that are in use, and its {@link Fallback} decides about the rest. Background work leaves
 * both kinds of frames where they are.
 */
final class DecompressedUnit implements AutoCloseable {

  private final UnitRecords records;
  private final VolumeSlots slots;
  private final long unit;
  private final Scratch plain;

  /** The checksum of each lost block, and none for the others. */
  private final long[] flaws;

  private final List<UnreadableBlocks> unreadable = new ArrayList<>();

  DecompressedUnit(UnitRecords records, long unit) {
    this.records = records;
    this.slots = records.slots();
    this.unit = unit;
    this.flaws = new long[records.unitBytes() / BlockMasks.BYTES];
    this.plain = new Scratch(records.unitBytes());
  }

  ByteBuffer bytes() {
    return plain.bytes();
  }

  /**
   * Reads the unit's main extent, under the unit's lock.
   *
   * @param change what needs the plain slot; null for background work
   * @throws IoStatusException if background work has met a lost frame
   */
  void read(long from, @Nullable CompressedSlotException change)
      throws IOException, RocksDBException {
    long[] lost = slots.rescue(from, Patch.MAIN, 0, bytes(), ReadSource.CACHE);
    if (lost == null) {
      return;
    }
    if (change == null) {
      throw new IoStatusException(IoStatus.MEDIUM_ERROR);
    }
    System.arraycopy(lost, 0, flaws, 0, flaws.length);
    for (int grain = 0; grain < records.grains(); grain++) {
      if (lostBlocks(grain) != 0 && !readAgain(from, grain)) {
        replaceUnreadable(from, grain, change);
      }
    }
  }

  /** Returns whether the disk has given the frame, intact or not. */
  private boolean readAgain(long from, int grain) {
    int start = grain * BlockMasks.GRAIN_BYTES;
    try (Scratch again = new Scratch(BlockMasks.GRAIN_BYTES)) {
      long[] lost = slots.salvage(from, Patch.MAIN, start, again.bytes());
      bytes().put(start, again.bytes(), 0, BlockMasks.GRAIN_BYTES);
      for (int i = 0; i < BlockMasks.PER_GRAIN; i++) {
        flaws[grain * BlockMasks.PER_GRAIN + i] = lost == null ? BlockChecksum.NONE : lost[i];
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** The change's blocks go into the new slot at once, so that no crash leaves them damaged. */
  private void replaceUnreadable(long from, int grain, CompressedSlotException change)
      throws RocksDBException {
    UnitLayers layers = records.layers(unit);
    int inUse =
        layers.patches(grain).values().stream()
            .filter(Patch::isMainExtent)
            .mapToInt(Patch::held)
            .reduce(0, (some, more) -> some | more);
    int lost = lostBlocks(grain) & inUse;
    Map<Integer, Long> missing = new HashMap<>();
    int start = grain * BlockMasks.GRAIN_BYTES;
    for (int at = start; at < start + BlockMasks.GRAIN_BYTES; at += BlockMasks.BYTES) {
      ByteBuffer block = change.slot() == from ? change.newBlocks().at(at) : null;
      if ((lost & BlockMasks.at(at)) == 0) {
        flaws[at / BlockMasks.BYTES] = BlockChecksum.NONE;
      } else if (block != null) {
        replace(at, block);
      } else {
        missing.put(at, flaws[at / BlockMasks.BYTES]);
      }
    }
    if (!missing.isEmpty()) {
      unreadable.add(new UnreadableBlocks(unit, grain, layers, missing));
    }
  }

  private void replace(int offset, ByteBuffer block) {
    bytes().put(offset, block, 0, BlockMasks.BYTES);
    flaws[offset / BlockMasks.BYTES] = BlockChecksum.NONE;
  }

  /**
   * Follows {@link #read}, without the unit's lock, since it may wait for other servers.
   *
   * @throws IoStatusException if a frame is missing that must not be left behind
   */
  void complete(Fallback fallback) throws IoStatusException {
    for (UnreadableBlocks blocks : unreadable) {
      fallback.find(blocks).forEach(this::replace);
    }
  }

  private int lostBlocks(int grain) {
    int lost = 0;
    for (int i = 0; i < BlockMasks.PER_GRAIN; i++) {
      lost |= BlockChecksum.isDamaged(flaws[grain * BlockMasks.PER_GRAIN + i]) ? 1 << i : 0;
    }
    return lost;
  }

  /** Fills a new main extent. Blocks of zeros stay holes. */
  void writeTo(long to) throws IOException {
    for (int grain = 0; grain < records.grains(); grain++) {
      int lost = lostBlocks(grain);
      ByteBuffer data = bytes().slice(grain * BlockMasks.GRAIN_BYTES, BlockMasks.GRAIN_BYTES);
      for (BlockMasks.Run run : BlockMasks.runs(grain, lost | UnitFrames.blocksWithData(data))) {
        int first = run.offset() / BlockMasks.BYTES;
        long[] damaged =
            lost == 0
                ? null
                : Arrays.copyOfRange(flaws, first, first + run.length() / BlockMasks.BYTES);
        slots.fill(to, run.offset(), bytes().slice(run.offset(), run.length()), damaged);
      }
    }
  }

  @Override
  public void close() {
    plain.close();
  }
}
