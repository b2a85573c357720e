package io.sandrift.server.node.setup;

import io.sandrift.load.ensemble.ZnodeRequests;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.versions.ClusterVersions;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.catalog.DeletionMarks;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.KeeperException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks at startup that a server has the same data directory as before. A persistent znode for
 * each server records the id of its directory. With another directory, such as an empty one because
 * a disk isn't mounted, the server would find none of its partitions and answer reads with zeros,
 * so its start is refused.
 */
public final class DataIdentity {

  private static final Logger LOG = LoggerFactory.getLogger(DataIdentity.class);

  private DataIdentity() {}

  /**
   * Makes sure that no running server is too old for this one. Call it before {@link #verify},
   * since the others would wait for a server whose znode exists.
   */
  public static void requireNoOutdatedServer(
      CuratorFramework zookeeper, ServerId server, NodeSettings settings) throws SetupException {
    Duration timeout = settings.get(ServerSettings.ZOOKEEPER_SESSION_TIMEOUT).multipliedBy(2);
    List<String> tooOld;
    try {
      tooOld = ClusterVersions.obstacles(zookeeper, server, timeout);
    } catch (Exception e) {
      throw unreadable(DeletionMarks.SERVERS + "/" + server, e);
    }
    if (!tooOld.isEmpty()) {
      throw new SetupException(String.join(". ", tooOld));
    }
  }

  /**
   * Makes sure that this is the directory that the cluster knows of this server.
   *
   * @return what was lost, in words, if this start replaces another directory
   * @throws SetupException if it is another one and the settings don't say that it replaces that,
   *     or if ZooKeeper doesn't answer
   */
  public static Optional<String> verify(
      CuratorFramework zookeeper, ServerId server, UUID dataId, NodeSettings settings)
      throws SetupException {
    String path = DeletionMarks.SERVERS + "/" + server;
    byte[] ours = dataId.toString().getBytes(StandardCharsets.US_ASCII);
    try {
      try {
        zookeeper.create().creatingParentsIfNeeded().forPath(path, ours);
        return Optional.empty();
      } catch (KeeperException.NodeExistsException e) {
        // This server has been in the cluster before.
      }
      String known = new String(zookeeper.getData().forPath(path), StandardCharsets.US_ASCII);
      if (known.equals(dataId.toString())) {
        return Optional.empty();
      }
      String loss = DirectoryLoss.of(server, zookeeper);
      if (!settings.get(ServerSettings.STORE_REPLACES).equals(known)) {
        throw refusal(zookeeper, server, known, dataId.toString(), loss);
      }
      // First, since a start that fails in between wouldn't see the replacement again.
      DirectoryLoss.count(server, zookeeper);
      zookeeper.setData().forPath(path, ours);
      String words = "server " + server + " begins anew with another data directory: " + loss;
      LOG.warn("{}", words);
      return Optional.of(words);
    } catch (SetupException e) {
      throw e;
    } catch (Exception e) {
      throw unreadable(path, e);
    }
  }

  /**
   * Makes sure that this server may begin on an empty directory. Changes nothing.
   *
   * @throws SetupException if the cluster knows another directory of this server, and the settings
   *     don't say that it is replaced
   */
  public static void requireMayBeginEmpty(CuratorFramework zookeeper, NodeSettings settings)
      throws SetupException {
    String id = settings.get(ServerSettings.SERVER_ID);
    if (id.isEmpty()) {
      return;
    }
    ServerId server = new ServerId(id);
    String path = DeletionMarks.SERVERS + "/" + server;
    try {
      String known = new String(zookeeper.getData().forPath(path), StandardCharsets.US_ASCII);
      if (!settings.get(ServerSettings.STORE_REPLACES).equals(known)) {
        throw refusal(zookeeper, server, known, "empty", DirectoryLoss.of(server, zookeeper));
      }
    } catch (KeeperException.NoNodeException e) {
      // The server is new to the cluster.
    } catch (SetupException e) {
      throw e;
    } catch (Exception e) {
      throw unreadable(path, e);
    }
  }

  private static SetupException refusal(
      CuratorFramework zookeeper, ServerId server, String known, String found, String loss)
      throws Exception {
    boolean isRegistered =
        zookeeper.checkExists().forPath(Membership.SERVERS + "/" + server) != null;
    String taken =
        "server.id '%s' is taken by a server that is registered now: give this one another, or stop that one. If they are the same: "
            .formatted(server);
    return new SetupException(
        (isRegistered ? taken : "")
            + ("server '%s' had its partitions in data directory %s, and this is %s; is its disk mounted, and data-dir right?"
                    + " If the old directory is lost for good, set store.replaces=%s to begin anew: %s")
                .formatted(server, known, found, known, loss));
  }

  private static SetupException unreadable(String path, Exception cause) {
    ZnodeRequests.keepInterrupt(cause);
    return new SetupException(
        "the record of this server's data at " + path + " can't be read (" + cause + ")", cause);
  }

  /**
   * Notes in ZooKeeper which versions this server speaks. This is done early, since a start that
   * fails later must not leave the server looking like an older version.
   */
  public static void noteVersion(CuratorFramework zookeeper, ServerId server)
      throws SetupException {
    try {
      ClusterVersions.note(zookeeper, server);
    } catch (Exception e) {
      throw new SetupException(
          "this server's version can't be noted (" + e + "); " + ZnodeRequests.advice(), e);
    }
  }
}
