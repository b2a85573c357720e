package io.sandrift.load.view;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.pressure.Pressure;
import io.sandrift.load.pressure.PressureFormula;
import io.sandrift.load.sample.Sample;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Combines samples, membership and expected sessions into {@link SystemLoad} snapshots. Has no
 * thread of its own: each call reads the clock. Safe for all threads; each call is short.
 *
 * <pre>
 *   registered ──▶ ALIVE ──silent for too long──▶ SUSPECT ──registration ends──▶ DEAD ──▶ forgotten
 *                    ▲──────────a sample────────────┘                             │
 *                    └──────────────────────registered again──────────────────────┘
 * </pre>
 *
 * <p>Silence alone never marks a server dead: a short ZooKeeper outage must not move all clients.
 * An expected session counts until it appears in its server's samples or the expectation ends.
 */
public final class SystemLoadTracker implements Supplier<SystemLoad> {

  /** How long a dead server is still shown. */
  private static final Duration DEAD_SERVER_RETENTION = Duration.ofMinutes(5);

  /**
   * A sample that is older than the last one by more than this wasn't reordered in transit: a clock
   * was set back.
   */
  private static final Duration MAX_REORDERING = Duration.ofSeconds(10);

  /** Maximum number of expected sessions; beyond it the oldest is dropped. */
  private static final int MAX_EXPECTED = 10_000;

  /** Maximum samples kept of unregistered servers, which may be about to register. */
  private static final int MAX_UNKNOWN = 1_000;

  private final Clock clock;
  private final PressureFormula formula;
  private final ServerAvailability availability;
  private final Supplier<Duration> suspectAfter;

  /** Guarded by this. */
  private final Map<ServerId, TrackedServer> known = new HashMap<>();

  /** Since when this server has been receiving samples without a pause. Guarded by this. */
  private Instant listeningSince = Instant.EPOCH;

  /** By session, oldest first. Guarded by this. */
  private final Map<String, ReservedLoad> expected = new LinkedHashMap<>();

  /** One server; mutable, guarded by the tracker. */
  private static final class TrackedServer {
    @Nullable Sample sample;
    Pressure pressure = Pressure.NONE;
    Instant heardAt = Instant.EPOCH;
    boolean isRegistered;
    boolean wasEverRegistered;

    /** When the server's registration began or ended. */
    Instant since = Instant.EPOCH;
  }

  /**
   * @param suspectAfter how long a registered server may be silent
   */
  public SystemLoadTracker(
      Clock clock,
      PressureFormula formula,
      ServerAvailability availability,
      Supplier<Duration> suspectAfter) {
    this.clock = clock;
    this.formula = formula;
    this.availability = availability;
    this.suspectAfter = suspectAfter;
  }

  /** Records a sample, unless it is a repeat or older than the server's last sample. */
  public synchronized void recordSample(Sample sample) {
    TrackedServer server = known.get(sample.server());
    if (server == null) {
      if (known.size() >= MAX_UNKNOWN + registered()) {
        return;
      }
      server = new TrackedServer();
      server.since = clock.instant();
      known.put(sample.server(), server);
    }
    Sample last = server.sample;
    if (last != null
        && ((last.takenAt().isAfter(sample.takenAt())
                && last.takenAt().isBefore(sample.takenAt().plus(MAX_REORDERING)))
            || (last.takenAt().equals(sample.takenAt()) && last.sequence() == sample.sequence()))) {
      return;
    }
    server.sample = sample;
    server.pressure = formula.of(sample);
    server.heardAt = clock.instant();
    sample
        .clients()
        .forEach(
            client -> {
              ReservedLoad arrived = expected.get(client.session());
              if (arrived != null && arrived.server().equals(sample.server())) {
                expected.remove(client.session());
              }
            });
  }

  /**
   * Restarts every server's silence timeout, after this server was paused and received no samples.
   */
  public synchronized void restartSilenceTimeouts() {
    listeningSince = clock.instant();
  }

  /** A server has registered, or its record has changed. */
  public synchronized void registered(ServerId id) {
    TrackedServer server = known.computeIfAbsent(id, any -> new TrackedServer());
    if (!server.isRegistered) {
      server.isRegistered = true;
      server.wasEverRegistered = true;
      server.since = clock.instant();
    }
  }

  /** A server's registration has ended. */
  public synchronized void gone(ServerId id) {
    TrackedServer server = known.get(id);
    if (server != null && server.isRegistered) {
      server.isRegistered = false;
      server.since = clock.instant();
      expected.values().removeIf(session -> session.server().equals(id));
    }
  }

  /** Replaces the set of registered servers, which repairs missed notifications. */
  public synchronized void members(Set<ServerId> ids) {
    ids.forEach(this::registered);
    for (ServerId id : known.keySet()) {
      if (!ids.contains(id)) {
        gone(id);
      }
    }
  }

  /**
   * Records that a session was sent to a server. Replaces any earlier expectation for the session.
   */
  public synchronized void expect(ReservedLoad session) {
    expected.remove(session.session());
    if (session.pressure() == 0) {
      // Only sessions that a sample has listed add pressure. Skipping the rest keeps a storm
      // of logins from being summed in each view.
      return;
    }
    if (expected.size() >= MAX_EXPECTED) {
      Iterator<String> oldest = expected.keySet().iterator();
      oldest.next();
      oldest.remove();
    }
    expected.put(session.session(), session);
  }

  /** Stops expecting a session. */
  public synchronized void cancelExpected(String session) {
    expected.remove(session);
  }

  /** Returns the expected sessions that add pressure, oldest first. */
  public synchronized List<ReservedLoad> expected() {
    Instant now = clock.instant();
    expected.values().removeIf(session -> !session.expires().isAfter(now));
    return List.copyOf(expected.values());
  }

  /** The system's load now. */
  @Override
  public synchronized SystemLoad get() {
    Instant now = clock.instant();
    known
        .values()
        .removeIf(
            server ->
                !server.isRegistered && server.since.plus(DEAD_SERVER_RETENTION).isBefore(now));
    Map<ServerId, Double> reserved = new HashMap<>();
    for (ReservedLoad session : expected()) {
      reserved.merge(session.server(), session.pressure(), Double::sum);
    }
    Duration timeout = suspectAfter.get();
    List<ServerLoad> servers = new ArrayList<>(known.size());
    known.forEach(
        (id, server) -> {
          if (server.wasEverRegistered) {
            servers.add(load(id, server, reserved.getOrDefault(id, 0.0), now, timeout));
          }
        });
    return SystemLoad.of(now, servers);
  }

  private ServerLoad load(
      ServerId id, TrackedServer server, double reserved, Instant now, Duration timeout) {
    Set<String> services = availability.services(id);
    return new ServerLoad(
        id,
        liveness(server, now, timeout),
        availability.isDraining(id),
        services,
        server.sample,
        server.pressure,
        reserved,
        server.heardAt);
  }

  private Liveness liveness(TrackedServer server, Instant now, Duration timeout) {
    if (!server.isRegistered) {
      return Liveness.DEAD;
    }
    // A server that has just registered gets the full timeout for its first sample.
    Instant lastSign = server.heardAt.isAfter(server.since) ? server.heardAt : server.since;
    Instant from = lastSign.isAfter(listeningSince) ? lastSign : listeningSince;
    return from.plus(timeout).isBefore(now) ? Liveness.SUSPECT : Liveness.ALIVE;
  }

  private int registered() {
    return (int) known.values().stream().filter(server -> server.isRegistered).count();
  }
}
