package io.sandrift.server.hosting.fencing;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.versions.ClusterVersions;
import io.sandrift.volume.catalog.DeletionMarks;
import io.sandrift.volume.catalog.Znodes;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;

/**
 * Accounts for the writes that releases up to 0.3 have cached without a cache mark. After a server
 * has run such a release, no lineage counts as flushed any more, so each may have cached writes
 * until its next flush.
 *
 * <p>A check at each server's start is enough. Servers of 0.8 and later refuse the connections of
 * those releases, so unmarked writes are either from before this start, or only on the disks of a
 * server that must itself start with this release before its copies are used.
 */
public final class CacheMarkMigration {

  private CacheMarkMigration() {}

  /**
   * Call it after {@link ClusterVersions#note}, and before any loss of writes is judged. It may be
   * interrupted anywhere. Blocks on ZooKeeper.
   */
  public static void run(CuratorFramework zookeeper) {
    String root = ZnodeTree.CACHED.path();
    byte[] runs = oldRuns(zookeeper).getBytes(UTF_8);
    byte[] handled = Znodes.find(zookeeper, root).map(ChildData::getData).orElse(new byte[0]);
    if (Arrays.equals(runs, handled)) {
      return;
    }
    Znodes.retrying(
        "reset the flushes in " + root,
        () -> {
          for (String lineage : Znodes.children(zookeeper, root)) {
            zookeeper.setData().forPath(root + "/" + lineage, new byte[0]);
          }
          return zookeeper.create().orSetData().creatingParentsIfNeeded().forPath(root, runs);
        });
  }

  /**
   * A text that changes whenever a server starts with such a release, and when it is upgraded from
   * one. Empty in a cluster that never ran one.
   */
  private static String oldRuns(CuratorFramework zookeeper) {
    List<String> paths =
        Znodes.children(zookeeper, DeletionMarks.SERVERS).stream()
            .sorted()
            .map(server -> ClusterVersions.termPath(new ServerId(server)))
            .toList();
    return Znodes.read(zookeeper, paths).stream()
        .map(note -> ClusterVersions.termOf(note).orElse("started " + note.getStat().getMzxid()))
        .filter(term -> !term.equals(ClusterVersions.FIRST_TERM))
        .collect(Collectors.joining("\n"));
  }
}
