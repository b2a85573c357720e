package io.sandrift.server.disks;

import io.sandrift.load.task.Worker;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.ledger.Ledger;
import io.sandrift.server.store.DiskHealth;
import io.sandrift.server.store.DiskWatch;
import io.sandrift.server.store.ExtentStore;
import io.sandrift.server.store.StoreOptions;
import io.sandrift.server.store.file.RunRecord;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.file.Superblock;
import io.sandrift.server.store.file.SystemFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** An added disk while it is open: its store and ledger, and the probe that finds it in trouble. */
final class AddedDisk {

  private static final Duration PROBE_PAUSE = Duration.ofMillis(250);
  private static final int PROBES_UNTIL_MEASURED = 4;

  private final Path mount;
  private final Disk disk;
  private final Object labelKey;
  private final Optional<BlockDevice> device;
  private final Worker prober;
  private volatile boolean isUnmounted;
  private int probes;

  private AddedDisk(Path mount, Disk disk, Object labelKey, Optional<BlockDevice> device) {
    this.mount = mount;
    this.disk = disk;
    this.labelKey = labelKey;
    this.device = device;
    this.prober = new Worker("disk-" + disk.number() + "-probe");
  }

  /** Opens the store that is there. It never makes a new one, which would read as zeros. */
  static AddedDisk open(int number, Path mount, StoreOptions options)
      throws IOException, StoreException {
    Path directory = storeOf(mount);
    Path superblock = directory.resolve("store.json");
    if (!Files.exists(superblock)) {
      throw new StoreException(superblock + " is missing");
    }
    Object labelKey = labelKey(mount);
    ExtentStore store = ExtentStore.open(directory, options.isolated());
    try {
      Ledger ledger =
          Ledger.openIsolated(
              directory.resolve("ledger"),
              new Ledger.Store(
                  Superblock.readOrCreate(superblock, false).id(),
                  store.volumes(),
                  store::isHealthy,
                  store.run().hasUnreportedLoss()),
              store.run().cacheId());
      store.log().start(ledger.loggedMarks());
      AddedDisk opened =
          new AddedDisk(
              mount, new Disk(number, store, ledger), labelKey, BlockDevice.mountedAt(mount));
      opened.disk.measure();
      opened.disk.setFoundClass(Mount.classAt(mount));
      opened.prober.every(PROBE_PAUSE, opened::probe);
      return opened;
    } catch (IOException | StoreException | RuntimeException e) {
      store.close();
      throw e;
    }
  }

  /** Has the next opening assume that unflushed writes were lost. */
  static void noteFailedSync(Path mount) throws IOException {
    new RunRecord(new SystemFiles(false), storeOf(mount).resolve("run")).noteFailedSync();
  }

  static Path storeOf(Path mount) {
    return DiskLabel.directory(mount).resolve("store");
  }

  Path mount() {
    return mount;
  }

  Optional<BlockDevice> device() {
    return device;
  }

  Disk disk() {
    return disk;
  }

  /** Never waits for the disk. */
  Disk.State judge() {
    DiskHealth health = disk.store().health();
    DiskWatch watch = health.watch();
    if (watch.isBusy()) {
      device.ifPresent(its -> its.completedWrites().ifPresent(watch::noteDeviceWrites));
    }
    if (health.isHung()) {
      return Disk.State.HUNG;
    }
    if (isUnmounted) {
      return Disk.State.GONE;
    }
    return health.hasFailed() ? Disk.State.FAILED : Disk.State.WORKING;
  }

  private void probe() {
    if (disk.store().health().watch().syncs.isBusy()) {
      disk.store().probe().wake();
    }
    if (++probes % PROBES_UNTIL_MEASURED == 0) {
      try {
        isUnmounted = !labelKey.equals(labelKey(mount));
      } catch (IOException e) {
        isUnmounted = e instanceof NoSuchFileException;
      }
      disk.store().checkFileSystem();
      disk.measure();
    }
  }

  private static Object labelKey(Path mount) throws IOException {
    return Objects.requireNonNullElse(
        Files.readAttributes(DiskLabel.file(mount), BasicFileAttributes.class).fileKey(), "");
  }

  /** Closes on the disk's own thread, since it may hang. The future never fails. */
  CompletableFuture<?> close() {
    disk.stop();
    CompletableFuture<?> closed =
        prober.submit(
            () -> {
              try (Ledger ledger = disk.ledger()) {
                disk.store().close();
                ledger.closeAfterStore();
              }
            });
    prober.finish();
    return closed.handle((done, failure) -> true);
  }
}
