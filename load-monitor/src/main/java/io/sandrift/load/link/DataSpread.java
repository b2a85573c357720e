package io.sandrift.load.link;

import io.sandrift.load.membership.ServerId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * How a volume's partitions are spread over the servers. Striping makes all partitions about
 * equally busy, so these shares are also the shares of the volume's traffic.
 *
 * @param copies the mean number of copies of a partition
 * @param shares of each server; those with small shares may be left out
 */
public record DataSpread(double copies, Map<ServerId, Share> shares) {

  /**
   * One server's shares of the partitions, each 0 to 1.
   *
   * @param led those of which it is the primary
   * @param held those of which it has a copy, including the ones that it leads
   */
  public record Share(double led, double held) {
    static final Share NONE = new Share(0, 0);

    private Share plus(Share other) {
      return new Share(led + other.led, held + other.held);
    }
  }

  public DataSpread {
    shares = Map.copyOf(shares);
  }

  /**
   * @param partitions the servers of each partition, the primary first
   */
  public static DataSpread of(List<List<ServerId>> partitions) {
    double each = 1.0 / partitions.size();
    double copies = 0;
    Map<ServerId, Share> shares = new HashMap<>();
    for (List<ServerId> servers : partitions) {
      copies += each * servers.size();
      for (ServerId server : servers) {
        shares.merge(
            server, new Share(server.equals(servers.get(0)) ? each : 0, each), Share::plus);
      }
    }
    return new DataSpread(copies, shares);
  }

  public Share at(ServerId server) {
    return shares.getOrDefault(server, Share.NONE);
  }

  /** Keeps the shares of this server, and of a few others that hold the most. */
  public DataSpread shortened(ServerId kept, int maxServers) {
    Comparator<ServerId> keptFirst = Comparator.comparing(server -> !server.equals(kept));
    return new DataSpread(
        copies,
        shares.keySet().stream()
            .sorted(
                keptFirst
                    .thenComparingDouble(server -> -at(server).held)
                    .thenComparing(Comparator.naturalOrder()))
            .limit(maxServers)
            .collect(Collectors.toMap(server -> server, this::at)));
  }

  /** The spread once a server is the primary of all partitions of which it has a copy. */
  public DataSpread afterHandover(ServerId to) {
    Share own = at(to);
    double remains = own.led >= 1 ? 0 : Math.max(0, 1 - own.held) / (1 - own.led);
    Map<ServerId, Share> next = new HashMap<>();
    shares.forEach((server, its) -> next.put(server, new Share(remains * its.led, its.held)));
    next.put(to, new Share(own.held, own.held));
    return new DataSpread(copies, next);
  }

  /** The spread once the remaining primaries have been copied to that server too. */
  public DataSpread afterCopying(ServerId to) {
    Map<ServerId, Share> next = new HashMap<>();
    afterHandover(to)
        .shares
        .forEach((server, its) -> next.put(server, new Share(0, its.held - its.led)));
    next.put(to, new Share(1, 1));
    return new DataSpread(copies, next);
  }
}
