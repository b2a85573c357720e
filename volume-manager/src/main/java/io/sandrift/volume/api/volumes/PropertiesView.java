package io.sandrift.volume.api.volumes;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.catalog.FixedProperties;
import io.sandrift.volume.catalog.LiveProperties;
import io.sandrift.volume.catalog.VolumeProperty;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A volume's properties, which {@link LiveProperties} and {@link FixedProperties} describe. Unlike
 * those, it accepts any value, since a later release may allow more.
 */
public record PropertiesView(
    long sizeBytes,
    boolean multipath,
    int replicas,
    int minInSync,
    @JsonUnwrapped LimitsView ownLimits,
    @Nullable String cacheMode,
    @Nullable String diskClass,
    @Nullable String locality,
    @Nullable String compression,
    int blockBytes,
    int stripeUnitBytes,
    int partitions,
    String serviceClass) {

  public static PropertiesView of(LiveProperties live, FixedProperties fixed) {
    return new PropertiesView(
        live.sizeBytes(),
        live.multipath(),
        live.replicas(),
        live.minInSync(),
        LimitsView.of(live.limits()),
        live.cacheMode(),
        live.diskClass(),
        live.locality(),
        live.compression(),
        fixed.blockBytes(),
        fixed.stripeUnitBytes(),
        fixed.partitions(),
        fixed.serviceClass());
  }

  /** One property's value for display; empty if the server is too old to have it. */
  public Optional<String> shown(VolumeProperty property) {
    return AnswerJson.write(this).optional(property.field()).map(property::format);
  }
}
