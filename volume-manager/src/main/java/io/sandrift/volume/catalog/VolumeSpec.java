package io.sandrift.volume.catalog;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.Objects;

/**
 * A volume's requested configuration. Created by {@link VolumeProperties}, which validates each
 * property against its description.
 */
public record VolumeSpec(
    VolumeName name,
    FixedProperties fixed,
    LiveProperties live,
    Labels labels,
    RequestedCopies requested) {

  public VolumeSpec {
    Objects.requireNonNull(name, "name");
    if (live.sizeBytes() % fixed.blockBytes() != 0) {
      throw new IllegalArgumentException(
          "size can't be "
              + live.sizeBytes()
              + " bytes: a multiple of the block size, "
              + fixed.blockBytes());
    }
  }

  /** Without labels. */
  public VolumeSpec(VolumeName name, FixedProperties fixed, LiveProperties live) {
    this(name, fixed, live, Labels.NONE, RequestedCopies.UNKNOWN);
  }

  /** A volume of this name and size, and defaults for the rest. */
  public static VolumeSpec of(VolumeName name, long sizeBytes) {
    return VolumeProperties.read(
        name, JsonNodeFactory.instance.objectNode().put("sizeBytes", sizeBytes));
  }

  /** A volume of this name and size, with its own stripe layout. */
  public static VolumeSpec striped(
      VolumeName name, long sizeBytes, int stripeUnitBytes, int partitions) {
    return VolumeProperties.read(
        name,
        JsonNodeFactory.instance
            .objectNode()
            .put("sizeBytes", sizeBytes)
            .put("stripeUnitBytes", stripeUnitBytes)
            .put("partitions", partitions));
  }

  VolumeSpec named(VolumeName other) {
    return new VolumeSpec(other, fixed, live, labels, requested);
  }

  /** For a copy of a volume, which may have grown far beyond the size that it was laid out for. */
  public VolumeSpec withDefaultPartitionsAtLeast() {
    return new VolumeSpec(name, fixed.withPartitionsFor(live.sizeBytes()), live, labels, requested);
  }
}
