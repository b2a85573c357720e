package io.sandrift.server.mirroring.state;

import io.sandrift.volume.catalog.VolumeId;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A snapshot of all volumes of a mirror at one moment. It has the same name and the same content at
 * both sites.
 *
 * @param asOf it has every write from before this time, by this site's clock
 */
public record RecoveryPoint(String name, Instant asOf, List<Part> parts) {

  /** No volume has this count of losses, so that the snapshot serves as no base. */
  private static final long UNTRUSTED = -1;

  /**
   * One volume's snapshot.
   *
   * @param losses how often the volume had lost data at this site. After another loss, the snapshot
   *     may have changed, and no list of changes shows that
   */
  public record Part(VolumeId key, long losses) {}

  public RecoveryPoint {
    parts = List.copyOf(parts);
  }

  public Optional<Part> part(VolumeId key) {
    return parts.stream().filter(part -> part.key().equals(key)).findAny();
  }

  public List<VolumeId> keys() {
    return parts.stream().map(Part::key).toList();
  }

  public RecoveryPoint currentAt(Instant time) {
    return new RecoveryPoint(name, time, parts);
  }

  /** The same point, after some of its volumes may have come to differ between the sites. */
  public RecoveryPoint distrusting(Predicate<VolumeId> keys) {
    return new RecoveryPoint(
        name,
        asOf,
        parts.stream()
            .map(part -> keys.test(part.key()) ? new Part(part.key(), UNTRUSTED) : part)
            .toList());
  }
}
