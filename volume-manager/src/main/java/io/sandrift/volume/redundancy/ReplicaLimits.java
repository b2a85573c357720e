package io.sandrift.volume.redundancy;

import java.util.Optional;

/**
 * Checks a volume's replica count against the number of servers in the cluster, and chooses the
 * default count.
 *
 * @param servers the cluster's number of servers, including servers that are down for now
 */
public record ReplicaLimits(int servers) {

  /**
   * The default replica count of a new volume.
   *
   * @param setting {@code auto}, or a number
   */
  public int byDefault(String setting) {
    if (!setting.equals("auto")) {
      return Integer.parseInt(setting);
    }
    return obstacle(2).isEmpty() ? 2 : 1;
  }

  /** Why this replica count is impossible, and the remedy; empty if it is possible. */
  public Optional<String> obstacle(int replicas) {
    if (replicas == 1) {
      return Optional.empty();
    }
    if (replicas > servers) {
      return Optional.of(
          "%d copies need %d servers, and the cluster has %d; add a server, or ask for fewer"
              .formatted(replicas, replicas, servers));
    }
    return Optional.empty();
  }
}
