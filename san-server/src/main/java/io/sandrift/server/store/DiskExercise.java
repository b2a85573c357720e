package io.sandrift.server.store;

import io.sandrift.server.store.file.FileLayer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;

/** Keeps a disk busy with synced writes and uncached reads of a scratch file, for a speed test. */
public final class DiskExercise {

  /** A write, a sync and a read. */
  public static final int ACCESSES_OF_A_STEP = 3;

  private final FileLayer layer;
  private final Path directory;
  private final DiskMeter meter;

  DiskExercise(FileLayer layer, Path directory, DiskMeter meter) {
    this.layer = layer;
    this.directory = directory;
    this.meter = meter;
  }

  /**
   * Blocks, on a hung disk for good.
   *
   * @param lane differs between threads that run side by side
   */
  public void run(int lane, BooleanSupplier goesOn) throws IOException {
    byte[] noise = new byte[DiskMeter.ACCESS_BYTES];
    ThreadLocalRandom.current().nextBytes(noise); // a disk that compresses would skip zeros
    ByteBuffer block = ByteBuffer.wrap(noise);
    Path path = directory.resolve("speed-test-" + lane);
    try (FileLayer.ExtentFile file = layer.open(path)) {
      while (goesOn.getAsBoolean()) {
        file.write(block.clear(), 0);
        file.sync();
        meter.wrote(noise.length);
        file.advise(0, noise.length, false);
        file.read(block.clear(), 0);
        meter.read(noise.length);
      }
    } finally {
      Files.deleteIfExists(path);
    }
  }
}
