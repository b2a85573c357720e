package io.sandrift.deploy.host;

import io.sandrift.deploy.linux.Host;
import io.sandrift.deploy.linux.HostDisks.Disk;
import io.sandrift.deploy.linux.HostFailure;
import io.sandrift.deploy.linux.Mounts;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A writable device on top of a read-only snapshot, whose writes go to a temporary file. The
 * snapshot of a mounted file system has its latest changes in the journal, and the kernel can
 * replay that only on a writable device. Without the replay, files would be old or missing.
 */
final class SnapshotOverlay {

  private static final String DEVICES = "/sys/class/block/";

  /** The file is sparse, and larger than journals are. */
  private static final String FILE_SIZE = "16G";

  /** Not persistent, and in chunks of 8 sectors. */
  private static final String STORE = "N 8";

  private final Host host;
  private final String name;
  private final String file;

  /**
   * @param directory where the temporary file is made
   */
  SnapshotOverlay(Host host, String key, Path directory) {
    this.host = host;
    this.name = key + "-overlay";
    this.file = directory.resolve(name).toString();
  }

  /** The name of the overlay's block device, such as dm-3. */
  Optional<String> device() {
    return host.list(DEVICES).stream()
        .filter(device -> host.read(DEVICES + device + "/dm/name").filter(name::equals).isPresent())
        .findAny();
  }

  /** Whether the mount shows the overlay, which outlives a disk that was cut off. */
  boolean isShownBy(Mounts.Mount mount) {
    return device()
        .flatMap(device -> host.read(DEVICES + device + "/dev"))
        .filter(mount.number()::equals)
        .isPresent();
  }

  /**
   * Makes the overlay, and describes it like the snapshot's own disk.
   *
   * @param advice what the user can do if this host has no device mapper
   */
  Disk create(Disk snapshot, String advice) {
    String sectors = host.run("blockdev", "--getsz", snapshot.path()).strip();
    String store = attachFile();
    try {
      String table = "0 %s snapshot %s %s %s".formatted(sectors, snapshot.path(), store, STORE);
      host.run(Duration.ofMinutes(1), List.of("env", "dmsetup", "create", name, "--table", table))
          .require("make the overlay for replaying the journal of " + snapshot.target(), advice);
    } finally {
      // The kernel delays this for as long as the overlay uses the device.
      host.run("losetup", "--detach", store);
    }
    String device =
        device().orElseThrow(() -> HostFailure.temporary("the device " + name + " didn't appear"));
    return new Disk(
        snapshot.key(), snapshot.initiator(), snapshot.target(), snapshot.portals(), device, true);
  }

  /** Returns a loop device on a file without a name, so that a reboot leaves nothing behind. */
  private String attachFile() {
    try {
      host.run("install", "--mode=600", "/dev/null", file);
      host.run("truncate", "--size", FILE_SIZE, "--", file);
      return host.run("losetup", "--find", "--show", file).strip();
    } finally {
      host.run("rm", "-f", "--", file);
    }
  }

  /** Removes the overlay, if there is one, with all that was written to it. */
  void remove() {
    if (device().isPresent()) {
      host.run("dmsetup", "remove", "--retry", name);
    }
  }
}
