package io.sandrift.server.block;

import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.partition.PackedMap;
import io.sandrift.volume.stripe.StripeLayout;
import java.util.Optional;

/**
 * The facts that this server has about a lineage without opening it.
 *
 * @param volume the synthetic volume that stands for the lineage
 * @param extents empty if the store has nothing of the lineage
 */
public record KnownLineage(
    Volume volume, PackedMap map, Lineage lineage, Optional<ExtentUsage> extents) {

  public VolumeId id() {
    return volume.id();
  }

  public StripeLayout layout() {
    return new StripeLayout(volume.fixed().stripeUnitBytes(), volume.fixed().partitions());
  }
}
