package io.sandrift.server.distribution.policy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.sample.SessionLoad;
import io.sandrift.load.sample.Waits;
import io.sandrift.load.view.Liveness;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * Detects sessions that are slow because of disks or of the links between servers. Moving such a
 * session is useless, because it would wait as long on any other server. Not thread-safe.
 */
final class BackendWaitDetector {
  /** Shorter waits are those of a healthy disk or link. */
  private static final double LONG_MILLIS = 10;

  /** A server's average pressure stays high for about this long after the waits have ended. */
  private static final Duration MEMORY = Duration.ofSeconds(10);

  /** The servers that are slow to deliver their blocks, and when that was last seen. */
  private final Map<ServerId, Instant> slow = new HashMap<>();

  void observe(SystemLoad load, Instant now) {
    slow.values().removeIf(seen -> Duration.between(seen, now).abs().compareTo(MEMORY) > 0);
    for (ServerLoad server : load.servers().values()) {
      Sample sample = server.sample();
      if (sample != null
          && server.liveness() != Liveness.DEAD
          && (longestMillis(sample) >= LONG_MILLIS || sample.hasFullLink())) {
        slow.put(server.server(), now);
      }
    }
  }

  /** Whether waits for data explain the pressure that a session causes on its server. */
  boolean explain(SessionLoad session, ServerLoad server) {
    return switch (server.pressure().largest()) {
      case DISK, PEERS, STORAGE -> true;
      // Commands also pile up here while they wait for another server's disk.
      case DEPTH, LATENCY ->
          1000 * session.queue() >= LONG_MILLIS * session.operationsPerSecond()
              && (slow.containsKey(server.server())
                  || session.locality().keySet().stream().anyMatch(slow::containsKey));
      case NETWORK, CPU, LINK, PROCESSOR, ERRORS -> false;
    };
  }

  private static double longestMillis(Sample sample) {
    Waits waits = sample.knownWaits();
    return Math.max(sample.flushMillis(), Math.max(waits.diskMillis(), waits.peersMillis()));
  }
}
