package io.sandrift.deploy.devices;

import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.text.ControlCharacters;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Decides which block devices may be formatted, which are kept, and which are skipped. Changes
 * nothing.
 *
 * @param kept those that an earlier run has finished
 * @param skipped the reason why each of the other devices is left out of {@code --disks all}
 */
public record DevicePlan(
    List<Device> toFormat, Map<FormattedDisk, Device> kept, List<String> skipped) {
  public static final DevicePlan NONE = new DevicePlan(List.of(), Map.of(), List.of());

  /** What XFS and LUKS need. */
  private static final long MIN_BYTES = 320L << 20;

  /** Takes the built-in disks that are blank. */
  public static DevicePlan ofAll(List<Device> devices, BootFiles files) throws IOException {
    DevicePlan plan = new DevicePlan(new ArrayList<>(), new LinkedHashMap<>(), new ArrayList<>());
    for (Device device : devices) {
      Optional<FormattedDisk> own = diskOn(device, files);
      String obstacle = obstacle(device, files, false);
      if (own.isPresent()) {
        plan.kept.put(own.get(), device);
      } else if (!obstacle.isEmpty()) {
        plan.skipped.add(device + ": " + obstacle);
      } else if (device.kind() != Device.Kind.INTERNAL) {
        plan.skipped.add(device + ": it is no built-in disk; name it to use it");
      } else {
        plan.toFormat.add(device);
      }
    }
    return plan;
  }

  /**
   * Takes all of these, or refuses them all.
   *
   * @param isNeeded whether the server may count on a disk; that one is never wiped
   * @param canAsk whether a cluster will be asked about the others that Sandrift has formatted
   */
  public static DevicePlan ofNamed(
      List<Device> devices,
      BootFiles files,
      boolean wipes,
      Predicate<FormattedDisk> isNeeded,
      boolean canAsk)
      throws IOException {
    DevicePlan plan = new DevicePlan(new ArrayList<>(), new LinkedHashMap<>(), List.of());
    for (Device device : new LinkedHashSet<>(devices)) {
      Optional<FormattedDisk> own = diskOn(device, files);
      String obstacle =
          devices.stream().anyMatch(other -> other.parts().contains(device.path()))
              ? "it is a part of another of these devices"
              : obstacle(device, files, wipes);
      if (obstacle.isEmpty()
          && own.isEmpty()
          && device.isSandrifts()
          && files.unfinished(device).isEmpty()
          && !canAsk) {
        obstacle =
            "it may hold a server's data, which 'sandrift disk mount' brings back on that server's machine. Only 'sandrift disk add --wipe' erases it, since that asks the cluster";
      }
      if (own.isPresent() && (!wipes || !obstacle.isEmpty() || isNeeded.test(own.get()))) {
        plan.kept.put(own.get(), device);
      } else if (obstacle.isEmpty()) {
        plan.toFormat.add(device);
      } else {
        throw new CommandFailure(
            ExitCode.CONFLICT, ControlCharacters.escapeLine(device + " is refused: " + obstacle));
      }
    }
    return plan;
  }

  private static Optional<FormattedDisk> diskOn(Device device, BootFiles files) throws IOException {
    return files.disks().stream().filter(disk -> disk.isOn(device)).findFirst();
  }

  private static String obstacle(Device device, BootFiles files, boolean wipes) throws IOException {
    if (!device.use().isEmpty()) {
      return device.use();
    }
    if (device.bytes() < MIN_BYTES) {
      return "it is smaller than " + new ByteSize(MIN_BYTES);
    }
    for (FormattedDisk disk : files.disks()) {
      if (device.path().equals(disk.mappedDevice())
          || (!disk.isOn(device)
              && device.signatures().stream().anyMatch(its -> its.uuid().equals(disk.uuid())))) {
        return "it holds the disk " + disk.mount() + "; remove that first";
      }
    }
    if (wipes || device.contents().isEmpty() || files.unfinished(device).isPresent()) {
      return "";
    }
    return "it holds %s; %sto erase it, name it and add --wipe"
        .formatted(
            device.contents(),
            device.ownSignature().isPresent() ? "'sandrift disk mount' brings it back; " : "");
  }
}
