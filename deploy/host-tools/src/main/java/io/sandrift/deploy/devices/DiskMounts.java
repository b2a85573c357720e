package io.sandrift.deploy.devices;

import io.sandrift.server.disks.DiskLabel;
import io.sandrift.volume.files.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Makes the disks that Sandrift has formatted available on this machine, and takes them away again.
 * Erases nothing.
 *
 * <p>{@link #mount} unlocks and mounts a disk that the machine knows. {@link #adopt} takes over a
 * disk from an earlier installation: it checks whose data the disk has, finds its key, and adds it
 * to the {@link BootFiles}, so that it is mounted at each boot. {@link #handOver} then gives its
 * files to this installation's user. {@link #release} unmounts and locks a disk, and removes it
 * from those files.
 */
public record DiskMounts(DiskPrograms tools, BootFiles files) {

  /** Does nothing if it is mounted. */
  public void mount(FormattedDisk disk, Device device) throws IOException {
    files.noteFinished(disk);
    if (!isMounted(disk.mount())) {
      tools.run("install", "-d", disk.mount().toString());
      unlock(disk, device);
      tellSystemd();
      // systemd may have been first.
      if (!isMounted(disk.mount())) {
        tools.run(
            "mount",
            "-t",
            "xfs",
            "-o",
            "noatime,nodev,nosuid",
            disk.fileSystemOn(device),
            disk.mount().toString());
      }
    }
  }

  void unlock(FormattedDisk disk, Device device) throws IOException {
    if (disk.isEncrypted() && !tools.succeeds("cryptsetup", "status", disk.mapping())) {
      tools.run(
          "cryptsetup",
          "open",
          "--allow-discards",
          "--key-file=" + files.keyFile(disk),
          device.path(),
          disk.mapping());
    }
  }

  /**
   * Changes the owner of a disk's files to the owner of a directory, whose uid may differ after a
   * reinstall.
   */
  public void handOver(FormattedDisk disk, Path model) throws IOException {
    if (Files.exists(model) && !Files.getOwner(model).equals(Files.getOwner(disk.mount()))) {
      tools.run("chown", "-R", "--reference=" + model, disk.mount().toString());
    }
  }

  /** The devices that {@link #adopt} may take. */
  public List<Device> formatted() throws IOException {
    new DiskLabelReader(tools, files).cleanUp();
    return new DeviceScan(tools, files).formatted();
  }

  /**
   * Mounts a disk that an earlier system has formatted, now and at each boot.
   *
   * @param isForced whether to accept a disk that wasn't unmounted cleanly and shows no label,
   *     which may still be in its log
   * @throws IOException if it is left alone; says why
   */
  public FormattedDisk adopt(
      Device device, List<String> keys, Predicate<DiskLabel> isWanted, boolean isForced)
      throws IOException {
    Device.Signature signature =
        device.ownSignature().orElseThrow(() -> new IOException("Sandrift hasn't formatted it"));
    Optional<FormattedDisk> listed =
        files.disks().stream().filter(known -> known.isOn(device)).findFirst();
    // A copy that is still being made has the disk's UUID too.
    if (!device.use().isEmpty()
        && listed
            .filter(
                known -> device.use().startsWith(DeviceScan.MOUNTED) && isMounted(known.mount()))
            .isEmpty()) {
      throw new IOException(device.use());
    }
    if (listed.isEmpty()) {
      DiskLabelReader.Inspection inspection =
          new DiskLabelReader(tools, files).inspect(device, keys);
      if (inspection.isSetAside() || (inspection.label().isEmpty() && inspection.isClean())) {
        throw new IOException("it has no server's data");
      }
      if (inspection.label().isEmpty() && !isForced) {
        throw new IOException(
            "it shows no server's data, but wasn't unmounted; if no other machine has it, run 'sandrift disk mount %s --force'"
                .formatted(device.path()));
      }
      if (inspection.label().filter(isWanted.negate()).isPresent()) {
        throw new IOException("it belongs to another server or cluster");
      }
    }
    try (Closeable alone = files.lock()) {
      for (FormattedDisk known : files.disks()) {
        if (known.isOn(device)) {
          findKey(known, device, keys);
          if (device.use().isEmpty()) {
            dropRemains(known);
          }
          mount(known, device);
          return known;
        }
      }
      int number =
          files.freeNumber(
              Integer.parseInt(signature.label().substring(FormattedDisk.PREFIX.length())),
              Set.of());
      FormattedDisk disk =
          new FormattedDisk(files.mountOf(number), signature.uuid(), signature.isLuks());
      findKey(disk, device, keys);
      files.add(disk);
      mount(disk, device);
      return disk;
    }
  }

  /** A drive that was pulled and put back may have left a dead mount, and a mapping to nothing. */
  private void dropRemains(FormattedDisk disk) throws IOException {
    if (isMounted(disk.mount()) && Files.isDirectory(disk.mount())) {
      throw new IOException("another device is mounted at " + disk.mount());
    }
    unmount(disk.mount());
    if (disk.isEncrypted() && tools.succeeds("cryptsetup", "status", disk.mapping())) {
      tools.run("cryptsetup", "close", disk.mapping());
    }
  }

  private void findKey(FormattedDisk disk, Device device, List<String> keys) throws IOException {
    if (disk.isEncrypted()) {
      Path key = new DiskLabelReader(tools, files).keyOf(disk, device.path(), keys);
      if (!key.equals(files.keyFile(disk))) {
        DurableFiles.rename(key, files.keyFile(disk));
      }
    }
  }

  /** Unmounts a disk that its server has forgotten, for good. */
  public void release(FormattedDisk disk) throws IOException {
    try (Closeable alone = files.lock()) {
      forget(disk);
      lock(disk);
    }
  }

  void forget(FormattedDisk disk) throws IOException {
    unmount(disk.mount());
    files.remove(disk);
    tellSystemd();
  }

  /** Lazily, since a dead disk may keep its files open. */
  private void unmount(Path mount) throws IOException {
    if (isMounted(mount)) {
      tools.run("umount", "--lazy", mount.toString());
    }
    tools.succeeds("rmdir", mount.toString());
  }

  private void lock(FormattedDisk disk) {
    if (disk.isEncrypted()) {
      tools.succeeds("cryptsetup", "close", "--deferred", disk.mapping());
    }
  }

  private boolean isMounted(Path mount) {
    return tools.succeeds("findmnt", "--mountpoint", mount.toString());
  }

  /** systemd unmounts a file system whose device, as it last heard, isn't there. */
  private void tellSystemd() throws IOException {
    if (tools.hasSystemd()) {
      tools.succeeds("udevadm", "settle", "--timeout=30");
      tools.run("systemctl", "daemon-reload");
    }
  }
}
