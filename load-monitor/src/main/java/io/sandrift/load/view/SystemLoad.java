package io.sandrift.load.view;

import io.sandrift.load.membership.ServerId;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An immutable snapshot of the load of all servers, as one server sees it.
 *
 * @param at when the snapshot was made, by this server's clock
 * @param servers all servers that are registered, or were until recently, by id
 */
public record SystemLoad(Instant at, SortedMap<ServerId, ServerLoad> servers) {

  /**
   * A pressure below this is negligible: moving such load would not help. The adaptive policy
   * starts no moves below it either.
   */
  public static final double NEGLIGIBLE_PRESSURE = 0.15;

  /** A view without servers. */
  public static final SystemLoad EMPTY = new SystemLoad(Instant.EPOCH, new TreeMap<>());

  public SystemLoad {
    servers = Collections.unmodifiableSortedMap(new TreeMap<>(servers));
  }

  public static SystemLoad of(Instant at, Collection<ServerLoad> loads) {
    SortedMap<ServerId, ServerLoad> servers = new TreeMap<>();
    loads.forEach(load -> servers.put(load.server(), load));
    return new SystemLoad(at, servers);
  }

  public @Nullable ServerLoad find(ServerId server) {
    return servers.get(server);
  }

  /** Returns the servers that are alive, by id. */
  public List<ServerLoad> alive() {
    return servers.values().stream().filter(load -> load.liveness() == Liveness.ALIVE).toList();
  }

  /** Returns the servers that may get a new session of {@code service}, by id. */
  public List<ServerLoad> admitting(String service) {
    return servers.values().stream().filter(load -> load.admits(service)).toList();
  }

  /** The mean pressure of the servers that are alive; 0 when none is. */
  public double mean() {
    return alive().stream().mapToDouble(load -> load.pressure().value()).average().orElse(0);
  }

  /** The largest pressure of a server that is alive; 0 when none is. */
  public double max() {
    return alive().stream().mapToDouble(load -> load.pressure().value()).max().orElse(0);
  }

  /** How unevenly the load is spread: 1 is balanced; see {@link #imbalance(double, double)}. */
  public double imbalance() {
    return imbalance(max(), mean());
  }

  /**
   * The largest pressure divided by the mean. Values below {@link #NEGLIGIBLE_PRESSURE} count as
   * {@code NEGLIGIBLE_PRESSURE}, so that a nearly idle cluster is balanced.
   */
  public static double imbalance(double max, double mean) {
    return Math.max(max, NEGLIGIBLE_PRESSURE) / Math.max(mean, NEGLIGIBLE_PRESSURE);
  }
}
