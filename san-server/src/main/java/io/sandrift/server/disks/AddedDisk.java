package io.sandrift.server.disks;

import io.sandrift.load.task.Worker;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.store.StoreOptions;
import io.sandrift.server.store.file.RunRecord;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.file.SystemFiles;
import io.sandrift.server.store.health.DiskHangDetector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * An open data disk that an administrator has added to the server, with its mount point and its
 * health probe. The probe thread notices when the disk is unmounted or its file system shuts down,
 * and refreshes its free space.
 */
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
    Optional<BlockDevice> device = BlockDevice.mountedAt(mount);
    String foundClass = Mount.classAt(mount);
    AddedDisk opened =
        new AddedDisk(mount, Disk.open(number, directory, options.isolated()), labelKey, device);
    opened.disk.measure();
    opened.disk.setFoundClass(foundClass);
    opened.prober.every(PROBE_PAUSE, opened::probe);
    return opened;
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

  /** Determines the disk's current state. Never waits for the disk. */
  Disk.State checkState() {
    DiskHangDetector watch = disk.store().health().watch();
    if (watch.isBusy()) {
      device.ifPresent(its -> its.completedWrites().ifPresent(watch::noteDeviceWrites));
    }
    return disk.judge(isUnmounted);
  }

  private void probe() {
    if (disk.store().health().watch().isSyncing()) {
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
    CompletableFuture<?> closed = prober.submit(disk::close);
    prober.finish();
    return closed.handle((done, failure) -> true);
  }
}
