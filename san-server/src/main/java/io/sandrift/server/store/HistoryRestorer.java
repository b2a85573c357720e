package io.sandrift.server.store;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.checksum.BlockChecksum;
import io.sandrift.server.store.file.Zeros;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.LayerKey;
import io.sandrift.server.store.layer.Patch;
import io.sandrift.server.store.layer.UnitLayers;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.rocksdb.RocksDBException;

/**
 * Makes a piece's layers what one part of another store's history says. Used once, by one thread,
 * which waits for the disk. Nobody writes the piece meanwhile.
 *
 * <p>Blocks that are equal aren't touched. Two stores may also show the same bytes from different
 * layers, since each merges in its own time. So blocks are first added, then rewritten, then
 * dropped, with a flush wherever a step relies on those before: a view that read the same in both
 * stores still does after a power cut at any moment. Most copies need no flush.
 */
final class HistoryRestorer {

  /** A layer's missing, differing and surplus blocks. */
  private record Difference(
      LayerKey key, PieceHistory.Content wanted, int missing, int wrong, int surplus) {}

  private interface Step {
    void apply(UnitEdit edit, Difference difference) throws IOException, RocksDBException;
  }

  private final UnitRecords records;
  private final UnitIo io;
  private final long unit;
  private final int piece;
  private final PieceHistory history;
  private final SortedMap<LayerKey, PieceHistory.Content> wanted;
  private final List<Difference> differences = new ArrayList<>();
  private boolean isPinned;

  /**
   * @throws IllegalArgumentException if there is no such piece, or that is no history
   */
  HistoryRestorer(UnitRecords records, UnitIo io, long unit, int piece, PieceHistory history) {
    if (unit < 0 || piece < 0 || piece >= records.pieces()) {
      throw new IllegalArgumentException("there is no such piece");
    }
    this.records = records;
    this.io = io;
    this.unit = unit;
    this.piece = piece;
    this.history = history;
    this.wanted = history.layers();
  }

  IoStatus restore(Supplier<IoStatus> flush) {
    IoStatus status = io.alone(unit, "restored", this::begin);
    if (status == IoStatus.OK && differences.stream().anyMatch(layer -> layer.wrong != 0)) {
      status = after(rewritesHiddenBlocks() ? flush.get() : IoStatus.OK, this::rewrite);
    }
    if (status == IoStatus.OK && differences.stream().anyMatch(layer -> layer.surplus != 0)) {
      status = after(flush.get(), (edit, layer) -> edit.drop(layer.key, piece, layer.surplus));
    }
    if (isPinned && (status != IoStatus.OK || history.next() == null)) {
      records.merges().unpin(unit);
    }
    return status;
  }

  private void begin() throws IOException, RocksDBException {
    takePin();
    PieceHistory.Content base = wanted.get(LayerKey.BASE);
    if (base != null
        && base.damaged() == 0
        && wanted.size() == 1
        && (base.held() == BlockMasks.ALL || !records.hasHome(unit))
        && !records.isLayered(unit)
        && replace(base)) {
      return;
    }
    UnitLayers layers = records.layers(unit);
    SortedMap<LayerKey, Patch> patches = layers.patches(piece);
    wanted.keySet().forEach(key -> patches.putIfAbsent(key, Patch.NONE));
    patches.keySet().removeIf(key -> !history.concerns(key));
    patches.forEach((key, patch) -> differences.add(compare(key, patch)));
    apply(layers, this::add);
  }

  /**
   * Writes a plain piece without reading it, since nothing of what is there stays.
   *
   * @return false if there is no space; the blocks that differ may still fit
   */
  private boolean replace(PieceHistory.Content base) throws IOException, RocksDBException {
    PlainIo plain = new PlainIo(records);
    try {
      for (BlockMasks.Run run : BlockMasks.runs(piece, base.held())) {
        plain.write(unit, run.offset(), base.bytes(run.offset(), run.length()), System.nanoTime());
      }
      return true;
    } catch (IoStatusException e) {
      if (e.status() == IoStatus.NO_SPACE && records.hasHome(unit)) {
        return false;
      }
      throw e;
    }
  }

  /** A later part takes over the pin of the part before. */
  private void takePin() throws IoStatusException {
    boolean isFirst = history.first().equals(PieceHistory.Cursor.FIRST);
    if (!isFirst && !records.merges().isPinned(unit)) {
      // Not UNAVAILABLE, which asks for the same part again: the copy must begin anew.
      throw new IoStatusException(IoStatus.MEDIUM_ERROR);
    }
    records.merges().pin(unit);
    isPinned = true;
    if (!isFirst) {
      records.merges().unpin(unit);
    }
    if (wanted.keySet().stream().anyMatch(records.merges()::isRefused)) {
      // The layer's branch is being folded. A new copy brings the same data in an older
      // layer.
      throw new IoStatusException(IoStatus.MEDIUM_ERROR);
    }
  }

  private Difference compare(LayerKey key, Patch patch) {
    PieceHistory.Content content = wanted.getOrDefault(key, PieceHistory.Content.NONE);
    // Nothing is beneath the base: zeros there are as good as no blocks, and keep a unit plain.
    int surplus = key.isBase() ? 0 : patch.covered() & ~content.covered();
    int wrong = patch.covered() & ~patch.held() & content.held();
    for (BlockMasks.Run run : BlockMasks.runs(piece, patch.held() & ~surplus)) {
      wrong |= unequalBlocks(patch.slot(), run, content);
    }
    return new Difference(key, content, content.covered() & ~patch.covered(), wrong, surplus);
  }

  private int unequalBlocks(int slot, BlockMasks.Run run, PieceHistory.Content content) {
    ByteBuf found = PooledByteBufAllocator.DEFAULT.directBuffer(run.length());
    try {
      long[] damaged =
          records
              .slots()
              .salvage(records.home(unit), slot, run.offset(), found.nioBuffer(0, run.length()));
      int unequal = 0;
      for (int at = 0; at < run.length(); at += BlockMasks.BYTES) {
        boolean isGood =
            damaged == null || !BlockChecksum.isDamaged(damaged[at / BlockMasks.BYTES]);
        if (!isGood
            || !isWanted(found.nioBuffer(at, BlockMasks.BYTES), run.offset() + at, content)) {
          unequal |= BlockMasks.at(run.offset() + at);
        }
      }
      return unequal;
    } catch (IOException e) {
      return BlockMasks.touched(
          piece, run.offset(), run.length()); // Writing the blocks may repair them.
    } finally {
      found.release();
    }
  }

  /** A block that has rotted at the source is kept if it is what the source's was. */
  private static boolean isWanted(ByteBuffer block, int offset, PieceHistory.Content content) {
    long damage = content.damageAt(offset);
    if (damage != BlockChecksum.NONE) {
      return BlockChecksum.lostSectors(damage, BlockChecksum.crc(block, 0)) == 0;
    }
    return block.equals(
        (content.held() & BlockMasks.at(offset)) != 0
            ? content.bytes(offset, BlockMasks.BYTES)
            : Zeros.buffer(BlockMasks.BYTES));
  }

  /** Whether a block is to be rewritten that some views are to find in a newer layer instead. */
  private boolean rewritesHiddenBlocks() {
    int wrong = 0;
    for (Difference layer : differences) {
      if ((wrong & layer.wanted.covered()) != 0) {
        return true;
      }
      wrong |= layer.wrong;
    }
    return false;
  }

  private void add(UnitEdit edit, Difference layer) throws IOException {
    write(edit, layer, layer.missing);
    edit.addZeros(layer.key, piece, layer.missing & layer.wanted.zeroed());
  }

  private void rewrite(UnitEdit edit, Difference layer) throws IOException {
    write(edit, layer, layer.wrong);
    int zeros = layer.wrong & ~layer.wanted.held();
    if (!layer.key.isBase()) {
      edit.zero(layer.key, piece, zeros);
      return;
    }
    Patch base = edit.patch(layer.key, piece);
    for (BlockMasks.Run run : BlockMasks.runs(piece, zeros & base.held())) {
      records.slots().zero(records.home(unit), base.slot(), run.offset(), run.length());
    }
  }

  private void write(UnitEdit edit, Difference layer, int blocks) throws IOException {
    for (BlockMasks.Run run : BlockMasks.runs(piece, blocks & layer.wanted.held())) {
      edit.write(
          layer.key,
          run.offset(),
          layer.wanted.bytes(run.offset(), run.length()),
          layer.wanted.damageIn(run),
          System.nanoTime());
    }
  }

  private IoStatus after(IoStatus flushed, Step step) {
    return flushed != IoStatus.OK
        ? flushed
        : io.alone(unit, "restored", () -> apply(records.layers(unit), step));
  }

  private void apply(UnitLayers layers, Step step) throws IOException, RocksDBException {
    try (UnitEdit edit = new UnitEdit(records, unit, layers.layers())) {
      for (Difference difference : differences) {
        step.apply(edit, difference);
      }
      edit.commit(null);
    }
  }
}
