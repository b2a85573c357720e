package io.sandrift.server.admin.query;

import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.alert.Finding;
import io.sandrift.server.net.zone.ZoneRisk;
import io.sandrift.server.net.zone.Zones;
import io.sandrift.volume.cache.CatalogCache;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Determines for each named zone (failure domain) whether losing it would cause an outage, through
 * lost data copies or a lost ZooKeeper quorum. Safe for all threads that may block.
 */
public final class ZoneQuery {

  /**
   * @param servers that run
   * @param risks why its loss would cause an outage; empty if it would not
   */
  public record Zone(String name, List<ServerId> servers, long votes, List<String> risks) {}

  private final Zones zones;
  private final CatalogCache catalogCache;
  private final Supplier<Set<ServerId>> running;
  private final Supplier<Optional<EnsembleState>> ensemble;

  /**
   * @param ensemble empty unless Sandrift runs ZooKeeper
   */
  public ZoneQuery(
      Zones zones,
      CatalogCache catalogCache,
      Supplier<Set<ServerId>> running,
      Supplier<Optional<EnsembleState>> ensemble) {
    this.zones = zones;
    this.catalogCache = catalogCache;
    this.running = running;
    this.ensemble = ensemble;
  }

  public Optional<EnsembleState> ensemble() {
    return ensemble.get();
  }

  public List<Zone> all(Optional<EnsembleState> votes) {
    Map<String, List<ServerId>> servers = zones.servers();
    List<Machine> machines = votes.map(state -> state.roster().machines()).orElse(List.of());
    Set<String> names = new TreeSet<>(servers.keySet());
    names.addAll(zones.settings().hosts().keySet());
    machines.forEach(machine -> names.add(zoneOf(machine)));
    names.remove("");
    List<ZoneRisk.Stored> volumes = names.isEmpty() ? List.of() : volumes();
    Set<ServerId> all = running.get();
    List<Zone> found = new ArrayList<>();
    for (String name : names) {
      List<ServerId> own = servers.getOrDefault(name, List.of());
      Set<ServerId> others = new HashSet<>(all);
      own.forEach(others::remove);
      List<String> risks = new ArrayList<>();
      votes.flatMap(state -> ZoneRisk.ofVotes(name, this::zoneOf, state)).ifPresent(risks::add);
      risks.addAll(ZoneRisk.ofData(volumes, all, others));
      long voters =
          machines.stream()
              .filter(each -> zoneOf(each).equals(name) && votes.orElseThrow().votes(each))
              .count();
      found.add(new Zone(name, own, voters, risks));
    }
    return found;
  }

  /** The setting server.zone overrides the zone with which a machine has joined. */
  private String zoneOf(Machine machine) {
    String ofServer = machine.witness() ? "" : zones.of(new ServerId(machine.name()));
    return ofServer.isEmpty() ? machine.zone() : ofServer;
  }

  /**
   * The alert finding for zones whose loss would cause an outage. A cluster with a single zone gets
   * none, since it isn't meant to survive that loss.
   */
  public Optional<Finding> finding() {
    if (zones.servers().size() < 2) {
      return Optional.empty();
    }
    Map<List<String>, List<String>> zonesByRisks = new LinkedHashMap<>();
    for (Zone zone : all(ensemble())) {
      if (!zone.risks().isEmpty()) {
        zonesByRisks.computeIfAbsent(zone.risks(), first -> new ArrayList<>()).add(zone.name());
      }
    }
    List<String> words = new ArrayList<>();
    zonesByRisks.forEach(
        (risks, names) ->
            words.add(
                "losing zone %s would cause an outage: %s"
                    .formatted(String.join(" or ", names), String.join("; ", risks))));
    return words.isEmpty()
        ? Optional.empty()
        : Optional.of(new Finding(AlertType.ZONE_AT_RISK, String.join("; ", words)));
  }

  private List<ZoneRisk.Stored> volumes() {
    return catalogCache.volumes().stream()
        .filter(volume -> !volume.isDeleted())
        .flatMap(
            volume ->
                catalogCache
                    .map(volume.lineage())
                    .map(
                        map ->
                            new ZoneRisk.Stored(
                                volume.name(), volume.live().minInSync(), map.distinctEntries()))
                    .stream())
        .toList();
  }
}
