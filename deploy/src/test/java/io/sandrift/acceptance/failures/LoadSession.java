package io.sandrift.acceptance.failures;

import io.sandrift.acceptance.ReplicaInspector;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.client.BlockDevice;
import java.time.Duration;
import java.time.LocalTime;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One session of a {@link MixedLoad}. It keeps reading while earlier requests wait, so a server
 * that was replaced has every chance to show stale bytes. Safe for all threads.
 */
final class LoadSession {

  private static final int UNIT = ReplicaInspector.UNIT_BYTES / SectorVersions.BYTES;
  private static final int[] SECTOR_COUNTS = {1, 7, 8, 8, 8, 32, 128, 128, UNIT + 8};

  /**
   * A change starts only below this many requests in flight, because waiting changes keep other
   * sessions off their sectors.
   */
  private static final int CHANGES_BELOW = 8;

  private static final int READS_BELOW = 100;

  private record Request(String what, long begunAt) {}

  private final Server home;
  private final SectorVersions sectors;
  private final BlockDevice device;
  private final boolean isWriteBack;
  private final Random random;
  private final TreeMap<Long, Request> inFlight = new TreeMap<>();
  private long begun;
  private int changes;
  private long longestNanos;
  private long measuredFrom = System.nanoTime();
  private @Nullable AssertionError failure;

  LoadSession(
      Server home, SectorVersions sectors, BlockDevice device, boolean isWriteBack, long seed) {
    this.isWriteBack = isWriteBack;
    this.home = home;
    this.sectors = sectors;
    this.device = device;
    this.random = new Random(seed);
  }

  Server home() {
    return home;
  }

  SectorVersions sectors() {
    return sectors;
  }

  BlockDevice device() {
    return device;
  }

  boolean isWriteBack() {
    return isWriteBack;
  }

  boolean isAt(Server server) {
    return device.info().portal().equals(server.portal());
  }

  /** Begins one more request, if there is room for it. */
  synchronized void step(boolean maySync) {
    if (inFlight.size() >= READS_BELOW) {
      return;
    }
    int count = SECTOR_COUNTS[random.nextInt(SECTOR_COUNTS.length)];
    if (inFlight.size() >= CHANGES_BELOW || random.nextInt(5) < 2) {
      read(random.nextInt(ReplicaInspector.UNITS * UNIT - count + 1), count);
      return;
    }
    // Take the partitions in turn, so that a few requests reach every server.
    int unit =
        random.nextInt(ReplicaInspector.UNITS / ReplicaInspector.PARTITIONS)
                * ReplicaInspector.PARTITIONS
            + changes++ % ReplicaInspector.PARTITIONS;
    int first = Math.min(unit * UNIT + random.nextInt(UNIT), ReplicaInspector.UNITS * UNIT - count);
    switch (random.nextInt(maySync ? 20 : 18)) {
      case 0 -> unmap(unit * UNIT, UNIT);
      case 1 -> unmap(first, count);
      case 18 -> write(first, count, true);
      case 19 -> flush();
      default -> write(first, count, false);
    }
  }

  /** Starts a read, and returns the array that it will fill. */
  synchronized byte[] read(int first, int count) {
    SectorVersions.Read read = sectors.beginRead(first, count);
    follow(
        "read" + at(first, count),
        device.readAsync(bytes(first), read.data()),
        () -> sectors.endRead(read));
    return read.data().array();
  }

  synchronized void write(int first, int count, boolean isDurable) {
    SectorVersions.Change change = sectors.beginChange(first, count, false);
    if (change != null) {
      follow(
          (isDurable ? "FUA write" : "write") + at(first, count),
          isDurable
              ? device.writeDurablyAsync(bytes(first), change.data())
              : device.writeAsync(bytes(first), change.data()),
          () -> sectors.endChange(change, isDurable || !isWriteBack));
    }
  }

  synchronized void flush() {
    int[] covered = sectors.beginFlush();
    follow("flush", device.flushAsync(), () -> sectors.endFlush(covered));
  }

  private void unmap(int first, int count) {
    SectorVersions.Change change = sectors.beginChange(first, count, true);
    if (change != null) {
      follow(
          "unmap" + at(first, count),
          device.unmapAsync(bytes(first), bytes(count)),
          () -> sectors.endChange(change, !isWriteBack));
    }
  }

  private void follow(String what, CompletableFuture<Void> answer, Runnable judge) {
    long number = begun++;
    inFlight.put(number, new Request(what, System.nanoTime()));
    answer.thenRun(judge).whenComplete((done, thrown) -> ended(number, thrown));
  }

  private synchronized void ended(long number, @Nullable Throwable thrown) {
    Request request = inFlight.remove(number);
    longestNanos = Math.max(longestNanos, waited(request));
    if (thrown != null && failure == null) {
      failure =
          new AssertionError(
              "%s, %s at %s: %s: %s"
                  .formatted(
                      LocalTime.now(),
                      sectors.volume(),
                      home.id(),
                      request.what(),
                      thrown.getCause()),
              thrown);
    }
  }

  synchronized long begun() {
    return begun;
  }

  /** Returns how many requests have completed, counted from the first without a gap. */
  synchronized long answered() {
    return inFlight.isEmpty() ? begun : inFlight.firstKey();
  }

  synchronized boolean isIdle() {
    return inFlight.isEmpty();
  }

  /** Returns the longest wait of a request since the last call. */
  synchronized Duration takePause() {
    long longest = Math.max(longestNanos, isIdle() ? 0 : waited(inFlight.firstEntry().getValue()));
    longestNanos = 0;
    measuredFrom = System.nanoTime();
    return Duration.ofNanos(longest);
  }

  /** Throws the first I/O error or wrong read. */
  synchronized void check() {
    if (failure != null) {
      throw failure;
    }
  }

  private long waited(Request request) {
    long now = System.nanoTime();
    return Math.min(now - request.begunAt(), now - measuredFrom);
  }

  private static long bytes(int sectorCount) {
    return (long) sectorCount * SectorVersions.BYTES;
  }

  private static String at(int first, int count) {
    return " of "
        + count
        + " sectors at "
        + first
        + " in partition "
        + first / UNIT % ReplicaInspector.PARTITIONS;
  }

  @Override
  public synchronized String toString() {
    return "%s of %s, now at %s: %s"
        .formatted(
            sectors.volume(),
            home.id(),
            device.info().portal(),
            isIdle()
                ? "idle"
                : inFlight.size() + " wait, first a " + inFlight.firstEntry().getValue().what());
  }
}
