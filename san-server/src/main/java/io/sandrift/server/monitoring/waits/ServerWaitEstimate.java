package io.sandrift.server.monitoring.waits;

import io.sandrift.load.sample.SessionLoad;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/**
 * Estimates a server's link delay and failure rate from the delays and failures that its hosts
 * share. A fault of the server affects all its hosts, so a symptom that only one host has is
 * attributed to that host. Does no I/O.
 */
final class ServerWaitEstimate {

  /** A session with fewer commands per second tells nothing, unless it waits for its link. */
  private static final double ACTIVE = 0.5;

  private static final double WAITING_MILLIS = 100;

  /** TCP shares a link unevenly, so one host may wait this many times as long as the next. */
  private static final double UNEVEN = 3;

  /** The active sessions of each host; if there is only one host, each session by itself. */
  private final List<List<SessionLoad>> sessionsByHost;

  /**
   * Hosts are identified by address, because a platform's node has an initiator name for each
   * volume. If all have one address, it may be a proxy's, so they are identified by name instead.
   */
  ServerWaitEstimate(Collection<SessionLoad> sessions, Function<SessionLoad, String> addresses) {
    List<SessionLoad> active = sessions.stream().filter(ServerWaitEstimate::isActive).toList();
    Function<SessionLoad, String> host =
        active.stream().map(addresses).distinct().count() > 1 ? addresses : SessionLoad::client;
    Collection<List<SessionLoad>> hosts =
        active.stream().collect(Collectors.groupingBy(host)).values();
    this.sessionsByHost =
        hosts.size() > 1 ? List.copyOf(hosts) : active.stream().map(List::of).toList();
  }

  /**
   * The mean wait of a byte on the server's link.
   *
   * @param isKnown whether the link is known to be slow, so that one host's evidence is enough
   */
  double linkMillis(boolean isKnown) {
    double[] waits = sorted(SessionLoad::linkMillis, SessionLoad::bytesPerSecond);
    if (waits.length < (isKnown ? 1 : 2)) {
      return 0;
    }
    double most = UNEVEN * waits[Math.max(0, waits.length - 2)];
    return mean(
        sessionsByHost.stream().flatMap(List::stream).toList(),
        session -> Math.min(most, session.linkMillis()),
        SessionLoad::bytesPerSecond);
  }

  /**
   * The share of commands that fail for most hosts.
   *
   * @param isKnown whether the server is known to fail, so that one host's evidence is enough
   */
  double failedShare(boolean isKnown) {
    double[] shares = sorted(SessionLoad::failedShare, SessionLoad::operationsPerSecond);
    return shares.length < (isKnown ? 1 : 2) ? 0 : shares[(shares.length - 1) / 2];
  }

  private static boolean isActive(SessionLoad session) {
    return session.operationsPerSecond() >= ACTIVE || session.linkMillis() >= WAITING_MILLIS;
  }

  private double[] sorted(
      ToDoubleFunction<SessionLoad> figure, ToDoubleFunction<SessionLoad> weight) {
    return sessionsByHost.stream()
        .mapToDouble(each -> mean(each, figure, weight))
        .sorted()
        .toArray();
  }

  private static double mean(
      List<SessionLoad> sessions,
      ToDoubleFunction<SessionLoad> figure,
      ToDoubleFunction<SessionLoad> weight) {
    double sum = 0;
    double weights = 0;
    for (SessionLoad session : sessions) {
      sum += figure.applyAsDouble(session) * weight.applyAsDouble(session);
      weights += weight.applyAsDouble(session);
    }
    return weights <= 0 ? 0 : sum / weights;
  }
}
