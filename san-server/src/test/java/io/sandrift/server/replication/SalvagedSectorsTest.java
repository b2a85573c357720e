package io.sandrift.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.sandrift.server.replication.protocol.SalvagedRange;
import io.sandrift.server.store.checksum.BlockChecksum;
import io.sandrift.server.store.checksum.ReadableSectors;
import io.sandrift.server.store.checksum.Recency;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a repair makes of blocks that have no checksum, or can't be read. */
@Tag("S12")
class SalvagedSectorsTest {
  private static final int BLOCK = BlockChecksum.BLOCK_BYTES;

  @Test
  void aCopyThatHasLostWritesDoesNotReplaceABlockWithoutAChecksum() {
    assertThat(withoutChecksum().withOutdated(good(), at -> Recency.FLUSHED).isWhole()).isFalse();
  }

  @Test
  void aCopyWithAllWritesReplacesABlockWithoutAChecksum() {
    assertThat(withoutChecksum().withOutdated(good(), at -> Recency.ACKNOWLEDGED).isWhole())
        .isTrue();
  }

  @Test
  void anUnverifiedBlockIsBetterThanOneOfWhichNothingIsLeft() {
    SalvagedRange both = unreadable().with(withoutChecksum());

    assertThat(both.unverifiedBlocks()).containsExactly(0);
  }

  @Test
  void anAnswerTellsOfAReadError() {
    SalvagedSectors arrived = SalvagedSectors.read(unreadable().writeAnswerTo(Unpooled.buffer()));

    assertThat(arrived.unreadableBlocks()).containsExactly(0);
    assertThat(arrived.unverifiedBlocks()).isEmpty();
  }

  @Test
  void aRepairTellsTheSecondariesWhichBlocksAreWithheld() {
    SalvagedSectors sent = (SalvagedSectors) withoutChecksum().withhold(IntStream.of(0));

    SalvagedSectors arrived = SalvagedSectors.readRepair(sent.writeRepairTo(Unpooled.buffer()));

    assertThat(arrived.unchangedAt(0)).isEqualTo(SalvagedRange.Unchanged.SINCE_ALL_WERE_IN_SYNC);
    assertThat(arrived.isLostAt(0)).isTrue();
  }

  @Test
  void aRepairWithholdsNoOtherBlock() {
    SalvagedSectors arrived =
        SalvagedSectors.readRepair(withoutChecksum().writeRepairTo(Unpooled.buffer()));

    assertThat(arrived.unchangedAt(0)).isEqualTo(SalvagedRange.Unchanged.UNKNOWN);
  }

  private static SalvagedSectors good() {
    return new SalvagedSectors(
        0, new ReadableSectors(ByteBuffer.allocate(BLOCK), new BitSet(), new BitSet()));
  }

  private static SalvagedSectors withoutChecksum() {
    SalvagedSectors block = good();
    block.sectors().doubted().set(0, block.sectors().count());
    block.sectors().flaws().put(0, new ReadableSectors.Flaw(BlockChecksum.LOST, false));
    return block;
  }

  private static SalvagedSectors unreadable() {
    ReadableSectors block = ReadableSectors.lost(BLOCK);
    block.flaws().put(0, new ReadableSectors.Flaw(BlockChecksum.NONE, false, true));
    return new SalvagedSectors(0, block);
  }
}
