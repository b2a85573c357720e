package io.sandrift.server.store;

import static io.sandrift.server.store.StoreProcess.require;

import io.sandrift.server.store.index.VolumeSummary;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A terabyte is deleted by a process whose heap has space for its extent map and little more. It is
 * killed midway, and the next one has to continue from there.
 */
@Tag("S11")
@Tag("long")
class DeletedTerabyteIT {

  private static final int UNIT = 1 << 20;
  private static final int EXTENTS = 1 << 20;
  private static final VolumeId LARGE = new VolumeId(new UUID(0, 1));
  private static final VolumeId SMALL = new VolumeId(new UUID(0, 2));

  @TempDir Path directory;

  @Test
  void deletingATerabyteTakesNoMemoryNorDoesTheStartAfterAKill() throws Exception {
    run("delete");
    run("start");
  }

  private void run(String what) throws Exception {
    StoreProcess.run(
        Deleting.class,
        directory.resolve(what + ".log"),
        directory.resolve("store").toString(),
        what);
  }

  /** The process. */
  static final class Deleting {

    private Deleting() {}

    public static void main(String[] arguments) throws Exception {
      Path directory = Path.of(arguments[0]);
      if (arguments[1].equals("delete")) {
        fill(directory);
        ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT);
        require(store.extentBytes(LARGE) == (long) EXTENTS * UNIT, "it holds a terabyte");
        store.delete(LARGE);
        require(store.usage().reclaiming() > 0, "it is killed before all is reclaimed");
        Runtime.getRuntime().halt(0);
      }
      try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT)) {
        require(store.usage().reclaiming() > 0, "all is still to be reclaimed");
        while (store.usage().reclaiming() > 0) {
          Thread.sleep(50);
        }
      }
    }

    /** Enters extents that were never written: the index can't tell. */
    private static void fill(Path directory) throws Exception {
      try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT)) {
        store.replica(LARGE, UNIT);
        store.replica(SMALL, UNIT);
        VolumeSummary large = store.index().summary().volume(LARGE);
        store
            .index()
            .writer()
            .write(
                batch -> {
                  for (int unit = 0; unit < EXTENTS; unit++) {
                    batch.putExtent(large, unit, unit);
                  }
                });
        store.index().put(SMALL, 0, EXTENTS); // so that the files aren't just cut off
      }
    }
  }
}
