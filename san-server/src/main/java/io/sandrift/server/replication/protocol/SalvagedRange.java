package io.sandrift.server.replication.protocol;

import io.sandrift.server.store.checksum.Recency;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * The sectors of a damaged range that one replica can still read, in one view (a volume, snapshot
 * or clone). A repair merges those of several replicas. Writing the result to a replica replaces
 * only the sectors that are lost or unverified there.
 */
public interface SalvagedRange extends Content {

  /** Since when an unverified block has had no write. Any write changes what its checksum says. */
  enum Unchanged {
    /** The block isn't unverified, or its checksum is lost. */
    UNKNOWN,
    /** It still has its checksum from before a power cut, so it wasn't written in this term. */
    SINCE_POWER_CUT,
    /** It was {@linkplain #withhold withheld}, in this term or an earlier one. */
    SINCE_ALL_WERE_IN_SYNC
  }

  int lostSectors();

  /**
   * The number of unverified sectors: they are readable, but may be corrupt, or may have been
   * written just before a power cut.
   */
  int unverifiedSectors();

  /** The offsets in the range of the unverified blocks. */
  IntStream unverifiedBlocks();

  /** What the checksum of this replica's block at an offset shows. */
  Unchanged unchangedAt(int offset);

  /**
   * The offsets of the blocks that this replica's drive has failed to read. Unlike a wrong
   * checksum, a read error may pass.
   */
  IntStream unreadableBlocks();

  /** Whether the block at an offset has a lost sector. */
  boolean isLostAt(int offset);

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

  /**
   * Has the local replica record, when this is written to it, that no replica has missed a write to
   * these unverified blocks.
   */
  SalvagedRange withhold(IntStream offsets);

  /** Accepts the unverified sectors as they are. */
  SalvagedRange acceptUnverified();
}
