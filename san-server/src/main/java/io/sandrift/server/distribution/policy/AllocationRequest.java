package io.sandrift.server.distribution.policy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.view.ServerLoad;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a distribution policy knows about a client's login when it selects a server.
 *
 * @param session the session's identity, the same wherever it is served; see {@code SessionLoad}
 * @param client the client's name, such as an initiator's name
 * @param volume the requested volume
 * @param service the volume's type of service
 * @param reached the server that the client has reached
 * @param siblings where other sessions of the same client are served: two sessions of one host
 *     prefer two servers
 * @param locality for each server, the share of the volume's partitions of which it is the primary,
 *     0 to 1
 * @param expectedPressure the pressure that the session will add to an average server, judging by
 *     its earlier load; 0 if unknown
 * @param attempt 0 for the first decision, one more each time that a selected server refused
 * @param refused the servers that were selected for this request and refused; they aren't selected
 *     again
 * @param reachedLoad the load that the reached server reports, fresher than the gossip; null if it
 *     reports none
 * @param homeServer of the volume; null if it has none
 * @param ownServer the server on the client's own machine; null if there is none
 * @param zone the client's zone; empty if it has none
 */
public record AllocationRequest(
    String session,
    String client,
    String volume,
    String service,
    ServerId reached,
    Set<ServerId> siblings,
    Map<ServerId, Double> locality,
    double expectedPressure,
    int attempt,
    Set<ServerId> refused,
    @Nullable ServerLoad reachedLoad,
    @Nullable ServerId homeServer,
    @Nullable ServerId ownServer,
    String zone) {

  public AllocationRequest {
    siblings = Set.copyOf(siblings);
    locality = Map.copyOf(locality);
    refused = Set.copyOf(refused);
    if (!(expectedPressure >= 0)) {
      throw new IllegalArgumentException(
          "expected pressure is " + expectedPressure + ", expected 0 or more");
    }
    if (reachedLoad != null && !reachedLoad.server().equals(reached)) {
      throw new IllegalArgumentException(
          "the load is that of " + reachedLoad.server() + ", reached was " + reached);
    }
  }

  /** Returns a copy with the reached server's own load. */
  public AllocationRequest with(ServerLoad ownLoad) {
    return new AllocationRequest(
        session,
        client,
        volume,
        service,
        reached,
        siblings,
        locality,
        expectedPressure,
        attempt,
        refused,
        ownLoad,
        homeServer,
        ownServer,
        zone);
  }
}
