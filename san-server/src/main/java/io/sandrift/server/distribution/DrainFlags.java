package io.sandrift.server.distribution;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.net.peer.Mesh;
import io.sandrift.server.net.peer.PeerException;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/**
 * Which servers are being emptied: a znode for each that is, which outlives the server's restarts.
 * Reading is for any thread; what changes it waits for ZooKeeper.
 */
final class DrainFlags implements AutoCloseable {

  static final String DRAINING = "/sandrift/draining";

  /**
   * What such a znode holds; its own age says since when.
   *
   * @param emptiedMillis as {@link Drain#emptied}
   * @param removal as {@link Drain#isRemoval}; older software ignores it, and sees a drain
   */
  private record Written(String by, @Nullable Long emptiedMillis, boolean removal) {
    Written {
      by = Objects.requireNonNullElse(by, "");
    }
  }

  private final CuratorFramework zookeeper;
  private final CuratorCache cache;
  private final Map<ServerId, Drain> draining = new ConcurrentHashMap<>();
  private volatile Runnable onSet = () -> {};

  DrainFlags(CuratorFramework zookeeper) {
    this.zookeeper = zookeeper;
    this.cache = CuratorCache.build(zookeeper, DRAINING);
    cache
        .listenable()
        .addListener(
            CuratorCacheListener.builder()
                .forCreatesAndChanges(
                    (before, node) -> {
                      if (!node.getPath().equals(DRAINING)) {
                        draining.put(server(node), drain(node));
                        onSet.run();
                      }
                    })
                .forDeletes(
                    node -> {
                      if (!node.getPath().equals(DRAINING)) {
                        draining.remove(server(node));
                      }
                    })
                .build());
  }

  /** Tells a listener of each flag that is set or changed, once {@link #find} has it. */
  void onSet(Runnable listener) {
    onSet = listener;
  }

  void start() {
    cache.start();
  }

  boolean isDraining(ServerId server) {
    return draining.containsKey(server);
  }

  /** That a server is being emptied; null if it isn't. */
  @Nullable Drain find(ServerId server) {
    return draining.get(server);
  }

  /** Those that are being emptied, or are empty and kept so. */
  Map<ServerId, Drain> all() {
    return Map.copyOf(draining);
  }

  /**
   * Drains a server. An existing drain keeps its original requester.
   *
   * @throws DistributionException if ZooKeeper doesn't take it
   */
  void set(ServerId server, String by) {
    create(server, new Written(by, null, false));
    draining.putIfAbsent(server, new Drain(Instant.now(), by, null));
  }

  /** As {@link #set}, for good. A drain that is there becomes a removal. */
  void setRemoval(ServerId server, String by) {
    if (!create(server, new Written(by, null, true))) {
      try {
        // At any version: if this undoes the server's word that it is empty, it says so again.
        Written before = read(zookeeper.getData().forPath(path(server)));
        zookeeper
            .setData()
            .forPath(
                path(server), Mesh.bytes(new Written(before.by(), before.emptiedMillis(), true)));
      } catch (Exception e) {
        throw notStored(e);
      }
    }
    draining.merge(
        server,
        new Drain(Instant.now(), by, null, true),
        (known, fresh) -> new Drain(known.since(), known.by(), known.emptied(), true));
  }

  /** Returns false if somebody has asked for it before. */
  private boolean create(ServerId server, Written flag) {
    try {
      zookeeper.create().creatingParentsIfNeeded().forPath(path(server), Mesh.bytes(flag));
      return true;
    } catch (KeeperException.NodeExistsException e) {
      return false;
    } catch (Exception e) {
      throw notStored(e);
    }
  }

  /**
   * Ends it: the server takes sessions again.
   *
   * @throws DistributionException if ZooKeeper doesn't take it
   */
  void clear(ServerId server) {
    try {
      draining.remove(server);
      zookeeper.delete().forPath(path(server));
    } catch (KeeperException.NoNodeException e) {
      // It wasn't being emptied.
    } catch (Exception e) {
      throw notStored(e);
    }
  }

  /**
   * Writes down when the last session had left.
   *
   * @param emptied null if there are some, after all
   * @throws DistributionException if ZooKeeper doesn't take it
   */
  void emptied(ServerId server, @Nullable Instant emptied) {
    try {
      Stat stat = new Stat();
      Written before = read(zookeeper.getData().storingStatIn(stat).forPath(path(server)));
      if ((before.emptiedMillis() == null) != (emptied == null)) {
        Long millis = emptied == null ? null : emptied.toEpochMilli();
        zookeeper
            .setData()
            .withVersion(stat.getVersion())
            .forPath(path(server), Mesh.bytes(new Written(before.by(), millis, before.removal())));
      }
    } catch (KeeperException.NoNodeException | KeeperException.BadVersionException e) {
      // It is being emptied no longer, or anew.
    } catch (Exception e) {
      throw notStored(e);
    }
  }

  @Override
  public void close() {
    cache.close();
  }

  private static Drain drain(ChildData node) {
    Written written = read(node.getData());
    Long millis = written.emptiedMillis();
    return new Drain(
        Instant.ofEpochMilli(node.getStat().getCtime()),
        written.by(),
        millis == null ? null : Instant.ofEpochMilli(millis),
        written.removal());
  }

  /** The flag applies regardless of its content: older versions write none. */
  private static Written read(byte[] data) {
    try {
      return Mesh.read(data, Written.class);
    } catch (PeerException e) {
      return new Written("", null, false);
    }
  }

  private static DistributionException notStored(Exception e) {
    return new DistributionException("the drain flag could not be stored in ZooKeeper: " + e, e);
  }

  private static String path(ServerId server) {
    return DRAINING + "/" + server;
  }

  private static ServerId server(ChildData node) {
    return new ServerId(node.getPath().substring(DRAINING.length() + 1));
  }
}
