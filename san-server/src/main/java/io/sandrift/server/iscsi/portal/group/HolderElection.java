package io.sandrift.server.iscsi.portal.group;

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
 * The holder is who owns an ephemeral znode. A session ends too late for initiators, so the holder
 * also writes the znode at each look, and whoever sees it unchanged for too long replaces it. That
 * is a compare-and-set: of several one wins, and none if it was ZooKeeper that was slow.
 *
 * <p>One thread looks, and waits for ZooKeeper; any may ask what it has seen.
 */
final class HolderElection {

  /** Between two looks. */
  static final Duration BEAT = Duration.ofMillis(200);

  /** After which a holder is replaced. */
  static final Duration SILENCE = Duration.ofSeconds(1);

  /** The same for one that takes no connections either, as after a kill. */
  static final Duration MISSED_BEAT = Duration.ofMillis(300);

  private static final String PORTALS = "/sandrift/group-portals";

  private final CuratorFramework zookeeper;
  private final String path;
  private final ServerId self;
  private final Predicate<ServerId> isUnreachable;
  private final LongSupplier nanoTime;

  private volatile @Nullable ServerId holder;
  private volatile long confirmedAt;
  private long lastChange;
  private long unchangedSince;
  private long lookedAt;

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

  /** As ZooKeeper said last, however long ago. */
  Optional<ServerId> holder() {
    return Optional.ofNullable(holder);
  }

  /** Whether that is this server. */
  boolean isWon() {
    return self.equals(holder);
  }

  /** Whether it said so too lately for anybody to take this server for silent. */
  boolean isConfirmed() {
    return isWon() && nanoTime.getAsLong() - confirmedAt < SILENCE.toNanos();
  }

  /**
   * Reads the znode, and makes, writes, replaces or deletes it.
   *
   * @param isWilling whether this server would hold the portal
   * @throws Exception as ZooKeeper says, if it doesn't answer
   */
  void look(boolean isWilling) throws Exception {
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
      // Another was faster.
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
    if (stat.getMzxid() != lastChange || now - lookedAt > SILENCE.toNanos()) {
      lastChange = stat.getMzxid();
      unchangedSince = now;
    }
    lookedAt = now;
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
