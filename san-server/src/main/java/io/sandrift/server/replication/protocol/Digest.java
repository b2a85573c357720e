package io.sandrift.server.replication.protocol;

import java.util.List;

/**
 * Hashes of data, so that two replicas can be compared without sending the data. @see
 * LocalCopy#digestHistory @see LocalCopy#digestViews
 */
public record Digest(List<Long> words) {
  /** The word of a piece that has a damaged block, and so can't be compared. */
  public static final long DAMAGED = 0;

  public Digest {
    words = List.copyOf(words);
  }

  /** The words of one of so many pieces. */
  List<Long> ofPiece(int index, int pieces) {
    return words.subList(index * words.size() / pieces, (index + 1) * words.size() / pieces);
  }
}
