package io.sandrift.deploy.devices;

import io.sandrift.server.disks.DeviceStack;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Extends a mounted file system, and the partition and LUKS mapping beneath it, to the end of their
 * drive. Each step only adds space, and is skipped if it is done, so a run can be repeated after an
 * interruption.
 */
public record DiskGrowth(DiskPrograms tools, BootFiles files) {
  /** ext4 writes the metadata of all new block groups. */
  private static final Duration TIMEOUT = Duration.ofHours(1);

  private static final long MIB = 1 << 20;
  private static final long SYSFS_SECTOR_BYTES = 512;

  /** An MBR can't describe more. */
  private static final long MBR_SECTORS = 1L << 32;

  private static final int MBR_PRIMARY_PARTITIONS = 4;

  /** Its number, start and size in the output of {@code sfdisk --dump}. */
  private static final Pattern EXTENDED_PARTITION =
      Pattern.compile("([1-4]) : start= *(\\d+), size= *(\\d+), type=(?:5|f|85)\\b");

  /** Makes Linux read the drive's size again. Virtio and NVMe report a new size by themselves. */
  public void rescan(DeviceStack stack) throws IOException {
    DeviceStack.Layer drive = stack.layers().get(0);
    Path rescan = drive.inSysfs().resolve("device/rescan");
    if (Files.exists(rescan)) {
      Files.writeString(rescan, "1");
    } else if (Files.exists(drive.inSysfs().resolve("loop"))) {
      tools.run("losetup", "--set-capacity", drive.device());
    }
  }

  /**
   * @param stack as read after {@link #rescan}
   */
  public void grow(DeviceStack stack) throws IOException {
    String device = "";
    for (DeviceStack.Layer layer : stack.layers()) {
      if (layer.canGrow() && layer.kind() == DeviceStack.Kind.PARTITION) {
        growPartition(stack.layers().get(0), layer);
      } else if (layer.canGrow() && layer.kind() == DeviceStack.Kind.LUKS) {
        growMapping(layer.attribute("dm/name"));
      }
      device = layer.device();
    }
    tools.run(
        TIMEOUT,
        stack.type().equals("xfs")
            ? List.of("xfs_growfs", "-d", stack.mount().toString())
            : List.of("resize2fs", device));
  }

  /**
   * Makes its size a whole number of MiB, in one write of the table. LUKS with sectors of 4 KiB
   * doesn't unlock on a partition that ends at a GPT's last usable sector.
   */
  private void growPartition(DeviceStack.Layer drive, DeviceStack.Layer partition)
      throws IOException {
    if (!tools.succeeds("sfdisk", "--version")) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "sfdisk is missing; install fdisk, or util-linux on Red Hat's systems");
    }
    long sectorBytes = Long.parseLong(drive.attribute("queue/logical_block_size"));
    long bytes = partition.possibleBytes();
    long startBytes = Long.parseLong(partition.attribute("start")) * SYSFS_SECTOR_BYTES;
    String table = tools.run("sfdisk", "--dump", drive.device());
    if (table.contains("label: dos")) {
      bytes = Math.min(bytes, MBR_SECTORS * sectorBytes - startBytes);
    }
    // The last MiB stays free for the backup of a GPT.
    bytes = (bytes / MIB - 1) * MIB;
    if (bytes > partition.sizeBytes()) {
      String number = partition.attribute("partition");
      requireInTable(drive, number, startBytes / sectorBytes, table);
      // A logical partition can't reach beyond the extended one that contains it.
      Matcher extended = EXTENDED_PARTITION.matcher(table);
      if (Integer.parseInt(number) > MBR_PRIMARY_PARTITIONS && extended.find()) {
        long sectors = (startBytes + bytes) / sectorBytes - Long.parseLong(extended.group(2));
        if (sectors > Long.parseLong(extended.group(3))) {
          resize(drive, extended.group(1), sectors);
        }
      }
      resize(drive, number, bytes / sectorBytes);
      tools.run("partx", "--update", "--nr", number, drive.device());
    }
  }

  /**
   * Deleting a logical partition renumbers the later ones in the table, but not in the kernel while
   * they are in use. sfdisk would then resize another partition, or make a new one.
   */
  private static void requireInTable(
      DeviceStack.Layer drive, String number, long startSector, String table) {
    if (!Pattern.compile("\\D" + number + " : start= *" + startSector + ",")
        .matcher(table)
        .find()) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "the table of %s has changed since Linux read its partition %s; restart the machine, then repeat"
              .formatted(drive.device(), number));
    }
  }

  private void resize(DeviceStack.Layer drive, String number, long sectors) throws IOException {
    tools.run(
        "sh",
        "-c",
        "echo \",$0\" | sfdisk --quiet --no-reread --no-tell-kernel -N \"$1\" \"$2\"",
        Long.toString(sectors),
        number,
        drive.device());
  }

  /** LUKS2 keeps the volume key in the kernel's keyring, and so asks for the key again. */
  private void growMapping(String name) throws IOException {
    Optional<FormattedDisk> own =
        files.disks().stream().filter(disk -> disk.mapping().equals(name)).findAny();
    if (own.isPresent()) {
      tools.run("cryptsetup", "resize", "--key-file=" + files.keyFile(own.get()), name);
    } else if (!tools.succeeds("cryptsetup", "resize", "--key-file=/dev/null", name)) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "Sandrift has no key for %1$s; run 'cryptsetup resize %1$s', then repeat"
              .formatted(name));
    }
  }
}
