package io.sandrift.server.distribution;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.iscsi.Target;
import io.sandrift.server.iscsi.session.SessionIdentity;
import io.sandrift.volume.catalog.VolumeName;
import java.time.Clock;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Decides which sessions to multipath volumes a server may close while it takes no sessions, as
 * during a drain. Each server is a target port of its own, and a host's persistent reservation key
 * is registered at one port only (SPC-4 5.13.7). So a path is closed instead of moved, unless it is
 * its host's last path and has no registration. Confined to the {@code distribution} thread.
 *
 * <p>A closed path is refused until the server takes sessions again. A last path that was moved
 * returns to its own server at its next login, without what it has registered meanwhile.
 */
final class MultipathDrain {

  /** The policy name in the assignment of a login at this server's own portal. */
  static final String POLICY = "multipath";

  private static final Duration TIME_TO_LOG_IN = Duration.ofSeconds(30);

  private final DistributionEnvironment environment;
  private final SessionLists lists;
  private final Predicate<ServerId> takesNoSessions;
  private final Clock clock;

  /** The paths that were ended in order to move. Some hosts return with another ISID. */
  private final ExpiringMap<SessionIdentity> ended;

  MultipathDrain(
      DistributionEnvironment environment,
      SessionLists lists,
      Predicate<ServerId> takesNoSessions,
      Clock clock) {
    this.clock = clock;
    this.ended = new ExpiringMap<>(clock);
    this.environment = environment;
    this.lists = lists;
    this.takesNoSessions = takesNoSessions;
  }

  /** Whether the host has a session with the target at a server that will keep it. */
  CompletableFuture<Boolean> hasAnotherPath(String initiator, Target target) {
    String volume = target.name().replace(VolumeName.TARGET_PREFIX, "");
    return lists
        .listAll(new SessionQuery(volume, "", initiator, "", ""))
        .thenApply(
            found ->
                found.sessions().stream()
                    .filter(session -> session.target().equals(target.name()))
                    .map(session -> new ServerId(session.server()))
                    .anyMatch(
                        server ->
                            !server.equals(environment.self()) && !takesNoSessions.test(server)));
  }

  /** Whether the end of a session costs its host neither the volume nor a registration. */
  CompletableFuture<Boolean> mayEnd(ServedSessions.Served path) {
    SessionIdentity identity = path.session().identity();
    Assignment why = path.why();
    String key = key(identity.initiatorName(), path.target());
    boolean mayMove =
        !environment.isRegistered(identity)
            && environment.load().admitting(path.target().service()).stream()
                .anyMatch(other -> !takesNoSessions.test(other.server()));
    // A host that was sent here, as by a group portal, logs in there again and gets another port.
    if (why != null && !why.policy().equals(POLICY)) {
      return CompletableFuture.completedFuture(mayMove);
    }
    if (mayMove && !ended.contains(key)) {
      ended.put(key, identity, clock.instant().plus(TIME_TO_LOG_IN));
      return CompletableFuture.completedFuture(true);
    }
    return hasAnotherPath(identity.initiatorName(), path.target());
  }

  /**
   * Whether the host's path was just ended without a registration, so another server may take it.
   */
  boolean mayMove(String initiator, Target target) {
    SessionIdentity path = ended.get(key(initiator, target));
    return path != null && !environment.isRegistered(path);
  }

  private static String key(String initiator, Target target) {
    return initiator.toLowerCase(Locale.ROOT) + " " + target.name();
  }
}
