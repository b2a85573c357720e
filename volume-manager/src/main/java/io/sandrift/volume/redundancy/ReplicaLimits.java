package io.sandrift.volume.redundancy;

import java.util.Optional;

/**
 * Checks a volume's replica count against the number of servers in the cluster, and chooses the
 * default count.
 *
 * @param servers the cluster's number of servers, including servers that are down for now
 */
public record ReplicaLimits(int servers) {

  private static final String AUTO = "auto";

  /**
   * The replica count that a volume is to have by default, once there are enough servers.
   *
   * @param setting {@code auto}, or a number
   */
  public static int requestedBy(String setting) {
    return setting.equals(AUTO) ? 2 : Integer.parseInt(setting);
  }

  /** The replica count that a new volume gets now by default. */
  public int byDefault(String setting) {
    return setting.equals(AUTO) ? feasible(requestedBy(setting)) : requestedBy(setting);
  }

  /** As many of these replicas as the cluster has servers for. */
  public int feasible(int replicas) {
    return Math.max(1, Math.min(replicas, servers));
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
