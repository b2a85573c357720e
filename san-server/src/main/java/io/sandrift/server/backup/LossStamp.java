package io.sandrift.server.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sandrift.volume.catalog.DeletionMarks;
import io.sandrift.volume.catalog.Znodes;
import io.sandrift.volume.partition.PartitionMap;
import java.util.List;
import java.util.UUID;
import org.apache.curator.framework.CuratorFramework;

/**
 * A number that changes whenever a lineage may have lost data. Its snapshots may then differ from
 * what they were, and no list of changes shows that.
 *
 * <p>The map's count of losses isn't enough: it leaves out the single copies of a closed volume
 * whose server began anew on an empty data directory. So the directories' ids are part of it.
 */
final class LossStamp {

  private LossStamp() {}

  /** Blocks on ZooKeeper. */
  static long read(CuratorFramework zookeeper, PartitionMap map) {
    return of(
        map,
        Znodes.read(zookeeper, directoryPaths(map)).stream()
            .map(znode -> new String(znode.getData(), UTF_8))
            .toList());
  }

  /** The znodes that name the data directories of the servers with single copies. */
  static List<String> directoryPaths(PartitionMap map) {
    return map.entries().stream()
        .filter(entry -> !entry.isReplicated())
        .map(entry -> DeletionMarks.SERVERS + "/" + entry.primary())
        .distinct()
        .toList();
  }

  /** Has 48 bits, so that every reader of JSON keeps it exact. */
  static long of(PartitionMap map, List<String> directories) {
    String text = map.losses() + " " + directories.stream().sorted().toList();
    return UUID.nameUUIDFromBytes(text.getBytes(UTF_8)).getLeastSignificantBits()
        & 0xffff_ffff_ffffL;
  }
}
