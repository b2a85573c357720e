package io.sandrift.volume.api.disks;

import java.util.List;

/**
 * Identifies a physical drive, so that an operator can pull the right one. A field is empty if
 * Linux doesn't report it. The catalog also stores this record, in each server's list of disks.
 *
 * @param slot the enclosure's or PCI slot, or else the port as in {@code /dev/disk/by-path}
 * @param encrypted whether dm-crypt lies between it and the file system
 */
public record Drive(String device, String model, String serial, String slot, boolean encrypted) {
  /** The same for all paths to one drive. */
  public String identity() {
    return serial.isEmpty() ? device : serial;
  }

  /** Whether these are paths to a single drive, as beneath a multipath map. */
  public static boolean areOne(List<Drive> drives) {
    return drives.stream().map(Drive::identity).distinct().count() == 1;
  }

  /** False if none is known. */
  public static boolean areEncrypted(List<Drive> drives) {
    return !drives.isEmpty() && drives.stream().allMatch(Drive::encrypted);
  }

  @Override
  public String toString() {
    return device
        + (model.isEmpty() ? "" : ", " + model)
        + (serial.isEmpty() ? "" : ", serial " + serial)
        + (slot.isEmpty() ? "" : ", slot " + slot);
  }
}
