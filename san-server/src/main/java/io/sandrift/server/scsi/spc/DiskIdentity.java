package io.sandrift.server.scsi.spc;

import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * The identity that a disk reports; the same on every server and across restarts.
 *
 * @param volume the volume's permanent identity
 * @param vendor T10 vendor identification, at most 8 ASCII characters
 * @param product product identification, at most 16 ASCII characters
 * @param revision product revision level, at most 4 ASCII characters
 * @param targetName the target's iSCSI name
 */
public record DiskIdentity(
    UUID volume, String vendor, String product, String revision, String targetName) {

  private static final long NAA_LOCALLY_ASSIGNED = 0x3L << 60;

  /**
   * NAA 6h, then a company identifier of 24 bits: 02-53-44. The second bit of its first byte marks
   * it as locally administered (IEEE 802), so it belongs to no company.
   */
  private static final long NAA_LOCAL_COMPANY = 0x6_025344L << 36;

  public DiskIdentity {
    requireAscii("vendor", vendor, 8);
    requireAscii("product", product, 16);
    requireAscii("revision", revision, 4);
    requireAscii("target name", targetName, 223);
  }

  /** A Sandrift disk. */
  public static DiskIdentity of(UUID volume, String targetName) {
    return new DiskIdentity(volume, "SANDRIFT", "VOLUME", "0.1", targetName);
  }

  /** The unit serial number: the volume's UUID, 32 hexadecimal digits. */
  public String serialNumber() {
    return volume.toString().replace("-", "");
  }

  /**
   * The NAA designator (SPC-4), by which hosts know the disk. It is derived from the volume's UUID
   * alone:
   *
   * <pre>
   *   UUID of version 8   NAA 6h | company identifier | 36 bits of the UUID | its last 64 bits
   *   any other           NAA 3h | 60 bits of the UUID
   * </pre>
   *
   * Older volumes have the second form. Some hosts ignore that form, and which of the disk's other
   * identifiers they use instead depends on their installed software.
   */
  public byte[] naaDesignator() {
    return naaDesignator(volume);
  }

  public static byte[] naaDesignator(UUID volume) {
    long first = volume.getMostSignificantBits();
    long last = volume.getLeastSignificantBits();
    return volume.version() == 8
        ? ByteBuffer.allocate(16).putLong(NAA_LOCAL_COMPANY | first >>> 28).putLong(last).array()
        : ByteBuffer.allocate(8)
            .putLong(NAA_LOCALLY_ASSIGNED | ((last ^ first) & (-1L >>> 4)))
            .array();
  }

  private static void requireAscii(String what, String value, int maxLength) {
    if (value.length() > maxLength || !value.chars().allMatch(c -> c >= 0x20 && c <= 0x7e)) {
      throw new IllegalArgumentException(
          what + " '" + value + "' must be at most " + maxLength + " printable ASCII characters");
    }
  }
}
