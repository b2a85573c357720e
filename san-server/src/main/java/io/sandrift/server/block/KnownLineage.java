package io.sandrift.server.block;

import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.partition.PackedMap;
import io.sandrift.volume.stripe.StripeLayout;
import java.util.Optional;

/**
 * What this server knows about a lineage (a volume with its snapshots and clones) without opening
 * it.
 *
 * @param extents empty if the store has nothing of the lineage
 */
public record KnownLineage(
    LineageSpec spec, PackedMap map, Lineage lineage, Optional<ExtentUsage> extents) {

  public VolumeId id() {
    return spec.id();
  }

  /** Whether some partition has fewer copies in sync than it should. */
  public boolean lacksACopy() {
    return map.distinctEntries().stream()
        .anyMatch(entry -> entry.inSync().size() < spec.replicas());
  }

  public StripeLayout layout() {
    return new StripeLayout(spec.stripeUnitBytes(), spec.partitions());
  }
}
