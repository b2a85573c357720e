package io.sandrift.deploy.devices;

import io.sandrift.volume.catalog.ByteSize;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The result of scanning one block device: its identity, its contents, and whether it is in use.
 *
 * @param mayBeShared whether a second machine can be attached to it, as to a SAS or virtual disk
 * @param parts the devices within it, such as its partitions
 * @param use how the system uses it or a part of it, in words; empty if it doesn't
 * @param signatures those on it and on its parts
 * @param hasBytes whether it has anything but zeros at its start or end
 */
public record Device(
    String path,
    long bytes,
    String model,
    String serial,
    Kind kind,
    boolean mayBeShared,
    List<String> parts,
    String use,
    List<Signature> signatures,
    boolean hasBytes) {
  enum Kind {
    /** A whole disk that is built in. */
    INTERNAL,
    /** Another machine may be using it. */
    REMOTE,
    /** A partition, a logical volume, or a loop or USB device. */
    OTHER
  }

  /** The mark of a file system, a partition table, a RAID or the like. */
  record Signature(String device, String type, String label, String uuid) {
    boolean isLuks() {
      return type.equals("crypto_LUKS");
    }
  }

  /** Present if Sandrift has formatted it, for whichever cluster. */
  Optional<Signature> ownSignature() {
    return signatures.stream()
        .filter(
            each ->
                each.device.equals(path)
                    && each.label.matches(FormattedDisk.PREFIX + "\\d{1,3}")
                    && each.uuid.matches(FormattedDisk.UUID_FORM))
        .findFirst();
  }

  public boolean isSandrifts() {
    return signatures.stream().anyMatch(each -> each.label.startsWith(FormattedDisk.PREFIX));
  }

  /** Empty if it is blank. */
  public String contents() {
    if (isSandrifts()) {
      return "a Sandrift cluster's data";
    }
    if (!signatures.isEmpty()) {
      return signatures.stream()
          .map(
              each ->
                  each.type.replaceFirst("^(gpt|PMBR|dos)$", "a partition table")
                      + (each.label.isEmpty() ? "" : " '" + each.label + "'"))
          .distinct()
          .collect(Collectors.joining(", "));
    }
    return hasBytes || !parts.isEmpty() ? "data of an unknown kind" : "";
  }

  @Override
  public String toString() {
    return "%s (%s%s%s)"
        .formatted(
            path,
            new ByteSize(bytes),
            model.isEmpty() ? "" : ", " + model,
            serial.isEmpty() ? "" : ", serial " + serial);
  }
}
