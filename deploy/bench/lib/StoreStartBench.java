package io.sandrift.server.store;

import io.sandrift.server.store.index.IndexBatch;
import io.sandrift.server.store.slot.SlotPool;
import io.sandrift.server.store.index.VolumeSummary;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.netty.buffer.Unpooled;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.checksum.ChecksummedFile;
import io.sandrift.server.store.checksum.ChecksummedFileOpener;
import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.SystemFiles;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.Layer;
import io.sandrift.server.store.layer.LayerKey;
import io.sandrift.server.store.layer.Patch;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.rocksdb.RocksDBException;
import org.slf4j.LoggerFactory;

/**
 * The stores and the figures of {@code deploy/bench/store-start}. In the store's package, to enter
 * extents without their data.
 */
final class StoreStartBench {
  private static final int UNIT = 1 << 20;
  private static final int GRAINS = UNIT / BlockMasks.GRAIN_BYTES;
  private static final int UNITS_AT_ONCE = 1024;

  /** Each snapshot is followed by writes to one unit in so many. */
  private static final int CHANGED = 20;

  private final ExtentStore store;
  private final List<VolumeId> found;
  private final int volumes;
  private final int units;
  private final int snapshots;
  private int mainSlots;
  private int grainSlots;

  private StoreStartBench(ExtentStore store, long gibibytes, int volumes, int snapshots) {
    this.store = store;
    this.found = store.volumes().stream().sorted(Comparator.comparing(VolumeId::toString)).toList();
    this.volumes = volumes;
    this.units = (int) (gibibytes * 1024 / volumes);
    this.snapshots = snapshots;
  }

  /** STEP DIRECTORY GIB VOLUMES SNAPSHOTS */
  public static void main(String[] args) throws Exception {
    // A server has both before it opens its store.
    new ObjectMapper().readValue("{}", Map.class);
    LoggerFactory.getILoggerFactory();
    long heap = usedHeap();
    long began = System.nanoTime();
    try (ExtentStore store = ExtentStore.open(Path.of(args[1]), StoreOptions.DEFAULT)) {
      double seconds = (System.nanoTime() - began) / 1e9;
      StoreStartBench bench =
          new StoreStartBench(
              store, Long.parseLong(args[2]), Integer.parseInt(args[3]), Integer.parseInt(args[4]));
      switch (args[0]) {
        case "fill" -> bench.fill();
        case "write-and-die" -> {
          System.out.printf("%9.1f %12.2f", (usedHeap() - heap) / 1e6, seconds);
          bench.writeNewExtents();
          Runtime.getRuntime().halt(0);
        }
        default -> System.out.printf(" %12.2f%n", seconds);
      }
    }
  }

  private void fill() throws Exception {
    for (int number = 0; number < volumes; number++) {
      store.replica(id(number), UNIT);
    }
    // Backwards, so that new tables overlap few older ones and RocksDB has little to compact.
    for (int number = volumes - 1; number >= 0; number--) {
      VolumeSummary volume = store.index().summary().volume(id(number));
      for (int unit = units - units % UNITS_AT_ONCE; unit >= 0; unit -= UNITS_AT_ONCE) {
        int first = unit;
        store.index().writer().write(batch -> enter(batch, volume, first));
      }
    }
    makeFiles(store.pools().of(UNIT), mainSlots);
    makeFiles(store.pools().of(BlockMasks.GRAIN_BYTES), grainSlots);
  }

  private void enter(IndexBatch batch, VolumeSummary volume, int first) throws RocksDBException {
    for (int unit = first; unit < Math.min(units, first + UNITS_AT_ONCE); unit++) {
      batch.putExtent(volume, unit, mainSlots++);
      for (int number = 1 + unit % CHANGED; number <= snapshots; number += CHANGED) {
        Layer.Draft draft = Layer.empty(new LayerKey(0, number), GRAINS).draft();
        for (int grain = 0; grain < GRAINS; grain++) {
          draft.set(grain, new Patch(grainSlots++, BlockMasks.ALL, 0));
        }
        batch.putLayer(volume, unit, draft.finish(0, 0));
      }
    }
  }

  /** Sparse ones of full length, with checksums. Closes each, to need few descriptors. */
  private void makeFiles(SlotPool family, long slots) throws Exception {
    long perFile = FileLayer.FILE_BYTES / family.slotBytes();
    ChecksummedFileOpener files = new ChecksummedFileOpener(new SystemFiles(), false, () -> true, () -> true);
    for (long first = 0; first < slots; first += perFile) {
      Path path = family.path(family.fileIndexOf(first));
      long length = Math.min(perFile, slots - first) * family.slotBytes();
      try (ChecksummedFile file = files.open(path, spans -> {})) {
        file.write(ByteBuffer.allocate(BlockMasks.BYTES), length - BlockMasks.BYTES);
        file.upkeep().finish();
      }
      store.index().putFile(path.getFileName().toString(), length);
    }
  }

  /** Leaves a log that the next start has to replay. */
  private void writeNewExtents() throws Exception {
    for (int i = 0; i < 2000; i++) {
      CompletableFuture<IoStatus> ended = new CompletableFuture<>();
      BlockRequest write =
          new BlockRequest(
              BlockRequest.Operation.WRITE,
              units + i,
              0,
              Unpooled.wrappedBuffer(new byte[BlockMasks.BYTES]),
              0,
              BlockMasks.BYTES,
              (request, status) -> ended.complete(status));
      write.setView(new View(0, snapshots, View.NOW, null));
      store.replica(id(i % volumes), UNIT).submit(write);
      if (ended.join() != IoStatus.OK) {
        throw new IOException("a write has ended with " + ended.join());
      }
    }
  }

  /** The volumes that the store has already come first. */
  private VolumeId id(int number) {
    return number < found.size() ? found.get(number) : new VolumeId(new UUID(1, number));
  }

  private static long usedHeap() {
    System.gc();
    return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
  }
}
