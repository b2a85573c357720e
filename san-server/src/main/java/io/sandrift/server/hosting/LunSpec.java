package io.sandrift.server.hosting;

import io.sandrift.server.hosting.fencing.NexusScope;
import io.sandrift.server.hosting.lun.LunName;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.Branch;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.lineage.SnapshotPoint;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Identifies what one iSCSI target presents as its SCSI disk: a volume, or one of the volume's
 * snapshots.
 *
 * @param snapshot null for the volume itself
 */
record LunSpec(Volume volume, @Nullable SnapshotPoint snapshot) {

  /** The id by which hosts know the disk. It is unique, and the same at all servers. */
  VolumeId id() {
    if (snapshot == null) {
      return volume.id();
    }
    UUID hash =
        UUID.nameUUIDFromBytes(
            (volume.lineage() + ":" + snapshot.number()).getBytes(StandardCharsets.US_ASCII));
    // UUID version 8 selects the identifier that every host accepts; see DiskIdentity.
    return new VolumeId(
        new UUID(
            (hash.getMostSignificantBits() & ~0xf000L) | 0x8000L, hash.getLeastSignificantBits()));
  }

  /** {@code db}, or {@code db:monday}. */
  String name() {
    return snapshot == null
        ? volume.name().value()
        : new SnapshotName(volume.name(), snapshot.name()).toString();
  }

  String targetName() {
    return snapshot == null ? volume.targetName() : volume.targetName(snapshot.name());
  }

  /**
   * Whether hosts can reach it. A deleted or incomplete volume has no target, but kept snapshots
   * may.
   */
  boolean hasTarget() {
    return snapshot == null ? !volume.isDeleted() && !volume.isBeingCopied() : !volume.isUnusable();
  }

  long sizeBytes() {
    return snapshot == null ? volume.sizeBytes() : snapshot.sizeBytes();
  }

  boolean isSnapshot() {
    return snapshot != null;
  }

  LunName unitName() {
    return new LunName(volume.key(), snapshot == null ? 0 : snapshot.number());
  }

  NexusScope nexuses() {
    return NexusScope.of(volume.lineage(), id());
  }

  /** The snapshot's point, or the volume's branch; empty if the lineage has none for the volume. */
  Optional<Long> viewNumber(Lineage lineage) {
    return snapshot == null
        ? lineage.branchOf(volume.id()).map(Branch::number)
        : Optional.of(snapshot.number());
  }
}
