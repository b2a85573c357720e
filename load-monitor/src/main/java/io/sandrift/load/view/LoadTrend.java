package io.sandrift.load.view;

import io.sandrift.load.membership.ServerId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The recent history of the cluster's load, as a bounded list of points. The oldest point is
 * dropped first. Thread-safe.
 */
public final class LoadTrend {

  /** In a larger cluster, the points omit the load of individual servers, to bound memory. */
  static final int MAX_SERVERS = 64;

  private final int capacity;

  /** Oldest first. Guarded by this. */
  private final Deque<TrendPoint> points = new ArrayDeque<>();

  /**
   * @param capacity how many points are kept, 1 or more
   */
  public LoadTrend(int capacity) {
    if (capacity < 1) {
      throw new IllegalArgumentException("a trend of " + capacity + " points; it has 1 or more");
    }
    this.capacity = capacity;
  }

  /** Adds a point, unless it isn't later than the last point. */
  public synchronized void add(SystemLoad load) {
    TrendPoint last = points.peekLast();
    if (last != null && !load.at().isAfter(last.at())) {
      return;
    }
    if (points.size() == capacity) {
      points.removeFirst();
    }
    List<ServerLoad> alive = load.alive();
    SortedMap<ServerId, ServerPoint> servers = new TreeMap<>();
    double sum = 0;
    double max = 0;
    int sessions = 0;
    for (ServerLoad server : alive) {
      sum += server.pressure().value();
      max = Math.max(max, server.pressure().value());
      sessions += server.sessions();
      if (alive.size() <= MAX_SERVERS) {
        servers.put(server.server(), ServerPoint.of(server));
      }
    }
    double mean = sum / Math.max(1, alive.size());
    points.addLast(
        new TrendPoint(load.at(), mean, max, SystemLoad.imbalance(max, mean), sessions, servers));
  }

  /** The points, oldest first. */
  public synchronized List<TrendPoint> points() {
    return List.copyOf(points);
  }
}
