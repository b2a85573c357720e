package io.sandrift.server.mirroring.state;

import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.text.Hashes;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * What a standby volume must know of its source, so that hosts can use it after a promotion. A
 * change of any of this starts a round at once.
 */
public record SourceTraits(
    VolumeName name, Access access, boolean isMultipath, boolean isProtected) {

  /** Who may log in to the source. */
  public enum Access {
    /** Every host, without a secret. */
    OPEN,
    /** The hosts that rules or secrets admit. The standby needs rules of its own. */
    RULES,
    /** Only hosts that are attached, which needs no preparation at the standby. */
    ATTACHED
  }

  public SourceTraits {
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(access, "access");
  }

  /**
   * A hash by which two sites see whether they have the same volumes with the same traits.
   *
   * @param volumes by their keys
   */
  public static String outline(Map<VolumeId, SourceTraits> volumes) {
    return Hashes.hex(
        volumes.entrySet().stream()
            .map(volume -> volume.getKey() + " " + volume.getValue().line())
            .sorted()
            .collect(Collectors.joining("\n")),
        8);
  }

  /** Both sites must write the same, so this can never change. */
  private String line() {
    return String.join(
        " ",
        name.value(),
        access.name(),
        Boolean.toString(isMultipath),
        Boolean.toString(isProtected));
  }
}
