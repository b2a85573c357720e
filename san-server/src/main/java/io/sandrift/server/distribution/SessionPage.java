package io.sandrift.server.distribution;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.listing.Slice;
import java.util.List;
import java.util.Map;

/**
 * One page of the cluster's sessions.
 *
 * @param counts the number of matching sessions at each server that answers, over all pages
 * @param silent the servers that don't answer
 */
public record SessionPage(
    Slice<SessionInfo> slice, Map<ServerId, Integer> counts, List<ServerId> silent) {
  public int total() {
    return counts.values().stream().mapToInt(Integer::intValue).sum();
  }
}
