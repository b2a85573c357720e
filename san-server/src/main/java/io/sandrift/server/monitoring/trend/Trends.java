package io.sandrift.server.monitoring.trend;

import io.sandrift.load.sample.Sample;
import io.sandrift.load.view.Liveness;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Records the history of load and space for this server and for the cluster, from the load samples
 * that servers exchange anyway. Safe for all threads.
 */
public final class Trends {
  /**
   * The format number is part of the file names, so that a version never opens a format that it
   * doesn't know.
   */
  private static final int FORMAT = 1;

  private final Path directory;
  private final Map<String, TrendFile> parts = new ConcurrentHashMap<>();
  private final TrendFile own;
  private final TrendFile cluster;

  public Trends(Path directory) {
    this.directory = directory;
    this.own = new TrendFile(directory.resolve("server.v" + FORMAT));
    this.cluster = new TrendFile(directory.resolve("cluster.v" + FORMAT));
  }

  public TrendFile own() {
    return own;
  }

  /** The trend of a part of this server's space. The first call for a name reads its file. */
  TrendFile part(String name) {
    return parts.computeIfAbsent(
        name, first -> new TrendFile(directory.resolve(name + ".v" + FORMAT)));
  }

  public TrendFile cluster() {
    return cluster;
  }

  /**
   * Adds one of this server's samples, and the other servers' latest samples for the same window.
   * Doesn't block.
   */
  public void add(Sample window, SystemLoad load, long promisedHereBytes, long promisedBytes) {
    List<TrendReading> servers = new ArrayList<>();
    boolean isComplete = true;
    for (ServerLoad server : load.servers().values()) {
      Sample sample = server.sample();
      if (server.server().equals(window.server())) {
        own.add(reading(window, window, server, promisedHereBytes));
      }
      if (server.liveness() != Liveness.DEAD) {
        if (sample == null) {
          isComplete = false;
        } else {
          servers.add(reading(window, sample, server, promisedBytes));
        }
      }
    }
    if (isComplete && !servers.isEmpty()) {
      cluster.add(TrendReading.together(servers));
    }
  }

  /** Writes the new readings to the disk. */
  public synchronized void save() {
    own.save();
    cluster.save();
    parts.values().forEach(TrendFile::save);
  }

  private static TrendReading reading(
      Sample window, Sample sample, ServerLoad server, long promisedBytes) {
    // A silent server still has its space, but its last load is no longer true.
    boolean isHeard = server.liveness() == Liveness.ALIVE;
    return new TrendReading(
        window.takenAt().getEpochSecond(),
        window.window().toMillis() / 1000.0,
        quantity ->
            switch (quantity) {
              case USED -> (double) sample.usedBytes();
              case CAPACITY -> (double) sample.capacityBytes();
              case PROMISED -> (double) promisedBytes;
              case OPERATIONS -> isHeard ? sample.operationsPerSecond() : 0;
              case THROUGHPUT -> isHeard ? sample.bytesPerSecond() : 0;
              case SESSIONS -> sample.sessions();
              case PRESSURE, PEAK_PRESSURE -> server.pressure().value();
              case LATENCY_P50 -> sample.latencyP50Micros();
              case LATENCY_P99 -> sample.latencyP99Micros();
            });
  }
}
