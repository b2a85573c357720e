package io.sandrift.server.store;

import static io.sandrift.server.store.CompressedStore.AFTER;
import static io.sandrift.server.store.CompressedStore.BLOCK;
import static io.sandrift.server.store.CompressedStore.GRAIN;
import static io.sandrift.server.store.CompressedStore.UNIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.Requests;
import io.sandrift.server.store.checksum.ReadableSectors;
import io.sandrift.volume.lineage.View;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes of a compressed stripe unit while the disk can't read its first frame. */
@Tag("S11")
class UnreadableFramesTest {
  private CompressedStore store;
  private ReadableSectors firstBlock;

  @BeforeEach
  void failFirstFrame(@TempDir Path directory) throws Exception {
    store = CompressedStore.of(directory, 1);
    firstBlock = store.salvage(0, BLOCK);
    store.disk.files.makeUnreadable(store.positionOf(0) / BLOCK + 1);
  }

  @AfterEach
  void close() {
    store.close();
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
    assertThat(repair(false)).isEqualTo(IoStatus.MEDIUM_ERROR);

    recover();

    store.verify(View.PLAIN);
  }

  @Test
  void aRepairBesideAnotherCopyInSyncLetsTheHostRead() {
    assertThat(repair(true)).isEqualTo(IoStatus.OK);

    assertThat(store.tryToRead(0, BLOCK)).isEqualTo(IoStatus.OK);
  }

  private void recover() {
    store.disk.files.makeUnreadable(-1);
  }

  private boolean merge() {
    return store.disk.volume.collect(List.of(View.PLAIN), 1, () -> true);
  }

  private IoStatus repair(boolean isAnotherInSync) {
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    store.disk.volume.repair(() -> View.PLAIN, 0, 0, firstBlock, isAnotherInSync, ended::complete);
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
