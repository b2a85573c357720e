package io.sandrift.server.store;

import static io.sandrift.server.store.CompressedStore.AFTER;
import static io.sandrift.server.store.CompressedStore.BLOCK;
import static io.sandrift.server.store.CompressedStore.GRAIN;
import static io.sandrift.server.store.CompressedStore.SNAPSHOT;
import static io.sandrift.server.store.CompressedStore.UNIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.Requests;
import io.sandrift.server.store.checksum.ReadSource;
import io.sandrift.server.store.checksum.ReadableSectors;
import io.sandrift.server.store.history.HistoryPart;
import io.sandrift.server.store.unit.OtherCopies;
import io.sandrift.server.store.unit.OtherCopies.Views;
import io.sandrift.volume.lineage.View;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes of a compressed stripe unit while the disk can't read its first frame. */
@Tag("S11")
class UnreadableFramesTest {
  private static final Views PLAIN_VOLUME = new Views(Map.of(0L, View.PLAIN), 0);
  private static final int LAST_GRAIN = UNIT / GRAIN - 1;

  private CompressedStore store;
  private CompressedStore other;
  private ReadableSectors firstBlock;

  @BeforeEach
  void failFirstFrame(@TempDir Path directory) throws Exception {
    store = CompressedStore.of(directory.resolve("one"), 1);
    other = CompressedStore.of(directory.resolve("other"), 1);
    firstBlock = store.salvage(0, BLOCK);
    store.disk.files.makeUnreadable(store.positionOf(0) / BLOCK + 1);
  }

  @AfterEach
  void close() {
    store.close();
    other.close();
  }

  @Test
  void aWriteElsewhereIsRefusedAndLosesNothing() {
    assertThat(tryToWrite(UNIT - BLOCK, BLOCK)).isEqualTo(IoStatus.MEDIUM_ERROR);

    recover();

    store.verify(View.PLAIN);
  }

  @Test
  void aWriteToAPartOfTheFrameIsRefusedAndLosesNothing() {
    assertThat(tryToWrite(BLOCK, GRAIN)).isEqualTo(IoStatus.MEDIUM_ERROR);

    recover();

    store.verify(View.PLAIN);
  }

  @Test
  void aWriteOfTheWholeFrameReplacesIt() {
    store.write(View.PLAIN, 0, filled(GRAIN));

    store.verify(View.PLAIN);
  }

  @Test
  void aMergeWaitsForTheFrame() {
    store.write(AFTER, UNIT - BLOCK, filled(BLOCK));
    store.disk.flush();
    assertThat(merge()).isFalse();

    recover();

    assertThat(merge()).isTrue();
    store.verify(View.PLAIN);
  }

  @Test
  void aMergeNeedsNoFrameThatAHostHasReplaced() {
    store.write(AFTER, 0, filled(GRAIN));
    store.disk.flush();

    assertThat(merge()).isTrue();

    store.verify(View.PLAIN);
  }

  @Test
  void aRepairOfTheOnlyCopyInSyncAbandonsNoOtherBlock() {
    assertThat(repair(null)).isEqualTo(IoStatus.MEDIUM_ERROR);

    recover();

    store.verify(View.PLAIN);
  }

  @Test
  void aRepairFetchesTheRestOfTheFrame() {
    assertThat(repair(otherCopy(PLAIN_VOLUME))).isEqualTo(IoStatus.OK);

    store.verify(View.PLAIN);
  }

  @Test
  void aRepairKeepsAFrameThatTheOtherCopyHasLostToo() throws IOException {
    other.corrupt(BLOCK);

    assertThat(repair(otherCopy(PLAIN_VOLUME))).isEqualTo(IoStatus.MEDIUM_ERROR);

    recover();
    store.verify(View.PLAIN);
  }

  @Test
  void aResyncOfAnotherGrainFetchesTheFrame() {
    other.write(View.PLAIN, UNIT - BLOCK, filled(BLOCK));

    assertThat(resync(LAST_GRAIN, PLAIN_VOLUME)).isEqualTo(IoStatus.OK);

    assertThat(store.disk.read(View.PLAIN, UNIT)).isEqualTo(other.expected);
  }

  @Test
  void aResyncKeepsAFrameThatItsSourceHasLostToo() throws IOException {
    other.corrupt(BLOCK);
    other.write(View.PLAIN, UNIT - BLOCK, filled(BLOCK));

    assertThat(resync(LAST_GRAIN, PLAIN_VOLUME)).isEqualTo(IoStatus.MEDIUM_ERROR);

    recover();
    store.verify(View.PLAIN);
  }

  @Test
  void aResyncLeavesAnOutdatedBlockOfTheFrameDamagedUntilItsTurn() {
    other.write(View.PLAIN, 0, filled(BLOCK));
    other.write(View.PLAIN, UNIT - BLOCK, filled(BLOCK));

    assertThat(resync(LAST_GRAIN, PLAIN_VOLUME)).isEqualTo(IoStatus.OK);
    assertThat(store.tryToRead(0, BLOCK)).isEqualTo(IoStatus.MEDIUM_ERROR);
    assertThat(resync(0, PLAIN_VOLUME)).isEqualTo(IoStatus.OK);

    assertThat(store.disk.read(View.PLAIN, UNIT)).isEqualTo(other.expected);
  }

  @Test
  void aResyncKeepsAFrameThatItsSourceHasLostOnlyInASnapshot() throws IOException {
    other.corrupt(BLOCK);
    other.write(View.PLAIN, UNIT - BLOCK, filled(BLOCK));
    other.write(AFTER, 0, filled(GRAIN));

    assertThat(resync(LAST_GRAIN, new Views(Map.of(0L, AFTER, 1L, SNAPSHOT), 1)))
        .isEqualTo(IoStatus.MEDIUM_ERROR);
  }

  @Test
  void aRepairNeedsNoBlockThatOnlyADeletedSnapshotHasShown() {
    store.write(AFTER, BLOCK, filled(BLOCK));
    other.write(AFTER, BLOCK, filled(BLOCK));

    assertThat(repair(otherCopy(new Views(Map.of(0L, AFTER), 1)))).isEqualTo(IoStatus.OK);

    store.verify(AFTER);
  }

  @Test
  void aRepairKeepsTheBlocksOfASnapshotThatItsServerDoesNotKnowYet() {
    store.write(AFTER, BLOCK, filled(BLOCK));
    other.write(AFTER, BLOCK, filled(BLOCK));

    assertThat(repair(otherCopy(PLAIN_VOLUME))).isEqualTo(IoStatus.MEDIUM_ERROR);
  }

  private OtherCopies otherCopy(Views views) {
    return new OtherCopies() {
      @Override
      public Views views() {
        return views;
      }

      @Override
      public ReadableSectors read(long view, long unit, int grain) {
        CompletableFuture<ReadableSectors> found = new CompletableFuture<>();
        other.disk.volume.salvage(
            () -> views.byNumber().get(view), unit, grain * GRAIN, GRAIN, found::complete);
        return found.join();
      }
    };
  }

  private IoStatus resync(int grain, Views views) {
    CompletableFuture<HistoryPart> part = new CompletableFuture<>();
    other.disk.volume.readHistory(
        0, HistoryPart.Place.startOf(grain), grain + 1, ReadSource.CACHE, part::complete);
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    store.disk.volume.restoreHistory(0, part.join(), false, otherCopy(views), ended::complete);
    IoStatus status = ended.join();
    part.join().release();
    return status;
  }

  private void recover() {
    store.disk.files.makeUnreadable(-1);
  }

  private boolean merge() {
    return store.disk.volume.collect(List.of(View.PLAIN), 1, () -> true);
  }

  private IoStatus repair(OtherCopies others) {
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    store.disk.volume.repair(() -> View.PLAIN, 0, 0, firstBlock, others, ended::complete);
    return ended.join();
  }

  private IoStatus tryToWrite(int at, int length) {
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    store.disk.volume.submit(
        Requests.write(0, at, Unpooled.wrappedBuffer(filled(length)), 0, length, ended::complete));
    return ended.join();
  }

  private static byte[] filled(int length) {
    byte[] bytes = new byte[length];
    Arrays.fill(bytes, (byte) 9);
    return bytes;
  }
}
