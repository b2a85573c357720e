package io.sandrift.server.store.scrub;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.store.checksum.ChecksummedFile;
import io.sandrift.server.store.checksum.ChecksummedSector;
import io.sandrift.server.store.checksum.StaleChecksumMap;
import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.FileLayer.ExtentFile;
import io.sandrift.server.store.file.Threads;
import io.sandrift.server.store.slot.SlotPool;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that reads all extent files of a store at a steady rate and verifies their checksums.
 * It finds damage before a host does, and computes checksums for the blocks that have none. It
 * saves its position in a file. Its methods are safe for all threads.
 */
public final class Scrubber {

  private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);

  private static final int STEP_BYTES = 256 << 10;
  private static final long SECOND_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long SAVE_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** So that a change of the clock is noticed. */
  private static final long LONGEST_SLEEP_MILLIS = TimeUnit.HOURS.toMillis(1);

  /** An extent file that may not be open. */
  private record FileOf(SlotPool family, int index) {
    long size() throws IOException {
      return family.length(index);
    }

    ChecksummedFile open() throws IOException {
      return family.file(index);
    }
  }

  private final Supplier<List<SlotPool>> pools;
  private final FileLayer layer;
  private final Path record;
  private final InstantSource clock;
  private final Thread thread = new Thread(this::run, "store-scrub");
  private final AtomicReference<ScrubPass> pass;
  private final AtomicLong readBytes = new AtomicLong();

  private volatile Duration interval = Duration.ZERO;
  private volatile long usualRate = 1;
  private volatile boolean isClosed;

  /**
   * Whether regions that a power cut has left unverified still wait to be checked. Only this run
   * knows which, so the record meanwhile asks the next run for a whole pass.
   */
  private volatile boolean hasUncheckedRegions;

  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private volatile long savedNanos = System.nanoTime();

  public Scrubber(
      Supplier<List<SlotPool>> pools, FileLayer layer, Path record, InstantSource clock) {
    this.pools = pools;
    this.layer = layer;
    this.record = record;
    this.clock = clock;
    this.pass = new AtomicReference<>(ScrubPass.none(clock.millis()));
    thread.setDaemon(true);
  }

  /**
   * Resumes where the last run stopped. Called once.
   *
   * @param interval from the beginning of one pass to the next; zero for none but those asked for
   */
  public void start(Duration interval, long bytesPerSecond) {
    this.interval = interval;
    this.usualRate = bytesPerSecond;
    load();
    if (!interval.isZero()
        && openFiles().stream().anyMatch(file -> file.upkeep().lacksChecksums())) {
      begin(0);
    }
    if (!interval.isZero() && openFiles().stream().anyMatch(file -> file.upkeep().hasUnchecked())) {
      hasUncheckedRegions = true;
      save();
    }
    thread.start();
  }

  /**
   * Has every block checked from now on, also those that a pass in progress has seen. Waits for a
   * sync.
   *
   * @param bytesPerSecond 0 for the usual pace
   */
  public void begin(long bytesPerSecond) {
    pass.updateAndGet(last -> last.begun(bytesPerSecond, clock.millis()));
    LOG.info("A scrub of the store begins");
    listeners.forEach(Runnable::run);
    save();
    LockSupport.unpark(thread);
  }

  /** Tells a listener of the pass in progress, and of each that begins; it must not block. */
  public void watch(Runnable listener) {
    listeners.add(listener);
    if (pass().isRunning()) {
      listener.run();
    }
  }

  public ScrubProgress progress() {
    ScrubPass now = pass();
    long total = bytesBefore(Long.MAX_VALUE);
    return new ScrubProgress(
        now.isRunning(),
        now.isRunning() ? Math.max(0, total - now.bytesLeft(this::bytesBefore)) : 0,
        total,
        rate(),
        now.endedMillis() == 0 ? null : Instant.ofEpochMilli(now.endedMillis()));
  }

  /** The bytes read since the start. */
  public long readBytes() {
    return readBytes.get();
  }

  public void close() {
    isClosed = true;
    LockSupport.unpark(thread);
    Threads.join(thread);
  }

  private void run() {
    ByteBuffer scratch = ByteBuffer.allocateDirect(STEP_BYTES);
    while (!isClosed) {
      try {
        for (ChecksummedFile file : openFiles()) {
          checkAfterPowerCut(file, scratch);
        }
        if (hasUncheckedRegions && !isClosed) {
          hasUncheckedRegions = false;
          save();
        }
        if (pass().isRunning()) {
          scrubNextFile(scratch);
        } else if (pass().isDue(interval, clock.millis())) {
          begin(0);
        } else if (!isClosed) { // a pause between steps may have used up the wake-up
          long millis =
              Math.min(LONGEST_SLEEP_MILLIS, pass().millisUntilDue(interval, clock.millis()));
          LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
        }
      } catch (IOException | RuntimeException e) {
        if (hasUncheckedRegions) {
          hasUncheckedRegions = false;
          begin(0); // the failed region isn't named again
        }
        FaultHandler.reportIfBug("The scrub", e);
        LOG.error("the scrub has failed, and continues in a minute; check the disk", e);
        if (!isClosed) {
          LockSupport.parkNanos(RETRY_NANOS);
        }
      }
    }
    if (pass().isRunning()) {
      save();
    }
  }

  /** Regions whose checksums a power cut has left unverified come first. */
  private void checkAfterPowerCut(ChecksummedFile file, ByteBuffer scratch) throws IOException {
    for (int region = file.upkeep().takeUnchecked();
        region >= 0;
        region = file.upkeep().takeUnchecked()) {
      long start = (long) region * StaleChecksumMap.REGION_BYTES;
      long end = Math.min(file.size(), start + StaleChecksumMap.REGION_BYTES);
      for (long at = start; at < end && !isClosed; at += STEP_BYTES) {
        step(file, at, scratch);
      }
    }
  }

  private void scrubNextFile(ByteBuffer scratch) throws IOException {
    ScrubPass from = pass();
    Map.Entry<Long, FileOf> next = files().higherEntry(from.place() - FileLayer.FILE_BYTES);
    if (next == null) {
      advance(from, from.wrapped(clock.millis()));
      return;
    }
    long start = next.getKey();
    long size = next.getValue().size();
    for (;
        from.isRunning() && from.place() < start + FileLayer.FILE_BYTES && !isClosed;
        from = pass()) {
      long at = Math.max(0, from.place() - start);
      try {
        if (at < size) {
          step(next.getValue().open(), at, scratch);
        }
      } finally {
        advance(
            from,
            from.movedTo(
                start + (at < size ? at + STEP_BYTES : FileLayer.FILE_BYTES), clock.millis()));
      }
      if (pass().place() < start) {
        return;
      } // it has ended, and another may have begun
    }
  }

  private void step(ChecksummedFile file, long position, ByteBuffer scratch) throws IOException {
    long began = System.nanoTime();
    boolean hasRead = file.scrub(position, scratch);
    if (hasRead && !isClosed) {
      readBytes.addAndGet(STEP_BYTES);
      long took = System.nanoTime() - began;
      // A disk that is too busy for the pace is left to the clients for half of the time.
      LockSupport.parkNanos(Math.max(took, STEP_BYTES * SECOND_NANOS / rate() - took));
    }
  }

  /** Unless a new pass has begun meanwhile. */
  private void advance(ScrubPass from, ScrubPass to) {
    if (pass.compareAndSet(from, to) && !to.isRunning()) {
      LOG.info("The scrub of the store has ended");
      save();
    } else if (System.nanoTime() - savedNanos > SAVE_NANOS) {
      save();
    }
  }

  private ScrubPass pass() {
    return Objects.requireNonNull(pass.get());
  }

  /** The pace of the present or the last pass, in bytes a second. */
  public long rate() {
    long asked = pass().bytesPerSecond();
    return asked > 0 ? asked : usualRate;
  }

  /** All that lack checksums are among them. */
  private List<ChecksummedFile> openFiles() {
    return pools.get().stream().flatMap(family -> family.openFiles().values().stream()).toList();
  }

  /** By the place of their first byte, which is the same in every run. */
  private NavigableMap<Long, FileOf> files() {
    NavigableMap<Long, FileOf> files = new TreeMap<>();
    for (SlotPool family : pools.get()) {
      // Places are stored, so this must not change. The pools are SlotPool.MAX_FILES or more apart.
      long first = family.slotBytes();
      for (int index = 0; index < family.fileLimit(); index++) {
        files.put((first + index) * FileLayer.FILE_BYTES, new FileOf(family, index));
      }
    }
    return files;
  }

  private long bytesBefore(long place) {
    long bytes = 0;
    for (Map.Entry<Long, FileOf> file : files().headMap(place).entrySet()) {
      try {
        bytes += Math.min(file.getValue().size(), place - file.getKey());
      } catch (IOException e) {
        LOG.debug("an extent file is left out of the scrub's progress", e);
      }
    }
    return bytes;
  }

  private void load() {
    try (ExtentFile file = layer.open(record)) {
      ByteBuffer saved = ChecksummedSector.read(file);
      if (saved == null) {
        save();
      } else {
        pass.set(ScrubPass.read(saved));
      }
    } catch (IOException e) {
      LOG.warn("{} can't be read, so the scrub has lost its position", record, e);
    }
  }

  private synchronized void save() {
    savedNanos = System.nanoTime();
    try (ExtentFile file = layer.open(record)) {
      ScrubPass saved = hasUncheckedRegions ? pass().begun(0, clock.millis()) : pass();
      ChecksummedSector.write(file, saved.writeTo(ChecksummedSector.empty()));
    } catch (IOException e) {
      LOG.warn("the scrub's position can't be saved in {}: {}", record, e.getMessage());
    }
  }
}
