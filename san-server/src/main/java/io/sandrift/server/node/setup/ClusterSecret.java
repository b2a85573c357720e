package io.sandrift.server.node.setup;

import io.sandrift.load.ensemble.ZnodeRequests;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.files.TextFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException;

/**
 * The shared secret by which a cluster's servers authenticate each other. Read from the configured
 * file. Without one, the first server generates it and stores it in ZooKeeper: a client that can
 * read it there can register as a server anyway.
 */
public final class ClusterSecret {

  private static final String PATH = ZnodeTree.SECRET.path();
  private static final int BYTES = 32;
  private static final int MIN_BYTES = 16;

  private ClusterSecret() {}

  /**
   * Reads the secret, or creates it in ZooKeeper if there is none yet.
   *
   * @throws SetupException if the file can't be used, or ZooKeeper doesn't answer
   */
  public static byte[] find(NodeSettings settings, CuratorFramework zookeeper)
      throws SetupException {
    String file = settings.get(ServerSettings.CLUSTER_SECRET_FILE);
    return file.isEmpty() ? inZooKeeper(zookeeper) : ofFile(Path.of(file));
  }

  /**
   * @throws SetupException if the settings name a file that can't be used
   */
  public static void checkFile(NodeSettings settings) throws SetupException {
    String file = settings.get(ServerSettings.CLUSTER_SECRET_FILE);
    if (!file.isEmpty()) {
      ofFile(Path.of(file));
    }
  }

  private static byte[] ofFile(Path file) throws SetupException {
    PrivateFile.requirePrivate(ServerSettings.CLUSTER_SECRET_FILE.key(), file);
    try {
      // Use all bytes: any that were part of the secret at the first start must remain so.
      byte[] secret = TextFile.exact(file).strip().getBytes(StandardCharsets.UTF_8);
      if (secret.length < MIN_BYTES) {
        throw new SetupException(
            "cluster.secret-file "
                + file
                + " holds "
                + secret.length
                + " bytes, expected "
                + MIN_BYTES
                + " or more; make one with: head -c 32 /dev/urandom | base64");
      }
      return secret;
    } catch (IOException e) {
      throw new SetupException(ServerSettings.CLUSTER_SECRET_FILE.key() + ": " + e.getMessage(), e);
    }
  }

  private static byte[] inZooKeeper(CuratorFramework zookeeper) throws SetupException {
    byte[] made = new byte[BYTES];
    new SecureRandom().nextBytes(made);
    byte[] encoded = HexFormat.of().formatHex(made).getBytes(StandardCharsets.US_ASCII);
    try {
      try {
        zookeeper.create().creatingParentsIfNeeded().forPath(PATH, encoded);
        return encoded;
      } catch (KeeperException.NodeExistsException e) {
        return zookeeper.getData().forPath(PATH);
      }
    } catch (Exception e) {
      ZnodeRequests.keepInterrupt(e);
      throw new SetupException(
          "the cluster's secret at " + PATH + " can't be read (" + e + "); check ZooKeeper", e);
    }
  }
}
