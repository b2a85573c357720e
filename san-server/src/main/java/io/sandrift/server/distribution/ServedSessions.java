package io.sandrift.server.distribution;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.iscsi.PresentedTargets;
import io.sandrift.server.iscsi.Target;
import io.sandrift.server.iscsi.session.Session;
import io.sandrift.server.iscsi.session.SessionIdentity;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The table of the iSCSI sessions that this server serves. Confined to the {@code distribution}
 * thread.
 */
final class ServedSessions {

  /**
   * A session that this server serves.
   *
   * @param why the decision that placed it here; null when there was none
   */
  record Served(Session session, Target target, @Nullable Assignment why) {
    String id() {
      return session.identity().id();
    }
  }

  private final DistributionEnvironment environment;
  private final PresentedTargets targets;
  private final Map<String, Served> sessions = new LinkedHashMap<>();

  /**
   * @param targets give the names that the sessions' volumes have now
   */
  ServedSessions(DistributionEnvironment environment, PresentedTargets targets) {
    this.targets = targets;
    this.environment = environment;
  }

  void add(Served served) {
    sessions.remove(served.id());
    sessions.put(served.id(), served);
  }

  /** Whether the session was present; false if another of the same nexus has replaced it. */
  boolean remove(Session session) {
    Served served = sessions.get(session.identity().id());
    return served != null && served.session() == session && sessions.remove(served.id(), served);
  }

  @Nullable Served find(String id) {
    return sessions.get(id);
  }

  List<Served> all() {
    return List.copyOf(sessions.values());
  }

  /**
   * Describes one session, or all of them, the oldest first.
   *
   * @param id the session's id; empty for all
   * @param movingTo gives a session's destination, or null if it isn't moving
   */
  List<SessionInfo> list(String id, Function<String, @Nullable ServerId> movingTo) {
    Stream<Served> wanted =
        id.isEmpty() ? sessions.values().stream() : Stream.ofNullable(sessions.get(id));
    return wanted.map(each -> info(each, movingTo.apply(each.id()))).toList();
  }

  private SessionInfo info(Served each, @Nullable ServerId movingTo) {
    Session session = each.session();
    SessionIdentity identity = session.identity();
    return new SessionInfo(
        identity.id(),
        identity.initiatorName(),
        identity.isid().toString(),
        session.client(),
        each.target().name(),
        Objects.requireNonNullElse(targets.find(each.target().name()), each.target()).alias(),
        each.target().service(),
        environment.self().value(),
        session.sinceMillis(),
        session.counters().commands(),
        session.counters().bytesRead(),
        session.counters().bytesWritten(),
        movingTo == null ? null : movingTo.value(),
        each.why(),
        identity.user(),
        session.loginRefusal().orElse(null),
        UnmovableSessions.drainObstacle(each, environment).orElse(null));
  }
}
