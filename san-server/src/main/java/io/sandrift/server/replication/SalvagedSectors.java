package io.sandrift.server.replication;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.sandrift.server.replication.protocol.SalvagedRange;
import io.sandrift.server.store.checksum.BlockChecksum;
import io.sandrift.server.store.checksum.ReadableSectors;
import io.sandrift.server.store.checksum.Recency;
import io.sandrift.server.store.file.Zeros;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * The sectors of a damaged range that one replica can still read in one view (a volume, snapshot or
 * clone), in the form in which they are sent between servers for a repair. The encoding is the
 * view's number, then the bytes, the lost sectors and the unverified sectors (whose checksums a
 * power cut may have outdated), each preceded by its length. Only an answer has the unverified
 * sectors.
 */
record SalvagedSectors(long view, ReadableSectors sectors) implements SalvagedRange {
  private static final int SECTORS_IN_BLOCK = BlockChecksum.BLOCK_BYTES / ReadableSectors.BYTES;

  /** Throws as {@link WireFields} does. */
  static SalvagedSectors read(ByteBuf in) {
    return new SalvagedSectors(
        in.readLong(),
        new ReadableSectors(
            ByteBuffer.wrap(counted(in)),
            BitSet.valueOf(counted(in)),
            in.isReadable() ? BitSet.valueOf(counted(in)) : new BitSet()));
  }

  private static byte[] counted(ByteBuf in) {
    return ByteBufUtil.getBytes(in.readSlice(in.readInt()));
  }

  ByteBuf writeAnswerTo(ByteBuf out) {
    return put(put(putBytes(out), sectors.lost()), sectors.doubted());
  }

  /** An unverified sector repairs nothing, so it is sent as lost. */
  ByteBuf writeRepairTo(ByteBuf out) {
    return put(putBytes(out), sectors.flawed());
  }

  private ByteBuf putBytes(ByteBuf out) {
    return out.writeLong(view).writeInt(length()).writeBytes(sectors.bytes().duplicate());
  }

  private static ByteBuf put(ByteBuf out, BitSet bits) {
    byte[] bytes = bits.toByteArray();
    return out.writeInt(bytes.length).writeBytes(bytes);
  }

  int length() {
    return sectors.bytes().capacity();
  }

  @Override
  public int lostSectors() {
    return sectors.lost().cardinality();
  }

  @Override
  public int unverifiedSectors() {
    return sectors.doubted().cardinality();
  }

  @Override
  public IntStream unverifiedBlocks() {
    return sectors.doubted().stream()
        .filter(sector -> sector % SECTORS_IN_BLOCK == 0)
        .map(sector -> sector * ReadableSectors.BYTES);
  }

  @Override
  public Unchanged unchangedAt(int offset) {
    ReadableSectors.Flaw flaw = sectors.flaws().get(offset / ReadableSectors.BYTES);
    long sum = flaw == null ? BlockChecksum.NONE : flaw.sum();
    if (BlockChecksum.isWithheld(sum)) {
      return Unchanged.SINCE_ALL_WERE_IN_SYNC;
    }
    return BlockChecksum.isStale(sum) ? Unchanged.SINCE_POWER_CUT : Unchanged.UNKNOWN;
  }

  @Override
  public SalvagedRange withhold(IntStream offsets) {
    Map<Integer, ReadableSectors.Flaw> flaws = new HashMap<>(sectors.flaws());
    offsets.forEach(
        offset ->
            flaws.computeIfPresent(
                offset / ReadableSectors.BYTES,
                (first, flaw) ->
                    new ReadableSectors.Flaw(BlockChecksum.withheld(flaw.sum()), flaw.isShared())));
    return new SalvagedSectors(
        view, new ReadableSectors(sectors.bytes(), sectors.lost(), sectors.doubted(), flaws));
  }

  @Override
  public boolean isUnreadable(int offset) {
    int first = offset / ReadableSectors.BYTES;
    return sectors.lost().get(first) && Zeros.isAll(sectors.block(first));
  }

  @Override
  public SalvagedRange withOutdated(SalvagedRange old, IntFunction<Recency> recency) {
    return new SalvagedSectors(
        view, sectors.withOutdated(((SalvagedSectors) old).sectors, recency));
  }

  @Override
  public boolean hasSharedFlaw() {
    return sectors.flaws().values().stream().anyMatch(ReadableSectors.Flaw::isShared);
  }

  @Override
  public SalvagedRange acceptUnverified() {
    return new SalvagedSectors(view, sectors.withUnverifiedAccepted());
  }

  @Override
  public SalvagedRange with(SalvagedRange other) {
    ReadableSectors theirs = ((SalvagedSectors) other).sectors;
    ReadableSectors both = sectors.with(theirs);
    other.unverifiedBlocks().forEach(offset -> takeIfUncontested(both, theirs, offset));
    return new SalvagedSectors(view, both);
  }

  /**
   * Replaces a lost block whose checksum is lost too with another replica's unverified block, which
   * stays unverified. Nothing speaks against that block.
   */
  private static void takeIfUncontested(ReadableSectors into, ReadableSectors theirs, int offset) {
    int first = offset / ReadableSectors.BYTES;
    int end = first + SECTORS_IN_BLOCK;
    ReadableSectors.Flaw flaw = into.flaws().get(first);
    if (flaw != null
        && BlockChecksum.isVoid(flaw.sum())
        && into.lost().nextClearBit(first) >= end) {
      into.block(first).put(theirs.block(first));
      into.lost().clear(first, end);
      into.doubted().set(first, end);
    }
  }
}
