package io.sandrift.server.drives;

import io.sandrift.load.task.Worker;
import io.sandrift.server.disks.DiskLosses;
import io.sandrift.server.disks.TestMoves;
import io.sandrift.server.hosting.ClosableLineage;
import io.sandrift.server.hosting.HostingServer;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.store.CopiedStore;
import io.sandrift.server.store.LineageStore;
import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;

/**
 * One simulated process of a {@link Machine}'s server, from start to crash. After a crash its
 * threads keep running until it is closed, but reach neither the drives, nor ZooKeeper, nor another
 * server.
 */
final class ServerProcess implements AutoCloseable {
  private final Machine machine;
  private final SimulatedSite site;
  private final List<CopiedStore> files;
  private final List<FileLayer> mounts = new ArrayList<>();
  private final CuratorFramework zookeeper;
  private final Deque<AutoCloseable> parts = new ArrayDeque<>();
  private final Worker mover = new Worker("mover");
  private final Worker checkpoints = new Worker("checkpoints");
  private Disks disks;
  private HostingServer server;
  private volatile boolean isStarted;
  private volatile boolean isStopping;
  private volatile boolean hasEnded;

  ServerProcess(Machine machine, SimulatedSite site, List<Path> directories) {
    this.machine = machine;
    this.site = site;
    this.files = directories.stream().map(CopiedStore::new).toList();
    this.zookeeper = site.newClient();
    machine.drives.forEach(drive -> mounts.add(drive.mount()));
  }

  HostingServer server() {
    return server;
  }

  Disks disks() {
    return disks;
  }

  FileLayer mount(int drive) {
    return mounts.get(drive);
  }

  CopiedStore files(int drive) {
    return files.get(drive);
  }

  Optional<ClosableLineage> lineage() {
    return server.lineage(site.volume);
  }

  boolean isUp() {
    return isStarted && !isStopping && !hasEnded;
  }

  boolean isStarted() {
    return isStarted;
  }

  boolean hasEnded() {
    return hasEnded;
  }

  /** Cuts it off from all others. Returns false if that was done before. */
  boolean silence() {
    boolean wasRunning = !hasEnded;
    hasEnded = true;
    zookeeper.close();
    return wasRunning;
  }

  void start() throws Exception {
    for (int number = 0; number < mounts.size(); number++) {
      if (number == Disk.FIRST || !machine.drives.get(number).isDead()) {
        open(number);
      }
    }
    synchronized (site) {
      if (hasEnded) {
        throw new IllegalStateException("the process has ended");
      }
      zookeeper.start();
    }
    CatalogCache catalogCache = new CatalogCache(zookeeper);
    parts.push(catalogCache);
    catalogCache.start();
    for (Disk disk : disks.all()) {
      reportLosses(disk, catalogCache);
    }
    server =
        new HostingServer(machine.id, disks, zookeeper, catalogCache, site.cluster, this::hasEnded);
    parts.push(server);
    server.start();
    disks.all().forEach(disk -> site.compressor.start(disk.store()));
    isStarted = true;
  }

  private void open(int number) throws Exception {
    boolean isFirst = number == Disk.FIRST;
    Disk disk = Disk.open(number, files.get(number).opener(mounts.get(number), !isFirst));
    parts.push(disk);
    if (isFirst) {
      disks =
          new Disks(
              machine.id,
              disk,
              machine.locations.forProcess(site, this::hasEnded),
              (spec, map, all) -> all,
              any -> 0);
    } else {
      disks.add(disk);
    }
    disk.measure();
  }

  /** As {@code StartupCatalogCheck} and {@code DiskAdmissionCheck} do before a disk is used. */
  private void reportLosses(Disk disk, CatalogCache catalogCache) throws IOException {
    DiskLosses losses = new DiskLosses(machine.id, zookeeper, catalogCache, () -> {});
    BiPredicate<VolumeId, Integer> isOnIt =
        (lineage, partition) -> machine.locations.diskOf(lineage, partition) == disk.number();
    if (disk.store().log().isDamaged()) {
      if (!hasEnded && machine.drives.get(disk.number()).destroyedBlocks() == 0) {
        throw new AssertionError("a sound drive of " + machine.id + " has a damaged log");
      }
      site.story.tell("%s has a damaged log: %s", machine.id, losses.withdrawCopies(disk, isOnIt));
    }
    losses.countLostWrites(disk, isOnIt);
  }

  /** Tells the server how its added disk is. */
  void judgeDisks() {
    for (Disk disk : disks.all()) {
      Disk.State state = disk.isFirst() ? disk.state() : disk.judge(false);
      if (state != disk.state()) {
        site.story.tell("%s:%d is %s", machine.id, disk.number(), state);
        disks.setState(disk, state);
        mover.execute(disks::reopenLocations);
      }
    }
  }

  boolean needsRestart() {
    return disks.all().stream().anyMatch(disk -> disk.store().health().hasFailed());
  }

  /** Whether one of its disks has recorded that a power cut can take no write of the volume. */
  boolean hasCleanCopy() {
    return disks
        .opened(site.volume.lineage())
        .map(
            its ->
                IntStream.range(0, SimulatedSite.PARTITIONS)
                    .mapToObj(its::location)
                    .anyMatch(location -> location == null || location.ledger().isClean()))
        .orElse(true);
  }

  /** Opens the logs, and clears the resync marks, as happens after a minute without writes. */
  void rest() {
    for (int i = 0; i < 5 && isUp(); i++) {
      disks.storesOf(site.volume.lineage()).forEach(LineageStore::prepareLog);
      lineage().ifPresent(volume -> volume.replicas().prepareToClose());
      Machine.pause(Duration.ofMillis(100));
    }
  }

  /** Makes the checkpoints now that would come within seconds. */
  void checkpoint() {
    checkpoints.offer(() -> disks.all().forEach(disk -> CopiedStore.checkpoint(disk.store())));
  }

  /** Whether a disk that has been emptied still has hosts' data in its log. */
  boolean keepsOldData() {
    return disks.all().stream()
        .filter(disk -> disk.store().allocatedBytes(site.volume.lineage()) == 0)
        .anyMatch(disk -> machine.drives.get(disk.number()).hasHostDataInLog());
  }

  /** Begins to move a partition to the other drive. */
  void move(int partition) {
    mover.offer(
        () -> {
          int from = machine.locations.diskOf(site.volume.lineage(), partition);
          try {
            moveNow(partition, from);
            site.story.tell("%s has moved partition %d off drive %d", machine.id, partition, from);
          } catch (StoreException | RuntimeException e) {
            site.story.tell("%s hasn't moved partition %d: %s", machine.id, partition, e);
          }
        });
  }

  /** Moves a partition off a drive. Blocks. */
  void moveNow(int partition, int from) throws StoreException {
    moveNow(partition, from, () -> {});
  }

  void moveNow(int partition, int from, Runnable beforeEachStep) throws StoreException {
    TestMoves.move(
        machine.id,
        disks,
        lineage().orElseThrow(),
        partition,
        disks.find(from).orElseThrow(),
        disks.find(1 - from).orElseThrow(),
        () -> !isUp(),
        beforeEachStep);
  }

  void stop() throws Exception {
    isStopping = true;
    if (isStarted && !hasEnded) {
      server.handOver();
    }
    mover.finish();
    checkpoints.finish();
    if (!hasEnded) {
      mover.awaitEnd(Duration.ofSeconds(5));
    }
    checkpoints.awaitEnd(Duration.ofSeconds(30));
    while (!parts.isEmpty()) {
      parts.pop().close();
    }
  }

  @Override
  public void close() throws Exception {
    silence();
    stop();
    for (CopiedStore store : files) {
      store.delete();
    }
  }
}
