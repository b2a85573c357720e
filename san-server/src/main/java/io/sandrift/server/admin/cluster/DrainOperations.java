package io.sandrift.server.admin.cluster;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.Operation;
import io.sandrift.server.admin.http.OperationSource;
import io.sandrift.server.admin.query.DistributionCalls;
import io.sandrift.server.distribution.Distribution;
import io.sandrift.server.distribution.Drain;
import io.sandrift.server.distribution.UnmovableSessions;
import io.sandrift.volume.api.operations.OperationState;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Presents the servers that are draining or drained as entries of {@code /v1/operations}. The drain
 * flag is in ZooKeeper, and each server counts its own sessions, so any server can list all drains.
 */
final class DrainOperations implements OperationSource {

  private static final String KIND = "drain";

  private final Distribution distribution;

  DrainOperations(Distribution distribution) {
    this.distribution = distribution;
  }

  static String id(ServerId server) {
    return KIND + "-" + server;
  }

  @Override
  public String kind() {
    return KIND;
  }

  @Override
  public Listing list() {
    return Listing.all(drained(distribution).stream().map(DrainOperations::operation).toList());
  }

  private static Operation operation(Drained drained) {
    boolean isDone = drained.sessions() == 0;
    return new Operation(
        id(drained.server()),
        drained.server().value(),
        isDone ? OperationState.DONE : OperationState.RUNNING,
        isDone ? 1 : 0,
        drained.words(),
        drained.drain().by(),
        drained.drain().since(),
        isDone ? drained.drain().emptied() : null,
        Map.of("server", ServersResource.path(drained.server())));
  }

  /** The servers that are being emptied; asks for the sessions only if there are any. */
  static List<Drained> drained(Distribution distribution) {
    Map<ServerId, Drain> draining = distribution.draining();
    if (draining.isEmpty()) {
      return List.of();
    }
    Map<ServerId, Integer> sessions = DistributionCalls.answerTo(distribution.lists().counts());
    return draining.entrySet().stream()
        .map(
            each -> {
              int left = sessions.getOrDefault(each.getKey(), 0);
              return new Drained(
                  each.getKey(),
                  each.getValue(),
                  left,
                  left == 0 ? null : unmovableSessions(distribution, each.getKey()));
            })
        .toList();
  }

  /** Says which sessions a drain can't move off a server, and what to do; null if there is none. */
  static @Nullable String unmovableSessions(Distribution distribution, ServerId server) {
    return UnmovableSessions.among(DistributionCalls.answerTo(distribution.lists().listAt(server)))
        .orElse(null);
  }

  /**
   * A server that is being emptied.
   *
   * @param sessions that it still serves
   * @param unmovable see {@link #unmovableSessions}
   */
  record Drained(ServerId server, Drain drain, long sessions, @Nullable String unmovable) {

    String words() {
      return sessions == 0
          ? server + " serves no sessions and takes no new ones"
          : sessions
              + " sessions are left at "
              + server
              + (unmovable == null ? "" : "; " + unmovable);
    }
  }
}
