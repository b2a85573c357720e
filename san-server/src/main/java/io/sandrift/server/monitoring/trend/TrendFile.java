package io.sandrift.server.monitoring.trend;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores one time series of load and space in a round-robin file of 119 KiB: a row for each minute
 * of a day, then one for each hour of 31 days. A row is a {@link TrendReading} and its CRC-32C, and
 * its time gives its place. So the file never grows, needs no sync, and damage costs only the rows
 * that it hits.
 *
 * <p>Safe for all threads. Only the constructor and {@link #save} touch the disk.
 */
public final class TrendFile {
  private static final Logger log = LoggerFactory.getLogger(TrendFile.class);
  private static final int ROW_BYTES = TrendReading.BYTES + Integer.BYTES;
  private static final Ring MINUTES = new Ring(60, 0, 24 * 60);
  private static final Ring HOURS = new Ring(3600, MINUTES.rows(), 31 * 24);
  private static final int ROWS = MINUTES.rows() + HOURS.rows();
  private static final List<Duration> ROUND_STEPS =
      Stream.concat(
              Stream.of(1, 2, 5, 10, 30).map(Duration::ofMinutes),
              Stream.of(1, 2, 6, 12, 24, 2 * 24, 7 * 24).map(Duration::ofHours))
          .toList();

  private final Path path;

  /** The file's contents, and the rows that changed since the last save. Guarded by this. */
  private final byte[] image = new byte[ROWS * ROW_BYTES];

  private final BitSet unsaved = new BitSet();

  private volatile boolean hasFailed;

  private record Ring(long stepSeconds, int firstRow, int rows) {
    int rowOf(long epochSecond) {
      return firstRow + Math.floorMod(epochSecond / stepSeconds, rows);
    }

    long spanSeconds() {
      return stepSeconds * rows;
    }
  }

  /** Loads what can be read of the file. */
  public TrendFile(Path path) {
    this.path = path;
    if (Files.exists(path)) {
      try (InputStream in = Files.newInputStream(path)) {
        in.readNBytes(image, 0, image.length);
      } catch (IOException e) {
        log.warn("The trend in {} can't be read; starting a new one: {}", path, e.toString());
      }
    }
  }

  /**
   * Returns the shortest round step that reaches back to {@code since} and gives about the
   * requested number of points.
   */
  public static Duration stepFor(Instant since, Instant until, Instant now, int points) {
    long age = Duration.between(since, now).toSeconds();
    long finest =
        (age < MINUTES.spanSeconds() + HOURS.stepSeconds() ? MINUTES : HOURS).stepSeconds();
    long span =
        Math.min(HOURS.spanSeconds(), Math.max(0, Duration.between(since, until).toSeconds()));
    return ROUND_STEPS.stream()
        .filter(step -> step.toSeconds() >= finest && step.toSeconds() * points >= span)
        .findFirst()
        .orElse(Duration.ofSeconds(HOURS.spanSeconds()));
  }

  /** Adds a reading to its minute and its hour. */
  public synchronized void add(TrendReading reading) {
    for (Ring ring : List.of(MINUTES, HOURS)) {
      int row = ring.rowOf(reading.epochSecond());
      TrendReading before = find(ring, reading.epochSecond());
      ByteBuffer out = ByteBuffer.wrap(image, row * ROW_BYTES, ROW_BYTES);
      (before == null ? reading : before.followedBy(reading)).encode(out);
      out.putInt(checksum(row));
      unsaved.set(row);
    }
  }

  /**
   * One reading for each step in which something was measured, the oldest first.
   *
   * @param until not in the future
   * @param step whole minutes, which reach back a day, or whole hours
   */
  public synchronized List<TrendReading> read(Instant since, Instant until, Duration step) {
    Ring ring = step.toMinutesPart() == 0 ? HOURS : MINUTES;
    long end = until.getEpochSecond();
    long start = Math.max(since.getEpochSecond(), end - ring.spanSeconds());
    Map<Long, TrendReading> steps = new LinkedHashMap<>();
    for (long at = start - start % ring.stepSeconds(); at <= end; at += ring.stepSeconds()) {
      TrendReading found = find(ring, at);
      if (found != null) {
        steps.merge(at / step.toSeconds(), found, TrendReading::followedBy);
      }
    }
    return List.copyOf(steps.values());
  }

  /**
   * Writes the rows that changed. Writes all rows after a failure, or if the file was removed or
   * truncated.
   */
  void save() {
    try {
      Files.createDirectories(path.resolveSibling(""));
      try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
        for (var run : takeUnsaved(hasFailed || file.length() < image.length).entrySet()) {
          file.seek(run.getKey());
          file.write(run.getValue());
        }
      }
      hasFailed = false;
    } catch (IOException e) {
      if (!hasFailed) {
        log.warn("The trend is kept in memory until {} can be written: {}", path, e.toString());
      }
      hasFailed = true;
    }
  }

  /** Bytes to write, by their offset. */
  private synchronized Map<Integer, byte[]> takeUnsaved(boolean all) {
    Map<Integer, byte[]> runs = new TreeMap<>();
    if (all) {
      runs.put(0, image.clone());
    } else {
      unsaved.stream()
          .map(row -> row * ROW_BYTES)
          .forEach(at -> runs.put(at, Arrays.copyOfRange(image, at, at + ROW_BYTES)));
    }
    unsaved.clear();
    return runs;
  }

  /** Null if the row is empty, damaged, or left from an earlier pass through the ring. */
  private @Nullable TrendReading find(Ring ring, long epochSecond) {
    int row = ring.rowOf(epochSecond);
    ByteBuffer in = ByteBuffer.wrap(image, row * ROW_BYTES, ROW_BYTES).slice();
    boolean isValid =
        in.getLong(0) / ring.stepSeconds() == epochSecond / ring.stepSeconds()
            && in.getInt(TrendReading.BYTES) == checksum(row);
    return isValid ? TrendReading.decode(in) : null;
  }

  private int checksum(int row) {
    CRC32C crc = new CRC32C();
    crc.update(image, row * ROW_BYTES, TrendReading.BYTES);
    return (int) crc.getValue();
  }
}
