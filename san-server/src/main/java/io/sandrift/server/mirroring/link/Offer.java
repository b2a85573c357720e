package io.sandrift.server.mirroring.link;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.server.mirroring.state.Mirror;
import io.sandrift.server.mirroring.state.Names;
import io.sandrift.server.mirroring.state.SourceTraits;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeProperty;
import io.sandrift.volume.catalog.VolumeSpec;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The point that a standby is to copy next. It is the base itself if nothing has changed.
 *
 * @param base the newest point that both sites have; empty if there is none
 * @param isCurrent whether the point has every write from before the request
 * @param isAhead see {@link PointRules#isAhead}
 */
public record Offer(
    String point, String base, boolean isCurrent, boolean isAhead, List<Part> parts) {

  /** The properties that are the same at both sites. The others belong to each site. */
  private static final List<String> SHARED =
      Stream.concat(
              Stream.of("sizeBytes", "blockBytes", Labels.FIELD),
              VolumeProperties.LIMITS.stream().map(VolumeProperty::field))
          .toList();

  /**
   * One volume.
   *
   * @param properties as {@link VolumeProperties} writes them, with the snapshot's size
   * @param hasBase whether its snapshot in the base is intact
   * @param isGuarded whether it keeps anybody out
   */
  public record Part(
      VolumeId key,
      VolumeName name,
      ObjectNode properties,
      boolean hasBase,
      boolean isGuarded,
      SourceTraits.Access access,
      boolean isMultipath,
      boolean isProtected) {

    public Part {
      Objects.requireNonNull(key, "key");
      Objects.requireNonNull(access, "the other site runs a release before 0.8; upgrade it");
      ObjectNode all = properties;
      ObjectNode shared = all.objectNode();
      SHARED.stream().filter(all::has).forEach(field -> shared.set(field, all.get(field)));
      properties = shared;
      VolumeProperties.read(name.requireUnreserved(), properties);
    }

    public SourceTraits traits() {
      return new SourceTraits(name, access, isMultipath, isProtected);
    }

    public VolumeSpec spec() {
      return VolumeProperties.read(name, properties);
    }

    public long sizeBytes() {
      return spec().live().sizeBytes();
    }
  }

  public Offer {
    parts = List.copyOf(parts);
    Objects.requireNonNull(base, "base");
    if (Names.mirrorOfPoint(point).isEmpty()
        || parts.size() > Mirror.MAX_VOLUMES
        || parts.stream().map(Part::key).distinct().count() < parts.size()
        || parts.stream().map(Part::name).distinct().count() < parts.size()) {
      throw new IllegalArgumentException("the point has an invalid name, or invalid volumes");
    }
  }
}
