package io.sandrift.server.distribution.policy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A distribution policy that selects the servers in turn, by id, regardless of their load. The
 * master keeps one rotation for the whole cluster. Without a master, each server has its own
 * rotation, which begins with itself, so that clients that arrive at different servers are still
 * spread.
 */
public final class RoundRobinPolicy implements AllocationPolicy {

  static final PolicyKind KIND =
      new PolicyKind(
          "round-robin",
          "Each server in turn, by id, whatever its load.",
          List.of(),
          (values, inputs) -> new RoundRobinPolicy());

  private final CandidateServers candidateServers = new CandidateServers();
  private @Nullable ServerId last;

  private RoundRobinPolicy() {}

  /** Continues the rotation from a server that was selected elsewhere. */
  public void follow(ServerId selected) {
    last = selected;
  }

  @Override
  public String name() {
    return KIND.name();
  }

  @Override
  public boolean isDecidedByMaster() {
    return true;
  }

  @Override
  public Optional<Allocation> allocate(AllocationRequest request, SystemLoad load, Instant now) {
    candidateServers.analyze(load, request.service());
    List<ServerLoad> candidates = candidateServers.candidates(request.refused());
    if (candidates.isEmpty()) {
      return Optional.empty();
    }
    ServerId previous = last;
    ServerId next = candidates.get(0).server();
    for (ServerLoad candidate : candidates) {
      int order = candidate.server().compareTo(previous == null ? request.reached() : previous);
      if (previous == null ? order >= 0 : order > 0) {
        next = candidate.server();
        break;
      }
    }
    last = next;
    String reason =
        previous == null ? next + " is the first in turn" : next + " comes after " + previous;
    return Optional.of(new Allocation(next, reason, Map.of("servers", (double) candidates.size())));
  }
}
