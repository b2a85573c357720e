package io.sandrift.server.iscsi.portal.group;

import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.membership.ServerId;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.curator.framework.CuratorFramework;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * Elects a group portal's holder: the server that owns an ephemeral znode. ZooKeeper sessions
 * expire too late for initiators, so the holder also rewrites the znode at each poll. A server that
 * sees it unchanged for too long replaces it by compare-and-set. So only one contender wins, and
 * none if ZooKeeper was merely slow.
 *
 * <p>One thread polls, and blocks on ZooKeeper. Any thread may read the result.
 */
final class HolderElection {

  /** The interval between polls. */
  static final Duration BEAT = Duration.ofMillis(200);

  /** A holder that is silent for this long is replaced. */
  static final Duration SILENCE = Duration.ofSeconds(1);

  /** The shorter limit for a holder that also accepts no connections, as after a kill. */
  static final Duration MISSED_BEAT = Duration.ofMillis(300);

  private static final String PORTALS = ZnodeTree.GROUP_PORTALS.path();

  private final CuratorFramework zookeeper;
  private final String path;
  private final ServerId self;
  private final Predicate<ServerId> isUnreachable;
  private final LongSupplier nanoTime;

  private volatile @Nullable ServerId holder;
  private volatile long confirmedAt;
  private long lastChange;
  private long unchangedSince;
  private long polledAt;

  HolderElection(
      CuratorFramework zookeeper,
      String portal,
      ServerId self,
      Predicate<ServerId> isUnreachable,
      LongSupplier nanoTime) {
    this.zookeeper = zookeeper;
    this.path = PORTALS + "/" + portal;
    this.self = self;
    this.isUnreachable = isUnreachable;
    this.nanoTime = nanoTime;
  }

  /** The holder that ZooKeeper last reported, however long ago. */
  Optional<ServerId> holder() {
    return Optional.ofNullable(holder);
  }

  /** Whether this server is the holder. */
  boolean isWon() {
    return self.equals(holder);
  }

  /** Whether ZooKeeper confirmed this server so recently that no other can consider it silent. */
  boolean isConfirmed() {
    return isWon() && nanoTime.getAsLong() - confirmedAt < SILENCE.toNanos();
  }

  /**
   * Reads the znode, and makes, writes, replaces or deletes it.
   *
   * @param isWilling whether this server would hold the portal
   * @throws Exception as ZooKeeper says, if it doesn't answer
   */
  void poll(boolean isWilling) throws Exception {
    long began = nanoTime.getAsLong();
    Stat stat = new Stat();
    ServerId named = read(stat);
    try {
      if (self.equals(named) && !isWilling) {
        holder = null;
        zookeeper.delete().withVersion(stat.getVersion()).forPath(path);
      } else if (named != null && !named.equals(self) && !isSilent(named, stat)) {
        holder = named;
      } else if (isWilling) {
        claim(named == null ? null : stat);
        confirmedAt = began;
        holder = self;
      } else {
        holder = null;
      }
    } catch (KeeperException.NodeExistsException
        | KeeperException.BadVersionException
        | KeeperException.NoNodeException e) {
      // Another server was faster.
      holder = read(stat);
    }
  }

  private @Nullable ServerId read(Stat stat) throws Exception {
    try {
      return new ServerId(
          new String(
              zookeeper.getData().storingStatIn(stat).forPath(path), StandardCharsets.UTF_8));
    } catch (KeeperException.NoNodeException e) {
      return null;
    }
  }

  private boolean isSilent(ServerId other, Stat stat) {
    long now = nanoTime.getAsLong();
    // While this server couldn't read, the holder may have been unable to write.
    if (stat.getMzxid() != lastChange || now - polledAt > SILENCE.toNanos()) {
      lastChange = stat.getMzxid();
      unchangedSince = now;
    }
    polledAt = now;
    long silence = now - unchangedSince;
    return silence >= SILENCE.toNanos()
        || (silence >= MISSED_BEAT.toNanos() && isUnreachable.test(other));
  }

  private void claim(@Nullable Stat found) throws Exception {
    byte[] name = self.value().getBytes(StandardCharsets.UTF_8);
    if (found == null) {
      zookeeper
          .create()
          .creatingParentsIfNeeded()
          .withMode(CreateMode.EPHEMERAL)
          .forPath(path, name);
    } else if (found.getEphemeralOwner()
        == zookeeper.getZookeeperClient().getZooKeeper().getSessionId()) {
      zookeeper.setData().withVersion(found.getVersion()).forPath(path, name);
    } else {
      zookeeper
          .transaction()
          .forOperations(
              zookeeper.transactionOp().delete().withVersion(found.getVersion()).forPath(path),
              zookeeper
                  .transactionOp()
                  .create()
                  .withMode(CreateMode.EPHEMERAL)
                  .forPath(path, name));
    }
  }
}
