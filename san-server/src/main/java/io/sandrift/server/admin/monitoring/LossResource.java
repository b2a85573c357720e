package io.sandrift.server.admin.monitoring;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminRoutes;
import io.sandrift.server.admin.http.Exchange;
import io.sandrift.server.admin.http.Problem;
import io.sandrift.server.admin.http.Role;
import io.sandrift.server.admin.query.PeerQueries;
import io.sandrift.server.disks.DiskList;
import io.sandrift.server.disks.DiskService;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.server.replication.disks.DiskClasses;
import io.sandrift.volume.api.disks.DiskView;
import io.sandrift.volume.api.monitoring.LossView;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.placement.LossForecast;
import io.sandrift.volume.placement.PlacementTopology;
import io.sandrift.volume.repartition.ClusterFacts;
import io.sandrift.volume.repartition.PartitionFacts;
import io.sandrift.volume.repartition.ServerFacts;
import io.sandrift.volume.repartition.VolumeFacts;
import io.sandrift.volume.space.ClusterSpace;
import io.sandrift.volume.space.Fullness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves {@code /v1/capacity/without/{part}}: predicts the effect of losing a server, a disk or a
 * zone. It reports which volumes would stop, and whether the remaining servers could rebuild the
 * lost copies.
 */
public final class LossResource implements AdminResource {
  private static final Topic<DiskName, Contents> TOPIC =
      PeerQueries.topic("admin.disk-contents", DiskName.class, Contents.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  record DiskName(String disk) {}

  record DiskSpace(long capacityBytes, long usedBytes) {}

  /**
   * What one disk holds, and the space of its server's other disks.
   *
   * @param partitions by lineage; null, like the two sizes, if the server has no such disk
   */
  record Contents(
      List<DiskSpace> otherDisks,
      @Nullable Long usedBytes,
      @Nullable Long capacityBytes,
      @Nullable Map<String, List<Integer>> partitions) {
    static final Contents NONE = new Contents(List.of(), null, null, null);

    /** What the disk's loss adds to its server's figures. */
    Fullness negated() {
      return new Fullness(
          -Objects.requireNonNullElse(capacityBytes, 0L),
          -Objects.requireNonNullElse(usedBytes, 0L));
    }

    List<Integer> partitionsOf(VolumeId lineage) {
      return partitions == null
          ? List.of()
          : partitions.getOrDefault(lineage.toString(), List.of());
    }
  }

  private final Supplier<ClusterFacts> survey;
  private final Supplier<PlacementTopology> topology;
  private final CatalogCache catalogCache;
  private final DiskService disks;
  private final DiskClasses classes;
  private final PeerQueries peers;

  /**
   * @param topology as the reconciler sees the servers
   */
  public LossResource(
      Supplier<ClusterFacts> survey,
      Supplier<PlacementTopology> topology,
      CatalogCache catalogCache,
      DiskService disks,
      DiskClasses classes,
      PeerQueries peers) {
    this.classes = classes;
    this.survey = survey;
    this.topology = topology;
    this.catalogCache = catalogCache;
    this.disks = disks;
    this.peers = peers;
    peers.serve(TOPIC, (from, question) -> contents(question.disk()));
  }

  @Override
  public void routes(AdminRoutes routes) {
    routes.get("/v1/capacity/without/{part}", Role.VIEWER, this::show);
  }

  private void show(Exchange exchange) {
    String part = exchange.path("part").strip();
    PlacementTopology before = topology.get();
    String[] names = part.split(":", 2);
    boolean isDisk = names.length == 2 && knows(before, names[0]);
    // A server stops without its data directory.
    ServerId diskless =
        isDisk && !names[1].equals(DiskList.DATA_DIRECTORY) ? new ServerId(names[0]) : null;
    Contents disk = diskless == null ? Contents.NONE : ask(diskless, names[1]);
    Set<ServerId> lost = diskless == null ? named(before, isDisk ? names[0] : part) : Set.of();

    ClusterFacts facts = survey.get();
    PlacementTopology after = before.without(lost);
    List<ServerFacts> left =
        facts.servers().stream().filter(its -> after.isPresent(its.id())).toList();
    ClusterSpace space = facts.spaceOf(left);
    ClusterSpace.Server its = diskless == null ? null : space.servers().get(diskless);
    if (diskless != null && its != null) {

      space =
          space.with(
              diskless,
              new ClusterSpace.Server(its.fullness().and(disk.negated()), its.promisedBytes()));
    }

    List<LossForecast.Stored> stored = new ArrayList<>();
    for (VolumeFacts volume : facts.volumes()) {
      Map<Integer, ServerId> onDisk = new HashMap<>();
      disk.partitionsOf(volume.id()).forEach(p -> onDisk.put(p, diskless));
      List<Long> bytes = volume.partitions().stream().map(PartitionFacts::usedBytes).toList();
      var members = catalogCache.volumesOf(volume.id());
      catalogCache
          .map(volume.id())
          .filter(map -> !members.isEmpty() && !LineageSpec.of(members).isInTrash())
          .ifPresent(
              map ->
                  stored.add(
                      new LossForecast.Stored(
                          LineageSpec.of(members), map.unpack(), bytes, onDisk)));
    }
    Map<ServerId, List<Fullness>> disksLeft = classes.disksAt(space.servers().keySet());
    if (diskless != null) {
      disksLeft.put(
          diskless,
          disk.otherDisks().stream()
              .map(other -> new Fullness(other.capacityBytes(), other.usedBytes()))
              .toList());
    }
    LossForecast forecast = new LossForecast(stored, after, space, disksLeft);
    exchange.answer(
        new LossView(
            names(forecast.stopped),
            names(forecast.waiting),
            names(forecast.unrepairable),
            forecast.arriving.values().stream().mapToLong(Long::longValue).sum(),
            servers(forecast, space),
            part,
            after.isOutage(),
            after.away().stream().sorted().map(ServerId::value).toList()));
  }

  private static boolean knows(PlacementTopology servers, String name) {
    return servers.all().stream().anyMatch(id -> id.value().equals(name));
  }

  /** A server, or else the servers of a zone. */
  private static Set<ServerId> named(PlacementTopology servers, String name) {
    if (knows(servers, name)) {
      return Set.of(new ServerId(name));
    }
    Set<ServerId> zone = new HashSet<>(servers.present().keySet());
    zone.removeIf(id -> !servers.zone(id).equalsIgnoreCase(name));
    if (zone.isEmpty()) {
      throw new Problem(
          404,
          "there is no server or zone '%s'; 'sandrift server list' shows them, and a disk is named like a:d1"
              .formatted(Exchange.shortened(name)));
    }
    return zone;
  }

  private Contents ask(ServerId server, String disk) {
    PeerQueries.Reply<Contents> reply =
        peers.askAll(List.of(server), TOPIC, new DiskName(disk), TIMEOUT).get(server);
    Contents view = reply == null ? null : reply.view();
    if (view == null) {
      throw new Problem(
          503,
          "server " + server + " doesn't say what is on its disks; is it running, and upgraded?");
    }
    if (view.partitions() == null) {
      throw new Problem(
          404,
          "server %s has no disk '%s'; 'sandrift disk list' shows them"
              .formatted(server, Exchange.shortened(disk)));
    }
    return view;
  }

  /** Has no partitions if this server has no such disk. */
  private Contents contents(String name) {
    List<DiskSpace> others = new ArrayList<>();
    DiskView named = null;
    for (DiskView disk : disks.statuses()) {
      if (disk.name().equals(name)) {
        named = disk;
      } else if (disk.state().is(DiskView.State.OK)) {
        others.add(new DiskSpace(disk.capacityBytes(), disk.fullness().usedBytes()));
      }
    }
    if (named == null) {
      return new Contents(others, null, null, null);
    }
    Map<String, List<Integer>> partitions = new LinkedHashMap<>();
    for (LineageSpec lineage : LineageSpec.allOf(catalogCache.volumes())) {
      disks.sharesOf(lineage.id()).stream()
          .filter(share -> share.disk().equals(name))
          .forEach(share -> partitions.put(lineage.id().toString(), share.partitions()));
    }
    long used = named.fullness().usedBytes();
    return new Contents(
        others,
        used,
        named.state().is(DiskView.State.OK) ? named.capacityBytes() : used,
        partitions);
  }

  private static List<LossView.Server> servers(LossForecast forecast, ClusterSpace space) {
    List<LossView.Server> servers = new ArrayList<>();
    new TreeMap<>(space.servers())
        .forEach(
            (id, server) -> {
              Fullness now = server.fullness();
              long arriving = forecast.arriving.getOrDefault(id, 0L);
              servers.add(
                  new LossView.Server(
                      id.value(),
                      now.capacityBytes(),
                      now.usedBytes(),
                      now.usedBytes() + arriving));
            });
    return servers;
  }

  /**
   * The names of all volumes in these lineages, since clones are affected together with their
   * origin.
   */
  private List<String> names(Set<VolumeId> lineages) {
    return lineages.stream()
        .flatMap(id -> catalogCache.volumesOf(id).stream())
        .filter(volume -> !volume.isDeleted())
        .map(volume -> volume.name())
        .sorted()
        .map(Object::toString)
        .toList();
  }
}
