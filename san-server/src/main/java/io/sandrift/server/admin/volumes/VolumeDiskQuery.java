package io.sandrift.server.admin.volumes;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.admin.query.PeerQueries;
import io.sandrift.server.admin.query.UsageQuery;
import io.sandrift.server.disks.DiskShare;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.api.volumes.VolumeView.Place;
import io.sandrift.volume.balance.Standing;
import io.sandrift.volume.balance.Standings;
import io.sandrift.volume.catalog.DiskClass;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Asks the servers which of their disks hold a volume's replicas, for the volume's detailed view.
 * Safe for all threads that may block.
 */
public final class VolumeDiskQuery {
  private static final Topic<LineageQuery, DiskShare[]> TOPIC =
      Topic.json("admin.places", LineageQuery.class, DiskShare[].class);

  private final Function<VolumeId, Optional<PartitionMap>> maps;
  private final Standings standings;
  private final PeerQueries peers;

  /**
   * Also registers the handler for other servers' queries.
   *
   * @param own this server's disks that have copies of a lineage
   */
  public VolumeDiskQuery(
      Function<VolumeId, List<DiskShare>> own,
      Function<VolumeId, Optional<PartitionMap>> maps,
      Standings standings,
      PeerQueries peers) {
    this.maps = maps;
    this.standings = standings;
    this.peers = peers;
    peers.serve(TOPIC, (from, question) -> own.apply(question.id()).toArray(DiskShare[]::new));
  }

  /**
   * The places of a volume's copies; empty if it has no partition map yet.
   *
   * @param answering the servers that are worth asking
   */
  List<Place> of(Volume volume, Collection<ServerId> answering) {
    PartitionMap map = maps.apply(volume.lineage()).orElse(null);
    if (map == null) {
      return List.of();
    }
    Map<ServerId, List<DiskShare>> shares = new HashMap<>();
    peers
        .askAll(
            map.servers().stream().filter(answering::contains).toList(),
            TOPIC,
            LineageQuery.of(volume),
            UsageQuery.TIMEOUT)
        .forEach(
            (server, reply) -> {
              DiskShare[] view = reply.view();
              if (view != null) {
                shares.put(server, List.of(view));
              }
            });
    return view(map, volume.live().diskClass(), shares, standings);
  }

  /** Copies whose disk isn't known, as at a silent or older server, are listed by server alone. */
  static List<Place> view(
      PartitionMap map, String pin, Map<ServerId, List<DiskShare>> shares, Standings standings) {
    List<Place> places = new ArrayList<>();
    for (ServerId server : new TreeSet<>(map.servers())) {
      List<Integer> unknown =
          new ArrayList<>(
              IntStream.range(0, map.size())
                  .filter(p -> map.entry(p).replicas().contains(server))
                  .boxed()
                  .toList());
      for (DiskShare share : shares.getOrDefault(server, List.of())) {
        unknown.removeAll(new TreeSet<>(share.partitions()));
        String found = share.diskClass();
        places.add(
            new Place(
                server.value(),
                share.partitions().size(),
                aside(map, server, share.partitions(), standings),
                share.disk(),
                share.usedBytes(),
                found,
                found == null ? null : !pin.equals(DiskClass.ANY) && !pin.equals(found)));
      }
      if (!unknown.isEmpty()) {
        places.add(
            new Place(
                server.value(),
                unknown.size(),
                aside(map, server, unknown, standings),
                null,
                null,
                null,
                null));
      }
    }
    return places;
  }

  private static long aside(
      PartitionMap map, ServerId server, List<Integer> partitions, Standings standings) {
    return partitions.stream()
        .filter(p -> !map.entry(p).inSync().contains(server))
        .filter(p -> standings.of(map.volume(), p, server) == Standing.ASIDE)
        .count();
  }
}
