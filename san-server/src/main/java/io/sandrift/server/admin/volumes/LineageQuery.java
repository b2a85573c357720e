package io.sandrift.server.admin.volumes;

import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;

/** A query to another server about one lineage. */
record LineageQuery(String lineage) {

  static LineageQuery of(Volume volume) {
    return new LineageQuery(volume.lineage().toString());
  }

  VolumeId id() {
    return VolumeId.parse(lineage);
  }
}
