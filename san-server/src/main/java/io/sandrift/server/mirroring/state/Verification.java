package io.sandrift.server.mirroring.state;

import io.sandrift.volume.catalog.VolumeId;
import java.util.List;

/**
 * A comparison of both sites that is in progress. It runs between rounds, always on the newest
 * point, so that it holds up no round.
 *
 * @param keys the volumes that the mirror had when it began
 * @param differingBytes what it has found so far
 */
public record Verification(List<VolumeId> keys, Position position, long differingBytes) {

  public Verification {
    keys = List.copyOf(keys);
  }
}
