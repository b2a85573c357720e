package io.sandrift.volume.balance;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import java.util.Set;

/**
 * Tells whether a replica is used normally, avoided or set aside, because its disk or server is
 * slow. Answers from memory. Thread-safe.
 */
public interface Standings {

  Standings NORMAL = (lineage, partition, server) -> Standing.NORMAL;

  /** The worse of the server's standing and that of the copy's disk. */
  Standing of(VolumeId lineage, int partition, ServerId server);

  /** The servers that are avoided or aside as a whole. */
  default Set<ServerId> slowServers() {
    return Set.of();
  }

  /** Changes whenever an answer may have changed. */
  default long version() {
    return 0;
  }
}
