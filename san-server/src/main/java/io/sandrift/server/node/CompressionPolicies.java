package io.sandrift.server.node;

import io.sandrift.server.store.rewrite.StoreCompression;
import io.sandrift.volume.catalog.CompressionMode;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import java.util.List;
import java.util.function.Function;

/** Tells the stores what to do with a lineage's cold data, by the cached catalog. */
record CompressionPolicies(Function<VolumeId, List<Volume>> volumesOf) {

  StoreCompression.Policy of(VolumeId lineage) {
    List<Volume> volumes = volumesOf.apply(lineage);
    if (volumes.isEmpty()) {
      return StoreCompression.Policy.LEAVE;
    } else if (volumes.stream()
        .allMatch(its -> CompressionMode.of(its.live()) == CompressionMode.OFF)) {
      return StoreCompression.Policy.DECOMPRESS;
    }
    return StoreCompression.Policy.COMPRESS;
  }
}
