package io.sandrift.server.distribution.policy;

import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * A distribution policy that picks a few servers at random, usually two, and sends a new client to
 * the one with the lowest predicted pressure. That is the server's normalised load, including the
 * clients that were sent to it too recently to show in its measurements.
 *
 * <p>Two are enough to keep the fullest server within a few sessions of the mean (the power of two
 * choices). Each deciding server picks different candidates, so stale samples don't send a herd of
 * clients to the one server that looked best.
 */
final class LeastLoadedPolicy implements AllocationPolicy {

  private static final PolicyParameter CHOICES =
      PolicyParameter.number("choices", 2, 1, 64, "", "How many servers are drawn and compared.");

  static final PolicyKind KIND =
      new PolicyKind(
          "least-loaded",
          "The one with the lower predicted pressure of two that are drawn at random.",
          List.of(CHOICES),
          (values, inputs) -> new LeastLoadedPolicy(values.integer(CHOICES), inputs.random()));

  private final int choices;
  private final RandomGenerator random;
  private final CandidateServers candidates = new CandidateServers();
  private final PendingLoad pendingLoad = new PendingLoad();

  LeastLoadedPolicy(int choices, RandomGenerator random) {
    this.choices = choices;
    this.random = random;
  }

  @Override
  public String name() {
    return KIND.name();
  }

  @Override
  public Optional<Allocation> allocate(AllocationRequest request, SystemLoad load, Instant now) {
    candidates.analyze(load, request.service());
    List<ServerLoad> drawn =
        CandidateServers.some(candidates.candidates(request.refused()), choices, random);
    if (drawn.isEmpty()) {
      return Optional.empty();
    }
    Map<String, Double> numbers = new TreeMap<>();
    ServerLoad best = drawn.get(0);
    double lowest = Double.POSITIVE_INFINITY;
    double fewest = Double.POSITIVE_INFINITY;
    for (ServerLoad server : drawn) {
      double predicted = pendingLoad.predicted(server, now);
      // Idle servers all have zero pressure, so the number of sessions breaks the tie.
      double crowd = candidates.crowd(server, pendingLoad.sessions(server, now));
      numbers.put("predicted." + server.server(), predicted);
      if (predicted < lowest || (predicted == lowest && crowd < fewest)) {
        best = server;
        lowest = predicted;
        fewest = crowd;
      }
    }
    pendingLoad.add(best.server(), candidates.expectedAt(best, request.expectedPressure()), now);
    String reason =
        drawn.size() == 1
            ? best.server() + " was drawn alone"
            : String.format(
                Locale.ROOT,
                "%s has the lowest predicted pressure, %.2f, of %d drawn at random",
                best.server(),
                lowest,
                drawn.size());
    return Optional.of(new Allocation(best.server(), reason, numbers));
  }
}
