package io.sandrift.server.replication.reconcile;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.PeerVersions;
import io.sandrift.server.replication.ReplicaControl;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.DeletionMarks;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.curator.framework.CuratorFramework;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks whether all servers speak a version of the peer protocol. An absent server can't be asked,
 * so each server leaves a note beneath its persistent znode. Without the notes, a restart while
 * another server is dead would stop all rebuilding. Used by one thread; blocks on ZooKeeper until
 * the answer is yes.
 */
public final class KnownVersions {

  private static final Logger LOG = LoggerFactory.getLogger(KnownVersions.class);

  private static final long ASK_EVERY_NANOS = Duration.ofSeconds(1).toNanos();

  private final CuratorFramework zookeeper;
  private final int protocol;
  private final String feature;
  private final Predicate<ServerId> hasLeft;
  private final LongSupplier nanoTime;
  private long askAt;
  private boolean areAllNew;
  private List<ServerId> awaited = List.of();

  /** Checks for the version that brought replicas. */
  public KnownVersions(
      CuratorFramework zookeeper, Predicate<ServerId> hasLeft, LongSupplier nanoTime) {
    this(zookeeper, ReplicaControl.PROTOCOL, "replicas", hasLeft, nanoTime);
  }

  /**
   * @param feature what waits for that version, as a plural for the log
   * @param hasLeft whether an absent server was permanently removed
   */
  public KnownVersions(
      CuratorFramework zookeeper,
      int protocol,
      String feature,
      Predicate<ServerId> hasLeft,
      LongSupplier nanoTime) {
    this.zookeeper = zookeeper;
    this.protocol = protocol;
    this.feature = feature;
    this.hasLeft = hasLeft;
    this.nanoTime = nanoTime;
    this.askAt = nanoTime.getAsLong();
  }

  /** Notes the versions that this server speaks. Its persistent znode must exist. */
  public static void note(CuratorFramework zookeeper, ServerId server) throws Exception {
    for (int version = ReplicaControl.PROTOCOL; version <= PeerVersions.OURS.newest(); version++) {
      zookeeper.create().orSetData().forPath(path(server, version), new byte[0]);
    }
  }

  /**
   * Whether all servers speak the version, as of a second ago.
   *
   * @param members the servers that are registered now
   */
  public boolean areAllNew(List<Member> members) {
    List<ServerId> older =
        members.stream()
            .filter(member -> !PeerVersions.knows(member, protocol))
            .map(Member::id)
            .toList();
    areAllNew &= older.isEmpty();
    if (!areAllNew && nanoTime.getAsLong() - askAt >= 0) {
      askAt = nanoTime.getAsLong() + ASK_EVERY_NANOS;
      try {
        await(older.isEmpty() ? absentWithoutNote(members) : withdrawNotes(older));
      } catch (Exception e) {
        LOG.debug("the servers' versions can't be read now", e);
      }
    }
    return areAllNew;
  }

  /** The absent servers that may return with an older version. Asks ZooKeeper; on any thread. */
  public List<ServerId> absentAndOlder(List<Member> members) {
    try {
      return absentWithoutNote(members);
    } catch (Exception e) {
      throw new CatalogException(
          "the servers' versions can't be read (" + e + "); check that ZooKeeper runs, then repeat",
          e);
    }
  }

  /** Whether this absent server may return with an older version. */
  public boolean mayReturnOlder(ServerId absent) {
    return absentAndOlder(List.of()).contains(absent);
  }

  private void await(List<ServerId> servers) {
    if (!servers.isEmpty() && !servers.equals(awaited)) {
      LOG.info("no {} are made until {} run this version or are removed", feature, servers);
    }
    awaited = servers;
    areAllNew = servers.isEmpty();
  }

  /**
   * Deletes the notes of servers that run an older version, since they may have been downgraded.
   */
  private List<ServerId> withdrawNotes(List<ServerId> older) throws Exception {
    for (ServerId server : older) {
      if (!awaited.contains(server)) {
        zookeeper.delete().quietly().forPath(path(server, protocol));
      }
    }
    return older;
  }

  private List<ServerId> absentWithoutNote(List<Member> members) throws Exception {
    List<ServerId> found = new ArrayList<>();
    for (String name : new TreeSet<>(zookeeper.getChildren().forPath(DeletionMarks.SERVERS))) {
      ServerId server = new ServerId(name);
      if (members.stream().noneMatch(member -> member.id().equals(server))
          && zookeeper.checkExists().forPath(path(server, protocol)) == null
          && !hasLeft.test(server)) {
        found.add(server);
      }
    }
    return found;
  }

  private static String path(ServerId server, int version) {
    return DeletionMarks.SERVERS + "/" + server + "/peer-" + version;
  }
}
