package io.sandrift.server.monitoring.trend;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeListener;
import io.sandrift.volume.partition.PackedMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Tracks provisioned space: what the thin volumes and their replicas would take if they were fully
 * written, in total and for each server and disk class. Keeps running totals, so a change costs the
 * same however many volumes there are. Safe for all threads.
 */
public final class ProvisionedSpace implements VolumeListener {
  private final Function<VolumeId, Optional<PackedMap>> maps;
  private final Map<VolumeId, Provision> byLineage = new HashMap<>();
  private final Map<ServerId, Long> byServer = new HashMap<>();
  private final Map<Pinned, Long> byClass = new HashMap<>();
  private final Map<Integer, Long> byCopies = new HashMap<>();
  private long totalBytes;

  private record Pinned(ServerId server, String diskClass) {}

  /** One lineage's provisioned space. Its map is null until the lineage is placed. */
  private record Provision(long bytes, int partitions, String diskClass, @Nullable PackedMap map) {}

  /**
   * @param maps returns a lineage's partition map, from memory
   */
  public ProvisionedSpace(Function<VolumeId, Optional<PackedMap>> maps) {
    this.maps = maps;
  }

  /**
   * The sum of each volume's size times its configured number of replicas, whether or not they
   * exist yet.
   */
  public synchronized long totalBytes() {
    return totalBytes;
  }

  /** The numbers of copies that volumes ask for. */
  synchronized Set<Integer> copiesInUse() {
    return Set.copyOf(byCopies.keySet());
  }

  /** A server's share, by the partitions that it holds. */
  public synchronized long bytesAt(ServerId server) {
    return byServer.getOrDefault(server, 0L);
  }

  /** What the volumes that are pinned to a class have of that share. */
  synchronized long bytesAt(ServerId server, String diskClass) {
    return byClass.getOrDefault(new Pinned(server, diskClass), 0L);
  }

  /** The share of all servers but these. */
  synchronized long bytesBeside(Set<ServerId> servers) {
    return byServer.keySet().stream()
        .filter(server -> !servers.contains(server))
        .mapToLong(this::bytesAt)
        .sum();
  }

  @Override
  public synchronized void added(Volume volume) {
    count(volume, volume.sizeBytes());
  }

  @Override
  public synchronized void changed(Volume before, Volume now) {
    removed(before);
    added(now);
  }

  @Override
  public synchronized void removed(Volume volume) {
    count(volume, -volume.sizeBytes());
  }

  /** A lineage's partitions were placed or moved. */
  public synchronized void placed(PackedMap map) {
    Provision before = byLineage.get(map.volume());
    if (before != null) {
      replace(
          map.volume(),
          new Provision(before.bytes(), before.partitions(), before.diskClass(), map));
    }
  }

  private void count(Volume volume, long moreBytes) {
    if (volume.isDeleted()) {
      return;
    }
    totalBytes += moreBytes * volume.live().replicas();
    byCopies.merge(volume.live().replicas(), moreBytes, Long::sum);
    byCopies.remove(volume.live().replicas(), 0L);
    Provision before = byLineage.get(volume.lineage());
    replace(
        volume.lineage(),
        new Provision(
            moreBytes + (before == null ? 0 : before.bytes()),
            volume.fixed().partitions(),
            volume.live().diskClass(),
            maps.apply(volume.lineage()).orElse(null)));
  }

  private void replace(VolumeId lineage, Provision provision) {
    Provision before =
        provision.bytes() == 0 ? byLineage.remove(lineage) : byLineage.put(lineage, provision);
    if (before != null) {
      spread(before, -1);
    }
    spread(provision, 1);
  }

  private void spread(Provision provision, int sign) {
    PackedMap map = provision.map();
    if (map != null) {
      long partitionBytes = provision.bytes() / provision.partitions();
      for (ServerId server : map.servers()) {
        long bytes = sign * partitionBytes * map.replicasAt(server);
        byServer.merge(server, bytes, Long::sum);
        byClass.merge(new Pinned(server, provision.diskClass()), bytes, Long::sum);
      }
    }
  }
}
