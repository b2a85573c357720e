package io.sandrift.server.backup;

import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.CheckedClock;
import io.sandrift.server.hosting.InternalDisks;
import io.sandrift.server.hosting.snapshot.Snapshots;
import io.sandrift.server.hosting.standby.StandbyVolumes;
import io.sandrift.server.iscsi.access.AccessLists;
import io.sandrift.server.iscsi.access.ImportMarks;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.lineage.SnapshotPoint;
import io.sandrift.volume.partition.PartitionMap;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.curator.framework.CuratorFramework;

/**
 * The components of the surrounding server on which the backup service depends.
 *
 * @param directory where temporary files may be kept
 * @param prefixes those to which users are confined
 * @param roomCheck throws if a volume's servers are too full for a snapshot
 * @param admission gives a restored volume as many of its replicas as the cluster can hold
 * @param slowdown the hosts' latency at the busiest server, relative to light load
 */
public record BackupContext(
    ServerId self,
    Path directory,
    CuratorFramework zookeeper,
    byte[] clusterSecret,
    Membership membership,
    PeerCalls calls,
    VolumeCatalog catalog,
    CatalogCache catalogCache,
    Snapshots snapshots,
    InternalDisks disks,
    StandbyVolumes standbys,
    AccessLists access,
    ImportMarks imports,
    Supplier<List<String>> prefixes,
    Consumer<Volume> roomCheck,
    UnaryOperator<VolumeSpec> admission,
    DoubleSupplier slowdown,
    CheckedClock clock) {

  /** A volume as it is now; empty if it is deleted. Blocks. */
  Optional<Volume> findVolume(String id) {
    catalogCache.catchUp();
    return catalogCache.volume(VolumeId.parse(id)).filter(volume -> !volume.isDeleted());
  }

  Volume volume(BackupJob.Part part) {
    return findVolume(part.volume())
        .orElseThrow(() -> BackupException.conflict("volume '" + part.name() + "' was deleted"));
  }

  /**
   * How often the volume's lineage may have lost data; see {@link PartitionMap#losses}. After a
   * loss, a snapshot's content may have changed, and no list of changed blocks shows that. So a
   * transfer is incremental only if the number that it has stored equals this one. Release 0.2
   * stored a hash of 48 bits, which is above any count. Blocks on ZooKeeper.
   */
  long losses(Volume volume) {
    catalogCache.catchUp();
    return countedLosses(volume);
  }

  /** The same from the copy in memory, which may lag. */
  long countedLosses(Volume volume) {
    return catalogCache.map(volume.lineage()).map(map -> map.unpack().losses()).orElse(0L);
  }

  Optional<SnapshotPoint> snapshot(Volume volume, String name) {
    return snapshots.lineages().read(volume.lineage()).snapshot(volume.id(), name);
  }
}
