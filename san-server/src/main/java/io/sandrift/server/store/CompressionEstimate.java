package io.sandrift.server.store;

import io.sandrift.server.store.checksum.ReadSource;
import io.sandrift.server.store.compression.Scratch;
import io.sandrift.server.store.compression.UnitFrames;
import io.sandrift.server.store.index.UnitMap;
import io.sandrift.server.store.layer.Patch;
import io.sandrift.server.store.unit.UnitRecords;
import io.sandrift.server.store.unit.VolumeSlots;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * How much more space the compression of a lineage would save on one disk, by a random sample of
 * its stripe units.
 *
 * @param savedBytes once all of them are cold
 * @param coldSavedBytes the part of that which is cold now
 */
public record CompressionEstimate(long savedBytes, long coldSavedBytes) {
  public static final CompressionEstimate NONE = new CompressionEstimate(0, 0);

  private static final int SAMPLE_UNITS = 256;

  /** A slow disk gives a smaller sample. */
  private static final long TIMEOUT_NANOS = Duration.ofSeconds(8).toNanos();

  public CompressionEstimate plus(CompressionEstimate other) {
    return new CompressionEstimate(
        savedBytes + other.savedBytes, coldSavedBytes + other.coldSavedBytes);
  }

  /** Blocks. */
  static CompressionEstimate of(LineageStore lineage) {
    if (!lineage.rewriter().canCompress()) {
      return NONE;
    }
    UnitRecords records = lineage.records();
    Random random = new Random(0);
    List<Long> sample = new ArrayList<>();
    int units = 0;
    for (long unit = records.nextAllocated(0); unit >= 0; unit = records.nextAllocated(unit + 1)) {
      int place = random.nextInt(++units);
      if (sample.size() < SAMPLE_UNITS) {
        sample.add(place, unit);
      } else if (place < SAMPLE_UNITS) {
        sample.set(place, unit);
      }
    }
    List<CompressionEstimate> found = new ArrayList<>();
    long end = System.nanoTime() + TIMEOUT_NANOS;
    for (int i = 0; i < sample.size() && end - System.nanoTime() > 0; i++) {
      long unit = sample.get(i);
      lineage.io().shared(unit, () -> found.add(ofUnit(records, unit)));
    }
    CompressionEstimate sum = found.stream().reduce(NONE, CompressionEstimate::plus);
    int count = Math.max(1, found.size());
    return new CompressionEstimate(
        sum.savedBytes * units / count, sum.coldSavedBytes * units / count);
  }

  private static CompressionEstimate ofUnit(UnitRecords records, long unit) throws IOException {
    VolumeSlots slots = records.slots();
    long mainExtent = records.mainExtent(unit);
    if (mainExtent == UnitMap.NONE || slots.compressed().contains(mainExtent)) {
      return NONE;
    }
    try (Scratch plain = new Scratch(records.unitBytes());
        Scratch stored = new Scratch(UnitFrames.maxEncodedBytes(records.unitBytes()))) {
      long[] flaws = slots.rescue(mainExtent, Patch.MAIN, 0, plain.bytes(), ReadSource.DISK);
      UnitFrames.Encoded encoded = UnitFrames.encode(plain.bytes(), stored.bytes());
      int written = slots.mainExtents().writtenBytes(mainExtent);
      int saved =
          flaws == null && encoded.isWorthwhile(written)
              ? written - encoded.frames().storedBytes()
              : 0;
      return new CompressionEstimate(saved, slots.ages().isCold(mainExtent) ? saved : 0);
    }
  }
}
