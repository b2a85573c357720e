package io.sandrift.server.store;

import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoCompletion;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.Requests;
import io.sandrift.server.store.checksum.BlockChecksum;
import io.sandrift.server.store.checksum.ReadSource;
import io.sandrift.server.store.file.VolatileFiles;
import io.sandrift.server.store.history.HistoryPart;
import io.sandrift.server.store.layer.Patch;
import io.sandrift.server.store.unit.DamagedRange;
import io.sandrift.server.store.unit.UnitRecords;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A copy goes past a sector that the disk can't read, and not past a disk that has failed. */
@Tag("S11")
class BadSectorTest {
  private static final int UNIT = 1 << 20;
  private static final int BLOCK = 4096;

  @TempDir Path directory;
  private final VolatileFiles files = new VolatileFiles();
  private ExtentStore store;
  private LineageStore source;
  private LineageStore copy;

  /** Whether the block at a position of the first extent file can't be read. */
  private volatile LongPredicate isBad = position -> false;

  private volatile boolean takesWrites = true;

  @BeforeEach
  void write() throws Exception {
    store =
        ExtentStore.open(
            directory, StoreOptions.DEFAULT, InterceptedFiles.of(files, this::failIfBad));
    source = store.replica(VolumeId.random(), UNIT);
    copy = store.replica(VolumeId.random(), UNIT);
    new Disk(source).write(0, 0, filled(4 * BLOCK, 1));
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void theCopyGetsABadSectorAsDamageAndAllElse() throws Exception {
    isBad = position -> position == BLOCK;

    assertThat(copyFirstGrain()).isTrue();
    assertThat(store.damage().ranges(copy.id(), 0, Map.of(0L, View.PLAIN)))
        .containsExactly(new DamagedRange(0, BLOCK, BLOCK, List.of(0L)));
    assertThat(new Disk(copy).read(0, 2 * BLOCK, 2 * BLOCK)).isEqualTo(filled(2 * BLOCK, 1));
  }

  @Test
  void aCopyInSyncKeepsWhatTheSourceCannotRead() throws Exception {
    copyFirstGrain();
    isBad = position -> position == BLOCK;

    assertThat(copyFirstGrain()).isTrue();
    assertThat(new Disk(copy).read(0, BLOCK, BLOCK)).isEqualTo(filled(BLOCK, 1));
  }

  @Test
  void aCopyInSyncKeepsAnUnreadableBlockIfTheSourceHasLostAnotherVersion() throws Exception {
    new Disk(copy).write(0, 0, filled(4 * BLOCK, 2));
    long ofCopy = copy.records().mainExtent(0) * UNIT + BLOCK;
    isBad = position -> position == BLOCK || position == ofCopy;

    assertThat(restore(readFirstGrain())).isEqualTo(IoStatus.MEDIUM_ERROR);

    isBad = position -> false;
    assertThat(new Disk(copy).read(0, BLOCK, BLOCK)).isEqualTo(filled(BLOCK, 2));
  }

  @Test
  void aCopyInSyncKeepsABlockThatTheSourceHasLostWithItsChecksum() throws Exception {
    copyFirstGrain();
    loseBlockAndChecksum();

    assertThat(copyFirstGrain()).isTrue();
    assertThat(new Disk(copy).read(0, BLOCK, BLOCK)).isEqualTo(filled(BLOCK, 1));
  }

  @ParameterizedTest(name = "checksum lost: {0}")
  @ValueSource(booleans = {true, false})
  void aCopyInSyncKeepsABlockThatTheSourceHasMergedAndLost(boolean isChecksumLost)
      throws Exception {
    new Disk(copy).write(0, 0, filled(4 * BLOCK, 2));
    ByteBuf data = Unpooled.wrappedBuffer(filled(4 * BLOCK, 1));
    assertThat(afterSnapshot(done -> Requests.write(0, 0, data, 0, 4 * BLOCK, done)))
        .isEqualTo(IoStatus.OK);
    isBad = position -> position == BLOCK;
    if (isChecksumLost) {
      loseBlockAndChecksum();
    }

    assertThat(restore(readFirstGrain())).isEqualTo(IoStatus.MEDIUM_ERROR);

    ByteBuf found = Unpooled.wrappedBuffer(new byte[BLOCK]);
    assertThat(afterSnapshot(done -> Requests.read(0, BLOCK, found, 0, BLOCK, done)))
        .isEqualTo(IoStatus.OK);
    assertThat(found.array()).isEqualTo(filled(BLOCK, 1));
  }

  @Test
  void theSourceServesTheSectorIfItCanBeReadAgain() throws Exception {
    isBad = position -> position == BLOCK;
    copyFirstGrain();
    isBad = position -> false;

    assertThat(new Disk(source).read(0, BLOCK, BLOCK)).isEqualTo(filled(BLOCK, 1));
  }

  @Test
  void nothingIsCopiedFromADiskThatReadsNothing() {
    isBad = position -> true;

    assertThat(copyFirstGrain()).isFalse();
  }

  @Test
  void nothingIsCopiedFromADiskOfWhichOnlyTheCacheAnswers() {
    isBad = position -> position == BLOCK;
    takesWrites = false;

    assertThat(copyFirstGrain()).isFalse();
    takesWrites = true;
  }

  private void loseBlockAndChecksum() throws IOException {
    UnitRecords records = source.records();
    records.slots().markUnverified(records.mainExtent(0), Patch.MAIN, BLOCK, BlockChecksum.LOST);
    isBad = position -> position == BLOCK;
  }

  private IoStatus afterSnapshot(Function<IoCompletion, BlockRequest> request) {
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    BlockRequest made = request.apply(ended::complete);
    made.setView(CompressedStore.AFTER);
    copy.submit(made);
    return ended.join();
  }

  private boolean copyFirstGrain() {
    HistoryPart part = readFirstGrain();
    if (part == null) {
      return false;
    }
    assertThat(restore(part)).isEqualTo(IoStatus.OK);
    return true;
  }

  private HistoryPart readFirstGrain() {
    CompletableFuture<HistoryPart> history = new CompletableFuture<>();
    source.readHistory(0, HistoryPart.Place.startOf(0), 1, ReadSource.DISK, history::complete);
    return history.join();
  }

  private IoStatus restore(HistoryPart part) {
    CompletableFuture<IoStatus> restored = new CompletableFuture<>();
    copy.restoreHistory(0, part, true, restored::complete);
    IoStatus status = restored.join();
    part.release();
    return status;
  }

  private void failIfBad(Path file, String method, Object[] arguments) throws IOException {
    boolean fails = method.equals("writeDurably") && !takesWrites;
    if (file.endsWith("extents-1024k-0") && method.startsWith("read")) {
      long from = (long) arguments[1];
      long to = from + ((ByteBuffer) arguments[0]).remaining();
      fails = LongStream.iterate(from, at -> at < to, at -> at + BLOCK).anyMatch(isBad);
    }
    if (fails) {
      throw new IOException("Input/output error");
    }
  }
}
