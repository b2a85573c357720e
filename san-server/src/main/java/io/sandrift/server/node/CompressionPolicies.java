package io.sandrift.server.node;

import io.sandrift.load.membership.Member;
import io.sandrift.server.net.peer.Feature;
import io.sandrift.server.store.StoreCompression;
import io.sandrift.volume.catalog.CompressionMode;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Tells the stores what to do with a lineage's cold data, by the cached catalog. Nothing is
 * compressed while an older server runs: its copies would be larger than the others, and an upgrade
 * in progress couldn't be undone.
 */
record CompressionPolicies(
    Function<VolumeId, List<Volume>> volumesOf, Supplier<? extends Collection<Member>> members) {

  StoreCompression.Policy of(VolumeId lineage) {
    List<Volume> volumes = volumesOf.apply(lineage);
    if (volumes.isEmpty()) {
      return StoreCompression.Policy.LEAVE;
    } else if (volumes.stream()
        .allMatch(its -> CompressionMode.of(its.live()) == CompressionMode.OFF)) {
      return StoreCompression.Policy.DECOMPRESS;
    }
    return Feature.COMPRESSION.lackingAmong(members.get()).isEmpty()
        ? StoreCompression.Policy.COMPRESS
        : StoreCompression.Policy.LEAVE;
  }
}
