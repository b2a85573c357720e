package io.sandrift.server.store.history;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.checksum.BlockChecksum;
import io.sandrift.server.store.checksum.ReadSource;
import io.sandrift.server.store.file.Zeros;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.LayerKey;
import io.sandrift.server.store.layer.Patch;
import io.sandrift.server.store.layer.UnitLayers;
import io.sandrift.server.store.slot.SlotPool;
import io.sandrift.server.store.unit.IoStatusException;
import io.sandrift.server.store.unit.UnitIo;
import io.sandrift.server.store.unit.UnitRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * Reads the data and snapshot layers of some grains (64 KiB ranges) into a {@link HistoryPart}, for
 * a copy to another store. Used once, by one thread, which waits for the disk.
 */
public final class HistoryReader {
  /** A part of this length takes no further grain. */
  private static final int ENOUGH_BYTES = 2 << 20;

  private final UnitRecords records;
  private final long unit;
  private final HistoryPart.Place from;
  private final int end;
  private final ReadSource source;
  private @Nullable HistoryPart part;
  private final List<HistoryPart.UnverifiedBlock> doubts = new ArrayList<>();

  /**
   * @param end the grain before which the part ends at the latest
   */
  public HistoryReader(
      UnitRecords records, long unit, HistoryPart.Place from, int end, ReadSource source) {
    this.source = source;
    Objects.checkFromToIndex(from.grain(), end, records.grains());
    this.records = records;
    this.unit = unit;
    this.from = from;
    this.end = Math.min(end, from.grain() + HistoryPart.MAX_GRAINS);
  }

  /** Null if it can't be read; else the caller releases it. */
  public @Nullable HistoryPart read(UnitIo io) {
    boolean continuesAGrain = !from.cursor().key().isBase();
    io.shared(
        unit,
        () -> {
          if (continuesAGrain && !records.merges().isPinned(unit)) {
            // Layers may have merged since the last part.
            throw new IoStatusException(IoStatus.UNAVAILABLE);
          }
          try {
            part = readPart();
            if (part.isUnfinished()) {
              records.merges().pin(unit);
            }
          } finally {
            if (continuesAGrain) {
              records.merges().unpin(unit);
            }
          }
        });
    return part;
  }

  /** With the unit's lock held. Pins nothing; the caller releases it. */
  HistoryPart readPart() throws IOException, RocksDBException {
    UnitLayers layers = records.layers(unit);
    if (source == ReadSource.CACHE && from.cursor().key().isBase()) {
      prefetch(layers);
    }
    List<GrainHistory> grains = new ArrayList<>();
    LayerKey first = from.cursor().key();
    try (UnitReader reader = new UnitReader(records, unit, source, end * BlockMasks.GRAIN_BYTES)) {
      for (int grain = from.grain(), bytes = 0; grain < end && bytes < ENOUGH_BYTES; grain++) {
        GrainHistory history = readGrain(reader, layers, grain, first);
        grains.add(history);
        if (history.next() != null) {
          break;
        }
        bytes += history.bytes().readableBytes();
        first = LayerKey.BASE;
      }
      return new HistoryPart(
          from.grain(),
          grains,
          doubts,
          records.slots().compressed().contains(records.mainExtent(unit)));
    } catch (IOException | RuntimeException e) {
      grains.forEach(grain -> grain.bytes().release());
      throw e;
    }
  }

  /**
   * Asks for all blocks at once, since each would otherwise wait in a busy disk's queue by itself.
   */
  private void prefetch(UnitLayers layers) throws IOException {
    int offset = from.grain() * BlockMasks.GRAIN_BYTES;
    if (offset % (SlotPool.PREFETCH_BYTES / 2) == 0) {
      records.prefetch(unit, offset);
    }
    for (int grain = from.grain(); grain < end; grain++) {
      for (Patch patch : layers.patches(grain).values()) {
        if (patch.hasOwnSlot()) {
          records.slots().prefetch(records.mainExtent(unit), patch.slot(), grain, patch.held());
        }
      }
    }
  }

  private GrainHistory readGrain(UnitReader reader, UnitLayers layers, int grain, LayerKey first)
      throws IOException {
    SortedMap<LayerKey, Patch> patches = layers.patches(grain).tailMap(first);
    int length = GrainHistory.HEADER_BYTES;
    LayerKey next = null;
    for (Map.Entry<LayerKey, Patch> layer : patches.entrySet()) {
      int more =
          GrainHistory.LAYER_HEADER_BYTES
              + Integer.bitCount(layer.getValue().held()) * (BlockMasks.BYTES + Integer.BYTES);
      if (length + more > GrainHistory.MAX_BYTES) {
        next = layer.getKey();
        break;
      }
      length += more;
    }
    ByteBuf out = PooledByteBufAllocator.DEFAULT.directBuffer(length);
    try {
      GrainHistory.writeHeader(out, first, next);
      for (Map.Entry<LayerKey, Patch> layer :
          (next == null ? patches : patches.headMap(next)).entrySet()) {
        append(reader, out, grain, layer.getKey(), layer.getValue());
      }
      return GrainHistory.of(out.retain());
    } finally {
      out.release();
    }
  }

  private void append(UnitReader reader, ByteBuf out, int grain, LayerKey key, Patch patch)
      throws IOException {
    int header = out.writerIndex();
    out.writeZero(GrainHistory.LAYER_HEADER_BYTES);
    SortedMap<Integer, Long> damage = new TreeMap<>();
    int held = 0;
    for (BlockMasks.Run run : BlockMasks.runs(grain, patch.held())) {
      if (!patch.isMainExtent() || !records.isHoleInMainExtent(unit, run)) {
        held |= appendRun(reader, out, key, patch.slot(), run, damage);
      }
    }
    damage.values().forEach(sum -> out.writeInt(sum.intValue()));
    int damaged = damage.keySet().stream().reduce(0, (mask, block) -> mask | block);
    int zeroed = key.isBase() ? 0 : patch.covered() & ~held;
    if ((held | zeroed) == 0) {
      out.writerIndex(header);
    } else {
      GrainHistory.setLayerHeader(out, header, key, held, zeroed, damaged);
    }
  }

  /**
   * Appends the blocks that aren't zeros, and returns which they are.
   *
   * @param damage takes in the checksums of the damaged ones, by their bit
   */
  private int appendRun(
      UnitReader reader,
      ByteBuf out,
      LayerKey key,
      int slot,
      BlockMasks.Run run,
      Map<Integer, Long> damage)
      throws IOException {
    int start = out.writerIndex();
    long[] sums = reader.read(slot, run.offset(), out.nioBuffer(start, run.length()));
    int held = 0;
    for (int at = 0; at < run.length(); at += BlockMasks.BYTES) {
      ByteBuffer block = out.nioBuffer(start + at, BlockMasks.BYTES);
      boolean isFlawed = sums != null && BlockChecksum.isFlawed(sums[at / BlockMasks.BYTES]);
      if (sums != null && BlockChecksum.isUnverified(sums[at / BlockMasks.BYTES])) {
        doubts.add(
            new HistoryPart.UnverifiedBlock(key, run.offset() + at, sums[at / BlockMasks.BYTES]));
      }
      if (sums != null && BlockChecksum.isDamaged(sums[at / BlockMasks.BYTES])) {
        damage.put(BlockMasks.at(run.offset() + at), sums[at / BlockMasks.BYTES]);
      }
      if (isFlawed || !block.equals(Zeros.buffer(BlockMasks.BYTES))) {
        held |= BlockMasks.at(run.offset() + at);
        if (out.writerIndex() != start + at) {
          out.setBytes(out.writerIndex(), block);
        }
        out.writerIndex(out.writerIndex() + BlockMasks.BYTES);
      }
    }
    return held;
  }
}
