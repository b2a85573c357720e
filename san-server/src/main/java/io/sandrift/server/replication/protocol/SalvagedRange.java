package io.sandrift.server.replication.protocol;

import io.sandrift.server.store.checksum.Recency;
import java.util.function.IntFunction;

/**
 * The sectors of a damaged range that one replica can still read, in one view (a volume, snapshot
 * or clone). A repair merges those of several replicas. Writing the result to a replica replaces
 * only the sectors that are lost or unverified there.
 */
public interface SalvagedRange extends Content {

  int lostSectors();

  /**
   * The number of unverified sectors: they are readable, but may be corrupt, or may have been
   * written just before a power cut.
   */
  int unverifiedSectors();

  default int flawedSectors() {
    return lostSectors() + unverifiedSectors();
  }

  default boolean isWhole() {
    return flawedSectors() == 0;
  }

  /** Whether this is a volume's view of a flawed block that belongs to a snapshot. */
  default boolean hasSharedFlaw() {
    return false;
  }

  /** Adds the good sectors of a replica in sync. */
  SalvagedRange with(SalvagedRange other);

  /**
   * Adds those blocks of a replica out of sync that are provably good, and new enough.
   *
   * @param recency of its block at an offset in the range
   */
  SalvagedRange withOutdated(SalvagedRange old, IntFunction<Recency> recency);

  /** Accepts the unverified sectors as they are. */
  SalvagedRange acceptUnverified();
}
