package io.sandrift.server.net.versions;

import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerVersions;
import io.sandrift.volume.catalog.DeletionMarks;
import io.sandrift.volume.catalog.Znodes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;

/**
 * Records the peer protocol versions that a server speaks beneath its persistent znode, and checks
 * that no running server is too old for one that starts. Servers of earlier releases read these
 * records to learn what an absent server supports. Its methods block on ZooKeeper.
 */
public final class ClusterVersions {

  /** The {@linkplain #termOf term} of a server that never ran an earlier release. */
  public static final String FIRST_TERM = "first";

  private ClusterVersions() {}

  /** Notes the versions that this server speaks. Its persistent znode must exist. */
  public static void note(CuratorFramework zookeeper, ServerId server) throws Exception {
    byte[] term =
        Znodes.find(zookeeper, termPath(server))
            .map(note -> termOf(note).orElseGet(() -> UUID.randomUUID().toString()))
            .orElse(FIRST_TERM)
            .getBytes(StandardCharsets.US_ASCII);
    for (int version = 2; version <= PeerVersions.OURS.newest(); version++) {
      zookeeper
          .create()
          .orSetData()
          .forPath(path(server, version), version == 2 ? term : new byte[0]);
    }
  }

  /** The note that holds a server's {@linkplain #termOf term}. */
  public static String termPath(ServerId server) {
    return path(server, 2);
  }

  /**
   * A name for the time in which a server has run only releases that mark cached writes. Empty if
   * it last ran an earlier one, since those empty the note at each start.
   */
  public static Optional<String> termOf(ChildData note) {
    return Optional.ofNullable(note.getData())
        .filter(data -> data.length > 0)
        .map(data -> new String(data, StandardCharsets.US_ASCII));
  }

  /**
   * Says which running servers are too old for this one to start beside them. A server that has run
   * this release before starts anyway, so that one outdated server can't keep all others from
   * restarting.
   *
   * @param timeout how long the registration of a killed server may outlast it
   */
  public static List<String> obstacles(
      CuratorFramework zookeeper, ServerId server, Duration timeout) throws Exception {
    if (zookeeper.checkExists().forPath(path(server, PeerVersions.OURS.newest())) != null) {
      return List.of();
    }
    long deadline = System.nanoTime() + timeout.toNanos();
    try (Membership membership = new Membership(zookeeper)) {
      membership.watch();
      while (true) {
        List<String> refusals =
            PeerVersions.refusals(
                membership.members().stream().filter(other -> !other.id().equals(server)).toList());
        if (refusals.isEmpty() || System.nanoTime() - deadline >= 0) {
          return refusals;
        }
        Thread.sleep(200);
      }
    }
  }

  private static String path(ServerId server, int version) {
    return DeletionMarks.SERVERS + "/" + server + "/peer-" + version;
  }
}
