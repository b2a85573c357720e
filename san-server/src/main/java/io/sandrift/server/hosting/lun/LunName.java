package io.sandrift.server.hosting.lun;

import io.sandrift.volume.catalog.VolumeName;

/**
 * Identifies a SCSI logical unit: a volume, or one of its snapshots.
 *
 * @param point the number of the volume's snapshot; 0 for the volume itself
 */
public record LunName(VolumeName volume, long point) {

  @Override
  public String toString() {
    return point == 0 ? volume.value() : volume + ", snapshot " + point;
  }
}
