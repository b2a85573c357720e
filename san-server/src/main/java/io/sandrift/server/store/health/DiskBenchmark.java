package io.sandrift.server.store.health;

import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.health.DiskMeter.Kind;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;

/**
 * Generates load on a disk with a scratch file, to measure the disk's speed. Each step writes 64
 * KiB, syncs it, and reads it back from the disk rather than the page cache. A test of reads alone
 * would only measure the drive's own cache.
 */
public final class DiskBenchmark {

  private final FileLayer layer;
  private final Path directory;
  private final DiskMeter meter = new DiskMeter();

  public DiskBenchmark(FileLayer layer, Path directory) {
    this.layer = layer;
    this.directory = directory;
  }

  /** Its own reads and syncs, which the store's meter leaves out. */
  public DiskMeter.Totals totals() {
    return meter.totals();
  }

  /**
   * Blocks; on a hung disk, forever.
   *
   * @param lane a number that differs between concurrent threads, and selects the scratch file
   */
  public void run(int lane, BooleanSupplier shouldContinue) throws IOException {
    byte[] noise = new byte[DiskMeter.ACCESS_BYTES];
    ThreadLocalRandom.current().nextBytes(noise); // a disk that compresses would skip zeros
    ByteBuffer block = ByteBuffer.wrap(noise);
    Path path = directory.resolve("speed-test-" + lane);
    try (FileLayer.ExtentFile file = layer.open(path)) {
      while (shouldContinue.getAsBoolean()) {
        meter.begin(Kind.SYNC);
        try {
          file.write(block.clear(), 0);
          file.sync();
        } finally {
          meter.end(Kind.SYNC);
        }
        meter.begin(Kind.READ);
        try {
          file.advise(0, noise.length, false);
          file.read(block.clear(), 0);
        } finally {
          meter.end(Kind.READ);
        }
      }
    } finally {
      Files.deleteIfExists(path);
    }
  }
}
