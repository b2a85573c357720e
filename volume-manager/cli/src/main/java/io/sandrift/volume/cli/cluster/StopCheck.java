package io.sandrift.volume.cli.cluster;

import static io.sandrift.volume.text.Words.listed;

import io.sandrift.volume.api.cluster.ClusterStatusView;
import io.sandrift.volume.api.cluster.EnsembleView;
import io.sandrift.volume.api.cluster.ServerList;
import io.sandrift.volume.api.cluster.ServerView;
import io.sandrift.volume.api.monitoring.AlertList;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.ApiPaths;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Checks whether a server can be stopped now without making hosts wait. It uses only API responses
 * that the previous release gives too, since a rolling upgrade runs this check.
 *
 * @param obstacles the conditions that must end or be fixed first
 * @param costs what hosts would notice even then
 * @param voteCost what they would notice if the whole machine were off
 * @param server the server as the API shows it
 * @param isAlone whether no other server runs
 */
public record StopCheck(
    List<String> obstacles,
    List<String> costs,
    Optional<String> voteCost,
    ServerView server,
    boolean isAlone) {
  private static final Set<String> COMPLETE = Set.of("whole", "single-copy");

  public static StopCheck ask(AdminClient client, String id) {
    return of(
        client
            .get(ServerListCommand.SERVERS + "/" + ApiPaths.encoded(id), ServerView.class)
            .value(),
        client.get(ServerListCommand.SERVERS, ServerList.class).value(),
        client.get("/v1/cluster", ClusterStatusView.class).value(),
        client.get(ClusterMembersCommand.PATH, EnsembleView.class).value(),
        client.get("/v1/alerts", AlertList.class).value());
  }

  static StopCheck of(
      ServerView server,
      ServerList list,
      ClusterStatusView cluster,
      EnsembleView ensemble,
      AlertList alerts) {
    String id = server.id();
    List<String> obstacles = new ArrayList<>();
    List<ServerView> others =
        list.servers().stream().filter(each -> !each.id().equals(id)).toList();
    others.forEach(other -> obstacleIn(other).ifPresent(obstacles::add));
    // Even once its copies are rebuilt: what kept one server from starting may hit the next.
    absent(list, ensemble, alerts)
        .forEach(other -> obstacles.add(other + " is down; start it, or remove it"));
    obstacles.addAll(incompleteVolumes(cluster));
    Optional<String> voteCost = Optional.empty();
    for (EnsembleView.Machine machine : ensemble.machines()) {
      if (machine.name().equals(id)) {
        voteCost = Optional.ofNullable(machine.stopCost());
      } else if (!machine.running() && !machine.role().is(EnsembleView.Role.OBSERVER)) {
        obstacles.add("ZooKeeper is down on " + machine.name());
      }
    }
    return new StopCheck(obstacles, costsToVolumes(server), voteCost, server, others.isEmpty());
  }

  /** Names the volumes that may lack copies, by the cluster's status. */
  public static List<String> incompleteVolumes(ClusterStatusView cluster) {
    if (cluster.redundancy() == null) {
      return List.of();
    }
    return cluster.redundancy().volumes().entrySet().stream()
        .filter(state -> !COMPLETE.contains(state.getKey()) && !state.getValue().isEmpty())
        .map(state -> "volumes are %s: %s".formatted(state.getKey(), listed(state.getValue())))
        .toList();
  }

  /**
   * The servers that belong to the cluster, and aren't listed. An external ZooKeeper has no roster.
   */
  private static Stream<String> absent(ServerList list, EnsembleView ensemble, AlertList alerts) {
    List<String> listed = list.servers().stream().map(ServerView::id).toList();
    return Stream.concat(
            ensemble.machines().stream()
                .filter(each -> each.hasServer() && !each.leaving())
                .map(EnsembleView.Machine::name),
            alerts.downServers().stream())
        .distinct()
        .filter(each -> !listed.contains(each));
  }

  private static Optional<String> obstacleIn(ServerView other) {
    String id = other.id();
    if (other.maintenanceUntil() != null) {
      return Optional.of(id + " is restarting or in maintenance");
    }
    if (other.draining()) {
      return Optional.of(
          "%s is drained, and may be about to stop ('sandrift server undrain %s' ends that)"
              .formatted(id, id));
    }
    return other.state().is(ServerView.State.ALIVE)
        ? Optional.empty()
        : Optional.of(id + " is " + ServerState.inWords(other.state()));
  }

  static List<String> costsToVolumes(ServerView server) {
    String id = server.id();
    List<String> costs = new ArrayList<>();
    if (!server.neededForWritesOf().isEmpty()) {
      costs.add(
          "while %s is stopped, writes wait for min-in-sync in: %s"
              .formatted(id, listed(server.neededForWritesOf())));
    }
    if (!server.onlyCopyOf().isEmpty()) {
      costs.add(
          "%s has the only copy in sync of data that its stop would take away, in: %s"
              .formatted(id, listed(server.onlyCopyOf())));
    }
    return costs;
  }

  /** All reasons not to switch the machine off. */
  public List<String> reasons() {
    return Stream.of(
            obstacles.stream(),
            costs.stream(),
            Stream.ofNullable(server.unmovableSessions()),
            voteCost.stream())
        .flatMap(Function.identity())
        .toList();
  }
}
