package io.sandrift.server.store;

import static io.sandrift.server.store.StoreProcess.require;

import io.sandrift.server.store.index.VolumeSummary;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.Layer;
import io.sandrift.server.store.layer.LayerKey;
import io.sandrift.server.store.layer.Patch;
import io.sandrift.server.store.unit.UnitRecords;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The stores of twelve disks, in a process with 32 MiB of heap. */
@Tag("S11")
@Tag("long")
class ManyDisksIT {

  private static final int DISKS = 12;
  private static final int UNIT = 1 << 20;
  private static final int UNITS_ON_DISK = 6000;

  /** So far apart that each unit has a page of its own, in a volume of 3 TiB. */
  private static final long STEP = 512;

  @TempDir Path directory;

  @Test
  void theMapsOfALargeVolumeWithASnapshotFitAndStayRight() throws Exception {
    StoreProcess.run(Serving.class, directory.resolve("log"), directory.toString());
  }

  /** The process. */
  static final class Serving {

    private Serving() {}

    public static void main(String[] arguments) throws Exception {
      TestLineage lineage = new TestLineage();
      lineage.snapshot(0);
      List<ExtentStore> stores = new ArrayList<>();
      for (int disk = 0; disk < DISKS; disk++) {
        stores.add(
            ExtentStore.open(Path.of(arguments[0], "d" + disk), StoreOptions.DEFAULT.isolated()));
        UnitRecords records = fill(stores.get(disk), disk);
        for (int slot = 0; slot < UNITS_ON_DISK; slot++) {
          long unit = slot * STEP + disk;
          require(records.mainExtent(unit) == slot, "the unit has its extent");
          require(
              records.resolve(unit, lineage.view(0), true).slotAt(0) == slot,
              "the volume reads its new block");
        }
      }
      stores.forEach(ExtentStore::close);
    }

    /** Enters records without data: the index can't tell. */
    private static UnitRecords fill(ExtentStore store, int disk) throws Exception {
      UnitRecords records = store.replica(CrashingStore.ID, UNIT).records();
      VolumeSummary volume = store.index().summary().volume(CrashingStore.ID);
      store
          .index()
          .writer()
          .write(
              batch -> {
                for (int slot = 0; slot < UNITS_ON_DISK; slot++) {
                  Layer.Draft layer =
                      Layer.empty(new LayerKey(0, 1), UNIT / BlockMasks.GRAIN_BYTES).draft();
                  layer.set(0, new Patch(slot, 1, 0));
                  batch.putExtent(volume, slot * STEP + disk, slot);
                  batch.putLayer(volume, slot * STEP + disk, layer.finish(0, 0));
                }
              });
      return records;
    }
  }
}
