package io.sandrift.volume.repartition;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.space.ClusterSpace;
import io.sandrift.volume.space.Fullness;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The snapshot of the cluster's servers and volumes from which a repartition plan is made.
 *
 * @param servers the live servers, each once
 * @param volumes all volumes, each once
 */
public record ClusterFacts(List<ServerFacts> servers, List<VolumeFacts> volumes) {

  public ClusterFacts {
    servers = List.copyOf(servers);
    volumes = List.copyOf(volumes);
  }

  /** The space of some of the live servers. */
  public ClusterSpace spaceOf(List<ServerFacts> some) {
    Map<ServerId, Long> provisioned = new HashMap<>();
    for (VolumeFacts volume : volumes) {
      for (PartitionFacts partition : volume.partitions()) {
        long bytes = volume.copyOf(partition).fullBytes();
        partition.replicas().forEach(server -> provisioned.merge(server, bytes, Long::sum));
      }
    }
    Map<ServerId, ClusterSpace.Server> space = new HashMap<>();
    for (ServerFacts server : some) {
      Fullness fullness =
          new Fullness(server.capacityBytes(), server.capacityBytes() - server.freeBytes());
      space.put(
          server.id(),
          new ClusterSpace.Server(fullness, provisioned.getOrDefault(server.id(), 0L)));
    }
    return new ClusterSpace(space, provisioned.values().stream().mapToLong(Long::longValue).sum());
  }

  /** The live server of that id. */
  public Optional<ServerFacts> server(ServerId id) {
    return servers.stream().filter(server -> server.id().equals(id)).findFirst();
  }
}
