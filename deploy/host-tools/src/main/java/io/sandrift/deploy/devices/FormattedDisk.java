package io.sandrift.deploy.devices;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * A data disk that Sandrift has formatted, and that the system mounts at each boot.
 *
 * @param uuid the UUID of its LUKS header, or of its file system if it isn't encrypted
 */
public record FormattedDisk(Path mount, String uuid, boolean isEncrypted) {
  /** Begins a device's label, before the disk's number, and the name of its unlocked device. */
  static final String PREFIX = "sandrift-";

  static final String UUID_FORM = "[0-9a-f-]{36}";

  /** Begins the name of a directory into which {@code cluster reset} has moved data. */
  public static final String ASIDE = "before-reset-";

  /**
   * Whether the disk holds only data that {@code cluster reset} has moved away. No server accepts
   * such a disk.
   */
  public boolean isSetAside() {
    String[] names = mount.toFile().list();
    return names != null
        && Stream.of(names).anyMatch(name -> name.startsWith(ASIDE))
        && Files.notExists(mount.resolve("sandrift"));
  }

  /** The name that the server gives the disk. */
  public String name() {
    return String.valueOf(mount.getFileName());
  }

  String mapping() {
    return PREFIX + uuid;
  }

  String mappedDevice() {
    return "/dev/mapper/" + mapping();
  }

  /** The device that has the file system. */
  String fileSystemOn(Device device) {
    return isEncrypted ? mappedDevice() : device.path();
  }

  public boolean isOn(Device device) {
    return device.ownSignature().filter(its -> its.uuid().equals(uuid)).isPresent();
  }
}
