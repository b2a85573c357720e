package io.sandrift.volume.cli.cluster;

import static io.sandrift.volume.cli.Cells.listed;

import com.fasterxml.jackson.databind.JsonNode;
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
    JsonNode server,
    boolean isAlone) {
  private static final Set<String> COMPLETE = Set.of("whole", "single-copy");

  public static StopCheck ask(AdminClient client, String id) {
    return of(
        client.get(ServerListCommand.SERVERS + "/" + ApiPaths.encoded(id)),
        client.get(ServerListCommand.SERVERS),
        client.get("/v1/cluster"),
        client.get(ClusterMembersCommand.PATH),
        client.get("/v1/alerts"));
  }

  static StopCheck of(
      JsonNode server, JsonNode list, JsonNode cluster, JsonNode ensemble, JsonNode alerts) {
    String id = server.path("id").asText();
    List<String> obstacles = new ArrayList<>();
    List<JsonNode> others =
        list.path("servers")
            .valueStream()
            .filter(each -> !each.path("id").asText().equals(id))
            .toList();
    others.forEach(other -> obstacleIn(other).ifPresent(obstacles::add));
    // Even once its copies are rebuilt: what kept one server from starting may hit the next.
    absent(list, ensemble, alerts)
        .forEach(other -> obstacles.add(other + " is down; start it, or remove it"));
    obstacles.addAll(incompleteVolumes(cluster));
    Optional<String> voteCost = Optional.empty();
    for (JsonNode machine : ensemble.path("machines")) {
      if (machine.path("name").asText().equals(id)) {
        voteCost = Optional.ofNullable(machine.path("stopCost").textValue());
      } else if (!machine.path("running").asBoolean()
          && !machine.path("role").asText().equals("observer")) {
        obstacles.add("ZooKeeper is down on " + machine.path("name").asText());
      }
    }
    return new StopCheck(obstacles, costsToVolumes(server), voteCost, server, others.isEmpty());
  }

  /** Names the volumes that may lack copies, by the cluster's status. */
  public static List<String> incompleteVolumes(JsonNode cluster) {
    return cluster
        .path("volumes")
        .propertyStream()
        .filter(state -> !COMPLETE.contains(state.getKey()) && !state.getValue().isEmpty())
        .map(state -> "volumes are %s: %s".formatted(state.getKey(), listed(state.getValue())))
        .toList();
  }

  /**
   * The servers that belong to the cluster, and aren't listed. An external ZooKeeper has no roster.
   */
  private static Stream<String> absent(JsonNode list, JsonNode ensemble, JsonNode alerts) {
    List<String> listed = list.path("servers").findValuesAsText("id");
    return Stream.concat(
            ensemble
                .path("machines")
                .valueStream()
                .filter(
                    each -> each.path("hasServer").asBoolean() && !each.path("leaving").asBoolean())
                .map(each -> each.path("name").asText()),
            alerts
                .path("alerts")
                .valueStream()
                .filter(each -> each.path("name").asText().equals("ServerDown"))
                .map(each -> each.path("server").asText()))
        .distinct()
        .filter(each -> !listed.contains(each));
  }

  private static Optional<String> obstacleIn(JsonNode other) {
    String id = other.path("id").asText();
    if (other.has("maintenanceUntil")) {
      return Optional.of(id + " is restarting or in maintenance");
    }
    if (other.path("draining").asBoolean()) {
      return Optional.of(
          "%s is drained, and may be about to stop ('sandrift server undrain %s' ends that)"
              .formatted(id, id));
    }
    return Optional.of(ServerState.inWords(other.path("state")))
        .filter(state -> !state.equals("alive"))
        .map(state -> id + " is " + state);
  }

  static List<String> costsToVolumes(JsonNode server) {
    String id = server.path("id").asText();
    List<String> costs = new ArrayList<>();
    if (!server.path("neededForWritesOf").isEmpty()) {
      costs.add(
          "while %s is stopped, writes wait for min-in-sync in: %s"
              .formatted(id, listed(server.path("neededForWritesOf"))));
    }
    if (!server.path("onlyCopyOf").isEmpty()) {
      costs.add(
          "%s has the only copy in sync of data that its stop would take away, in: %s"
              .formatted(id, listed(server.path("onlyCopyOf"))));
    }
    return costs;
  }

  /** All reasons not to switch the machine off. */
  List<String> reasons() {
    return Stream.of(obstacles.stream(), costs.stream(), voteCost.stream())
        .flatMap(Function.identity())
        .toList();
  }
}
