package io.sandrift.server.replication.reconcile;

import io.sandrift.load.membership.ServerId;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * Divides the servers' free space among the volumes that lack replicas, all or nothing for each
 * volume. A volume is only as safe as its weakest partition, so rebuilding only some partitions
 * would take space from other volumes and gain nothing. Used for one poll, by one thread.
 */
final class RebuildSpaceBudget {
  private final ToLongFunction<ServerId> freeBytesAt;
  private final Map<ServerId, Long> left = new HashMap<>();

  /**
   * @param freeBytesAt asked once for each server that is needed; may block
   */
  RebuildSpaceBudget(ToLongFunction<ServerId> freeBytesAt) {
    this.freeBytesAt = freeBytesAt;
  }

  /** Reserves space at the candidates, in their order; false if they haven't enough together. */
  boolean reserve(long bytes, Collection<ServerId> candidates) {
    Map<ServerId, Long> taken = new HashMap<>();
    long missing = bytes;
    for (ServerId server : candidates) {
      if (missing > 0) {
        long part =
            Math.min(
                missing,
                left.computeIfAbsent(server, first -> Math.max(0, freeBytesAt.applyAsLong(first))));
        taken.put(server, part);
        missing -= part;
      }
    }
    if (missing == 0) {
      taken.forEach((server, part) -> left.merge(server, -part, Long::sum));
    }
    return missing == 0;
  }
}
