package io.sandrift.server.admin.volumes;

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
import io.sandrift.volume.api.OpenEnum;
import io.sandrift.volume.api.volumes.VolumeMapView;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.partition.MissingDisk;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.redundancy.CopyState;
import io.sandrift.volume.redundancy.PartitionHealth;
import io.sandrift.volume.redundancy.Redundancy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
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

  private VolumeMapView view(
      Redundancy redundancy, PartitionMap map, Map<ServerId, UsageQuery.Share> usageQuery) {
    Volume volume = redundancy.volume();

    Map<ServerId, Integer> counts = new TreeMap<>();
    map.servers().forEach(server -> counts.put(server, 0));
    usageQuery.forEach(
        (server, share) -> {
          if (share.allocatedBytes() > 0) {
            counts.put(server, 0);
          }
        });
    map.entries().forEach(entry -> counts.merge(entry.primary(), 1, Integer::sum));
    List<VolumeMapView.Server> servers = new ArrayList<>();
    counts.forEach(
        (server, partitions) ->
            servers.add(
                server(volume, server, partitions, copiesAt(server, map), usageQuery.get(server))));
    return new VolumeMapView(
        volume.name().value(),
        map.version(),
        Views.redundancy(redundancy, redundancies.advice(redundancy)),
        servers,
        redundancy.partitions().stream().map(VolumeMapResource::partition).toList());
  }

  private static long copiesAt(ServerId server, PartitionMap map) {
    return map.entries().stream().filter(entry -> entry.replicas().contains(server)).count();
  }

  private static VolumeMapView.Partition partition(PartitionHealth partition) {
    PartitionState entry = partition.entry();
    Map<String, OpenEnum<CopyState>> copies = new LinkedHashMap<>();
    entry
        .replicas()
        .forEach(server -> copies.put(server.value(), OpenEnum.of(partition.at(server))));
    return new VolumeMapView.Partition(
        partition.number(),
        entry.primary().value(),
        entry.epoch(),
        partition.hasPrimary(),
        Views.texts(entry.replicas()),
        Views.texts(entry.inSync()),
        copies);
  }

  private static VolumeMapView.Server server(
      Volume volume,
      ServerId server,
      int partitions,
      long copies,
      UsageQuery.@Nullable Share share) {
    if (share == null || !share.missing().isEmpty()) {
      String missing = share == null ? whyDown(server) : share.missing();
      return new VolumeMapView.Server(server.value(), partitions, missing, null, null, copies);
    }
    long extents = share.extentBytes() / volume.fixed().stripeUnitBytes();
    return new VolumeMapView.Server(
        server.value(), partitions, null, extents, share.allocatedBytes(), copies);
  }

  private static String whyDown(ServerId server) {
    return MissingDisk.isPlaceholder(server)
        ? MissingDisk.inWords(server + " had the newest copy")
        : "server " + server + " is down";
  }
}
