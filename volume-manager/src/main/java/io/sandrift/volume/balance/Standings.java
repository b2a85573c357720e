package io.sandrift.volume.balance;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import java.util.Set;

/**
 * Looks up whether a replica is used normally, or is restricted because its disk or server is slow.
 * A restricted replica is either avoided for reads and as a primary, or also set aside (taken out
 * of the in-sync set). Answers from memory. Thread-safe.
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
