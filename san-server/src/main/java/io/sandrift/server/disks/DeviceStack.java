package io.sandrift.server.disks;

import io.sandrift.server.disks.drive.Drives;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A mounted file system and the block devices beneath it, with the size that each could have. It
 * finds the space of an enlarged virtual disk, and needs no privileges.
 *
 * @param type the file system's, such as xfs
 * @param fileSystemBytes its size without its own metadata, as {@code df} shows it
 * @param layers from the drive up to the device that has the file system
 */
public record DeviceStack(Path mount, String type, long fileSystemBytes, List<Layer> layers) {
  private static final long MIB = 1 << 20;
  private static final long SECTOR_BYTES = 512;
  private static final long LUKS_HEADER_BYTES = 16 * MIB;

  /** Partitioning tools leave some space at a drive's end, also for the backup of a GPT. */
  private static final long PARTITION_SLACK_BYTES = 16 * MIB;

  public enum Kind {
    /** Also a logical volume or a RAID, whose size is its administrator's choice. */
    DRIVE,
    PARTITION,
    LUKS
  }

  /**
   * @param inSysfs the device's directory
   * @param possibleBytes its size after it and the layers beneath it have grown
   */
  public record Layer(Kind kind, Path inSysfs, long sizeBytes, long possibleBytes) {
    public String device() {
      return "/dev/" + inSysfs.getFileName();
    }

    public boolean canGrow() {
      return possibleBytes > sizeBytes;
    }

    /** The text of one of its files in sysfs; empty if there is none. */
    public String attribute(String name) throws IOException {
      return text(inSysfs.resolve(name));
    }
  }

  /** Empty unless the path is on XFS or ext4, on a block device. Blocks on the disk. */
  public static Optional<DeviceStack> at(Path path) throws IOException {
    Mount mount = Mount.of(path).filter(its -> its.type().matches("xfs|ext4")).orElse(null);
    List<Path> devices = mount == null ? List.of() : mount.devices(Mount.SYS);
    if (mount == null || devices.isEmpty()) {
      return Optional.empty();
    }
    Path point = Path.of(mount.point());
    return Optional.of(
        new DeviceStack(
            point, mount.type(), point.toFile().getTotalSpace(), layersUpTo(devices.get(0))));
  }

  /** The layers of a device in sysfs, the lowest first. */
  public static List<Layer> layersUpTo(Path inSysfs) throws IOException {
    Path device = inSysfs.toRealPath();
    long size = bytes(device.resolve("size"));
    List<Path> lower = DiskLabel.mountsBelow(device.resolve("slaves"));
    List<Layer> layers = new ArrayList<>();
    if (Files.exists(device.resolve("partition"))) {
      layers.addAll(layersUpTo(Drives.wholeDisk(device)));
      layers.add(new Layer(Kind.PARTITION, device, size, size + spaceBehind(device)));
    } else if (lower.size() == 1 && text(device.resolve("dm/uuid")).startsWith("CRYPT-LUKS")) {
      layers.addAll(layersUpTo(lower.get(0)));
      long payload = layers.get(layers.size() - 1).possibleBytes - LUKS_HEADER_BYTES;
      layers.add(new Layer(Kind.LUKS, device, size, Math.max(size, payload)));
    } else {
      layers.add(new Layer(Kind.DRIVE, device, size, size));
    }
    return layers;
  }

  /** The unused end of a drive, if this is its last partition. */
  private static long spaceBehind(Path partition) throws IOException {
    Path drive = Drives.wholeDisk(partition);
    long start = bytes(partition.resolve("start"));
    for (Path other : DiskLabel.mountsBelow(drive)) {
      if (Files.exists(other.resolve("partition")) && bytes(other.resolve("start")) > start) {
        return 0;
      }
    }
    long behind = bytes(drive.resolve("size")) - start - bytes(partition.resolve("size"));
    return behind > PARTITION_SLACK_BYTES ? behind : 0;
  }

  /** False for a plain directory, and for the mount point of a disk that isn't mounted. */
  public boolean isMountedAt(Path path) {
    try {
      return Files.isSameFile(mount, path);
    } catch (IOException gone) {
      return false;
    }
  }

  public Layer top() {
    return layers.get(layers.size() - 1);
  }

  /**
   * Whether the devices have clearly more space than the file system spans. Only root can read a
   * file system's exact size, so this allows for the most metadata that the usual options give.
   */
  public boolean hasUnusedSpace() {
    long possible = top().possibleBytes;
    long metadataBytes = 96 * MIB + possible / 100 * (type.equals("xfs") ? 1 : 7);
    return fileSystemBytes > 0 && possible - fileSystemBytes > metadataBytes;
  }

  private static long bytes(Path sectors) throws IOException {
    try {
      return Long.parseLong(text(sectors)) * SECTOR_BYTES;
    } catch (NumberFormatException e) {
      throw new IOException(sectors + " has no number", e);
    }
  }

  private static String text(Path file) throws IOException {
    return Files.exists(file) ? Files.readString(file).strip() : "";
  }
}
