package io.sandrift.volume.space;

import io.sandrift.load.membership.ServerId;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.Map;

/**
 * The capacity, used space and provisioned space of the servers that may receive replicas. A server
 * that isn't listed is assumed to have free space, and refuses a replica itself if it has none.
 * Immutable.
 *
 * @param promisedBytes the provisioned space: what all replicas of all volumes take once they are
 *     full
 */
public record ClusterSpace(Map<ServerId, Server> servers, long promisedBytes) {
  public static final ClusterSpace UNKNOWN = new ClusterSpace(Map.of(), 0);

  /**
   * Servers within this ratio count as equal. File systems of one size differ a little, and other
   * files take some of them.
   */
  private static final double EVEN = 1.1;

  /**
   * @param promisedBytes the provisioned space: what its replicas take once they are full,
   *     including those that are being moved to it
   */
  public record Server(Fullness fullness, long promisedBytes) {
    public Server plus(CopySize copy) {
      return new Server(fullness.plus(copy.bytes()), promisedBytes + copy.fullBytes());
    }
  }

  public ClusterSpace {
    Map<ServerId, Server> known = new HashMap<>(servers);
    known.values().removeIf(server -> server.fullness.capacityBytes() == 0);
    servers = Map.copyOf(known);
  }

  public ClusterSpace with(ServerId id, Server server) {
    Map<ServerId, Server> all = new HashMap<>(servers);
    all.put(id, server);
    return new ClusterSpace(all, promisedBytes);
  }

  /** Adds a new volume's replicas to the provisioned space, unless they are counted already. */
  public ClusterSpace expecting(long bytes) {
    long placed = servers.values().stream().mapToLong(Server::promisedBytes).sum();
    return new ClusterSpace(servers, Math.max(promisedBytes, placed + bytes));
  }

  /** Estimates a replica's size by assuming that it is as full as the cluster's average. */
  public CopySize estimatedSize(long fullBytes) {
    double used = servers.values().stream().mapToLong(its -> its.fullness.usedBytes()).sum();
    return new CopySize((long) (fullBytes * (used / Math.max(1, promisedBytes))), fullBytes);
  }

  /** Whether the servers are of about one size. */
  public boolean isEven() {
    return capacities().getMax() <= EVEN * capacities().getMin();
  }

  /** Whether an administrator has said what share each server is to get. */
  public static boolean areSet(Map<ServerId, Double> weights) {
    return weights.values().stream().anyMatch(weight -> weight != 1);
  }

  /** Each server's share of the copies: by its capacity, unless any has a weight of its own. */
  public Map<ServerId, Double> shares(Map<ServerId, Double> weights) {
    Map<ServerId, Double> shares = new HashMap<>(weights);
    if (!areSet(weights) && !isEven()) {
      double mean = capacities().getAverage();
      shares.replaceAll(
          (id, one) -> {
            Server server = servers.get(id);
            return server == null ? one : server.fullness.capacityBytes() / mean;
          });
    }
    return shares;
  }

  /** Whether any server's figures differ by a hundredth of its capacity. */
  public boolean differsFrom(ClusterSpace before) {
    return servers.entrySet().stream()
        .anyMatch(
            each -> {
              Server now = each.getValue();
              Server was = before.servers.get(each.getKey());
              long step = now.fullness.capacityBytes() / 100;
              return was == null
                  || Math.abs(now.fullness.freeBytes() - was.fullness.freeBytes()) > step
                  || Math.abs(now.promisedBytes - was.promisedBytes) > step;
            });
  }

  DoubleSummaryStatistics capacities() {
    return servers.values().stream()
        .mapToDouble(server -> server.fullness.capacityBytes())
        .summaryStatistics();
  }
}
