package io.sandrift.server.recovery;

import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.volume.catalog.DeletionMarks;
import java.util.List;

/**
 * Names the ZooKeeper paths that make up the catalog (the record of volumes and where their data
 * are), and those that servers use to detect that ZooKeeper was restored from a backup.
 */
public final class CatalogPaths {

  /** The trees that servers save, and that a recovery puts back. */
  public static final List<String> SAVED = ZnodeTree.paths(ZnodeTree.Recovery.SAVES);

  /** The trees that refer to the catalog's state, and that a recovery therefore deletes. */
  public static final List<String> DROPPED = ZnodeTree.paths(ZnodeTree.Recovery.DROPS);

  /** The parent of the next three, which all servers watch. */
  public static final String CLUSTER = ZnodeTree.CLUSTER.path();

  /** Holds the {@link ClusterIdentity}. */
  public static final String IDENTITY = CLUSTER + "/identity";

  /** Holds the {@link CheckedServers}. */
  public static final String CHECKED = CLUSTER + "/checked";

  /** Exists from the first contradiction until a recovery, and holds the reason. */
  public static final String OUTDATED = CLUSTER + "/outdated";

  /** Has a child with each server's counter. */
  public static final String COUNTERS = ZnodeTree.COUNTERS.path();

  private CatalogPaths() {}

  /** A server's progress in freeing is a transaction id, and means nothing in another ZooKeeper. */
  static boolean isSaved(String path) {
    return !path.startsWith(CLUSTER)
        && !(path.startsWith(DeletionMarks.SERVERS + "/")
            && path.endsWith("/freed")
            && path.split("/", -1).length == 5);
  }
}
