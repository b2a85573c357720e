package io.sandrift.server.store;

import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.buffer.Unpooled;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.Requests;
import io.sandrift.server.net.DiskLoop;
import io.sandrift.server.store.dispatch.CacheSampler;
import io.sandrift.server.store.dispatch.MissedReads;
import io.sandrift.server.store.file.AioQueue;
import io.sandrift.server.store.file.SystemFiles;
import io.sandrift.server.store.unit.UnitIo;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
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

  private final DiskLoop.Group loops =
      new DiskLoop.Group(
          1,
          new DefaultThreadFactory("test", true),
          Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
  private final AtomicInteger cachedReads = new AtomicInteger();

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
                  if (method.startsWith("read") && file.toString().contains("extents-")) {
                    cachedReads.incrementAndGet();
                  }
                }));
    assumeTrue(Set.of("ext4", "xfs").contains(Files.getFileStore(directory).type()));
    assumeTrue(
        loops.submit(() -> AioQueue.ofThisThread() != null).get(),
        "the system allows asynchronous I/O");
    volume = store.replica(VolumeId.random(), UNIT);
    disk(View.PLAIN).write(0, 0, filled(UNIT, 1));
    volume.records().mainExtent(0); // loads the map
    volume.flushAndWait();
  }

  @AfterEach
  void close() {
    stopLoops();
    store.close();
  }

  @Test
  void aReadGivesWhatTheDiskHas() {
    assertThat(read(View.PLAIN, 2 * BLOCK, () -> {})).isEqualTo(filled(2 * BLOCK, 1));
  }

  @Test
  void aReadSeesWritesThatWereNotFlushed() throws Exception {
    disk(View.PLAIN).write(0, 0, filled(BLOCK, 2));
    miss();

    assertThat(submit(0).get(1, TimeUnit.MINUTES)).isEqualTo(filled(BLOCK, 2));
  }

  @Test
  void eachViewReadsItsOwnLayer() throws Exception {
    disk(AFTER).write(0, 0, filled(BLOCK, 2));
    volume.records().resolve(0, SNAPSHOT, false);
    volume.flushAndWait();

    assertThat(read(SNAPSHOT, BLOCK, () -> {})).isEqualTo(filled(BLOCK, 1));
    assertThat(read(AFTER, BLOCK, () -> {})).isEqualTo(filled(BLOCK, 2));
    assertThat(read(AFTER, 2 * BLOCK, () -> {})).isEqualTo(LEFT_TO_THE_CACHE);
  }

  @Test
  void aDamagedBlockIsNotReturned() throws Exception {
    StoppedStore.flip(directory.resolve("extents-64k-0"), BLOCK + 7);
    try (FileChannel file = FileChannel.open(directory.resolve("extents-64k-0"))) {
      file.force(false);
    }

    assertThat(read(View.PLAIN, 2 * BLOCK, () -> {})).isEqualTo(LEFT_TO_THE_CACHE);
  }

  @Test
  void aSlotThatWasFreedMeanwhileIsNotReturned() {
    assertThat(read(View.PLAIN, BLOCK, () -> volume.erase(0))).isEqualTo(LEFT_TO_THE_CACHE);
  }

  @Test
  void aColdCacheIsPassedBy() throws Exception {
    miss();
    cachedReads.set(0);

    assertThat(submit(0).get(1, TimeUnit.MINUTES)).isEqualTo(filled(BLOCK, 1));
    assertThat(cachedReads).hasValue(0);
  }

  @Test
  void moreReadsThanTheQueueHoldsEachGetTheirOwnBlock() throws Exception {
    for (int unit = 0; unit < 200; unit++) {
      disk(View.PLAIN).write(unit, 0, filled(BLOCK, unit));
    }
    volume.flushAndWait();
    miss();

    List<CompletableFuture<byte[]>> reads =
        loops.submit(() -> IntStream.range(0, 200).mapToObj(this::begin).toList()).get();

    for (int unit = 0; unit < reads.size(); unit++) {
      assertThat(reads.get(unit).get(1, TimeUnit.MINUTES)).isEqualTo(filled(BLOCK, unit));
    }
  }

  @Test
  void aQuickDiskIsBusyOnlyWhenItsQueueIsFull() throws Exception {
    miss();
    List<CompletableFuture<byte[]>> reads = new ArrayList<>();

    // No read ends during one task of the loop.
    loops
        .submit(
            () -> {
              while (!store.isBusyReading() && reads.size() < 100) {
                reads.add(begin(reads.size()));
              }
            })
        .get();

    // Up to two of them are samples, which haven't missed the cache yet.
    assertThat(reads).hasSizeBetween(MissedReads.QUICK_DEPTH, MissedReads.QUICK_DEPTH + 2);
    assertThat(reads).allSatisfy(read -> assertThat(read).succeedsWithin(Duration.ofMinutes(1)));
  }

  @Test
  void aHungDirectReadIsNoticedAndHoldsNoLoop() throws Exception {
    miss();
    answers = new CompletableFuture<>();

    CompletableFuture<byte[]> read = submit(0);
    loops.schedule(() -> {}, 1, TimeUnit.MILLISECONDS).get(1, TimeUnit.MINUTES);
    store.health().watch().isMakingProgress(0, 1);
    boolean isWell = store.health().watch().isMakingProgress(TimeUnit.SECONDS.toNanos(2), 1);
    answers.complete(null);

    assertThat(isWell).isFalse();
    assertThat(read.get(1, TimeUnit.MINUTES)).isEqualTo(filled(BLOCK, 1));
  }

  @Test
  void withoutEpollTheStoresThreadsRead() throws Exception {
    DiskLoop.Group nio =
        new DiskLoop.Group(1, new DefaultThreadFactory("nio", true), NioIoHandler.newFactory());
    miss();

    try {
      assertThat(nio.submit(() -> begin(0)).get().get(1, TimeUnit.MINUTES))
          .isEqualTo(filled(BLOCK, 1));
    } finally {
      nio.shutdownGracefully(0, 1, TimeUnit.MINUTES).sync();
    }
  }

  @Test
  void readsReturnToACacheThatBeginsToPay() throws Exception {
    miss();
    assertThat(wantedOf(1600)).isBetween(1500L, 1594L);

    IntStream.range(0, CacheSampler.WINDOW)
        .forEach(i -> store.dispatch().directReads().tried(i % 5 == 0));

    assertThat(wantedOf(160)).isZero();
  }

  private long wantedOf(int reads) throws Exception {
    return loops
        .submit(
            () ->
                IntStream.range(0, reads)
                    .filter(i -> store.dispatch().directReads().wantsNext())
                    .count())
        .get();
  }

  private void stopLoops() {
    loops.shutdownGracefully(0, 1, TimeUnit.MINUTES).syncUninterruptibly();
  }

  private void miss() {
    IntStream.range(0, CacheSampler.WINDOW)
        .forEach(i -> store.dispatch().directReads().tried(false));
  }

  private CompletableFuture<byte[]> submit(int unit) throws Exception {
    return loops.submit(() -> begin(unit)).get();
  }

  private CompletableFuture<byte[]> begin(int unit) {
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
    CompletableFuture<byte[]> found = new CompletableFuture<>();
    Consumer<ByteBuffer> then =
        blocks -> {
          byte[] bytes = blocks == null ? LEFT_TO_THE_CACHE : new byte[length];
          if (blocks != null) {
            blocks.get(0, bytes);
          }
          found.complete(bytes);
        };
    loops.execute(
        () -> {
          AioQueue queue = AioQueue.ofThisThread();
          if (!io().readDirectly(queue, request, then)) {
            then.accept(null);
          }
          meanwhile.run();
          queue.submit();
        });
    return found.orTimeout(1, TimeUnit.MINUTES).join();
  }

  private UnitIo io() {
    return volume.io();
  }

  private Disk disk(View view) {
    return new Disk(
        request -> {
          request.setView(view);
          volume.submit(request);
        });
  }
}
