package io.sandrift.server.store;

import static io.sandrift.server.store.CompressedStore.BLOCK;
import static io.sandrift.server.store.CompressedStore.GRAIN;
import static io.sandrift.server.store.CompressedStore.UNIT;
import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.CrashingStore.End;
import io.sandrift.server.store.checksum.ReadableSectors;
import io.sandrift.server.store.checksum.Recency;
import io.sandrift.server.store.file.VolatileFiles;
import io.sandrift.server.store.layer.Patch;
import io.sandrift.server.store.rewrite.StoreCompression;
import io.sandrift.server.store.unit.DamagedRange;
import io.sandrift.volume.lineage.View;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Crashes and writes during the rewrite of a stripe unit, and damage to a compressed one. */
@Tag("S11")
class CompressionFaultsTest {
  private static final int SECTORS_PER_GRAIN = GRAIN / ReadableSectors.BYTES;

  @TempDir Path directory;

  @ParameterizedTest
  @EnumSource(End.class)
  void aCrashAtAnyStepOfARewriteLosesNothing(End end) throws Exception {
    Random random = new Random(1);
    try (CompressedStore store = CompressedStore.plain(directory, 1)) {
      boolean hasCrashed = true;
      for (int changes = 0; hasCrashed; changes++) {
        store.disk.crashAfter(changes);
        store.compress();
        store.disk.volume.rewriter().decompress(0);
        store.compress();
        hasCrashed = store.disk.hasCrashed();
        store.disk.restart(end, random);

        store.verify(View.PLAIN);
        assertThat(store.disk.store.damage().blocks()).isZero();
        store.disk.volume.rewriter().decompress(0);
        store.disk.flush();
      }
    }
  }

  /** Only a durable checksum proves that a block of a snapshot is good. */
  @Test
  void aRewrittenUnitMatchesItsChecksumsAfterAPowerCut() throws Exception {
    try (CompressedStore store = CompressedStore.of(directory, 1)) {
      for (int seed = 0; seed < 4; seed++) {
        store.disk.volume.rewriter().decompress(0);
        store.disk.restart(End.POWER_CUT_THAT_SPARES_THE_INDEX, new Random(seed));

        assertThat(store.salvage(0, UNIT).flawed().isEmpty()).isTrue();
        store.compress();
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"WRITE", "ZERO"})
  void aChangeWhileAUnitIsBeingCompressedIsKept(Operation operation) throws Exception {
    try (CompressedStore store = CompressedStore.plain(directory, 1)) {
      duringNextSync(
          store, () -> store.disk.run(operation, View.PLAIN, GRAIN, GRAIN, new byte[GRAIN]));

      store.compress();

      Arrays.fill(store.expected, GRAIN, 2 * GRAIN, (byte) 0);
      store.verify(View.PLAIN);
    }
  }

  @Test
  void aLoggedWriteIsReplayedIntoAUnitThatWasCompressedSince() throws Exception {
    try (CompressedStore store = CompressedStore.plain(directory, 1)) {
      store.disk.openLog();
      store.disk.withoutCheckpoints(
          () -> {
            assertThat(store.disk.writeDurably(View.PLAIN, 0, filled(BLOCK, 9))).isTrue();
            store.compress();
            store.disk.crashAfter(0);
            store.disk.write(View.PLAIN, UNIT, filled(BLOCK, 1));
          });
      store.disk.restart(End.POWER_CUT_THAT_SPARES_THE_INDEX, new Random(1));

      Arrays.fill(store.expected, 0, BLOCK, (byte) 9);
      store.verify(View.PLAIN);
    }
  }

  @Test
  void aUnitWithADamagedBlockIsNotCompressed() throws Exception {
    try (CompressedStore store = CompressedStore.plain(directory, 1)) {
      store.corrupt(BLOCK);

      store.compress();

      assertThat(store.isCompressed(0)).isFalse();
    }
  }

  @Test
  void eachCorruptBlockCostsOneGrainUntilAnotherCopyRepairsIt() throws Exception {
    try (CompressedStore store = CompressedStore.of(directory.resolve("one"), 1);
        CompressedStore other = CompressedStore.of(directory.resolve("other"), 1)) {
      for (int at = BLOCK; at < store.savings().storedBytes(); at += BLOCK) {
        store.corrupt(at + 12);
        assertThat(store.tryToRead(0, UNIT)).isEqualTo(IoStatus.MEDIUM_ERROR);
        List<DamagedRange> ranges =
            store.disk.store.damage().ranges(CrashingStore.ID, 0, Map.of(0L, View.PLAIN));
        assertThat(ranges).extracting(DamagedRange::length).containsExactly(GRAIN);

        store.repair(ranges.get(0).offset(), other.salvage(ranges.get(0).offset(), GRAIN));

        store.verify(View.PLAIN);
        assertThat(store.isCompressed(0)).isTrue();
      }
    }
  }

  @Test
  void anIntactFrameOfAnotherUnitIsNotServed() throws Exception {
    try (CompressedStore store = CompressedStore.of(directory, 2)) {
      ByteBuffer frames = ByteBuffer.allocate(GRAIN);
      store.extents().read(frames, store.positionOf(1) + BLOCK);

      store.extents().writeDurably(frames.flip(), store.positionOf(0) + BLOCK);

      assertThat(store.tryToRead(0, BLOCK)).isEqualTo(IoStatus.MEDIUM_ERROR);
    }
  }

  @Test
  void aGrainWithABadSectorCanBeTrimmed() throws Exception {
    try (CompressedStore store = CompressedStore.of(directory, 1)) {
      store.disk.files.makeUnreadable(store.positionOf(0) / BLOCK + 1);

      store.zero(View.PLAIN, 0, GRAIN);

      store.verify(View.PLAIN);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRewriteThatTheDriveGarblesLosesNothingEvenOnAFullDisk(boolean isCompressed)
      throws Exception {
    try (CompressedStore store =
        isCompressed ? CompressedStore.of(directory, 2) : CompressedStore.plain(directory, 2)) {
      store.fillDisk();
      long next = store.disk.volume.slots().next();
      duringNextSync(
          store, () -> store.extents().write(ByteBuffer.allocate(BLOCK), next * UNIT + BLOCK));

      store.disk.volume.rewriter().renew(0);
      store.compress();

      store.verify(View.PLAIN);
    }
  }

  @Test
  void aTrimBesideTheEndOfAnotherLeavesTheUnitCompressed() throws Exception {
    try (CompressedStore store = CompressedStore.of(directory, 1)) {
      store
          .disk
          .volume
          .rewriter()
          .recompressingAfter(
              0,
              () -> {
                store
                    .disk
                    .volume
                    .records()
                    .slots()
                    .compressed()
                    .beginChange(store.disk.volume.records().mainExtent(0));
                duringNextSync(store, () -> store.zero(View.PLAIN, GRAIN, GRAIN));
                return IoStatus.OK;
              });

      assertThat(store.isCompressed(0)).isTrue();
      assertThat(store.savings().plainBytes()).isEqualTo(UNIT - GRAIN);
      store.verify(View.PLAIN);
    }
  }

  private static void duringNextSync(CompressedStore store, VolatileFiles.SyncHook work) {
    AtomicBoolean isFirst = new AtomicBoolean(true);
    store.disk.files.setSyncHook(
        () -> {
          if (Thread.currentThread().getName().startsWith("store-sync")
              && isFirst.getAndSet(false)) {
            work.run();
          }
        });
  }

  @Test
  void aStaleCopyGivesOnlyTheLostBlocksThatHaveNotChanged() throws Exception {
    try (CompressedStore store = CompressedStore.of(directory.resolve("one"), 1);
        CompressedStore stale = CompressedStore.plain(directory.resolve("stale"), 1)) {
      stale.write(View.PLAIN, BLOCK, filled(BLOCK, 9));
      store.corrupt(BLOCK + 12);

      ReadableSectors found =
          store
              .salvage(0, GRAIN)
              .withOutdated(stale.salvage(0, GRAIN), any -> Recency.ACKNOWLEDGED);

      assertThat(found.lost().stream()).containsExactly(8, 9, 10, 11, 12, 13, 14, 15);
    }
  }

  @Test
  void withoutAnotherCopyALostGrainStaysLostAfterAWriteToItsUnit() throws Exception {
    try (CompressedStore store = CompressedStore.of(directory, 1)) {
      store.corrupt(BLOCK + 12);

      store.write(View.PLAIN, 0, filled(BLOCK, 9));

      BitSet lost = store.salvage(0, UNIT).lost();
      assertThat(lost.nextSetBit(0)).isEqualTo(8);
      assertThat(lost.cardinality()).isEqualTo(SECTORS_PER_GRAIN - 8);
    }
  }

  @Test
  void backgroundWorkKeepsALostFrameWhichMayComeBack() throws Exception {
    try (CompressedStore store = CompressedStore.of(directory, 1)) {
      store.corrupt(BLOCK + 12);
      assertThat(store.disk.volume.rewriter().decompress(0)).isEqualTo(IoStatus.MEDIUM_ERROR);

      store.corrupt(BLOCK + 12);

      store.verify(View.PLAIN);
    }
  }

  @Test
  void aMismatchAfterAPowerCutIsDamageAndNeverAccepted() throws Exception {
    try (CompressedStore store = CompressedStore.of(directory, 1)) {
      store.disk.restart(End.POWER_CUT, new Random(1));
      store.corrupt(BLOCK + 12);

      store.disk.store.damage().acceptUnverified(CrashingStore.ID, 0);

      assertThat(store.disk.store.damage().blocks()).isOne();
      assertThat(store.tryToRead(0, BLOCK)).isEqualTo(IoStatus.MEDIUM_ERROR);
    }
  }

  @Test
  void aCorruptHeaderCostsNoDataAndIsRewritten() throws Exception {
    try (CompressedStore store = CompressedStore.of(directory, 1)) {
      store.corrupt(12);
      store
          .disk
          .volume
          .records()
          .slots()
          .storedChecksums(store.disk.volume.records().mainExtent(0), Patch.MAIN, 0);
      assertThat(store.disk.store.damage().blocks()).isOne();

      store
          .disk
          .store
          .compression()
          .start(Duration.ofMillis(40), any -> StoreCompression.Policy.LEAVE);

      await()
          .atMost(Duration.ofSeconds(30))
          .until(() -> store.disk.store.damage().blocks() == 0 && store.isCompressed(0));
      store.verify(View.PLAIN);
    }
  }
}
