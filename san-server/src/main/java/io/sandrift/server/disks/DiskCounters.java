package io.sandrift.server.disks;

import io.sandrift.load.ensemble.ZnodeTable;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.recovery.CounterSchedule;
import io.sandrift.server.replication.RestoreChecks;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.protocol.RestoreDetection;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.files.DurableFiles;
import io.sandrift.volume.partition.PartitionMap;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.curator.framework.CuratorFramework;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects an added disk that was restored from a backup. Each disk has a counter, which is
 * incremented on the disk first, and then in ZooKeeper and in the data directory. So a restored
 * disk has a lower counter than they do. See {@link RestoreDetection#compareDisk}. Safe for all
 * threads; blocks.
 */
public final class DiskCounters implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DiskCounters.class);

  private record Values(Map<Integer, Long> byDisk) {}

  /**
   * @param confirmed the value that ZooKeeper had when this one was written
   */
  private record Counter(long value, long confirmed) {
    static final int BYTES = 3 * Long.BYTES;
    static final Counter NONE = new Counter(0, 0);
  }

  private final ServerId self;
  private final ZnodeTable<Values> table;
  private final Path ownCopy;
  private final Map<Disk, Path> mounts = new ConcurrentHashMap<>();
  private final CounterSchedule rounds =
      new CounterSchedule("disk-counters", this::activity, this::raiseNow, () -> {});

  /**
   * @param directory in the data directory
   */
  public DiskCounters(CuratorFramework zookeeper, ServerId self, Path directory) {
    this.self = self;
    this.table =
        ZnodeTable.beneath(
            zookeeper, ZnodeTree.DISK_COUNTERS.path(), DiskRegistry.format(Values.class));
    this.ownCopy = directory.resolve("disk-counters.json");
  }

  static Path file(Path mount) {
    return DiskLabel.directory(mount).resolve("counter");
  }

  /**
   * For a start with an old data directory, before that counts as current again. A disk for which
   * ZooKeeper has no counter either can't be checked, so it counts as old.
   */
  public void distrustUnknown(DiskRegistry registry) {
    Map<Integer, Long> known = inZooKeeper();
    Map<Integer, Long> unknown =
        registry.disks().stream()
            .filter(
                disk -> disk != Disk.FIRST && RestoreDetection.RULES.distrusts(find(known, disk)))
            .collect(Collectors.toMap(disk -> disk, disk -> RestoreDetection.UNREACHABLE));
    if (!unknown.isEmpty()) {
      publish(unknown);
    }
  }

  /**
   * Whether ZooKeeper has a counter for no disk of this server, as after a recovery of the catalog.
   */
  public boolean areAllUnknown() {
    return inZooKeeper().isEmpty();
  }

  void start() {
    rounds.start();
  }

  /** Creates the counter of a new disk, before the list names it. */
  void begin(int disk) {
    publish(Map.of(disk, 0L));
  }

  boolean isOld(int disk, Path mount) throws IOException {
    return compare(disk, read(mount), inZooKeeper(), inDataDirectory())
        == RestoreDetection.Age.OLD_DISK;
  }

  private static RestoreDetection.Age compare(
      int disk, Counter counter, Map<Integer, Long> inZooKeeper, Map<Integer, Long> inDirectory) {
    return RestoreDetection.RULES.compareDisk(
        counter.value(),
        counter.confirmed(),
        find(inZooKeeper, disk),
        inDirectory.getOrDefault(disk, 0L));
  }

  private static OptionalLong find(Map<Integer, Long> values, int disk) {
    Long value = values.get(disk);
    return value == null ? OptionalLong.empty() : OptionalLong.of(value);
  }

  /**
   * Refuses a disk that is newer than ZooKeeper and the data directory. Their locations may be out
   * of date: a partition that has moved since would read as zeros, and its data would be freed.
   */
  void requireCatalogIsCurrent(int disk, Path mount) throws IOException {
    if (compare(disk, read(mount), inZooKeeper(), inDataDirectory())
        == RestoreDetection.Age.OLD_CATALOG) {
      throw new IOException(
          "it is newer than the data directory and ZooKeeper, which were restored without it; bring"
              + " the newer data directory back, or see 'Restoring a data directory' in the manual's page on recovery");
    }
  }

  /** Declares a disk current, and raises its counter with the others from now on. */
  void include(Disk disk, Path mount) throws IOException {
    long known = inZooKeeper().getOrDefault(disk.number(), 0L);
    long expected =
        LongStream.of(read(mount).value(), known, inDataDirectory().getOrDefault(disk.number(), 0L))
            .filter(value -> value != RestoreDetection.UNREACHABLE)
            .max()
            .orElse(0);
    write(mount, new Counter(expected + 1, known == RestoreDetection.UNREACHABLE ? 0 : known));
    DurableFiles.syncName(file(mount));
    publish(Map.of(disk.number(), expected + 1));
    mounts.put(disk, mount);
  }

  void exclude(Disk disk) {
    mounts.remove(disk);
  }

  /** Completes once the counters of all disks that work now were raised. Doesn't block. */
  public CompletableFuture<?> raise() {
    List<Disk> concerned = mounts.keySet().stream().filter(Disk::isWorking).toList();
    if (concerned.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    return rounds
        .raise()
        .thenRun(
            () -> {
              if (!concerned.stream().allMatch(Disk::isWorking)) {
                throw new UnavailableException("a disk has stopped working");
              }
            });
  }

  /** Has the disks' counters raised whenever the server's is. */
  public RestoreChecks addedTo(RestoreChecks checks) {
    return new RestoreChecks() {
      @Override
      public CompletableFuture<?> save(VolumeId lineage) {
        return checks.save(lineage);
      }

      @Override
      public CompletableFuture<?> raiseCounter() {
        return CompletableFuture.allOf(checks.raiseCounter(), raise());
      }

      @Override
      public boolean mayChange(PartitionMap map) {
        return checks.mayChange(map);
      }

      @Override
      public CompletableFuture<?> beforeFreeing(PartitionMap map) {
        return checks.beforeFreeing(map);
      }
    };
  }

  /** A disk that fails or hangs is left out; callers that wait for the increment get an error. */
  private void raiseNow() throws IOException {
    // A disk that is being opened raises its counter first, and is included afterwards.
    Map<Disk, Path> all = Map.copyOf(mounts);
    if (all.keySet().stream().noneMatch(Disk::isWorking)) {
      return;
    }
    Map<Integer, Long> known = inZooKeeper();
    Map<Integer, Long> raised = new HashMap<>();
    StoreException failure = null;
    for (Map.Entry<Disk, Path> each : all.entrySet()) {
      Disk disk = each.getKey();
      try {
        if (disk.isWorking()) {
          raised.put(disk.number(), disk.call(() -> raise(disk.number(), each.getValue(), known)));
        }
      } catch (StoreException e) {
        failure = e;
      }
    }
    publish(raised);
    if (failure != null) {
      throw new IOException(failure.getMessage(), failure);
    }
  }

  private static long raise(int disk, Path mount, Map<Integer, Long> inZooKeeper)
      throws IOException {
    Counter counter = read(mount);
    if (compare(disk, counter, inZooKeeper, Map.of()) == RestoreDetection.Age.OLD_DISK) {
      throw new IOException(mount + " has gone back in time");
    }
    write(mount, new Counter(counter.value() + 1, inZooKeeper.getOrDefault(disk, 0L)));
    return counter.value() + 1;
  }

  private long activity() {
    return mounts.keySet().stream()
        .map(disk -> disk.store().activity())
        .mapToLong(its -> its.flushes() + its.dirtyBytes())
        .sum();
  }

  private synchronized void publish(Map<Integer, Long> changes) {
    table.update(
        self.value(),
        before -> Optional.of(merged(before.map(Values::byDisk).orElse(Map.of()), changes)));
    try {
      DurableFiles.replace(ownCopy, Json.bytes(merged(inDataDirectory(), changes)));
    } catch (IOException e) {
      LOG.debug("{} can't be written: {}", ownCopy, e.toString());
    }
  }

  private static Values merged(Map<Integer, Long> before, Map<Integer, Long> changes) {
    Map<Integer, Long> all = new TreeMap<>(before);
    all.putAll(changes);
    return new Values(all);
  }

  private Map<Integer, Long> inZooKeeper() {
    return table.read(self.value()).map(Values::byDisk).orElse(Map.of());
  }

  private Map<Integer, Long> inDataDirectory() throws IOException {
    return Files.exists(ownCopy)
        ? Json.read(Files.readAllBytes(ownCopy), Values.class).byDisk()
        : Map.of();
  }

  /** A missing or damaged counter reads as 0, which makes a used disk old. */
  private static Counter read(Path mount) throws IOException {
    ByteBuffer bytes =
        ByteBuffer.wrap(Files.exists(file(mount)) ? Files.readAllBytes(file(mount)) : new byte[0]);
    if (bytes.limit() != Counter.BYTES) {
      return Counter.NONE;
    }
    Counter counter = new Counter(bytes.getLong(), bytes.getLong());
    return bytes.getLong() == checksum(counter) ? counter : Counter.NONE;
  }

  private static long checksum(Counter counter) {
    return ~(counter.value() ^ Long.reverse(counter.confirmed()));
  }

  /** Writes in place, within one sector, so that a full disk doesn't matter. */
  private static void write(Path mount, Counter counter) throws IOException {
    try (RandomAccessFile out = new RandomAccessFile(file(mount).toFile(), "rw")) {
      out.write(
          ByteBuffer.allocate(Counter.BYTES)
              .putLong(counter.value())
              .putLong(counter.confirmed())
              .putLong(checksum(counter))
              .array());
      out.getFD().sync();
    }
  }

  /** Raises the counters a last time. */
  @Override
  public void close() {
    rounds.close();
  }
}
