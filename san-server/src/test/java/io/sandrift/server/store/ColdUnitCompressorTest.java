package io.sandrift.server.store;

import static io.sandrift.server.store.CompressedStore.BLOCK;
import static io.sandrift.server.store.CompressedStore.GRAIN;
import static io.sandrift.server.store.CompressedStore.UNIT;
import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.server.store.checksum.ReadableSectors;
import io.sandrift.server.store.compression.SampleData;
import io.sandrift.server.store.index.Savings;
import io.sandrift.server.store.rewrite.ColdUnitCompressor;
import io.sandrift.server.store.rewrite.StoreCompression.Policy;
import io.sandrift.volume.lineage.View;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("S11")
class ColdUnitCompressorTest {
  private static final Duration SOON = Duration.ofSeconds(30);
  private static final int UNITS = 10;

  private final AtomicInteger questions = new AtomicInteger();

  @TempDir Path directory;

  private CompressedStore store;
  private volatile Policy policy = Policy.COMPRESS;

  @BeforeEach
  void writeUnits() throws Exception {
    store = CompressedStore.plain(directory, UNITS);
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void itCompressesColdUnitsAndDecompressesThemWhenSwitchedOff() {
    start(Duration.ofMillis(40));
    await().atMost(SOON).until(() -> store.savings().plainBytes() == UNITS * UNIT);

    policy = Policy.DECOMPRESS;

    await().atMost(SOON).until(() -> !store.savings().isAny());
    store.verify(View.PLAIN);
  }

  @Test
  void itSparesAUnitThatWasWrittenLately() {
    store.disk.store.compression().beginPeriod();
    start(Duration.ofSeconds(1));
    store.write(View.PLAIN, 0, filled(BLOCK, 9));

    await().atMost(SOON).pollInterval(Duration.ofMillis(5)).until(() -> store.isCompressed(1));

    assertThat(store.isCompressed(0)).isFalse();
  }

  @Test
  void itDecompressesNothingOnADiskThatIsFillingUp() {
    store.compress();
    store.awaitReclaimed();
    Savings before = store.savings();
    store.disk.files.setUsableBytes(StoreOptions.DEFAULT.reserveBytes() + UNIT / 2);
    policy = Policy.DECOMPRESS;

    start(Duration.ofMillis(40));

    await().atMost(SOON).until(() -> questions.get() > 10);
    assertThat(store.savings()).isEqualTo(before);
  }

  @Test
  void itDecompressesAUnitWithALostFrameOnceThatIsRepaired() throws Exception {
    store.compress();
    ReadableSectors good = store.salvage(0, GRAIN);
    store.corrupt(BLOCK + 12);
    policy = Policy.DECOMPRESS;
    ColdUnitCompressor compressor =
        store.disk.store.compression().newCompressor(Duration.ofDays(7), any -> policy);
    compressor.poll();
    compressor.poll();
    assertThat(store.savings().plainBytes()).isEqualTo(UNIT);

    store.repair(0, good);
    compressor.poll();

    assertThat(store.savings()).isEqualTo(Savings.NONE);
    store.verify(View.PLAIN);
  }

  @Test
  void itRewritesNothingAfterARestartThatFollowsAFailedSync() throws Exception {
    store.compress();
    Savings before = store.savings();
    store.disk.flush();
    store.disk.files.setSyncFails(true);
    store.disk.volume.rewriter().decompress(0);
    store.disk.store.close();
    store.disk.files.setSyncFails(false);
    store.disk.open();

    store
        .disk
        .store
        .compression()
        .newCompressor(Duration.ofDays(7), any -> Policy.DECOMPRESS)
        .poll();

    assertThat(store.savings()).isEqualTo(before);
  }

  @Test
  void itCompressesOnAFullDisk() {
    store.fillDisk();

    start(Duration.ofMillis(40));

    await().atMost(SOON).until(() -> store.savings().plainBytes() == UNITS * UNIT);
  }

  @Test
  void itLeavesAFileSystemWithoutHolesAlone() throws Exception {
    store.disk.files.setHoles(false);
    store.disk.restart(CrashingStore.End.KILL, new Random(1));

    store.compress();

    assertThat(store.savings()).isEqualTo(Savings.NONE);
  }

  @Test
  void theEstimateIsWhatCompressionThenSaves() {
    store.write(View.PLAIN, 0, SampleData.of(UNIT, 512, new Random(1)));
    store.disk.store.compression().beginPeriod();
    store.disk.store.compression().beginPeriod();
    store.write(View.PLAIN, 0, filled(BLOCK, 9));
    store.write(View.PLAIN, UNIT, Arrays.copyOfRange(store.expected, UNIT, UNIT + BLOCK));

    CompressionEstimate estimate = store.disk.store.estimateCompression(CrashingStore.ID).join();

    store.compress();
    assertThat(estimate.savedBytes()).isEqualTo(store.savings().savedBytes());
    assertThat(estimate.coldSavedBytes()).isEqualTo(estimate.savedBytes() / 9 * 8);
  }

  private void start(Duration coldAfter) {
    store
        .disk
        .store
        .compression()
        .start(
            coldAfter,
            lineage -> {
              questions.incrementAndGet();
              return policy;
            });
  }
}
