package io.sandrift.deploy.devices;

import io.sandrift.load.task.Daemons;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Formats a block device with XFS, optionally on LUKS, and mounts it. An interrupted run leaves
 * either a marker that the device is unfinished, or a complete file system with its entry in fstab.
 */
public record DeviceFormatter(DiskPrograms tools, BootFiles files) {
  /** mkfs discards the whole device, which takes some SSDs many minutes. */
  private static final Duration TIMEOUT = Duration.ofHours(1);

  /**
   * Overwrites the devices that may have been used, all at once. That must precede their
   * encryption, which would leave the former contents readable. Other disks can be changed
   * meanwhile.
   *
   * @param devices as the user has seen them, and agreed to erase them
   * @param wipes whether the user has asked for erasure, so that none of them counts as blank
   * @param progress takes lines for the user, on any thread
   * @return the same devices, as they are now
   */
  public List<Device> overwrite(List<Device> devices, boolean wipes, Consumer<String> progress)
      throws IOException {
    Map<Device, DeviceZeroing> used = new LinkedHashMap<>();
    try {
      try (Closeable alone = files.lock()) {
        for (Device device : devices) {
          requireUnchanged(device);
          if (mayHavePlaintext(device, wipes)) {
            progress.accept(
                "Overwriting %s with zeros, which takes a hard disk about 90 minutes for each TiB. After an interruption, repeat the command with --wipe."
                    .formatted(device.path()));
            forgetDisksOn(device);
            wipe(device);
            used.put(device, new DeviceZeroing(tools, device));
          }
        }
      }
      runTogether(used.values(), progress);
    } finally {
      for (DeviceZeroing zeroing : used.values()) {
        zeroing.close();
      }
    }
    List<Device> now = new ArrayList<>();
    for (Device device : devices) {
      now.add(used.containsKey(device) ? scanOverwritten(device) : device);
    }
    return now;
  }

  /** Even a former encrypted disk may, from before its encryption. */
  private boolean mayHavePlaintext(Device device, boolean wipes) throws IOException {
    boolean isHalfEncrypted =
        files.unfinished(device).isPresent()
            && device.signatures().stream().anyMatch(Device.Signature::isLuks);
    return !isHalfEncrypted
        && (wipes || !device.contents().isEmpty() || DeviceZeroing.findsData(device));
  }

  /** Returns once all have ended, also after a failure. */
  private static void runTogether(Collection<DeviceZeroing> all, Consumer<String> progress)
      throws IOException {
    Executor threads = task -> Daemons.start("zeroing", task);
    try {
      CompletableFuture.allOf(
              all.stream()
                  .map(each -> CompletableFuture.runAsync(() -> run(each, progress), threads))
                  .toArray(CompletableFuture<?>[]::new))
          .join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof UncheckedIOException failure) {
        throw failure.getCause();
      }
      throw e;
    }
  }

  private static void run(DeviceZeroing zeroing, Consumer<String> progress) {
    try {
      zeroing.run(progress);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Device scanOverwritten(Device before) throws IOException {
    tools.succeeds("udevadm", "settle"); // udev reads a device that was written
    Device now = new DeviceScan(tools, files).named(before.path());
    if (!now.use().isEmpty()
        || !now.signatures().isEmpty()
        || !now.serial().equals(before.serial())
        || now.bytes() != before.bytes()) {
      throw changed(before);
    }
    return now;
  }

  /**
   * @param device as the user has seen it, and agreed to erase it
   * @param key to encrypt it with, after {@link #overwrite}
   * @param taken the mount points that the server knows
   */
  public FormattedDisk format(Device device, Optional<String> key, Set<Path> taken)
      throws IOException {
    DiskMounts mounts = new DiskMounts(tools, files);
    try (Closeable alone = files.lock()) {
      requireUnchanged(device);
      forgetDisksOn(device);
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

  private void requireUnchanged(Device device) throws IOException {
    if (!new DeviceScan(tools, files).named(device.path()).equals(device)) {
      throw changed(device);
    }
  }

  private static CommandFailure changed(Device device) {
    return new CommandFailure(
        ExitCode.CONFLICT,
        device + " has changed meanwhile, and is left as it is; repeat the command");
  }

  private void forgetDisksOn(Device device) throws IOException {
    for (FormattedDisk old : files.disks()) {
      if (old.isOn(device)) {
        new DiskMounts(tools, files).forget(old);
      }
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
