package io.sandrift.server.replication;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.sandrift.server.replication.protocol.SalvagedRange;
import io.sandrift.server.store.checksum.ReadableSectors;
import io.sandrift.server.store.checksum.Recency;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.function.IntFunction;

/**
 * The sectors of a damaged range that one replica can still read in one view (a volume, snapshot or
 * clone), in the form in which they are sent between servers for a repair. The encoding is the
 * view's number, then the bytes, the lost sectors and the unverified sectors (whose checksums a
 * power cut may have outdated), each preceded by its length. Only an answer has the unverified
 * sectors.
 */
record SalvagedSectors(long view, ReadableSectors sectors) implements SalvagedRange {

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
    return new SalvagedSectors(view, sectors.with(((SalvagedSectors) other).sectors));
  }
}
