package io.sandrift.server.store.checksum;

import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.server.store.InterceptedFiles;
import io.sandrift.server.store.file.CrashingFiles;
import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.FileLayer.ExtentFile;
import io.sandrift.server.store.file.SystemFiles;
import io.sandrift.server.store.file.VolatileFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rot is never served, and nothing else is ever taken for rot. */
@Tag("S11")
class ChecksummedFileTest {
  private static final int BLOCK = 4096;
  private static final long REGION = StaleChecksumMap.REGION_BYTES;

  private final VolatileFiles files = new VolatileFiles();
  private final CrashingFiles mortal = new CrashingFiles(files);
  private FileLayer layer = mortal;
  private boolean hasRoom = true;
  private ChecksummedFile file;

  @TempDir Path directory;

  @BeforeEach
  void begin() throws IOException {
    open(false);
  }

  @AfterEach
  void end() throws IOException {
    file.close();
  }

  @ParameterizedTest(name = "mapped: {0}")
  @ValueSource(booleans = {true, false})
  void aFlippedBitFailsItsBlockAndNoOther(boolean isMapped) throws IOException {
    if (isMapped) {
      useRealFiles();
    }
    write(REGION - BLOCK, 3 * BLOCK, 1);
    open(false);

    flip(REGION + 4000);

    assertLost(REGION, 512);
    assertLost(REGION - BLOCK, 3 * BLOCK);
    assertReads(REGION - BLOCK, BLOCK, 1);
    assertReads(REGION + BLOCK, BLOCK, 1);
  }

  @Test
  void aCachedReadGivesUpAtAFlippedBit() throws IOException {
    write(0, 2 * BLOCK, 1);

    flip(BLOCK + 4000);

    assertThat(file.readCached(ByteBuffer.allocate(2 * BLOCK), 0)).isFalse();
    assertThat(file.readCached(ByteBuffer.allocate(512), BLOCK + 512)).isFalse();
    assertThat(file.readCached(ByteBuffer.allocate(512), 512)).isTrue();
  }

  @Test
  void aPageOfChecksumsIsFetchedOnlyIfNoUnsyncedWriteHasUsedIt() throws IOException {
    AtomicInteger fetches = new AtomicInteger();
    layer =
        InterceptedFiles.of(
            mortal,
            (path, method, arguments) -> fetches.addAndGet(method.equals("advise") ? 1 : 0));
    open(false);
    write(0, BLOCK, 1);
    fetches.set(0);

    file.prefetchChecksum(BLOCK);
    assertThat(fetches).hasValue(0);

    file.sync();
    file.prefetchChecksum(BLOCK);
    assertThat(fetches).hasValue(1);
  }

  @Test
  void zerosAreCheckedWhetherNeverWrittenOrPunched() throws IOException {
    write(BLOCK, 2 * BLOCK, 1);
    file.punch(BLOCK, BLOCK);

    flip(0);
    flip(BLOCK);

    assertLost(0, BLOCK);
    assertLost(BLOCK, BLOCK);
  }

  @Test
  void writtenSectorIsRepairedButNotTheRestOfItsBlock() throws IOException {
    rot();

    write(512, 512, 2);

    assertReads(512, 512, 2);
    assertLost(0, 512);
    assertLost(1024, 512);
  }

  @Test
  void eightWrittenSectorsRepairABlock() throws IOException {
    rot();

    for (int at = 0; at < BLOCK; at += 512) {
      write(at, 512, 2);
    }

    assertReads(0, BLOCK, 2);
    assertThat(file.damage().count()).isZero();
  }

  @ParameterizedTest(name = "by a hole: {0}")
  @ValueSource(booleans = {true, false})
  void zeroingRepairsABlock(boolean isPunched) throws IOException {
    rot();
    assertLost(0, BLOCK);

    if (isPunched) {
      file.punch(0, BLOCK);
    } else {
      file.overwrite(0, BLOCK);
    }

    assertReads(0, BLOCK, 0);
    assertThat(file.damage().count()).isZero();
  }

  @Test
  void aBlockThatTheDiskGivesRightAgainIsServed() throws IOException {
    rot();
    assertLost(0, BLOCK);

    flip(7);

    assertReads(0, BLOCK, 1);
  }

  @Test
  void aShortWriteLeavesGoodBlocksReadableAndRottenOnesNot() throws IOException {
    write(0, 3 * BLOCK, 1);
    flip(2 * BLOCK);
    mortal.endNextWriteAfter(BLOCK + 512);

    assertThatThrownBy(() -> write(0, 3 * BLOCK, 2)).hasMessageContaining("No space");
    file.acceptUnverified(BLOCK);

    assertReads(0, BLOCK + 512, 2);
    assertReads(BLOCK + 512, 512, 1);
    assertLost(2 * BLOCK, BLOCK);
  }

  @Test
  void noKillAndNoPowerCutMakesGoodDataAnError() throws IOException {
    Random random = new Random(1);
    for (int life = 0; life < 300; life++) {
      mortal.dieAfter(
          random.nextInt(40),
          () -> {
            while (true) {
              changeSomething(random);
            }
          });
      restart(random);

      for (int region = 0; region < 3; region++) {
        for (int block = 0; block < 6; block++) {
          file.acceptUnverified(region * REGION + block * BLOCK);
        }
        file.read(ByteBuffer.allocate(6 * BLOCK), region * REGION);
      }
    }
  }

  private void changeSomething(Random random) throws IOException {
    long position = random.nextInt(3) * REGION + random.nextInt(24) * 512;
    int length = (1 + random.nextInt(24)) * 512;
    switch (random.nextInt(8)) {
      case 0 -> file.punch(position, length);
      case 1 -> file.sync();
      case 2, 3 -> file.upkeep().clearIdleMarks(file::sync);
      case 4 -> file.scrub(position / REGION * REGION, ByteBuffer.allocate(6 * BLOCK));
      default -> write(position, length, random.nextInt());
    }
  }

  @Test
  void crashDuringARepairLeavesTheBlockLostOrRepaired() throws IOException {
    Random random = new Random(2);
    for (int life = 0; life < 100; life++) {
      rot();
      assertLost(0, BLOCK);
      file.upkeep().saveDamage();

      boolean hasEnded = mortal.dieAfter(life % 10, () -> write(0, BLOCK, 2));
      restart(random);

      if (hasEnded || file.salvage(ByteBuffer.allocate(BLOCK), 0) == null) {
        assertReads(0, BLOCK, 2);
      }
    }
  }

  @Test
  void aPowerCutKeepsTheSumsOfRegionsAtRest() throws IOException {
    rot();
    file.upkeep().clearIdleMarks(file::sync);
    write(REGION, BLOCK, 1);
    file.upkeep().clearIdleMarks(file::sync);

    files.cutPower(new Random(3));
    open(true);

    assertLost(0, BLOCK);
  }

  @Test
  void blockLostAtItsSourceStaysLostAfterAPowerCut() throws IOException {
    ByteBuffer ones = ByteBuffer.wrap(filled(BLOCK, 1));
    file.writeSalvaged(ones, 0, new long[] {BlockChecksum.of(BlockChecksum.crc(ones, 0), 0b10)});

    files.cutPower(new Random(4));
    open(true);

    assertThat(file.damage().count()).isOne();
    assertReads(0, 512, 1);
    assertLost(512, 512);
  }

  @Test
  void aSumWithAFlippedBitCountsAsLost() throws IOException {
    long stored = BlockChecksum.seal(BlockChecksum.of(0x1234_5678, 0), 5);

    for (int bit = 0; bit < Long.SIZE; bit++) {
      assertThat(BlockChecksum.unseal(stored ^ (1L << bit), 5)).isEqualTo(BlockChecksum.LOST);
    }
  }

  @ParameterizedTest(name = "{0} random bytes")
  @ValueSource(ints = {0, 13, 10_000})
  void blocksWithRuinedSumsAreUnverifiedEvenAfterAScrub(int length) throws IOException {
    ruinSums(length);
    assertUnverified(0);

    file.scrub(0, ByteBuffer.allocate(64 * BLOCK));

    assertThat(file.unverified().isAnyIn(63, 1)).isTrue();
    assertUnverified(9 * BLOCK);
  }

  @Test
  void anAcceptedBlockGetsANewSum() throws IOException {
    ruinSums(10_000);

    file.acceptUnverified(0);

    assertReads(0, BLOCK, 1);
    flip(0);
    assertLost(0, BLOCK);
  }

  @Test
  void aRuinedSumNeverMakesItsBlockDamaged() throws IOException {
    ruinSums(10_000);

    file.markDamaged(0);

    assertUnverified(0);
  }

  @Test
  void aWriteToAPartOfAWithheldBlockEndsWhatItsSumProves() throws IOException {
    write(0, BLOCK, 1);
    file.markUnverified(0, BlockChecksum.withheld(7));
    open(false);
    assertThat(file.checksum(0)).isEqualTo(BlockChecksum.withheld(7));

    write(512, 512, 2);

    assertThat(file.checksum(0)).isEqualTo(BlockChecksum.LOST);
  }

  @Test
  void aWithheldBlockStaysSoInAPowerCut() throws IOException {
    withholdDurably();

    files.cutPower(new Random(1));
    open(true);

    assertThat(file.checksum(0)).isEqualTo(BlockChecksum.withheld(7));
  }

  @ParameterizedTest(name = "accepted before a kill: {0}")
  @ValueSource(booleans = {true, false})
  void noPowerCutMakesABlockWithheldAgainOnceItIsWritten(boolean isAccepted) throws IOException {
    for (int seed = 0; seed < 20; seed++) {
      withholdDurably();
      if (isAccepted) {
        file.acceptUnverified(0);
        open(false);
      }
      write(0, BLOCK, 2);
      file.sync();

      files.cutPower(new Random(seed));
      open(true);

      assertThat(BlockChecksum.isWithheld(file.checksum(0))).isFalse();
    }
  }

  private void withholdDurably() throws IOException {
    write(0, BLOCK, 1);
    file.sync();
    file.markUnverified(0, BlockChecksum.withheld(7));
    file.upkeep().saveDamage();
  }

  private void ruinSums(int length) throws IOException {
    useRealFiles();
    write(0, 64 * BLOCK, 1);
    byte[] garbage = new byte[length];
    new Random(5).nextBytes(garbage);
    Files.write(path("sums"), garbage);
    Files.write(path("marks"), garbage);
    open(false);
  }

  private void assertUnverified(long position) {
    assertThatThrownBy(() -> file.read(ByteBuffer.allocate(BLOCK), position))
        .isInstanceOfSatisfying(
            ChecksumException.class, thrown -> assertThat(thrown.isUnverified()).isTrue());
  }

  @Test
  void onAFullDiskSumsAreKeptUpAndTakeNoMoreSpace() throws IOException {
    useRealFiles();
    write(0, BLOCK, 1);
    hasRoom = false;

    write(0, BLOCK, 2);
    write(REGION, BLOCK, 2);

    assertThat(path("sums")).hasSize(4096);
    assertReads(0, BLOCK, 2);
    flip(0);
    assertLost(0, BLOCK);
  }

  @Test
  void onAFullDiskABlockWithoutASumIsUnverified() throws IOException {
    loseSumOnAFullDisk();

    assertUnverified(0);
  }

  @Test
  void onAFullDiskAVerifiedBlockIsServedAndChecked() throws IOException {
    loseSumOnAFullDisk();

    file.replaceUnverified(0, ByteBuffer.wrap(filled(BLOCK, 2)));

    assertReads(0, BLOCK, 2);
    assertThat(path("sums")).isEmptyFile();
    flip(0);
    assertLost(0, BLOCK);
  }

  @Test
  void onAFullDiskARestartForgetsNoDamage() throws IOException {
    loseSumOnAFullDisk();
    file.acceptUnverified(0);
    flip(0);
    assertLost(0, BLOCK);

    open(false);
    file.acceptUnverified(0);

    assertLost(0, BLOCK);
  }

  @Test
  void aScrubStoresTheSumsOnceTheDiskHasSpace() throws IOException {
    loseSumOnAFullDisk();
    file.acceptUnverified(0);
    hasRoom = true;

    file.scrub(0, ByteBuffer.allocate(BLOCK));

    open(false);
    assertReads(0, BLOCK, 1);
  }

  @Test
  void aFullDiskKeepsOnlyTheSumsThatWereUsedLast() throws IOException {
    loseSumOnAFullDisk();
    file.acceptUnverified(0);

    for (long span = 1; span <= UnstoredPages.MAX_PAGES; span++) {
      file.write(ByteBuffer.wrap(filled(BLOCK, 1)), span * ChecksummedFile.SPAN_BYTES, true);
    }

    assertUnverified(0);
  }

  private void loseSumOnAFullDisk() throws IOException {
    useRealFiles();
    hasRoom = false;
    write(0, BLOCK, 1);
    open(false);
  }

  @Test
  void sumsTakeSpaceOnlyWhereDataDo() throws IOException {
    useRealFiles();
    write(0, BLOCK, 1);
    write(512 * REGION, BLOCK, 1);

    file.punch(0, BLOCK);

    try (ExtentFile sums = layer.open(path("sums"))) {
      assertThat(sums.isHole(0, 512 * REGION / BLOCK * Long.BYTES)).isTrue();
    }
  }

  @Test
  void truncatedRangeReadsAsZeros() throws IOException {
    write(0, 2 * BLOCK, 1);

    file.truncate(BLOCK);

    assertReads(BLOCK, BLOCK, 0);
  }

  @Test
  void aBurstOfWritesAllOverAFileWaitsForFewMarks() throws IOException {
    int waits = 0;
    for (long at = 0; at < FileLayer.FILE_BYTES; at += REGION) {
      waits += file.isPrepared(at, BLOCK) ? 0 : 1;
      file.prepare(at);
    }

    assertThat(waits).isBetween(64, 200);
  }

  @Test
  void aChecksumOfTheFormerKindStillFindsDamage() throws IOException {
    writeWithOldSum();
    assertReads(0, BLOCK, 1);

    flip(7);

    assertThatThrownBy(() -> assertReads(0, BLOCK, 1)).isInstanceOf(ChecksumException.class);
  }

  @Test
  void aScrubReplacesAChecksumOfTheFormerKind() throws IOException {
    writeWithOldSum();
    assertThat(BlockChecksum.digestFrom(file.checksum(0))).isEmpty();

    file.scrub(0, ByteBuffer.allocate(BLOCK));

    assertThat(BlockChecksum.digestFrom(file.checksum(0)))
        .hasValue(BlockChecksum.digestOf(ByteBuffer.wrap(filled(BLOCK, 1))));
  }

  @Test
  void aWriteThatLandsOnAPageOfChecksumsIsReported() throws IOException {
    write(0, BLOCK, 1);
    overwriteSums(ByteBuffer.wrap(filled(BLOCK, 5)));

    file.scrub(0, ByteBuffer.allocate(BLOCK));

    assertThat(file.foundBlocks()).isOne();
  }

  private void writeWithOldSum() throws IOException {
    write(0, BLOCK, 1);
    long sum = BlockChecksum.oldOf(BlockChecksum.crc(ByteBuffer.wrap(filled(BLOCK, 1)), 0));
    overwriteSums(ByteBuffer.allocate(Long.BYTES).putLong(0, BlockChecksum.seal(sum, 0)));
  }

  private void overwriteSums(ByteBuffer bytes) throws IOException {
    try (ExtentFile raw = layer.open(path("sums"))) {
      raw.write(bytes, 0);
    }
    open(false);
  }

  private void restart(Random random) throws IOException {
    boolean isPowerCut = random.nextBoolean();
    if (isPowerCut) {
      files.cutPower(random);
    }
    open(isPowerCut);
  }

  private void useRealFiles() throws IOException {
    layer = new SystemFiles();
    open(false);
  }

  private void open(boolean hasLostPower) throws IOException {
    if (file != null) {
      file.close();
    }
    file =
        new ChecksummedFileOpener(layer, hasLostPower, () -> true, () -> hasRoom)
            .open(path("extents"), spans -> {});
  }

  private Path path(String kind) {
    return directory.resolve(kind + "-1024k-0");
  }

  /** The first block holds ones, but for a bit. */
  private void rot() throws IOException {
    write(0, BLOCK, 1);
    flip(7);
  }

  private void flip(long position) throws IOException {
    try (ExtentFile raw = layer.open(path("extents"))) {
      ByteBuffer one = ByteBuffer.allocate(1);
      raw.read(one, position);
      raw.writeDurably(one.put(0, (byte) (one.get(0) ^ 4)).rewind(), position);
    }
  }

  private void write(long position, int length, int value) throws IOException {
    file.write(ByteBuffer.wrap(filled(length, value)), position);
  }

  private void assertReads(long position, int length, int value) throws IOException {
    ByteBuffer found = ByteBuffer.allocate(length);
    file.read(found, position);
    assertThat(found.array()).isEqualTo(filled(length, value));
  }

  private void assertLost(long position, int length) {
    assertThatThrownBy(() -> file.read(ByteBuffer.allocate(length), position))
        .isInstanceOf(ChecksumException.class);
  }
}
