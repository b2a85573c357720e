package io.sandrift.server.iscsi.access;

import io.sandrift.load.ensemble.ZnodeRequests;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.UnavailableException;
import java.security.SecureRandom;
import org.apache.curator.framework.CuratorFramework;

/**
 * A random salt in ZooKeeper from which, together with the cluster's secret, the key for {@link
 * CopyPass} credentials is derived. Replacing it invalidates all passes, and someone who has stolen
 * only the cluster's secret can then create none.
 */
public final class PassSalt {

  /** Exists from the first replacement on. */
  public static final String PATH = ZnodeTree.PASS_SALT.path();

  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int BYTES = 32;

  private PassSalt() {}

  /**
   * Makes all passes invalid, at all servers. Blocks.
   *
   * @throws CatalogException if ZooKeeper doesn't answer
   */
  public static void replace(CuratorFramework zookeeper) {
    byte[] salt = new byte[BYTES];
    RANDOM.nextBytes(salt);
    try {
      zookeeper.create().orSetData().forPath(PATH, salt);
    } catch (Exception e) {
      ZnodeRequests.keepInterrupt(e);
      throw new UnavailableException("ZooKeeper doesn't answer (" + e + "); repeat the command", e);
    }
  }
}
