package io.sandrift.server.disks;

import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Location;
import io.sandrift.server.store.checksum.ReadSource;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.history.HistoryPart;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Blocking wrappers around a store's asynchronous reads, for moves between disks. Each waits for
 * the result, unless the disk hangs.
 */
final class BlockingReads {
  /** Long, since a drive takes seconds to fail the read of each bad sector. */
  private static final long TIMEOUT_MINUTES = 3;

  /** What the check of one part has shown. */
  private record Checked(boolean isDamaged, HistoryPart.@Nullable Place next) {}

  private BlockingReads() {}

  /**
   * Reads some grains of a unit from the drive, with their snapshots, and tells whether a block is
   * damaged. It reads all parts, since the first one pins the layers until the last.
   */
  static boolean findDamage(Location location, long unit, int firstGrain, int endGrain)
      throws StoreException {
    boolean isDamaged = false;
    for (HistoryPart.Place from = HistoryPart.Place.startOf(firstGrain); from != null; ) {
      Checked checked =
          read(
              location,
              unit,
              from,
              endGrain,
              ReadSource.DISK,
              part -> new Checked(part.isDamaged(), part.nextBefore(endGrain)));
      isDamaged |= checked.isDamaged();
      from = checked.next();
    }
    return isDamaged;
  }

  /** The part is copied to the heap, since a disk that hangs may use it at any later time. */
  static HistoryPart readPart(Location location, long unit, HistoryPart.Place from, int endGrain)
      throws StoreException {
    return read(location, unit, from, endGrain, ReadSource.CACHE, HistoryPart::onHeap);
  }

  /**
   * @param extract borrows the part
   */
  private static <T> T read(
      Location location,
      long unit,
      HistoryPart.Place from,
      int endGrain,
      ReadSource source,
      Function<HistoryPart, T> extract)
      throws StoreException {
    return await(
        location.disk(),
        then ->
            location
                .extents()
                .readHistory(
                    unit,
                    from,
                    endGrain,
                    source,
                    part -> {
                      then.accept(part == null ? null : extract.apply(part));
                      if (part != null) {
                        part.release();
                      }
                    }));
  }

  /**
   * @param work gives its callback the result, or null if the disk can't be read
   */
  static <T> T await(Disk disk, Consumer<Consumer<@Nullable T>> work) throws StoreException {
    CompletableFuture<Optional<T>> result = new CompletableFuture<>();
    work.accept(found -> result.complete(Optional.ofNullable(found)));
    return disk.call(() -> result.get(TIMEOUT_MINUTES, TimeUnit.MINUTES))
        .orElseThrow(() -> new StoreException("a disk can't be read"));
  }
}
