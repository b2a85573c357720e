package io.sandrift.server.admin.volumes;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import io.sandrift.server.admin.query.RedundancyQuery;
import io.sandrift.server.admin.query.UsageQuery;
import io.sandrift.server.admin.query.Views;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.partition.MissingDisk;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.redundancy.PartitionHealth;
import io.sandrift.volume.redundancy.Redundancy;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /v1/volumes/{name}/map}: shows a volume's partition map, with the primary and the
 * replicas of each partition.
 */
public final class VolumeMapResource implements AdminResource {

  private final VolumeCatalog catalog;
  private final PartitionMaps maps;
  private final UsageQuery usageQuery;
  private final RedundancyQuery redundancies;
  private final ZooKeeperStatus coordination;

  public VolumeMapResource(
      VolumeCatalog catalog,
      PartitionMaps maps,
      UsageQuery usageQuery,
      ZooKeeperStatus coordination,
      RedundancyQuery redundancies) {
    this.redundancies = Objects.requireNonNull(redundancies);
    this.catalog = Objects.requireNonNull(catalog);
    this.maps = Objects.requireNonNull(maps);
    this.usageQuery = Objects.requireNonNull(usageQuery);
    this.coordination = Objects.requireNonNull(coordination);
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes.get("/v1/volumes/{name}/map", Role.VIEWER, this::show);
  }

  private void show(Exchange exchange) {
    coordination.require();
    Volume volume = VolumesResource.find(exchange, catalog);
    PartitionMap map = find(volume, maps);
    RedundancyQuery.Poll survey = redundancies.poll(List.of(volume));
    Map<ServerId, UsageQuery.Share> held = usageQuery.of(volume.id());
    exchange.answer(view(survey.of(volume, map), map, held));
  }

  /**
   * The map as ZooKeeper has it.
   *
   * @throws Problem 409
   */
  static PartitionMap find(Volume volume, PartitionMaps maps) {
    return maps.find(volume.name(), volume.lineage())
        .orElseThrow(
            () ->
                new Problem(
                    409,
                    "not-placed",
                    "volume '" + volume.name() + "' isn't placed yet; repeat in a moment"));
  }

  private ObjectNode view(
      Redundancy redundancy, PartitionMap map, Map<ServerId, UsageQuery.Share> usageQuery) {
    Volume volume = redundancy.volume();
    ObjectNode view =
        JsonNodeFactory.instance
            .objectNode()
            .put("volume", volume.name().value())
            .put("version", map.version());
    view.set("redundancy", Views.redundancy(redundancy, redundancies.advice(redundancy)));
    Map<ServerId, Integer> counts = new TreeMap<>();
    map.servers().forEach(server -> counts.put(server, 0));
    usageQuery.forEach(
        (server, share) -> {
          if (share.allocatedBytes() > 0) {
            counts.put(server, 0);
          }
        });
    map.entries().forEach(entry -> counts.merge(entry.primary(), 1, Integer::sum));
    ArrayNode servers = view.putArray("servers");
    counts.forEach(
        (server, partitions) ->
            servers.add(
                server(volume, server, partitions, usageQuery.get(server))
                    .put("copies", copiesAt(server, map))));
    ArrayNode partitions = view.putArray("partitions");
    redundancy.partitions().forEach(each -> partitions.add(partition(each)));
    return view;
  }

  private static long copiesAt(ServerId server, PartitionMap map) {
    return map.entries().stream().filter(entry -> entry.replicas().contains(server)).count();
  }

  private static ObjectNode partition(PartitionHealth partition) {
    PartitionState entry = partition.entry();
    ObjectNode view =
        JsonNodeFactory.instance
            .objectNode()
            .put("partition", partition.number())
            .put("server", entry.primary().value())
            .put("epoch", entry.epoch())
            .put("served", partition.hasPrimary());
    view.set("replicas", Views.names(entry.replicas()));
    view.set("inSync", Views.names(entry.inSync()));
    ObjectNode copies = view.putObject("copies");
    entry.replicas().forEach(server -> copies.put(server.value(), partition.at(server).toString()));
    return view;
  }

  private static ObjectNode server(
      Volume volume, ServerId server, int partitions, UsageQuery.@Nullable Share share) {
    ObjectNode view =
        JsonNodeFactory.instance
            .objectNode()
            .put("server", server.value())
            .put("partitions", partitions);
    if (share == null) {
      return view.put(
          "missing",
          MissingDisk.isPlaceholder(server)
              ? MissingDisk.inWords(server + " had the newest copy")
              : "server " + server + " is down");
    }
    if (!share.missing().isEmpty()) {
      return view.put("missing", share.missing());
    }
    return view.put("extents", share.extentBytes() / volume.fixed().stripeUnitBytes())
        .put("allocatedBytes", share.allocatedBytes());
  }
}
