package io.sandrift.server.store;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.checksum.BlockChecksum;
import io.sandrift.server.store.file.Zeros;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.LayerKey;
import io.sandrift.server.store.layer.Patch;
import io.sandrift.server.store.slot.SlotPool;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/** Reads one part of a piece's history. Used once, by one thread, which waits for the disk. */
final class HistoryReader {

  private final UnitRecords records;
  private final long unit;
  private final int piece;
  private @Nullable PieceHistory history;

  HistoryReader(UnitRecords records, long unit, int piece) {
    this.records = records;
    this.unit = unit;
    this.piece = Objects.checkIndex(piece, records.pieces());
  }

  /** Null if it can't be read; else the caller releases its bytes. */
  @Nullable PieceHistory read(UnitIo io, LayerKey first) {
    io.shared(
        unit,
        () -> {
          if (!first.isBase() && !records.merges().isPinned(unit)) {
            throw new IoStatusException(
                IoStatus.UNAVAILABLE); // layers may have merged since the last part
          }

          try {
            PieceHistory part = readPart(first);
            if (part.next() != null) {
              records.merges().pin(unit);
            }
            history = part;
          } finally {
            if (!first.isBase()) {
              records.merges().unpin(unit);
            }
          }
        });
    return history;
  }

  /** With the unit's lock held. Pins nothing; the caller releases the bytes. */
  PieceHistory readPart(LayerKey first) throws IOException, RocksDBException {
    int offset = piece * BlockMasks.PIECE_BYTES;
    if (first.isBase() && offset % (SlotPool.PREFETCH_BYTES / 2) == 0) {
      // The next pieces are likely to follow, and would each take a turn at a busy disk.
      records.prefetch(unit, offset);
    }
    SortedMap<LayerKey, Patch> patches = records.layers(unit).patches(piece).tailMap(first);
    int length = PieceHistory.HEADER_BYTES;
    LayerKey next = null;
    for (Map.Entry<LayerKey, Patch> layer : patches.entrySet()) {
      int more =
          PieceHistory.LAYER_HEADER_BYTES
              + Integer.bitCount(layer.getValue().held()) * (BlockMasks.BYTES + Integer.BYTES);
      if (length + more > PieceHistory.MAX_BYTES) {
        next = layer.getKey();
        break;
      }
      length += more;
    }
    ByteBuf out = PooledByteBufAllocator.DEFAULT.directBuffer(length);
    try {
      PieceHistory.writeHeader(out, first, next);
      for (Map.Entry<LayerKey, Patch> layer :
          (next == null ? patches : patches.headMap(next)).entrySet()) {
        append(out, layer.getKey(), layer.getValue());
      }
      return PieceHistory.of(out.retain());
    } finally {
      out.release();
    }
  }

  private void append(ByteBuf out, LayerKey key, Patch patch) throws IOException {
    int header = out.writerIndex();
    out.writeZero(PieceHistory.LAYER_HEADER_BYTES);
    SortedMap<Integer, Long> damage = new TreeMap<>();
    int held = 0;
    for (BlockMasks.Run run : BlockMasks.runs(piece, patch.held())) {
      held |= appendRun(out, patch.slot(), run, damage);
    }
    damage.values().forEach(sum -> out.writeInt(sum.intValue()));
    int damaged = damage.keySet().stream().reduce(0, (mask, block) -> mask | block);
    int zeroed = key.isBase() ? 0 : patch.covered() & ~held;
    if ((held | zeroed) == 0) {
      out.writerIndex(header);
    } else {
      PieceHistory.setLayerHeader(out, header, key, held, zeroed, damaged);
    }
  }

  /**
   * Appends the blocks that aren't zeros, and returns which they are.
   *
   * @param damage takes in the sums of the damaged ones, by their bit
   */
  private int appendRun(ByteBuf out, int slot, BlockMasks.Run run, Map<Integer, Long> damage)
      throws IOException {
    int start = out.writerIndex();
    long[] sums =
        records
            .slots()
            .rescue(records.home(unit), slot, run.offset(), out.nioBuffer(start, run.length()));
    int held = 0;
    for (int at = 0; at < run.length(); at += BlockMasks.BYTES) {
      ByteBuffer block = out.nioBuffer(start + at, BlockMasks.BYTES);
      boolean isDamaged = false;
      if (sums != null && BlockChecksum.isDamaged(sums[at / BlockMasks.BYTES])) {
        damage.put(BlockMasks.at(run.offset() + at), sums[at / BlockMasks.BYTES]);
        isDamaged = true;
      }
      if (isDamaged || !block.equals(Zeros.buffer(BlockMasks.BYTES))) {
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
