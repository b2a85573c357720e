package io.sandrift.server.hosting.fencing;

import static io.sandrift.load.ensemble.ZnodeRequests.code;
import static io.sandrift.load.ensemble.ZnodeRequests.send;

import io.sandrift.load.ensemble.QuorumSync;
import io.sandrift.load.ensemble.ZnodeRequests;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.NexusEpochs;
import io.sandrift.server.block.PendingLossNotices;
import io.sandrift.server.block.ValidLogins;
import io.sandrift.server.hosting.cache.CachedWrites;
import io.sandrift.server.iscsi.access.AttachmentName;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.text.Hashes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.CuratorEvent;
import org.apache.curator.framework.api.CuratorEventType;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.data.Stat;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Issues and stores login epochs, the fencing tokens by which primaries reject the writes of older
 * logins. Each nexus (an iSCSI session's identity) of a lineage (a volume with its snapshots and
 * clones) has a znode, which every login writes. The epoch is that write's ZooKeeper transaction id
 * (the znode's mzxid), so it increases even if the znode was deleted in between.
 *
 * <p>The znode is deleted when the session ends cleanly, some time after its login was lost, or
 * with its volume.
 *
 * <p>See docs/decisions/0006-nexus-epochs-and-gates.md.
 */
public final class NexusEpochZnodes implements NexusEpochs {

  private static final Logger log = LoggerFactory.getLogger(NexusEpochZnodes.class);
  private static final String NEXUSES = ZnodeTree.NEXUSES.path();

  /** How long the nexus of a lost login is expected back, at least. */
  static final Duration LOST_KEPT = Duration.ofHours(1);

  private static final Duration CLEANUP_TIMEOUT = Duration.ofMinutes(1);

  private final CuratorFramework zookeeper;
  private final byte[] server;
  private final NexusReleases releases;
  private final CachedWrites cachedWrites;
  private final Function<VolumeId, List<Volume>> volumesOf;

  /**
   * Whether the last login found its znode. In a login storm all do, or none; a wrong guess costs a
   * request.
   */
  private volatile boolean wasLastThere;

  /**
   * @param server this server's name, see {@link LoginRecord}
   * @param volumesOf a lineage's volumes; without any, it counts as having cached writes
   */
  public NexusEpochZnodes(
      CuratorFramework zookeeper, String server, Function<VolumeId, List<Volume>> volumesOf) {
    this.volumesOf = volumesOf;
    this.zookeeper = zookeeper;
    this.cachedWrites = CacheMarkZnodes.cachedWrites(zookeeper, new ServerId(server));
    this.releases = new NexusReleases(zookeeper);
    this.server = server.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public CompletableFuture<Long> take(LineageSpec volume, String nexus) {
    String path = path(volume.id(), nexus);
    return wasLastThere ? set(path) : create(path);
  }

  @Override
  public CompletableFuture<Boolean> isCurrent(LineageSpec volume, String nexus, long epoch) {
    String path = path(volume.id(), nexus);
    // A member of the ensemble that is behind must not say that nothing has happened.
    return QuorumSync.send(zookeeper)
        .thenCompose(synced -> send(zookeeper::checkExists, path))
        .thenApply(found -> code(found) != Code.NONODE && epochIn(path, found) == epoch);
  }

  @Override
  public CompletableFuture<ValidLogins> logins(LineageSpec volume) {
    return LoginZnodes.read(zookeeper, NEXUSES + "/" + volume.id());
  }

  @Override
  public CompletableFuture<Boolean> mayHaveCachedWrites(LineageSpec volume) {
    return cachedWrites.mayExist(volumesOf.apply(volume.id()));
  }

  @Override
  public PendingLossNotices notices(LineageSpec volume) {
    return new PendingLossNoticesZnode(zookeeper, volume.id());
  }

  @Override
  public void release(LineageSpec volume, String nexus, long epoch) {
    releases.release(path(volume.id(), nexus), epoch);
  }

  /**
   * Marks as lost the logins that an earlier process of this server left behind when it was killed.
   * Deletes those that were lost long ago, since initiators that use a new name each time would add
   * to them without limit. Called before anybody can log in to the volume here. Blocks.
   */
  public void forgetEarlier(VolumeId volume, Instant now) {
    try {
      LoginZnodes.all(zookeeper, path(volume), name -> true)
          .thenCompose(
              logins ->
                  CompletableFuture.allOf(
                      logins.stream()
                          .map(login -> forgetOurs(login, now))
                          .toArray(CompletableFuture<?>[]::new)))
          .get(CLEANUP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (Exception e) {
      FaultHandler.reportIfBug("Deleting earlier nexuses", e);
      ZnodeRequests.keepInterrupt(e);
      log.debug("earlier nexuses of volume {} stay in ZooKeeper: {}", volume, e.toString());
    }
  }

  private CompletableFuture<Void> forgetOurs(ChildData login, Instant now) {
    LoginRecord place = LoginRecord.decode(login.getData());
    if (Arrays.equals(place.server().value().getBytes(StandardCharsets.UTF_8), server)) {
      if (!place.isLost()) {
        return LoginZnodes.markLost(zookeeper, login);
      }
      if (isOverdue(login, now)) {
        return LoginZnodes.delete(zookeeper, login);
      }
    }
    return CompletableFuture.completedFuture(null);
  }

  /** Whether the nexus of a lost login is no longer expected back. */
  static boolean isOverdue(ChildData lost, Instant now) {
    return Instant.ofEpochMilli(lost.getStat().getMtime()).plus(LOST_KEPT).isBefore(now);
  }

  /** Forgets the nexuses of a deleted volume whose lineage lives on. Blocks. */
  public void forget(VolumeId lineage, NexusScope scope) {
    try {
      zookeeper.delete().quietly().forPath(WritingHosts.path(lineage, scope));
      zookeeper
          .delete()
          .quietly()
          .deletingChildrenIfNeeded()
          .forPath(CacheMarkZnodes.path(lineage, scope));
      for (String nexus : zookeeper.getChildren().forPath(path(lineage))) {
        if (scope.contains(nexus)) {
          zookeeper.delete().quietly().forPath(path(lineage) + "/" + nexus);
        }
      }
    } catch (Exception e) {
      FaultHandler.reportIfBug("Deleting a deleted volume's nexuses", e);
      ZnodeRequests.keepInterrupt(e);
      log.debug(
          "nexuses of a deleted volume stay until lineage {} ends: {}", lineage, e.toString());
    }
  }

  /** Forgets all nexuses of a lineage whose last volume was deleted. Blocks. */
  public void forget(VolumeId volume) {
    try {
      zookeeper.delete().quietly().deletingChildrenIfNeeded().forPath(WritingHosts.path(volume));
      zookeeper.delete().quietly().deletingChildrenIfNeeded().forPath(CacheMarkZnodes.path(volume));
      zookeeper.delete().quietly().deletingChildrenIfNeeded().forPath(NEXUSES + "/" + volume);
    } catch (Exception e) {
      FaultHandler.reportIfBug("Deleting a volume's nexuses", e);
      ZnodeRequests.keepInterrupt(e);
      log.debug("the nexuses of volume {} stay in ZooKeeper: {}", volume, e.toString());
    }
  }

  private CompletableFuture<Long> set(String path) {
    return send(zookeeper::setData, path, server)
        .thenCompose(answer -> code(answer) == Code.NONODE ? create(path) : taken(path, answer));
  }

  private CompletableFuture<Long> create(String path) {
    return send(() -> zookeeper.create().storingStatIn(new Stat()), path, server)
        .thenCompose(
            answer ->
                switch (code(answer)) {
                  case NODEEXISTS -> set(path);
                  case NONODE -> createWithParent(path);
                  default -> taken(path, answer);
                });
  }

  /** Curator would make parents one after the other, on one thread for all volumes. */
  private CompletableFuture<Long> createWithParent(String path) {
    String parent = path.substring(0, path.lastIndexOf('/'));
    return send(() -> zookeeper.create().creatingParentsIfNeeded(), parent, new byte[0])
        .thenCompose(
            answer -> {
              if (code(answer) != Code.NODEEXISTS) {
                requireOk(parent, answer);
              }
              return create(path);
            });
  }

  private CompletableFuture<Long> taken(String path, CuratorEvent written) {
    long epoch = epochIn(path, written);
    wasLastThere = written.getType() == CuratorEventType.SET_DATA;
    return CompletableFuture.completedFuture(epoch);
  }

  private static long epochIn(String path, CuratorEvent answer) {
    requireOk(path, answer);
    return answer.getStat().getMzxid();
  }

  private static void requireOk(String path, CuratorEvent answer) {
    if (code(answer) != Code.OK) {
      throw new UnavailableException(
          "ZooKeeper doesn't answer for " + path + " (" + code(answer) + "); check that it runs");
    }
  }

  public static String path(VolumeId volume) {
    return NEXUSES + "/" + volume;
  }

  static String path(VolumeId volume, String nexus) {
    return path(volume) + "/" + name(nexus);
  }

  static String prefixOfAttachment(String id) {
    return id + "-";
  }

  /** Whether a znode has the name of an attachment's nexus. */
  static boolean isOfAttachment(String name) {
    return name.split("@", -1)[0].contains("-");
  }

  /** Whether the znode at a path is that of a server's own nexus. */
  static boolean isOwnNexus(String path, ServerId server) {
    return path.endsWith(name(NexusScope.ofName(path).ownNexus(server)));
  }

  /** The name of a nexus's znode. It begins with its attachment's id, by which a fence finds it. */
  static String name(String nexus) {
    return AttachmentName.idOf(nexus).map(NexusEpochZnodes::prefixOfAttachment).orElse("")
        + Hashes.hex(nexus, 16)
        + NexusScope.ofName(nexus).suffix();
  }
}
