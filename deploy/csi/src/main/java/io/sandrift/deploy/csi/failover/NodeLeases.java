package io.sandrift.deploy.csi.failover;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Detects Kubernetes nodes that have stopped renewing their leases. It measures time with this
 * process's clock, so the nodes' clocks don't matter. It does no I/O.
 */
final class NodeLeases {

  /** Kubelet renews every 10 s. */
  static final Duration OVERDUE = Duration.ofSeconds(20);

  private record Seen(String renewal, long sinceNanos) {}

  private Map<String, Seen> seen = Map.of();

  /**
   * Takes the present leases, and returns the overdue nodes.
   *
   * @param renewals each node's time of renewal, as any text
   */
  Set<String> overdue(Map<String, String> renewals, long nowNanos) {
    Map<String, Seen> next = new HashMap<>();
    renewals.forEach(
        (node, renewal) -> {
          Seen before = seen.get(node);
          next.put(
              node,
              before != null && before.renewal().equals(renewal)
                  ? before
                  : new Seen(renewal, nowNanos));
        });
    seen = next;
    return next.entrySet().stream()
        .filter(node -> nowNanos - node.getValue().sinceNanos() >= OVERDUE.toNanos())
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /** Starts over. While Kubernetes doesn't answer, no node can renew. */
  void forget() {
    seen = Map.of();
  }

  /**
   * Many silent nodes point to a fault of the network or of Kubernetes. A single one may always be
   * lost.
   */
  static boolean areTooMany(int overdue, int all) {
    return overdue > 1 && 3 * overdue > all;
  }
}
