package io.sandrift.server.disks.drive;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.json.Json;
import io.sandrift.volume.api.disks.Drive;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds drives in sysfs and udev's database, and their reports from {@code sandrift-smart}. */
public record Drives(Path sys, Path run) {
  public static final Drives OF_THIS_MACHINE = new Drives(Path.of("/sys"), Path.of("/run"));

  private static final String ENCLOSURE = "enclosure_device:";
  private static final int VPD_HEADER = 4;

  /** Looks through partitions, LVM, LUKS and software RAID. May wait for a virtual disk. */
  public List<Drive> beneath(Path inSysfs) throws IOException {
    return beneath(inSysfs, false);
  }

  private List<Drive> beneath(Path inSysfs, boolean isEncrypted) throws IOException {
    Path disk = wholeDisk(inSysfs);
    List<Drive> drives = new ArrayList<>();
    for (Path lower : entries(disk.resolve("slaves"))) {
      drives.addAll(
          beneath(lower, isEncrypted || text(disk.resolve("dm/uuid")).startsWith("CRYPT-")));
    }
    return drives.isEmpty()
        ? List.of(
            new Drive(
                "/dev/" + disk.getFileName(), model(disk), serial(disk), slot(disk), isEncrypted))
        : drives.stream().distinct().toList();
  }

  /** The device itself, unless it is a partition. */
  public static Path wholeDisk(Path inSysfs) throws IOException {
    return (Files.exists(inSysfs.resolve("partition")) ? inSysfs.resolve("..") : inSysfs)
        .toRealPath();
  }

  /** SCSI cuts a model's name to 16 letters; udev has asked the drive for all of it. */
  private String model(Path disk) {
    return udev(disk, "ID_MODEL")
        .map(name -> name.replace('_', ' '))
        .orElseGet(() -> text(disk.resolve("device/model")));
  }

  private String serial(Path disk) {
    String page = contents(disk.resolve("device/vpd_pg80"));
    return Stream.of(
            page.substring(Math.min(VPD_HEADER, page.length())).trim(),
            text(disk.resolve("device/serial")),
            text(disk.resolve("serial")))
        .filter(each -> !each.isEmpty())
        .findFirst()
        .or(() -> udev(disk, "ID_SERIAL_SHORT"))
        .orElse("");
  }

  private String slot(Path disk) throws IOException {
    for (Path link : entries(disk.resolve("device"))) {
      String name = String.valueOf(link.getFileName());
      if (name.startsWith(ENCLOSURE)) {
        return name.substring(ENCLOSURE.length()).replaceFirst("(?i)^slot *", "").strip();
      }
    }
    String port = udev(disk, "ID_PATH").orElse("");
    for (Path slot : entries(sys.resolve("bus/pci/slots"))) {
      if (port.contains("-nvme-") && port.contains("pci-" + text(slot.resolve("address")) + ".")) {
        return String.valueOf(slot.getFileName());
      }
    }
    return port;
  }

  /** Empty if there is none, as without smartctl. */
  public Optional<SmartReport> reportOf(Drive drive) {
    Path file = run.resolve("sandrift-smart/" + Path.of(drive.device()).getFileName() + ".json");
    try {
      JsonNode report = Json.MAPPER.readTree(contents(file));
      String serial = report.path("serial_number").asText();
      // A new drive may have the device name of the one that it has just replaced.
      return serial.contains(drive.serial()) || drive.serial().contains(serial)
          ? Optional.of(new SmartReport(report, Files.getLastModifiedTime(file).toInstant()))
          : Optional.empty();
    } catch (IOException absentOrCutShort) {
      return Optional.empty();
    }
  }

  private Optional<String> udev(Path disk, String property) {
    String start = "E:" + property + "=";
    return contents(run.resolve("udev/data/b" + text(disk.resolve("dev"))))
        .lines()
        .filter(line -> line.startsWith(start))
        .map(line -> line.substring(start.length()))
        .findFirst();
  }

  private static List<Path> entries(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(directory)) {
      return all.sorted().toList();
    }
  }

  private static String text(Path file) {
    return contents(file).trim();
  }

  private static String contents(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException notOfThisDriver) {
      return "";
    }
  }
}
