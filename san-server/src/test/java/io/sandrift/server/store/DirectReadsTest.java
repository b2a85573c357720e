package io.sandrift.server.store;

import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.buffer.Unpooled;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.Requests;
import io.sandrift.server.store.file.AioQueue;
import io.sandrift.server.store.file.SystemFiles;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads past the page cache, of real files. */
@Tag("S11")
class DirectReadsTest {
  private static final int UNIT = 64 << 10;
  private static final int BLOCK = 4096;
  private static final View SNAPSHOT = new View(0, 1, 1, null);
  private static final View AFTER = new View(0, 1, View.NOW, null);
  private static final byte[] LEFT_TO_THE_CACHE = {};

  @TempDir Path directory;
  private volatile CompletableFuture<Void> answers = CompletableFuture.completedFuture(null);
  private ExtentStore store;
  private LineageStore volume;

  @BeforeEach
  void writeOnes() throws Exception {
    store =
        ExtentStore.open(
            directory,
            StoreOptions.DEFAULT.isolated(),
            InterceptedFiles.of(
                new SystemFiles(false),
                (file, method, arguments) -> {
                  if (method.equals("directDescriptor")) {
                    answers.join();
                  }
                }));
    assumeTrue(Set.of("ext4", "xfs").contains(Files.getFileStore(directory).type()));
    AioQueue queue = AioQueue.borrow();
    assumeTrue(queue != null, "the system allows asynchronous I/O");
    queue.giveBack();
    volume = store.replica(VolumeId.random(), UNIT);
    disk(View.PLAIN).write(0, 0, filled(UNIT, 1));
    volume.records().mainExtent(0); // loads the map
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void aReadSeesWritesThatWereNotFlushed() {
    assertThat(read(View.PLAIN, 2 * BLOCK, () -> {})).isEqualTo(filled(2 * BLOCK, 1));
  }

  @Test
  void eachViewReadsItsOwnLayer() throws Exception {
    disk(AFTER).write(0, 0, filled(BLOCK, 2));
    volume.records().resolve(0, SNAPSHOT, false);

    assertThat(read(SNAPSHOT, BLOCK, () -> {})).isEqualTo(filled(BLOCK, 1));
    assertThat(read(AFTER, BLOCK, () -> {})).isEqualTo(filled(BLOCK, 2));
    assertThat(read(AFTER, 2 * BLOCK, () -> {})).isEqualTo(LEFT_TO_THE_CACHE);
  }

  @Test
  void aDamagedBlockIsNotReturned() throws Exception {
    StoppedStore.flip(directory.resolve("extents-64k-0"), BLOCK + 7);

    assertThat(read(View.PLAIN, 2 * BLOCK, () -> {})).isEqualTo(LEFT_TO_THE_CACHE);
  }

  @Test
  void aSlotThatWasFreedMeanwhileIsNotReturned() {
    assertThat(read(View.PLAIN, BLOCK, () -> volume.erase(0))).isEqualTo(LEFT_TO_THE_CACHE);
  }

  @Test
  void moreReadsThanTheQueueHoldsEachGetTheirOwnBlock() throws Exception {
    List<CompletableFuture<Byte>> reads = new ArrayList<>();
    for (int unit = 0; unit < 100; unit++) {
      disk(View.PLAIN).write(unit, 0, filled(BLOCK, unit));
      BlockRequest request = Requests.read(unit, 0, Unpooled.EMPTY_BUFFER, 0, BLOCK, status -> {});
      CompletableFuture<Byte> read = new CompletableFuture<>();
      reads.add(read);
      store
          .directReads()
          .add(queue -> io().readDirectly(queue, request, blocks -> read.complete(blocks.get(0))));
    }

    store.directReads().handOver();

    for (byte unit = 0; unit < reads.size(); unit++) {
      assertThat(reads.get(unit).get(1, TimeUnit.MINUTES)).isEqualTo(unit);
    }
  }

  @Test
  void aHungDirectReadIsNoticedAndHoldsNoLoop() throws Exception {
    miss();

    answers = new CompletableFuture<>();
    CompletableFuture<byte[]> read = submit(0);

    store.health().watch().isWell(0);
    boolean isWell = store.health().watch().isWell(TimeUnit.SECONDS.toNanos(2));
    answers.complete(null);

    assertThat(isWell).isFalse();
    assertThat(read.get(1, TimeUnit.MINUTES)).isEqualTo(filled(BLOCK, 1));
  }

  @Test
  void readsReturnToACacheThatBeginsToPay() {
    miss();
    assertThat(IntStream.range(0, 160).filter(i -> store.directReads().wantsNext())).hasSize(150);

    IntStream.range(0, DirectReads.WINDOW).forEach(i -> store.directReads().tried(i % 5 == 0));

    assertThat(store.directReads().wantsNext()).isFalse();
  }

  private void miss() {
    store.directReads().noteDepth(DirectReads.DEPTH);
    IntStream.range(0, DirectReads.WINDOW).forEach(i -> store.directReads().tried(false));
  }

  private CompletableFuture<byte[]> submit(int unit) {
    byte[] bytes = new byte[BLOCK];
    CompletableFuture<byte[]> read = new CompletableFuture<>();
    volume.submit(
        Requests.read(
            unit, 0, Unpooled.wrappedBuffer(bytes), 0, BLOCK, status -> read.complete(bytes)));
    return read;
  }

  private byte[] read(View view, int length, Runnable meanwhile) {
    BlockRequest request = Requests.read(0, 0, Unpooled.EMPTY_BUFFER, 0, length, status -> {});
    request.setView(view);
    byte[][] found = {LEFT_TO_THE_CACHE};
    AioQueue queue = AioQueue.borrow();

    io().readDirectly(
            queue,
            request,
            blocks -> {
              if (blocks != null) {
                found[0] = new byte[length];
                blocks.get(0, found[0]);
              }
            });
    meanwhile.run();
    while (!queue.isEmpty()) {
      queue.advance();
    }
    queue.giveBack();
    return found[0];
  }

  private UnitIo io() {
    return new UnitIo(volume.id(), volume.records(), store.layers(), store.failures());
  }

  private Disk disk(View view) {
    return new Disk(
        request -> {
          request.setView(view);
          volume.submit(request);
        });
  }
}
