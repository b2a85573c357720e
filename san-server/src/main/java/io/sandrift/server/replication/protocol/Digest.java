package io.sandrift.server.replication.protocol;

import java.util.List;

/**
 * Stands for data, so that two copies can be compared without sending them.
 *
 * @see LocalCopy#digestHistory
 * @see LocalCopy#digestChecksums
 */
public record Digest(List<Long> words) {
  /** The word of a piece that has a damaged block, and so can't be compared. */
  public static final long DAMAGED = 0;

  public Digest {
    words = List.copyOf(words);
  }
}
