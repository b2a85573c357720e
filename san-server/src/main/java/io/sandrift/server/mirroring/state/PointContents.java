package io.sandrift.server.mirroring.state;

import io.sandrift.volume.catalog.VolumeId;
import java.util.Map;
import java.util.Set;

/**
 * Which of a mirror's volumes have a snapshot in each recovery point at this site. The record
 * doesn't say that, and an administrator may have deleted some.
 *
 * @param keysByPoint lacks the points that have no snapshot
 */
public record PointContents(Map<String, Set<VolumeId>> keysByPoint) {

  public Set<VolumeId> of(String point) {
    return keysByPoint.getOrDefault(point, Set.of());
  }

  /** Whether none of its snapshots has been deleted. */
  public boolean isComplete(KeptPoint point) {
    return of(point.name()).size() >= Math.max(1, point.volumeCount());
  }
}
