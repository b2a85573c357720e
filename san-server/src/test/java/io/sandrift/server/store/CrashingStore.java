package io.sandrift.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.cache.StoreCache;
import io.sandrift.server.store.checksum.ReadSource;
import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.file.VolatileFiles;
import io.sandrift.server.store.health.BackgroundThrottle;
import io.sandrift.server.store.health.DiskMeter;
import io.sandrift.server.store.history.GrainHistory;
import io.sandrift.server.store.history.HistoryPart;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.snapshot.LayerGarbageCollector;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;

/** A store with one lineage, which can be killed or lose power before any change of a file. */
final class CrashingStore implements AutoCloseable {

  static final VolumeId ID = new VolumeId(new UUID(1, 1));

  static final int LOG_BYTES = 1 << 20;

  final FakeResyncMarks marks = new FakeResyncMarks();
  final VolatileFiles files = new VolatileFiles();
  ExtentStore store;
  LineageStore volume;
  Path directory;
  volatile boolean failsNextWrite;
  volatile boolean isNextWriteFull;

  private final Path parent;
  private final int unitBytes;
  private final StoreCache cache;
  private CopiedStore run;
  private int copies;

  /** Guarded by the files, like the fields below. */
  private int changesLeft = -1;

  private Path remains;
  private Map<String, Long> synced;

  CrashingStore(Path parent, int unitBytes) throws Exception {
    this(parent, unitBytes, StoreCache.SHARED);
  }

  CrashingStore(Path parent, int unitBytes, StoreCache cache) throws Exception {
    this.cache = cache;
    this.parent = parent;
    this.unitBytes = unitBytes;
    this.directory = parent.resolve("0");
    open();
    // A start looks into the real directory for the files that it has to empty.
    for (int bytes : List.of(unitBytes, BlockMasks.GRAIN_BYTES)) {
      Files.write(directory.resolve("extents-" + bytes / 1024 + "k-0"), new byte[0]);
    }
  }

  void open() throws StoreException {
    run = new CopiedStore(directory);
    store = run.open(watched(FileLayer.class, files), options());
    store.log().start(marks);
    volume = store.replica(ID, unitBytes);
  }

  private StoreOptions options() {
    StoreOptions usual = StoreOptions.DEFAULT;
    return new StoreOptions(
        usual.capacityBytes(),
        usual.reserveBytes(),
        usual.ioThreads(),
        usual.flushTarget(),
        LOG_BYTES,
        usual.isIsolated(),
        cache);
  }

  /** Returns once the write log takes the volume's writes. */
  void openLog() {
    Awaitility.await()
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(1))
        .atMost(Duration.ofMinutes(1))
        .until(volume.log()::prepare);
  }

  void withoutCheckpoints(Runnable work) {
    synchronized (store.log()) {
      work.run();
    }
  }

  private <T> T watched(Class<T> type, T real) {
    Set<String> changes = Set.of("write", "punch", "sync");
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, arguments) -> {
              synchronized (files) {
                // The reclaimer keeps its own time, and a seed is to give the same run.
                if (changes.contains(method.getName())
                    && !Thread.currentThread().getName().equals("store-reclaim")
                    && changesLeft-- == 0) {
                  crashNow();
                }
              }
              if (failsNextWrite && method.getName().equals("write")) {
                failsNextWrite = false;
                throw new IOException("Input/output error");
              }
              if (isNextWriteFull && method.getName().equals("write")) {
                isNextWriteFull = false;
                throw new IOException("No space left on device");
              }
              try {
                Object result = method.invoke(real, arguments);
                return result instanceof FileLayer.ExtentFile file
                        && arguments[0].toString().matches(".*/(extents-.*|write-log)")
                    ? watched(FileLayer.ExtentFile.class, file)
                    : result;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            }));
  }

  /** The store runs on after that many changes, but {@link #restart} goes back to there. */
  void crashAfter(int changes) {
    synchronized (files) {
      changesLeft = changes;
    }
  }

  boolean hasCrashed() {
    synchronized (files) {
      return remains != null;
    }
  }

  private void crashNow() throws IOException {
    synchronized (files) {
      changesLeft = -1;
      if (remains == null) {
        remains = parent.resolve(String.valueOf(++copies));
        synced = run.copyTo(remains, files::freeze);
      }
    }
  }

  /** How a run ends. */
  enum End {
    KILL,
    POWER_CUT,
    /** The worst for layers: all records have reached the disk, and only some data. */
    POWER_CUT_THAT_SPARES_THE_INDEX
  }

  void restart(End end, Random random) throws Exception {
    restart(end, random, -1);
  }

  /**
   * @param changes after so many the new run crashes too, perhaps during its start
   */
  void restart(End end, Random random, int changes) throws Exception {
    crashNow();
    store.close();
    files.thaw(directory, remains);
    directory = remains;
    remains = null;
    if (end == End.POWER_CUT) {
      CopiedStore.cutPower(directory, synced, random);
    }
    if (end != End.KILL) {
      files.cutPower(random);
    }
    crashAfter(changes);
    open();
  }

  Disk disk(View view) {
    return new Disk(
        request -> {
          request.setView(view);
          volume.submit(request);
        });
  }

  /** Does a request at a byte of the volume, and expects success. */
  BlockRequest run(Operation operation, View view, int at, int length, byte[] data) {
    return run(operation, view, at, length, data, false);
  }

  /** Returns whether the write needs no flush. */
  boolean writeDurably(View view, int at, byte[] data) {
    return run(Operation.WRITE, view, at, data.length, data, true).isDurable();
  }

  private BlockRequest run(
      Operation operation, View view, int at, int length, byte[] data, boolean wantsDurability) {
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    BlockRequest request =
        new BlockRequest(
            operation,
            at / unitBytes,
            at % unitBytes,
            Unpooled.wrappedBuffer(data),
            0,
            length,
            (done, status) -> ended.complete(status));
    request.setView(view);
    request.setWantsDurability(wantsDurability);
    volume.submit(request);
    assertThat(await(ended)).as("%s", operation).isEqualTo(IoStatus.OK);
    return request;
  }

  void write(View view, int at, byte[] data) {
    run(Operation.WRITE, view, at, data.length, data);
  }

  byte[] read(View view, int length) {
    ByteBuffer all = ByteBuffer.allocate(length);
    while (all.hasRemaining()) {
      byte[] unit = new byte[Math.min(unitBytes, all.remaining())];
      run(Operation.READ, view, all.position(), unit.length, unit);
      all.put(unit);
    }
    return all.array();
  }

  void flush() {
    run(Operation.FLUSH, View.PLAIN, 0, 0, new byte[0]);
  }

  /** A collector that has the test do its flushes. The volume's own is then not to be used. */
  LayerGarbageCollector collector(Runnable flush) {
    return new LayerGarbageCollector(
        volume.records(),
        volume.io(),
        volume.rewriter(),
        () -> {
          flush.run();
          return IoStatus.OK;
        },
        new BackgroundThrottle(new DiskMeter()));
  }

  boolean collect(TestLineage lineage) {
    return volume.collect(lineage.views().values(), lineage.number(), () -> true);
  }

  /** In a buffer that needs no release. */
  GrainHistory history(long unit, int grain, GrainHistory.Cursor from) {
    return history(unit, new HistoryPart.Place(grain, from), grain + 1).grains().get(0);
  }

  HistoryPart history(long unit, HistoryPart.Place from, int end) {
    CompletableFuture<HistoryPart> read = new CompletableFuture<>();
    volume.readHistory(unit, from, end, ReadSource.DISK, read::complete);
    HistoryPart part = await(read);
    try {
      return part.onHeap();
    } finally {
      part.release();
    }
  }

  IoStatus restore(long unit, int grain, GrainHistory part) {
    return restore(unit, new HistoryPart(grain, List.of(part)));
  }

  IoStatus restore(long unit, HistoryPart part) {
    CompletableFuture<IoStatus> restored = new CompletableFuture<>();
    volume.restoreHistory(unit, part, false, restored::complete);
    return await(restored);
  }

  void copyFrom(CrashingStore source, long unit, int grain) {
    copyFrom(source, unit, grain, grain + 1);
  }

  void copyFrom(CrashingStore source, long unit, int first, int end) {
    for (HistoryPart.Place from = HistoryPart.Place.startOf(first); from != null; ) {
      HistoryPart part = source.history(unit, from, end);
      assertThat(restore(unit, part)).isEqualTo(IoStatus.OK);
      from = part.nextBefore(end);
    }
  }

  private static <T> T await(CompletableFuture<T> future) {
    return future.orTimeout(60, TimeUnit.SECONDS).join();
  }

  @Override
  public void close() {
    crashAfter(-1);
    store.close();
  }
}
