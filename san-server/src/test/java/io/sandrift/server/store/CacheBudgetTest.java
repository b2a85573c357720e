package io.sandrift.server.store;

import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.Requests;
import io.sandrift.server.store.cache.StoreCache;
import io.sandrift.server.store.file.VolatileFiles;
import io.sandrift.server.store.index.UnitMap;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.Layer;
import io.sandrift.server.store.layer.LayerKey;
import io.sandrift.server.store.layer.Patch;
import io.sandrift.server.store.unit.UnitIo;
import io.sandrift.volume.lineage.View;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a store keeps in the server's cache, and what it does when that is taken away. */
@Tag("S11")
class CacheBudgetTest {
  private static final int UNIT = 2 * BlockMasks.GRAIN_BYTES;
  private static final int BLOCK = BlockMasks.BYTES;
  private static final int LIMIT = 256 << 10;
  private static final int UNITS = 3000;
  private static final int DISKS = 12;

  private final StoreCache cache = new StoreCache(LIMIT);
  private final TestLineage lineage = new TestLineage();
  private volatile Runnable beforeWrite = () -> {};

  @TempDir Path directory;
  private ExtentStore store;
  private LineageStore volume;

  @BeforeEach
  void open() throws Exception {
    store =
        ExtentStore.open(
            directory,
            options(cache),
            InterceptedFiles.of(
                new VolatileFiles(),
                (file, method, arguments) -> {
                  if (method.equals("write") && file.toString().contains("extents-")) {
                    beforeWrite.run();
                  }
                }));
    volume = store.replica(CrashingStore.ID, UNIT);
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void scansKeepNothing() throws Exception {
    enterLayeredUnits();

    assertThat(volume.usage(lineage.views(), unit -> true).get(0L).readBytes())
        .isEqualTo((long) UNITS * BLOCK);
    volume.changes(
        lineage.view(1), lineage.view(0), 0, Long.MAX_VALUE, unit -> true, (a, b, c) -> {});
    volume.isFreeOf(Set.of(7L), false);
    assertThat(visitsOfCollector()).isEqualTo(UNITS);

    assertThat(cache.bytes()).isZero();
  }

  @Test
  void theCollectorVisitsOnlyWhatHasChanged() throws Exception {
    enterLayeredUnits();
    visitsOfCollector();
    evictAll();
    assertThat(visitsOfCollector()).isZero();

    volume.records().layered().collectAgain(DISKS);

    assertThat(visitsOfCollector()).isOne();
  }

  @Test
  void aFullCacheMakesTheCollectorVisitTheNeighboursTooAndMissNothing() throws Exception {
    enterLayeredUnits();
    visitsOfCollector();
    volume.records().layered().collectAgain(DISKS);

    evictAll();

    assertThat(visitsOfCollector()).isBetween(2, UNITS / 10);
  }

  @Test
  void anEventLoopLeavesEvictedUnitsToOtherThreads() throws Exception {
    writeBeforeAndAfterASnapshot();
    BlockRequest write = write(0);

    evictAll();

    assertThat(io().readAtOnce(store.dispatch().dispatcher(), write, ByteBuffer.allocate(BLOCK)))
        .isNull();
    assertThat(io().writeAtOnce(store.dispatch().dispatcher(), write, UnitIo.data(write), null))
        .isNull();
    assertThat(disk(lineage.view(0)).read(0, 0, BLOCK)).isEqualTo(filled(BLOCK, 2));
    assertThat(disk(lineage.view(1)).read(0, 0, BLOCK)).isEqualTo(filled(BLOCK, 1));
  }

  @Test
  void anEventLoopEndsItsWriteWithoutTheMapsThatAreEvictedMeanwhile() throws Exception {
    writeBeforeAndAfterASnapshot();
    BlockRequest write = write(BLOCK);
    beforeWrite = this::evictAll;

    IoStatus status =
        io().writeAtOnce(store.dispatch().dispatcher(), write, UnitIo.data(write), null);

    assertThat(status).isEqualTo(IoStatus.OK);
    assertThat(volume.records().knownMainExtent(0)).isEqualTo(UnitMap.UNKNOWN);
    assertThat(disk(lineage.view(0)).read(0, BLOCK, BLOCK)).isEqualTo(filled(BLOCK, 3));
  }

  private void writeBeforeAndAfterASnapshot() throws Exception {
    disk(View.PLAIN).write(0, 0, filled(BLOCK, 1));
    lineage.snapshot(0);
    disk(lineage.view(0)).write(0, 0, filled(BLOCK, 2));
    disk(lineage.view(0)).read(0, 0, BLOCK);
  }

  /** Records only: this disk's share of a volume, with one block of each unit written anew. */
  private void enterLayeredUnits() throws Exception {
    lineage.snapshot(0);
    for (int slot = 0; slot < UNITS; slot++) {
      Layer.Draft draft = Layer.empty(new LayerKey(0, 1), 2).draft();
      draft.set(0, new Patch(slot, 1, 0));
      volume
          .records()
          .index()
          .write((long) slot * DISKS, List.of(draft.finish(0, 0)), slot, List.of(), 0);
    }
  }

  private int visitsOfCollector() {
    AtomicInteger visits = new AtomicInteger();
    assertThat(
            volume.collect(
                lineage.views().values(), lineage.number(), () -> visits.incrementAndGet() > 0))
        .isTrue();
    return visits.get();
  }

  private void evictAll() {
    StoreCache.Section<String> others = cache.section();
    for (long key = 0; key < 20_000; key++) {
      others.put(key, "", 200);
    }
    for (long key = 0; key < 20_000; key++) {
      others.remove(key);
    }
    assertThat(cache.bytes()).isZero();
  }

  private BlockRequest write(int offset) {
    BlockRequest write =
        Requests.write(0, offset, Unpooled.wrappedBuffer(filled(BLOCK, 3)), 0, BLOCK, status -> {});
    write.setView(lineage.view(0));
    return write;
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

  private static StoreOptions options(StoreCache cache) {
    StoreOptions usual = StoreOptions.DEFAULT;
    return new StoreOptions(
        usual.capacityBytes(),
        usual.reserveBytes(),
        usual.ioThreads(),
        usual.flushTarget(),
        usual.logBytes(),
        usual.isIsolated(),
        cache);
  }
}
