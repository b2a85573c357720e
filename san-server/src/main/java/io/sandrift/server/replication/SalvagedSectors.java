package io.sandrift.server.replication;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.sandrift.server.replication.protocol.SalvagedRange;
import io.sandrift.server.store.checksum.BlockChecksum;
import io.sandrift.server.store.checksum.ReadableSectors;
import io.sandrift.server.store.checksum.Recency;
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
 * power cut may have outdated), each preceded by its length. A block that is listed as both lost
 * and unverified is, in an answer, one that the drive has failed to read, and in a repair, one that
 * is withheld. Release 0.8 takes it for lost.
 */
record SalvagedSectors(long view, ReadableSectors sectors) implements SalvagedRange {
  private static final int SECTORS_IN_BLOCK = BlockChecksum.BLOCK_BYTES / ReadableSectors.BYTES;

  private static final ReadableSectors.Flaw UNREADABLE =
      new ReadableSectors.Flaw(BlockChecksum.NONE, false, true);

  private static final ReadableSectors.Flaw WITHHELD =
      new ReadableSectors.Flaw(BlockChecksum.withheld(BlockChecksum.LOST), false);

  /** Reads an answer. Throws as {@link WireFields} does. */
  static SalvagedSectors read(ByteBuf in) {
    return read(in, UNREADABLE);
  }

  static SalvagedSectors readRepair(ByteBuf in) {
    return read(in, WITHHELD);
  }

  private static SalvagedSectors read(ByteBuf in, ReadableSectors.Flaw ifListedTwice) {
    long view = in.readLong();
    ReadableSectors sectors =
        new ReadableSectors(
            ByteBuffer.wrap(counted(in)),
            BitSet.valueOf(counted(in)),
            in.isReadable() ? BitSet.valueOf(counted(in)) : new BitSet());
    sectors.lost().stream()
        .filter(sectors.doubted()::get)
        .forEach(first -> sectors.flaws().put(first, ifListedTwice));
    sectors.doubted().andNot(sectors.lost());
    return new SalvagedSectors(view, sectors);
  }

  private static byte[] counted(ByteBuf in) {
    return ByteBufUtil.getBytes(in.readSlice(in.readInt()));
  }

  ByteBuf writeAnswerTo(ByteBuf out) {
    BitSet doubted = (BitSet) sectors.doubted().clone();
    unreadableBlocks().forEach(offset -> doubted.set(offset / ReadableSectors.BYTES));
    return put(put(putBytes(out), sectors.lost()), doubted);
  }

  /** An unverified sector repairs nothing, so it is sent as lost. */
  ByteBuf writeRepairTo(ByteBuf out) {
    BitSet withheld = new BitSet();
    unverifiedBlocks()
        .filter(offset -> unchangedAt(offset) == Unchanged.SINCE_ALL_WERE_IN_SYNC)
        .forEach(offset -> withheld.set(offset / ReadableSectors.BYTES));
    put(putBytes(out), sectors.flawed());
    return withheld.isEmpty() ? out : put(out, withheld);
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
  public IntStream unreadableBlocks() {
    return sectors.flaws().entrySet().stream()
        .filter(flaw -> flaw.getValue().isUnreadable())
        .mapToInt(flaw -> flaw.getKey() * ReadableSectors.BYTES);
  }

  @Override
  public boolean isLostAt(int offset) {
    int first = offset / ReadableSectors.BYTES;
    return !sectors.lost().get(first, first + SECTORS_IN_BLOCK).isEmpty();
  }

  @Override
  public SalvagedRange withOutdated(SalvagedRange old, IntFunction<Recency> recency) {
    return new SalvagedSectors(
        view,
        sectors.withOutdated(
            ((SalvagedSectors) old).sectors, offset -> usable(recency.apply(offset), offset)));
  }

  /**
   * A block without a checksum may be from after the last power cut here. It may then have been
   * flushed on this replica alone, after the other one had lost it.
   */
  private Recency usable(Recency recency, int offset) {
    ReadableSectors.Flaw flaw = sectors.flaws().get(offset / ReadableSectors.BYTES);
    return recency == Recency.FLUSHED && flaw != null && BlockChecksum.isVoid(flaw.sum())
        ? Recency.UNKNOWN
        : recency;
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
