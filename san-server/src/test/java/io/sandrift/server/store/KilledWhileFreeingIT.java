package io.sandrift.server.store;

import static io.sandrift.server.store.StoreProcess.require;

import io.sandrift.load.Seeded;
import io.sandrift.server.block.IoStatus;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * Processes that write, unmap and delete volumes until they are killed, one after the other over
 * one store. Each first looks whether any volume shows what another has written.
 */
@Tag("S11")
@Tag("long")
class KilledWhileFreeingIT {

  private static final int UNIT = 64 * 1024;
  private static final int BLOCK = 4096;
  private static final int UNITS = 32;

  @TempDir Path directory;

  @Seeded
  void noVolumeShowsWhatAnotherHasWritten(long seed) throws Exception {
    for (int kill = 0; kill < 6; kill++) {
      StoreProcess.run(
          Freeing.class,
          directory.resolve("log"),
          directory.resolve("store").toString(),
          Long.toString(seed + kill));
    }
  }

  /** The process. */
  static final class Freeing {

    private Freeing() {}

    public static void main(String[] arguments) throws Exception {
      Random random = new Random(Long.parseLong(arguments[1]));
      ExtentStore store = ExtentStore.open(Path.of(arguments[0]), StoreOptions.DEFAULT);
      List<VolumeId> volumes = new ArrayList<>(store.volumes());
      for (VolumeId volume : volumes) {
        verify(store, volume);
      }
      int steps = 200 + random.nextInt(2000);
      Thread killer =
          new Thread(
              () -> {
                try {
                  Thread.sleep(steps);
                } catch (InterruptedException e) {
                  throw new IllegalStateException(e);
                }
                Runtime.getRuntime().halt(0);
              });
      killer.start();
      while (true) {
        step(store, volumes, random);
      }
    }

    private static void step(ExtentStore store, List<VolumeId> volumes, Random random)
        throws Exception {
      if (volumes.size() < 4) {
        volumes.add(new VolumeId(new UUID(random.nextLong(), random.nextLong())));
      }
      VolumeId volume = volumes.get(random.nextInt(volumes.size()));
      Disk disk = new Disk(store.replica(volume, UNIT));
      int what = random.nextInt(100);
      if (what < 80) {
        int offset = random.nextInt(UNIT / BLOCK) * BLOCK;
        int length = BLOCK * (1 + random.nextInt((UNIT - offset) / BLOCK));
        IoStatus status = disk.write(random.nextInt(UNITS), offset, stamped(volume, length));
        require(status == IoStatus.OK, "a write is OK and not " + status);
      } else if (what < 90) {
        disk.zero(random.nextInt(UNITS), 0, UNIT);
      } else if (what < 96) {
        disk.zero(random.nextInt(UNITS), UNIT / 2, UNIT / 2);
      } else if (what < 98) {
        disk.flush();
      } else {
        store.delete(volume);
        volumes.remove(volume);
      }
    }

    /** Each block is its volume's own, or zeros. */
    private static void verify(ExtentStore store, VolumeId volume) throws Exception {
      Disk disk = new Disk(store.replica(volume, UNIT));
      ByteBuffer own = ByteBuffer.wrap(stamped(volume, BLOCK));
      ByteBuffer zeros = ByteBuffer.allocate(BLOCK);
      for (int unit = 0; unit < UNITS; unit++) {
        ByteBuffer found = ByteBuffer.wrap(disk.read(unit, 0, UNIT));
        for (int at = 0; at < UNIT; at += BLOCK) {
          ByteBuffer block = found.slice(at, BLOCK);
          require(
              block.equals(own) || block.equals(zeros),
              "unit " + unit + " of " + volume + " is its own or zeros at " + at);
        }
      }
    }

    private static byte[] stamped(VolumeId volume, int length) {
      ByteBuffer bytes = ByteBuffer.allocate(length);
      while (bytes.hasRemaining()) {
        bytes.putLong(volume.value().getMostSignificantBits());
        bytes.putLong(volume.value().getLeastSignificantBits());
      }
      return bytes.array();
    }
  }
}
