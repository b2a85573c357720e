package io.sandrift.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.server.recovery.ClusterIdentity;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.partition.PartitionMap;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;

/**
 * Counts how often a lineage (a volume with its snapshots and clones) may have lost data. Backup
 * jobs compare it to decide whether an incremental transfer is safe: after a loss, a snapshot's
 * content may have changed, and no list of changed blocks shows that.
 *
 * <p>Version 0.2 doesn't count the loss of a data directory. It stores a <em>stamp</em> instead: a
 * hash of the count and the ids of the directories with single copies. A stamp can return to an old
 * value, as when a volume has two copies, then one that is lost, then two again. So it proves
 * something only in a cluster that has never replaced a directory or recovered its catalog.
 *
 * @param count see {@link PartitionMap#losses}
 * @param equivalent another stored number that stands for this count, or the count
 */
record LossCount(long count, long equivalent) {

  static LossCount of(long count) {
    return new LossCount(count, count);
  }

  /** Blocks on ZooKeeper. */
  static LossCount read(CuratorFramework zookeeper, PartitionMap map) {
    String parent = ZnodeTree.DATA.path();
    List<ChildData> directories =
        Znodes.read(
            zookeeper,
            Znodes.children(zookeeper, parent).stream().map(id -> parent + "/" + id).toList());
    long stamp = stamp(map, directories);
    boolean areStampsSure =
        directories.stream().allMatch(znode -> znode.getStat().getVersion() == 0)
            && ClusterIdentity.read(zookeeper).generation() <= 1;
    return areStampsSure ? new LossCount(map.losses(), stamp) : of(map.losses());
  }

  /** Whether nothing was lost since that number was stored. */
  boolean isUnchangedSince(long stored) {
    return stored == count || stored == equivalent;
  }

  /** Whether a loss was counted since. A stamp has 48 bits, so it is above any count. */
  boolean hasRisenSince(long stored) {
    return stored < count;
  }

  private static long stamp(PartitionMap map, List<ChildData> directories) {
    Set<String> withSingleCopies =
        map.entries().stream()
            .filter(entry -> !entry.isReplicated())
            .map(entry -> ZnodeTree.DATA.path() + "/" + entry.primary())
            .collect(Collectors.toSet());
    List<String> ids =
        directories.stream()
            .filter(znode -> withSingleCopies.contains(znode.getPath()))
            .map(znode -> new String(znode.getData(), UTF_8))
            .sorted()
            .toList();
    return UUID.nameUUIDFromBytes((map.losses() + " " + ids).getBytes(UTF_8))
            .getLeastSignificantBits()
        & 0xffff_ffff_ffffL;
  }
}
