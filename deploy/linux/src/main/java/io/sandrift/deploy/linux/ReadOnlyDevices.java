package io.sandrift.deploy.linux;

import java.util.List;

/**
 * Manages read-only loop devices on top of writable disks. Linux lets a device be written through a
 * read-only bind mount, so such a mount alone doesn't protect a raw disk. Callers work on one disk
 * at a time.
 */
public final class ReadOnlyDevices {

  private static final String DEVICES = "/sys/class/block";

  private final Host host;
  private final Mounts mounts;

  public ReadOnlyDevices(Host host) {
    this.host = host;
    this.mounts = new Mounts(host);
  }

  /** Makes a device that shows the disk, and returns its path. */
  public String create(HostDisks.Disk disk) {
    String sectorBytes =
        host.read(DEVICES + "/" + disk.device() + "/queue/logical_block_size").orElse("512");
    return host.run(
            "losetup",
            "--find",
            "--show",
            "--read-only",
            "--direct-io=on",
            "--sector-size",
            sectorBytes,
            disk.path())
        .strip();
  }

  /** Gives a disk's devices its new size. */
  public void resize(HostDisks.Disk disk) {
    of(disk).forEach(name -> host.run("losetup", "--set-capacity", "/dev/" + name));
  }

  /** Removes those of a disk's devices that aren't mounted anywhere. */
  public void removeUnused(HostDisks.Disk disk) {
    of(disk).stream()
        .filter(name -> !mounts.hasDeviceFile(name))
        .forEach(name -> host.run("losetup", "--detach", "/dev/" + name));
  }

  private List<String> of(HostDisks.Disk disk) {
    return host.list(DEVICES).stream().filter(name -> isOn(host, name, disk)).toList();
  }

  /**
   * Linux leaves {@code /dev} out of the name once the container that made the device has ended.
   */
  static boolean isOn(Host host, String device, HostDisks.Disk disk) {
    return device.matches("loop\\d+")
        && !disk.device().isEmpty()
        && host.read(DEVICES + "/" + device + "/loop/backing_file")
            .filter(List.of(disk.path(), "/" + disk.device())::contains)
            .isPresent();
  }
}
