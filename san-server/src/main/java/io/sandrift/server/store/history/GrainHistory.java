package io.sandrift.server.store.history;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.server.store.checksum.BlockChecksum;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.LayerKey;
import io.sandrift.server.store.unit.VolumeSlots;
import java.nio.ByteBuffer;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The data of one grain (a 64 KiB range of a volume) with all its snapshot layers, in the format in
 * which they are copied from one disk's store to another. A layer holds the blocks that a volume or
 * clone (a branch) changed between two snapshots. A long history is split into parts, each for a
 * range of layer keys. It refers to no position in a store's files and to no other grain. Blocks of
 * zeros are sent only as bits of a mask, and in layer (0, 0) not at all.
 *
 * <pre>
 *   first branch (8) number (8)    next branch (8) number (8), both 0 in the last part
 *   for each layer, in order:
 *   branch (8) number (8) held (2) zeroed (2) damaged (2), and 4 KiB for each block that is held,
 *     then the low bits of the {@link BlockChecksum} (4) of each of those that is damaged
 * </pre>
 *
 * <p>It neither retains nor releases its buffer, and doesn't move the buffer's indices.
 */
public record GrainHistory(ByteBuf bytes) {

  public static final int HEADER_BYTES = 32;
  public static final int LAYER_HEADER_BYTES = 22;

  /** No part is longer. */
  public static final int MAX_BYTES = 1024 * 1024;

  /** Where a part begins. */
  public record Cursor(long branch, long number) {
    public static final Cursor FIRST = new Cursor(0, 0);

    LayerKey key() {
      return new LayerKey(branch, number);
    }
  }

  /**
   * What one layer has of the grain.
   *
   * @param data the blocks that are held, one after the other
   * @param damaged those of them that are damaged at the source
   * @param sums the checksums of the damaged blocks, one after the other
   */
  record Content(int held, int zeroed, ByteBuf data, int damaged, ByteBuf sums) {
    static final Content NONE = new Content(0, 0, Unpooled.EMPTY_BUFFER, 0, Unpooled.EMPTY_BUFFER);

    int covered() {
      return held | zeroed;
    }

    /** The checksum of a block if it is damaged, else none. */
    long damageAt(int offset) {
      int block = BlockMasks.at(offset);
      return (damaged & block) == 0
          ? BlockChecksum.NONE
          : BlockChecksum.damaged(
              sums.getInt(Integer.bitCount(damaged & (block - 1)) * Integer.BYTES));
    }

    /** As {@link VolumeSlots#salvage} gives it. */
    long @Nullable [] damageIn(BlockMasks.Run run) {
      return damaged == 0
          ? null
          : IntStream.range(0, run.length() / BlockMasks.BYTES)
              .mapToLong(i -> damageAt(run.offset() + i * BlockMasks.BYTES))
              .toArray();
    }

    /** The bytes of adjacent blocks that are held. */
    ByteBuffer bytes(int offset, int length) {
      return data.nioBuffer(
          Integer.bitCount(held & (BlockMasks.at(offset) - 1)) * BlockMasks.BYTES, length);
    }
  }

  /** The buffer's readable bytes; they are checked when they are restored. */
  public static GrainHistory of(ByteBuf bytes) {
    return new GrainHistory(bytes);
  }

  /** Where the next part begins; null if this is the last. */
  public @Nullable Cursor next() {
    return bytes.readableBytes() < HEADER_BYTES || cursor(16).equals(Cursor.FIRST)
        ? null
        : cursor(16);
  }

  /** Whether it has no layers, so that all views read zeros. */
  public boolean isEmpty() {
    return bytes.readableBytes() <= HEADER_BYTES;
  }

  /** Whether some layer has a block that is damaged at the source. */
  public boolean isDamaged() {
    return !isEmpty() && layers().values().stream().anyMatch(layer -> layer.damaged() != 0);
  }

  Cursor first() {
    return cursor(0);
  }

  private Cursor cursor(int at) {
    int index = bytes.readerIndex() + at;
    return new Cursor(bytes.getLong(index), bytes.getLong(index + 8));
  }

  /** Whether a layer is within its range of keys. */
  boolean concerns(LayerKey key) {
    Cursor next = next();
    return key.compareTo(first().key()) >= 0 && (next == null || key.compareTo(next.key()) < 0);
  }

  /**
   * @throws IllegalArgumentException if the bytes are no history
   */
  SortedMap<LayerKey, Content> layers() {
    ByteBuf in = bytes.slice();
    require(in.readableBytes() >= HEADER_BYTES && in.readableBytes() <= MAX_BYTES, "its length");
    require(concerns(first().key()), "its range of layers");
    in.skipBytes(HEADER_BYTES);
    SortedMap<LayerKey, Content> layers = new TreeMap<>();
    while (in.isReadable()) {
      require(in.isReadable(LAYER_HEADER_BYTES), "its length");
      LayerKey key = new LayerKey(in.readLong(), in.readLong());
      require(concerns(key) && layers.tailMap(key).isEmpty(), "the order of its layers");
      int held = in.readUnsignedShort();
      int zeroed = in.readUnsignedShort();
      int damaged = in.readUnsignedShort();
      require(
          (held & zeroed) == 0 && (damaged & ~held) == 0 && (zeroed == 0 || !key.isBase()),
          "a mask");
      int length = Integer.bitCount(held) * BlockMasks.BYTES;
      int sumBytes = Integer.bitCount(damaged) * Integer.BYTES;
      require(in.readableBytes() >= length + sumBytes, "its length");
      layers.put(
          key, new Content(held, zeroed, in.readSlice(length), damaged, in.readSlice(sumBytes)));
    }
    return layers;
  }

  private static void require(boolean condition, String what) {
    if (!condition) {
      throw new IllegalArgumentException(what + " is wrong");
    }
  }

  static void writeHeader(ByteBuf out, LayerKey first, @Nullable LayerKey next) {
    LayerKey end = next == null ? LayerKey.BASE : next;
    out.writeLong(first.branch())
        .writeLong(first.number())
        .writeLong(end.branch())
        .writeLong(end.number());
  }

  static void setLayerHeader(
      ByteBuf out, int index, LayerKey key, int held, int zeroed, int damaged) {
    out.setLong(index, key.branch()).setLong(index + 8, key.number());
    out.setShort(index + 16, held).setShort(index + 18, zeroed).setShort(index + 20, damaged);
  }
}
