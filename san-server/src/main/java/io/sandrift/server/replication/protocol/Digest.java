package io.sandrift.server.replication.protocol;

import java.util.List;

/**
 * Hashes of a range's data, so that two replicas can be compared without sending the data. See
 * {@link ReplicaStorage#digestHistory} and {@link ReplicaStorage#digestViews}.
 */
public record Digest(List<Long> words) {
  /** The word of a grain that has a damaged block, and so can't be compared. */
  public static final long DAMAGED = 0;

  public Digest {
    words = List.copyOf(words);
  }

  /** Returns the hash words of the grain at this index, out of the given number of grains. */
  List<Long> ofGrain(int index, int grains) {
    return words.subList(index * words.size() / grains, (index + 1) * words.size() / grains);
  }
}
