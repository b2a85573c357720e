package io.sandrift.server.admin.cluster;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.admin.query.ZoneQuery;
import io.sandrift.server.net.zone.Subnet;
import io.sandrift.server.net.zone.ZoneSettings;
import io.sandrift.server.net.zone.Zones;
import io.sandrift.volume.api.cluster.ZoneList;
import io.sandrift.volume.api.cluster.ZonesRequest;
import io.sandrift.volume.text.Words;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.ToLongFunction;

/**
 * Serves {@code /v1/zones}: reports whether the cluster would survive the loss of each zone
 * (failure domain), and sets the preferred zone and the subnets of each zone's hosts.
 */
public final class ZonesResource implements AdminResource {
  private static final String PATH = "/v1/zones";

  private static final int MAX_SUBNETS = 256;

  private final Zones zones;
  private final ZoneQuery query;
  private final ToLongFunction<ServerId> freeBytes;
  private final ZooKeeperStatus zookeeper;

  public ZonesResource(
      Zones zones, ZoneQuery query, ToLongFunction<ServerId> freeBytes, ZooKeeperStatus zookeeper) {
    this.zones = zones;
    this.query = query;
    this.freeBytes = freeBytes;
    this.zookeeper = zookeeper;
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes
        .link("zones", PATH)
        .get(PATH, Role.VIEWER, this::show)
        .put(PATH, Role.OPERATOR, this::set);
  }

  private void show(Exchange exchange) {
    Optional<EnsembleState> ensemble = ensemble();
    String preferred = zones.preferred();
    List<ZoneList.Zone> views =
        query.all(ensemble).stream().map(zone -> view(zone, ensemble.isPresent())).toList();
    List<String> notes =
        ensemble.isEmpty() && !views.isEmpty()
            ? List.of(
                "Sandrift doesn't run this ZooKeeper; check that a majority of it outlasts each zone")
            : List.of();
    exchange.answer(new ZoneList(preferred, views, notes));
  }

  private ZoneList.Zone view(ZoneQuery.Zone zone, boolean areVotesKnown) {
    return new ZoneList.Zone(
        zone.name(),
        zone.servers().stream().map(ServerId::value).toList(),
        areVotesKnown ? zone.votes() : null,
        zone.servers().stream().mapToLong(freeBytes).sum(),
        zones.settings().hosts().getOrDefault(zone.name(), List.of()).stream()
            .map(Object::toString)
            .toList(),
        zone.risks().isEmpty(),
        zone.risks());
  }

  private void set(Exchange exchange) {
    ZonesRequest body = exchange.body(ZonesRequest.class);
    List<String> known = query.all(ensemble()).stream().map(ZoneQuery.Zone::name).toList();
    String typed = body.preferred().orElse("").strip();
    String preferred = typed.isEmpty() ? "" : zoneAmong(known, typed);
    Map<String, List<Subnet>> hosts =
        hosts(Objects.requireNonNullElse(body.hosts(), Map.of()), known);
    JsonNode before = Json.MAPPER.valueToTree(zones.settings());
    zones.change(
        settings -> {
          ZoneSettings next =
              body.preferred().isPresent() ? settings.preferring(preferred) : settings;
          for (Map.Entry<String, List<Subnet>> each : hosts.entrySet()) {
            next = next.withHosts(each.getKey(), each.getValue());
          }
          return next;
        });
    exchange.changed(before, Json.MAPPER.valueToTree(zones.settings()));
    show(exchange);
  }

  private static Map<String, List<Subnet>> hosts(
      Map<String, List<String>> byZone, List<String> known) {
    Map<String, List<Subnet>> hosts = new LinkedHashMap<>();
    for (Map.Entry<String, List<String>> zone : byZone.entrySet()) {
      List<String> texts = zone.getValue();
      if (texts.size() > MAX_SUBNETS) {
        throw new Problem(422, "a zone may have " + MAX_SUBNETS + " subnets; use larger ones");
      }
      try {
        hosts.put(zoneAmong(known, zone.getKey()), texts.stream().map(Subnet::parse).toList());
      } catch (IllegalArgumentException e) {
        throw new Problem(422, Exchange.shortened(String.valueOf(e.getMessage())));
      }
    }
    return hosts;
  }

  private static String zoneAmong(List<String> known, String typed) {
    return known.stream()
        .filter(name -> known.contains(typed) ? name.equals(typed) : name.equalsIgnoreCase(typed))
        .findFirst()
        .orElseThrow(
            () ->
                new Problem(
                    422,
                    "there is no zone '%s'; %s"
                        .formatted(
                            Exchange.shortened(typed),
                            known.isEmpty()
                                ? "a machine gets one by --zone, or by the setting server.zone"
                                : "there are " + Words.listed(known))));
  }

  private Optional<EnsembleState> ensemble() {
    return zookeeper.ask(query::ensemble);
  }
}
