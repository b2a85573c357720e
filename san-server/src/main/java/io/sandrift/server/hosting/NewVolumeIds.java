package io.sandrift.server.hosting;

import io.sandrift.load.membership.Member;
import io.sandrift.server.net.peer.Feature;
import io.sandrift.volume.catalog.VolumeId;
import java.util.Collection;

/**
 * Chooses the ids of new volumes. The newer kind of id gives a disk the identifier that every host
 * accepts. An older server would present such a disk under a different identifier, so a host with a
 * path to each server would see two disks.
 */
public final class NewVolumeIds {

  private NewVolumeIds() {}

  /** An id whose disk all of these servers present alike. */
  public static VolumeId next(Collection<Member> servers) {
    boolean allKnowIt = !servers.isEmpty() && servers.stream().allMatch(Feature.NAA_6::isKnownTo);
    return allKnowIt ? VolumeId.randomOfSecondKind() : VolumeId.random();
  }
}
