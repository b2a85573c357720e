package io.sandrift.server.admin.cluster;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.Operation;
import io.sandrift.server.admin.http.OperationSource;
import io.sandrift.server.admin.query.DistributionCalls;
import io.sandrift.server.distribution.Distribution;
import io.sandrift.server.distribution.Drain;
import io.sandrift.volume.api.operations.OperationState;
import java.util.List;
import java.util.Map;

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
            each ->
                new Drained(
                    each.getKey(), each.getValue(), sessions.getOrDefault(each.getKey(), 0)))
        .toList();
  }

  /**
   * A server that is being emptied.
   *
   * @param sessions that it still serves
   */
  record Drained(ServerId server, Drain drain, long sessions) {

    String words() {
      return sessions == 0
          ? server + " serves no sessions and takes no new ones"
          : sessions + " sessions are left at " + server;
    }
  }
}
