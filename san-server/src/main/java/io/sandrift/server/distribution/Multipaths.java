package io.sandrift.server.distribution;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.iscsi.Target;
import io.sandrift.server.iscsi.session.SessionIdentity;
import io.sandrift.volume.catalog.VolumeName;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * Says which paths to multipath volumes a server may give up while it takes no sessions. Each
 * server is a target port of its own, and a host's registration holds at one port only (SPC-4
 * 5.13.7). So a path can't be moved, only closed. Safe for all threads.
 */
final class Multipaths {

  /** The policy name in the assignment of a login at this server's own portal. */
  static final String POLICY = "multipath";

  private final DistributionEnvironment environment;
  private final SessionLists lists;
  private final Predicate<ServerId> takesNoSessions;

  Multipaths(
      DistributionEnvironment environment,
      SessionLists lists,
      Predicate<ServerId> takesNoSessions) {
    this.environment = environment;
    this.lists = lists;
    this.takesNoSessions = takesNoSessions;
  }

  /** Whether the host has a session with the target at a server that will keep it. */
  CompletableFuture<Boolean> hasAnother(String initiator, Target target) {
    String volume = target.name().replace(VolumeName.TARGET_PREFIX, "");
    return lists
        .survey(new SessionQuery(volume, "", initiator, "", ""))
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
    // Whoever was sent here, as by a group portal, asks there again and gets another port.
    return why != null && !why.policy().equals(POLICY)
        ? CompletableFuture.completedFuture(
            !environment.isRegistered(identity)
                && environment.load().admitting(path.target().service()).stream()
                    .anyMatch(other -> !takesNoSessions.test(other.server())))
        : hasAnother(identity.initiatorName(), path.target());
  }
}
