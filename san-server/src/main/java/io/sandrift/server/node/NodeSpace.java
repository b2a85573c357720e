package io.sandrift.server.node;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.Sample;
import io.sandrift.server.monitoring.trend.ProvisionedSpace;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.space.ClusterSpace;
import io.sandrift.volume.space.Fullness;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Computes each server's used and provisioned space from the cached load samples and partition
 * maps. Makes no network requests; safe for all threads.
 */
record NodeSpace(Supplier<Collection<ServerId>> members, NodeLoad load, ProvisionedSpace promises)
    implements Supplier<ClusterSpace> {

  static NodeSpace of(ClusterStage cluster, NodeLoad load, CatalogCache catalogCache) {
    ProvisionedSpace promises = new ProvisionedSpace(catalogCache::map);
    catalogCache.watchMaps(promises::placed);
    catalogCache.watch(promises);
    return new NodeSpace(cluster::servers, load, promises);
  }

  /** Leaves out the servers that are being removed. */
  @Override
  public ClusterSpace get() {
    Map<ServerId, ClusterSpace.Server> servers = new HashMap<>();
    for (ServerId id : members.get()) {
      Sample sample = load.lastSample(id);
      if (sample != null && !load.isRemoved(id)) {
        servers.put(id, server(id, new Fullness(sample.capacityBytes(), sample.usedBytes())));
      }
    }
    return new ClusterSpace(servers, promises.totalBytes());
  }

  ClusterSpace.Server server(ServerId id, Fullness fullness) {
    return new ClusterSpace.Server(fullness, promises.bytesAt(id));
  }
}
