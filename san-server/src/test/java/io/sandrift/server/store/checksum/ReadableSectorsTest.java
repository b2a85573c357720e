package io.sandrift.server.store.checksum;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.BitSet;
import java.util.Map;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Which copy of a block wins. The blocks end with their own CRC32C, so all have the same checksum.
 */
@Tag("S11")
class ReadableSectorsTest {
  private static final int BLOCK = BlockChecksum.BLOCK_BYTES;
  private static final ByteBuffer OLD = version(1);
  private static final ByteBuffer NEW = version(2);

  /** As version 0.6 has stored it. */
  private static final long SUM = BlockChecksum.oldOf(BlockChecksum.crc(NEW, 0));

  @Test
  void bothVersionsHaveTheSameChecksum() {
    assertThat(BlockChecksum.oldOf(BlockChecksum.crc(OLD, 0))).isEqualTo(SUM);
  }

  @Test
  void theCombinedChecksumTellsThemApart() {
    assertThat(BlockChecksum.digestOf(OLD)).isNotEqualTo(BlockChecksum.digestOf(NEW));
  }

  @ParameterizedTest(name = "damage at byte {0}")
  @ValueSource(ints = {0, 4000, 4092})
  void aCopyOfUnknownAgeRepairsOnlyWithTheSameVersion(int at) {
    ReadableSectors here = damaged(copy(NEW).putInt(at, 0xbad));

    assertThat(here.withOutdated(good(OLD), any -> Recency.UNKNOWN).lost().isEmpty()).isFalse();
    assertThat(here.withOutdated(good(NEW), any -> Recency.UNKNOWN).bytes()).isEqualTo(NEW);
  }

  @ParameterizedTest
  @CsvSource({"SAME, true", "ACKNOWLEDGED, true", "FLUSHED, false", "UNKNOWN, false"})
  void aRuinedBlockNeedsACopyWithEveryAcknowledgedWrite(Recency recency, boolean isRepaired) {
    assertThat(
            damaged(ByteBuffer.allocate(BLOCK))
                .withOutdated(good(NEW), any -> recency)
                .lost()
                .isEmpty())
        .isEqualTo(isRepaired);
  }

  @ParameterizedTest
  @CsvSource({"SAME, true", "FLUSHED, true", "UNKNOWN, false"})
  void aDoubtedBlockGivesWayToACopyWithEveryFlushedWrite(Recency recency, boolean givesWay) {
    assertThat(
            doubted(copy(NEW).put(0, (byte) 1), false)
                .withOutdated(good(NEW), any -> recency)
                .bytes()
                .equals(NEW))
        .isEqualTo(givesWay);
  }

  @Test
  void aDoubtedBlockOfASnapshotTakesNoLaterWrite() {
    ReadableSectors later = good(ByteBuffer.allocate(BLOCK).put(0, (byte) 3));

    assertThat(
            doubted(copy(NEW).put(0, (byte) 1), true)
                .withOutdated(later, any -> Recency.FLUSHED)
                .doubted()
                .isEmpty())
        .isFalse();
  }

  @Test
  void aLostBlockOfASnapshotTakesNoLaterWriteWithTheSameChecksum() {
    ReadableSectors here =
        new ReadableSectors(
            ByteBuffer.allocate(BLOCK),
            BitSet.valueOf(new byte[] {-1}),
            new BitSet(),
            Map.of(0, new ReadableSectors.Flaw(SUM, true)));

    assertThat(here.withOutdated(good(NEW), any -> Recency.ACKNOWLEDGED).lost().isEmpty())
        .isFalse();
  }

  @Test
  void aMembersDoubtedBlockRepairsOnlyWhatItMatches() {
    ReadableSectors here = damaged(ByteBuffer.allocate(BLOCK));

    assertThat(here.with(doubted(NEW, false)).bytes()).isEqualTo(NEW);
    assertThat(here.with(doubted(copy(NEW).put(0, (byte) 1), false)).lost().isEmpty()).isFalse();
  }

  private static ByteBuffer version(int number) {
    ByteBuffer block =
        ByteBuffer.allocate(BLOCK)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putLong(8, -1)
            .putInt(4000, number);
    CRC32C crc = new CRC32C();
    crc.update(block.array(), 0, BLOCK - Integer.BYTES);
    return block.putInt(BLOCK - Integer.BYTES, (int) crc.getValue());
  }

  private static ByteBuffer copy(ByteBuffer block) {
    return ByteBuffer.wrap(block.array().clone());
  }

  private static ReadableSectors good(ByteBuffer block) {
    return new ReadableSectors(block, new BitSet(), new BitSet());
  }

  private static ReadableSectors damaged(ByteBuffer block) {
    return new ReadableSectors(
        block,
        BitSet.valueOf(new byte[] {-1}),
        new BitSet(),
        Map.of(0, new ReadableSectors.Flaw(BlockChecksum.mismatched(SUM), false)));
  }

  private static ReadableSectors doubted(ByteBuffer block, boolean isShared) {
    return new ReadableSectors(
        block,
        new BitSet(),
        BitSet.valueOf(new byte[] {-1}),
        Map.of(0, new ReadableSectors.Flaw(BlockChecksum.unverified(SUM), isShared)));
  }
}
