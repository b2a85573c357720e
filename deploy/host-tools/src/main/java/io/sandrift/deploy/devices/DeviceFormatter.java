package io.sandrift.deploy.devices;

import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Formats a block device with XFS, optionally on LUKS, and mounts it. An interrupted run leaves
 * either a marker that the device is unfinished, or a complete file system with its entry in fstab.
 */
public record DeviceFormatter(DiskPrograms tools, BootFiles files) {
  /** mkfs discards the whole device, which takes some SSDs many minutes. */
  private static final Duration TIMEOUT = Duration.ofHours(1);

  /**
   * @param device as the user has seen it, and agreed to erase it
   * @param key to encrypt it with
   * @param taken the mount points that the server knows
   */
  public FormattedDisk format(Device device, Optional<String> key, Set<Path> taken)
      throws IOException {
    DiskMounts mounts = new DiskMounts(tools, files);
    try (Closeable alone = files.lock()) {
      if (!new DeviceScan(tools, files).named(device.path()).equals(device)) {
        throw new CommandFailure(
            ExitCode.CONFLICT,
            device + " has changed meanwhile, and is left as it is; repeat the command");
      }
      for (FormattedDisk old : files.disks()) {
        if (old.isOn(device)) {
          mounts.forget(old);
        }
      }
      int number = files.freeNumber(1, taken);
      FormattedDisk disk =
          new FormattedDisk(files.mountOf(number), UUID.randomUUID().toString(), key.isPresent());
      Optional<String> earlier = files.unfinished(device);
      files.noteBegun(disk, device);
      wipe(device);
      if (earlier.isPresent()) {
        files.remove(new FormattedDisk(disk.mount(), earlier.get(), true));
      }
      String label = FormattedDisk.PREFIX + number;
      if (key.isPresent()) {
        files.saveKey(disk, key.get());
        // The key is random, so it needs no slow derivation.
        tools.run(
            "cryptsetup",
            "luksFormat",
            "--batch-mode",
            "--type=luks2",
            "--pbkdf=pbkdf2",
            "--pbkdf-force-iterations=1000",
            "--uuid=" + disk.uuid(),
            "--label=" + label,
            "--key-file=" + files.keyFile(disk),
            device.path());
        mounts.unlock(disk, device);
      }
      String uuid = key.isPresent() ? UUID.randomUUID().toString() : disk.uuid();
      tools.run(
          TIMEOUT,
          List.of(
              "mkfs.xfs",
              "-q",
              "-f",
              "-L",
              key.isPresent() ? "sandrift" : label,
              "-m",
              "uuid=" + uuid,
              disk.fileSystemOn(device)));
      files.add(disk);
      mounts.mount(disk, device);
      return disk;
    }
  }

  /** Without --force, each of these programs refuses a device that is in use. */
  private void wipe(Device device) throws IOException {
    for (String part : device.parts()) {
      if (part.startsWith("/dev/mapper/" + FormattedDisk.PREFIX)) {
        tools.run("cryptsetup", "close", part);
      } else {
        tools.run("wipefs", "--all", part);
      }
    }
    tools.run("wipefs", "--all", device.path());
  }
}
