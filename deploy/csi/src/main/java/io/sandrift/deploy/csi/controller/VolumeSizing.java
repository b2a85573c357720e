package io.sandrift.deploy.csi.controller;

import io.sandrift.deploy.csi.proto.Csi;
import io.sandrift.deploy.csi.wire.CsiException;
import io.sandrift.volume.catalog.ByteSize;

/** Chooses a volume's size within the capacity range of a Kubernetes claim. */
final class VolumeSizing {

  private static final long MIB = 1 << 20;
  private static final long MAX_BYTES = 1L << 46;
  private static final long DEFAULT_BYTES = 1L << 30;

  /** mkfs.xfs refuses 300 MB or less. */
  static final long MIN_XFS_BYTES = 320 * MIB;

  private VolumeSizing() {}

  /**
   * Returns the required size in whole MiB.
   *
   * @param least what the source or the file system needs; 0 for nothing
   * @throws CsiException if no size satisfies all
   */
  static long choose(Csi.CapacityRange range, long least) {
    long limit = range.getLimitBytes() > 0 ? Math.min(range.getLimitBytes(), MAX_BYTES) : MAX_BYTES;
    if (range.getRequiredBytes() < 0 || range.getLimitBytes() < 0) {
      throw CsiException.invalid("a size can't be negative");
    }
    long wanted = Math.max(range.getRequiredBytes(), least);
    if (wanted == 0) {
      wanted = Math.max(MIB, Math.min(DEFAULT_BYTES, limit / MIB * MIB));
    }
    if (wanted > limit || roundedUp(wanted) > limit) {
      throw CsiException.outOfRange(
          "the volume needs %s, in whole MiB, and may have at most %s"
              .formatted(new ByteSize(wanted), new ByteSize(limit)));
    }
    return roundedUp(wanted);
  }

  static boolean fits(Csi.CapacityRange range, long bytes) {
    return bytes >= range.getRequiredBytes()
        && (range.getLimitBytes() == 0 || bytes <= range.getLimitBytes());
  }

  private static long roundedUp(long bytes) {
    return (bytes + MIB - 1) / MIB * MIB;
  }
}
