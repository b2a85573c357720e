package io.sandrift.server.recovery;

import io.sandrift.load.json.Json;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.Znodes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.zookeeper.KeeperException;

/**
 * The list of servers that have compared their disks with this ZooKeeper, and found no sign that it
 * was restored from a backup.
 *
 * <p>The list is a znode, so a restored ZooKeeper brings an old one back. A server therefore trusts
 * it only if ZooKeeper can't have been restored unnoticed: either this server has stayed in contact
 * with it, or its session comes from the same ZooKeeper process as one that the list names.
 * Otherwise it resets the list, and the servers that have kept running add back what they know.
 *
 * <p>Safe for all threads. Changes block on ZooKeeper.
 */
public final class CheckedServers {
  /**
   * A server that is out of touch for longer may have missed too much to confirm that ZooKeeper
   * wasn't restored.
   */
  static final Duration LONGEST_ABSENCE = Duration.ofMinutes(1);

  /**
   * A ZooKeeper process numbers its sessions upwards from its machine's uptime at its start, in
   * milliseconds, times 65,536. So ids that are this close come from one process, unless another
   * started in the same millisecond after a reboot.
   */
  private static final long SESSIONS_OF_ONE_PROCESS = 1 << 15;

  private static final int SESSIONS_KEPT = 16;
  private static final int FORMAT = 1;

  /**
   * @param sessions one of each ZooKeeper process that has seen the list valid, the newest first
   */
  private record Stored(Set<String> servers, List<Long> sessions) {
    static final Stored EMPTY = new Stored(Set.of(), List.of());

    Stored {
      servers = Set.copyOf(servers);
      sessions = List.copyOf(sessions);
    }

    boolean knowsProcessOf(long session) {
      return sessions.stream()
          .anyMatch(
              known ->
                  session - known > -SESSIONS_OF_ONE_PROCESS
                      && session - known < SESSIONS_OF_ONE_PROCESS);
    }
  }

  private final CuratorFramework zookeeper;
  private final ServerId self;
  private final LongSupplier nanoTime;
  private volatile Set<String> known = Set.of();
  private volatile long connectedAt;
  private volatile boolean hasKeptInTouch;

  CheckedServers(CuratorFramework zookeeper, ServerId self, LongSupplier nanoTime) {
    this.zookeeper = zookeeper;
    this.self = self;
    this.nanoTime = nanoTime;
    this.connectedAt = nanoTime.getAsLong();
  }

  /** The contents of a list with these servers, written by that session. */
  public static byte[] encode(Set<ServerId> servers, long session) {
    return encode(new Stored(names(servers), List.of(session)));
  }

  /** Doesn't block. */
  boolean contains(ServerId server) {
    return known.contains(server.value());
  }

  /** To be called several times a minute. Doesn't block. */
  void tick() {
    long now = nanoTime.getAsLong();
    if (now - connectedAt > LONGEST_ABSENCE.toNanos()) {
      hasKeptInTouch = false;
    }
    if (zookeeper.getZookeeperClient().isConnected()) {
      connectedAt = now;
    }
  }

  /** This server has just checked ZooKeeper, in that session. */
  synchronized void checkedIn(long session) {
    tick();
    merge(hasKeptInTouch, session, Set.of(self));
    hasKeptInTouch = true;
  }

  /** Reads a change of the list, and adds servers to it. */
  synchronized void update(long session, Set<ServerId> more) {
    merge(true, session, more);
  }

  /** Takes part as a {@link CatalogWitness}, which has checked nothing itself. */
  synchronized void witness(boolean isTrusted, long session) {
    merge(isTrusted, session, Set.of());
  }

  private void merge(boolean isTrusted, long session, Set<ServerId> more) {
    while (!ZnodeTrees.asking(() -> tryToMerge(isTrusted, session, more))) {
      ZnodeTrees.sync(zookeeper);
    }
  }

  /** Returns false if another server wrote first. */
  private boolean tryToMerge(boolean isTrusted, long session, Set<ServerId> more) throws Exception {
    Optional<ChildData> znode = Znodes.find(zookeeper, CatalogPaths.CHECKED);
    Stored found = znode.map(CheckedServers::decode).orElse(Stored.EMPTY);
    boolean isSameProcess = found.knowsProcessOf(session);
    Set<String> servers = names(more);
    List<Long> sessions = new ArrayList<>(isSameProcess ? List.of() : List.of(session));
    if (isTrusted || isSameProcess) {
      servers.addAll(known);
      servers.addAll(found.servers());
      sessions.addAll(found.sessions());
    }
    Stored wanted = new Stored(servers, sessions.stream().limit(SESSIONS_KEPT).toList());
    try {
      if (znode.isEmpty()) {
        zookeeper.create().creatingParentsIfNeeded().forPath(CatalogPaths.CHECKED, encode(wanted));
      } else if (!wanted.equals(found)) {
        zookeeper
            .setData()
            .withVersion(znode.get().getStat().getVersion())
            .forPath(CatalogPaths.CHECKED, encode(wanted));
      }
    } catch (KeeperException.NodeExistsException | KeeperException.BadVersionException e) {
      return false;
    }
    known = servers;
    return true;
  }

  private static Set<String> names(Set<ServerId> servers) {
    return servers.stream().map(ServerId::value).collect(Collectors.toCollection(TreeSet::new));
  }

  private static byte[] encode(Stored stored) {
    return Json.stored(FORMAT, stored);
  }

  /** A list that can't be read counts as empty. */
  private static Stored decode(ChildData znode) {
    try {
      return Json.readStored(znode.getData(), FORMAT, Stored.class);
    } catch (IOException e) {
      return Stored.EMPTY;
    }
  }
}
