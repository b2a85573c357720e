package io.sandrift.server.replication.protocol;

import io.sandrift.server.store.checksum.Recency;
import java.util.function.IntFunction;

/**
 * The sectors that one replica can read of a range in one view. Writing them to a replica replaces
 * only the sectors that are lost or doubted there.
 */
public interface SalvagedRange extends Content {

  int lostSectors();

  /**
   * The readable sectors that may have rotted, or may have been written just before a power cut.
   */
  int doubtedSectors();

  default int flawedSectors() {
    return lostSectors() + doubtedSectors();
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

  /** Takes the doubted sectors as they are. */
  SalvagedRange believed();
}
