package io.sandrift.server.hosting;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.hosting.cache.CachedWrites;
import io.sandrift.server.hosting.fencing.CacheMarkZnodes;
import io.sandrift.server.hosting.fencing.NexusEpochZnodes;
import io.sandrift.server.hosting.fencing.PendingLossNoticesZnode;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.partition.PartitionState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.BiPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.utils.ZKPaths;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records in the partition maps that this server may have lost writes to unreplicated partitions,
 * for example in a power cut. Hosts then get an error at their next flush. A replicated partition
 * records its loss itself, when a replica that may have lost writes becomes primary.
 */
public final class SingleCopyLosses {

  private static final Logger LOG = LoggerFactory.getLogger(SingleCopyLosses.class);
  private static final int ATTEMPTS = 100;

  private final ServerId self;
  private final CuratorFramework zookeeper;
  private final PartitionMaps maps;
  private final BiPredicate<VolumeId, Integer> isConcerned;

  /**
   * @param isConcerned whether a partition of a lineage is on the disk that has lost writes
   */
  public SingleCopyLosses(
      ServerId self, CuratorFramework zookeeper, BiPredicate<VolumeId, Integer> isConcerned) {
    this.isConcerned = isConcerned;
    this.self = self;
    this.zookeeper = zookeeper;
    this.maps = new PartitionMaps(zookeeper);
  }

  /**
   * Records the loss of unsynced writes, before the disk is used. Volumes without {@link
   * CachedWrites} get only a {@linkplain PartitionState#afterGap gap}. Skips volumes that are known
   * to be closed, as they were flushed then. A recovery of the catalog forgets which are closed.
   * Blocks on ZooKeeper.
   *
   * @throws CatalogException if ZooKeeper doesn't answer
   */
  public void recordUnsyncedLoss(List<Volume> volumes) {
    Map<VolumeId, Volume> lineages = byLineage(volumes);
    List<String> paths = lineages.keySet().stream().map(NexusEpochZnodes::path).toList();
    Znodes.read(zookeeper, paths).stream()
        .filter(logins -> logins.getStat().getNumChildren() == 0)
        .forEach(
            logins -> lineages.remove(VolumeId.parse(ZKPaths.getNodeFromPath(logins.getPath()))));
    CachedWrites cached = CacheMarkZnodes.cachedWrites(zookeeper, self);
    Map<VolumeId, List<Volume>> relatives =
        volumes.stream().collect(Collectors.groupingBy(Volume::lineage));
    int affected = 0;
    for (Volume volume : lineages.values()) {
      boolean isLoss = cached.mayExist(relatives.getOrDefault(volume.lineage(), List.of())).join();
      if (record(volume, isLoss) && isLoss) {
        affected++;
      }
    }
    if (affected > 0) {
      LOG.warn(
          "{} volumes with a single copy may have lost unflushed writes here. Hosts that were logged in get an error at their next flush",
          affected);
    }
  }

  /** Records the loss of the whole disk, which affects closed volumes too. Blocks on ZooKeeper. */
  public void recordDiskLoss(List<Volume> volumes) {
    byLineage(volumes).values().forEach(volume -> record(volume, true));
  }

  private static Map<VolumeId, Volume> byLineage(List<Volume> volumes) {
    Map<VolumeId, Volume> lineages = new HashMap<>();
    volumes.forEach(volume -> lineages.putIfAbsent(volume.lineage(), volume));
    return lineages;
  }

  /** Returns whether the volume has a single copy on the disk. */
  private boolean record(Volume volume, boolean isLoss) {
    UnaryOperator<PartitionState> next =
        entry -> isLoss ? entry.afterLoss(List.of(self)) : entry.afterGap(List.of(self));
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      PartitionMap map = maps.find(volume.name(), volume.lineage()).orElse(null);
      if (map == null || IntStream.range(0, map.size()).noneMatch(p -> isOnlyHere(map, p))) {
        return false;
      }
      if (isLoss) {
        listNexuses(volume);
      }
      List<PartitionState> entries =
          IntStream.range(0, map.size())
              .mapToObj(p -> isOnlyHere(map, p) ? next.apply(map.entry(p)) : map.entry(p))
              .toList();
      PartitionMap counted = new PartitionMap(map.volume(), map.version(), entries);
      if (maps.replace(volume.name(), counted).isPresent()) {
        return true;
      }
    }
    throw new UnavailableException(
        "the partition map of volume '" + volume.name() + "' changes all the time; start again");
  }

  private void listNexuses(Volume volume) {
    try {
      new PendingLossNoticesZnode(zookeeper, volume.lineage()).addAll().join();
    } catch (CompletionException e) {
      throw Znodes.unavailable(NexusEpochZnodes.path(volume.lineage()), e);
    }
  }

  private boolean isOnlyHere(PartitionMap map, int partition) {
    return map.entry(partition).replicas().equals(List.of(self))
        && isConcerned.test(map.volume(), partition);
  }
}
