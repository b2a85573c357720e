package io.sandrift.deploy.simulation;

import io.sandrift.load.link.Link;
import io.sandrift.load.link.SessionTraffic;
import io.sandrift.load.link.Traffic;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.pressure.ImpairmentDetector;
import io.sandrift.load.pressure.KneeEstimate;
import io.sandrift.load.pressure.PressureFormula;
import io.sandrift.load.pressure.TypicalServer;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.sample.SessionLoad;
import io.sandrift.load.sample.Waits;
import io.sandrift.load.view.ServerLoad;
import io.sandrift.load.view.SystemLoad;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.DoubleUnaryOperator;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Makes the load samples of one server with a simulated link. It smooths and shortens its figures
 * as a real server does, and the real {@link ImpairmentDetector} judges them.
 */
final class SimulatedSampler {

  static final Duration WINDOW = Duration.ofSeconds(1);

  private static final double SMOOTHING = 0.4;
  private static final int LISTED_HOLDERS = 8;

  /** A session's smoothed figures. */
  private record Measured(Instant since, double bytes, double queue, double linkMillis) {
    Measured then(Measured next) {
      return since.equals(next.since)
          ? new Measured(
              since,
              smoothed(bytes, next.bytes),
              smoothed(queue, next.queue),
              smoothed(linkMillis, next.linkMillis))
          : next;
    }
  }

  final SimulatedLink link;
  private final SimulatedNetwork network;
  private final double setSpeed;
  private final DoubleUnaryOperator noisy;
  private final ImpairmentDetector impairments;
  private Map<String, Measured> sessions = Map.of();
  private Traffic traffic = Traffic.NONE;
  private double pingSeconds;
  private long sequence;

  SimulatedSampler(
      SimulatedLink link,
      SimulatedNetwork network,
      boolean isSpeedKnown,
      DoubleUnaryOperator noisy) {
    this.link = link;
    this.network = network;
    this.setSpeed = isSpeedKnown ? link.speed : 0;
    this.noisy = noisy;
    this.impairments = new ImpairmentDetector(PressureFormula.DEFAULT, setSpeed);
  }

  /**
   * Ends a window.
   *
   * @param hosts those whose sessions are here
   * @param view what this server has heard of the others
   */
  Sample sample(List<SimulatedHost> hosts, SystemLoad view, TypicalServer typical, Instant now) {
    traffic = traffic.plus(link.traffic().minus(traffic).times(SMOOTHING));
    pingSeconds = smoothed(pingSeconds, noisy.applyAsDouble(ping(view)));
    boolean isAnyLinkBusy =
        view.servers().values().stream()
            .map(ServerLoad::link)
            .anyMatch(its -> its != null && its.isBusy());
    Map<String, Measured> measured = new HashMap<>();
    List<SessionLoad> loads = new ArrayList<>();
    double read = 0;
    for (SimulatedHost host : hosts) {
      Measured next = measure(host);
      Measured its = sessions.getOrDefault(host.session, next).then(next);
      measured.put(host.session, its);
      loads.add(load(host, its, isAnyLinkBusy));
      read += its.bytes * host.readShare;
    }
    sessions = measured;
    double written = Math.max(0, sum(loads, SessionLoad::bytesPerSecond) - read);
    Link own = new Link(traffic, setSpeed, setSpeed > 0, true, false);
    return impairments.evaluate(
        new Sample(
            link.server,
            sequence++,
            now,
            WINDOW,
            hosts.size(),
            sum(loads, SessionLoad::queue),
            KneeEstimate.INITIAL_KNEE,
            read / SimulatedHost.COMMAND_BYTES,
            written / SimulatedHost.COMMAND_BYTES,
            read,
            written,
            0,
            0,
            0,
            0,
            own.share(),
            0,
            0,
            0,
            0,
            0,
            0,
            List.of(),
            loads,
            0,
            waits(loads),
            own),
        typical);
  }

  /** A command's data wait on the link to its host, and then the command waits in the server. */
  private Measured measure(SimulatedHost host) {
    double onLink =
        host.readShare * link.out.waitSeconds + (1 - host.readShare) * link.in.waitSeconds;
    double inServer = Math.max(0, host.flow().latencySeconds - onLink);
    double rate = host.flow().rate;
    return new Measured(
        host.since(),
        rate,
        noisy.applyAsDouble(rate / SimulatedHost.COMMAND_BYTES * inServer),
        rate > 0 ? noisy.applyAsDouble(1000 * onLink) : 0);
  }

  private SessionLoad load(SimulatedHost host, Measured its, boolean listsData) {
    Map<ServerId, Double> locality = new HashMap<>();
    host.primaryCounts()
        .forEach((server, led) -> locality.put(server, (double) led / SimulatedHost.PARTITIONS));
    return new SessionLoad(
        host.session,
        "host-" + host.volume,
        Simulation.SERVICE,
        its.since,
        its.bytes / SimulatedHost.COMMAND_BYTES,
        its.bytes,
        its.queue,
        locality,
        its.linkMillis,
        0,
        host.homeServer(),
        false,
        "",
        listsData && its.bytes >= 1
            ? new SessionTraffic(
                its.bytes * host.readShare,
                its.bytes * (1 - host.readShare),
                host.spread().shortened(link.server, LISTED_HOLDERS),
                host.following)
            : null);
  }

  /** A wait counts less while fewer than one command waits on average. */
  private Waits waits(List<SessionLoad> loads) {
    double commands = sum(loads, SessionLoad::operationsPerSecond);
    double onLink = sum(loads, each -> each.outstanding() - each.queue());
    // What only one host shows may be that host's own trouble.
    double linkMillis = loads.size() < 2 || commands <= 0 ? 0 : 1000 * onLink / commands;
    return new Waits(
        linkMillis * Math.min(1, onLink),
        1000 * pingSeconds * Math.min(1, commands * pingSeconds),
        0,
        0,
        0,
        onLink,
        0,
        null,
        0,
        0);
  }

  /** The lower median of the round trips to the servers whose own links aren't known to be full. */
  private double ping(SystemLoad view) {
    Link own = linkOf(view.find(link.server));
    double[] theirs =
        network.links().stream()
            .filter(peer -> !peer.server.equals(link.server))
            .filter(peer -> !isCongested(linkOf(view.find(peer.server)), own))
            .mapToDouble(SimulatedLink::roundTripSeconds)
            .sorted()
            .toArray();
    return theirs.length == 0 ? 0 : link.roundTripSeconds() + theirs[(theirs.length - 1) / 2];
  }

  private static boolean isCongested(@Nullable Link its, @Nullable Link own) {
    return its != null
        && its.isFull()
        && (its.isSpeedSet() || own == null || own.traffic().busier() < its.traffic().busier());
  }

  private static @Nullable Link linkOf(@Nullable ServerLoad server) {
    return server == null ? null : server.link();
  }

  private static double sum(List<SessionLoad> loads, ToDoubleFunction<SessionLoad> figure) {
    return loads.stream().mapToDouble(figure).sum();
  }

  private static double smoothed(double earlier, double now) {
    return earlier + SMOOTHING * (now - earlier);
  }
}
