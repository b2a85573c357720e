package io.sandrift.server.monitoring.metrics;

import io.sandrift.load.link.SessionTraffic;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.SessionLoad;
import io.sandrift.server.monitoring.waits.BaselineRtt;
import io.sandrift.server.monitoring.waits.ConnectionWait;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Computes the load of each iSCSI session on this server, by turning its cumulative I/O counters
 * into smoothed rates at the end of each sampling window. Confined to the {@code load-monitor}
 * thread.
 */
final class SessionSampler {

  /** A sample lists only the heaviest sessions. */
  private static final int MAX_CLIENTS = 256;

  private static final Comparator<SessionLoad> BUSIEST_FIRST =
      Comparator.comparingDouble(SessionLoad::outstanding)
          .thenComparingDouble(SessionLoad::operationsPerSecond)
          .reversed()
          .thenComparing(SessionLoad::session);

  private final BaselineRtt baselineRtt = new BaselineRtt();
  private Map<String, Known> known = new HashMap<>();
  private double heldByHosts;
  private long failures;

  /**
   * @param isMeasured false until the session has been here for a whole window
   * @param written the part of the load's bytes that the host writes
   */
  private record Known(
      MeasuredSession counts, SessionLoad load, boolean isMeasured, double written) {}

  /** Ends a window. */
  void endWindow(List<MeasuredSession> present, double seconds) {
    heldByHosts = 0;
    failures = 0;
    baselineRtt.advance(seconds);
    Map<String, Known> next = new HashMap<>();
    for (MeasuredSession now : present) {
      next.put(now.session(), measure(now, known.get(now.session()), seconds));
    }
    known = next;
  }

  Collection<SessionLoad> all() {
    return known.values().stream().map(Known::load).toList();
  }

  /** The address from which one of {@link #all} comes. */
  String addressOf(SessionLoad load) {
    Known its = known.get(load.session());
    return its == null ? "" : its.counts().connection().address();
  }

  /** The window's commands in flight that waited for their own connection; not smoothed. */
  double heldByHosts() {
    return heldByHosts;
  }

  /** The window's failed commands. */
  long failures() {
    return failures;
  }

  /** Returns the busiest sessions without sorting all sessions, which may be thousands. */
  List<SessionLoad> busiest() {
    NavigableSet<SessionLoad> kept = new TreeSet<>(BUSIEST_FIRST);
    for (Known each : known.values()) {
      if (kept.size() < MAX_CLIENTS) {
        kept.add(each.load());
      } else if (BUSIEST_FIRST.compare(each.load(), kept.last()) < 0) {
        kept.pollLast();
        kept.add(each.load());
      }
    }
    return List.copyOf(kept);
  }

  private Known measure(MeasuredSession now, @Nullable Known last, double seconds) {
    double distance = baselineRtt.of(now.connection());
    if (last == null || !last.counts().since().equals(now.since())) {
      return new Known(
          now,
          new SessionLoad(
              now.session(), now.client(), now.service(), now.since(), 0, 0, 0, Map.of()),
          false,
          0);
    }
    MeasuredSession before = last.counts();
    long ended = now.operations() - before.operations();
    long busyNanos = now.busyNanos() - before.busyNanos();
    long failed = now.connection().failures() - before.connection().failures();
    double queue = ServerSampler.depth(busyNanos, ended, now.inFlight(), seconds);
    ConnectionWait wait =
        ConnectionWait.between(
            before.connection(),
            now.connection(),
            seconds,
            busyNanos / 1e9 / Math.max(1, ended),
            distance);
    heldByHosts += wait.isHolding() ? queue : 0;
    failures += failed;
    SessionLoad earlier = last.load();
    double share = last.isMeasured() ? ServerSampler.SMOOTHING : 1;
    double written =
        toward(last.written(), (now.bytesWritten() - before.bytesWritten()) / seconds, share);
    double read =
        toward(
            earlier.bytesPerSecond() - last.written(),
            (now.bytesRead() - before.bytesRead()) / seconds,
            share);
    MeasuredSession.Data data = now.data();
    return new Known(
        now,
        new SessionLoad(
            now.session(),
            now.client(),
            now.service(),
            now.since(),
            toward(earlier.operationsPerSecond(), ended / seconds, share),
            read + written,
            toward(earlier.queue(), queue, share),
            locality(now, before, earlier.locality()),
            toward(earlier.linkMillis(), 1000 * wait.linkSeconds(), share),
            toward(earlier.failedShare(), Math.min(1, (double) failed / Math.max(1, ended)), share),
            now.homeServer(),
            now.isHostAtHome(),
            now.zone(),
            data == null
                ? null
                : new SessionTraffic(read, written, data.spread(), data.following())),
        true,
        written);
  }

  private static double toward(double earlier, double now, double share) {
    return earlier + share * (Math.max(0, now) - earlier);
  }

  /**
   * Each primary's share of the window's requests; the previous shares if there were no requests.
   */
  private static Map<ServerId, Double> locality(
      MeasuredSession now, MeasuredSession before, Map<ServerId, Double> earlier) {
    if (now.operations() == before.operations() && now.inFlight() == 0) {
      return earlier;
    }
    Map<ServerId, Long> grown = new HashMap<>();
    now.operationsByOwner()
        .forEach(
            (owner, count) ->
                grown.put(
                    owner,
                    Math.max(0, count - before.operationsByOwner().getOrDefault(owner, 0L))));
    long all = grown.values().stream().mapToLong(Long::longValue).sum();
    if (all == 0) {
      return earlier;
    }
    Map<ServerId, Double> shares = new HashMap<>();
    grown.forEach(
        (owner, count) -> {
          if (count > 0) {
            shares.put(owner, (double) count / all);
          }
        });
    return shares;
  }
}
