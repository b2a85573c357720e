package io.sandrift.volume.placement.uneven;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * A maximum-flow solver that tells whether data can fit on the servers at all, independently of the
 * product's placement rules.
 */
final class MaximumFlow {
  private static final Object SOURCE = "source";
  private static final Object SINK = "sink";

  private final Map<Object, Map<Object, Long>> left = new HashMap<>();

  private MaximumFlow() {}

  /**
   * @param data bytes by their number of copies
   * @param room by server
   * @param domains by server; no domain takes two copies of a byte
   */
  static <S> boolean fit(Map<Integer, Long> data, Map<S, Long> room, Map<S, ?> domains) {
    record Within(int copies, Object domain) {}
    MaximumFlow flow = new MaximumFlow();
    room.forEach((server, bytes) -> flow.edges(server).put(SINK, Math.max(0, bytes)));
    data.forEach(
        (copies, bytes) -> {
          flow.edges(SOURCE).put(copies, copies * bytes);
          for (S server : room.keySet()) {
            Within domain = new Within(copies, domains.get(server));
            flow.edges(copies).put(domain, bytes);
            flow.edges(domain).put(server, bytes);
          }
        });
    long pushed;
    do {
      pushed = flow.push(SOURCE, Long.MAX_VALUE, new HashSet<>());
    } while (pushed > 0);
    return data.keySet().stream().allMatch(copies -> flow.edges(SOURCE).get(copies) == 0);
  }

  private Map<Object, Long> edges(Object node) {
    return left.computeIfAbsent(node, first -> new HashMap<>());
  }

  private long push(Object node, long most, Set<Object> seen) {
    if (node.equals(SINK)) {
      return most;
    }
    seen.add(node);
    for (Map.Entry<Object, Long> edge : edges(node).entrySet()) {
      if (edge.getValue() > 0 && !seen.contains(edge.getKey())) {
        long pushed = push(edge.getKey(), Math.min(most, edge.getValue()), seen);
        if (pushed > 0) {
          edge.setValue(edge.getValue() - pushed);
          edges(edge.getKey()).merge(node, pushed, Long::sum);
          return pushed;
        }
      }
    }
    return 0;
  }
}
