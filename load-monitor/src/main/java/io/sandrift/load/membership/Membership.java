package io.sandrift.load.membership;

import io.sandrift.load.ensemble.ZnodeRequests;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.task.Worker;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.framework.state.ConnectionStateListener;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers this server as a member of the cluster, and keeps the list of members.
 *
 * <p>A member is an ephemeral znode {@code /sandrift/servers/<id>}. The znode vanishes when its
 * ZooKeeper session ends, and is created again when the client reconnects with a new session. A
 * znode left by an earlier process with the same data directory is replaced at once. A znode of a
 * live server with another data directory is a conflict.
 *
 * <p>The node calls {@link #watch}, {@link #register} and {@link #close}. Registration runs on its
 * own thread, {@code membership}. Listeners are called on Curator's cache thread and must not
 * block.
 */
public final class Membership implements AutoCloseable {

  /** The parent znode of the members. */
  public static final String SERVERS = ZnodeTree.SERVERS.path();

  private static final Logger log = LoggerFactory.getLogger(Membership.class);
  private static final long RETRY_MILLIS = 500;
  private static final int FIRST_LIST_SECONDS = 10;

  /** Is notified when members join, change or leave. Called on Curator's cache thread. */
  public interface Listener {
    /** {@code member} is new, or its record has changed. */
    void present(Member member);

    /** {@code id}'s session ended. */
    void gone(ServerId id);
  }

  private final CuratorFramework zookeeper;

  /** Set by {@link #register}, once. */
  private volatile @Nullable Member self;

  private final CuratorCache cache;
  private final Map<ServerId, Member> members = new ConcurrentSkipListMap<>();
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private final ConnectionStateListener onConnectionState = this::connectionChanged;
  private final Worker thread = new Worker("membership");
  private volatile boolean closed;

  /**
   * @param zookeeper the caller starts it, and closes it after this object
   */
  public Membership(CuratorFramework zookeeper) {
    this.zookeeper = Objects.requireNonNull(zookeeper);
    this.cache = CuratorCache.build(zookeeper, SERVERS);
  }

  /**
   * Registers this server from now on, until {@link #close}. Called once.
   *
   * @throws MembershipException if another server has the same id, or ZooKeeper doesn't answer
   */
  public void register(Member member) {
    self = Objects.requireNonNull(member);
    register();
    // Add this server to the list at once, so that the caller finds it there after
    // registering.
    put(member);
    zookeeper.getConnectionStateListenable().addListener(onConnectionState);
  }

  /**
   * Reads the list of members, and follows it from now on.
   *
   * @throws MembershipException if ZooKeeper doesn't answer
   */
  public void watch() {
    CountDownLatch listed = new CountDownLatch(1);
    cache
        .listenable()
        .addListener(
            CuratorCacheListener.builder()
                .forCreatesAndChanges((before, now) -> put(now))
                .forDeletes(this::remove)
                .forInitialized(listed::countDown)
                .build());
    cache.start();
    try {
      if (!listed.await(FIRST_LIST_SECONDS, TimeUnit.SECONDS)) {
        throw new MembershipException(
            "ZooKeeper didn't list " + SERVERS + " within " + FIRST_LIST_SECONDS + " s");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new MembershipException("interrupted while the list of servers was read", e);
    }
  }

  /** The members that are registered now, by id. */
  public List<Member> members() {
    return List.copyOf(members.values());
  }

  /** The member of that id, if it is registered now. */
  public Optional<Member> find(ServerId id) {
    return Optional.ofNullable(members.get(id));
  }

  /**
   * Whether that server's id sorts before those of all other members, so that it runs the jobs that
   * any member could run. The server itself need not be registered.
   */
  public boolean isFirst(ServerId id) {
    return isFirst(id, Stream.concat(Stream.of(id), members.keySet().stream()).toList());
  }

  /**
   * Whether that server is the candidate with the first id, and so runs a job of the cluster. Lists
   * of members differ for moments, so a job must be safe when two servers run it.
   */
  public static boolean isFirst(ServerId id, Collection<ServerId> candidates) {
    return candidates.contains(id) && Collections.min(candidates).equals(id);
  }

  /**
   * The members, sorted by uptime, longest first, and then by id. This order suits a job that
   * depends on what a server has seen: a restarted server doesn't take it over.
   */
  public List<ServerId> longestRunning() {
    return members().stream()
        .sorted(Comparator.comparing(Member::started))
        .map(Member::id)
        .toList();
  }

  /**
   * Waits until no process is registered as that server. A dead one's registration ends with its
   * session.
   *
   * @return false if one is still registered after the timeout
   */
  public static boolean awaitUnregistered(
      CuratorFramework zookeeper, ServerId server, Duration timeout) {
    long end = System.nanoTime() + timeout.toNanos();
    try {
      while (true) {
        CountDownLatch changed = new CountDownLatch(1);
        Watcher watcher = event -> changed.countDown();
        if (zookeeper.checkExists().usingWatcher(watcher).forPath(SERVERS + "/" + server) == null) {
          return true;
        }
        if (!changed.await(end - System.nanoTime(), TimeUnit.NANOSECONDS)) {
          return false;
        }
      }
    } catch (Exception e) {
      ZnodeRequests.keepInterrupt(e);
      throw new MembershipException("could not read the registration of " + server + ": " + e, e);
    }
  }

  /** Adds a listener; it isn't told of members that are already listed. */
  public void addListener(Listener listener) {
    listeners.add(Objects.requireNonNull(listener));
  }

  /** Adds a listener for members that are new or have changed. */
  public void onPresent(Runnable listener) {
    addListener(
        new Listener() {
          @Override
          public void present(Member member) {
            listener.run();
          }

          @Override
          public void gone(ServerId id) {}
        });
  }

  /** Removes the registration. May be called twice. */
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    zookeeper.getConnectionStateListenable().removeListener(onConnectionState);
    thread.close();
    cache.close();
    if (self == null) {
      return;
    }
    try {
      if (zookeeper.getZookeeperClient().isConnected() && isOurs(stat())) {
        zookeeper.delete().forPath(path());
      }
    } catch (KeeperException.NoNodeException e) {
      log.debug("{} was gone already", path());
    } catch (Exception e) {
      // The session's end removes the znode anyway, only later.
      log.warn("Could not remove {}: {}", path(), e.toString());
    }
  }

  private void register() {
    byte[] data = MemberJson.encode(self());
    String path = path();
    try {
      while (true) {
        try {
          zookeeper
              .create()
              .creatingParentsIfNeeded()
              .withMode(CreateMode.EPHEMERAL)
              .forPath(path, data);
          log.info("Registered as {} with session {}", path, Long.toHexString(sessionId()));
          return;
        } catch (KeeperException.NodeExistsException e) {
          if (isOurs(stat())) {
            return;
          }
          removeStaleRegistration();
        }
      }
    } catch (MembershipException e) {
      throw e;
    } catch (Exception e) {
      throw new MembershipException(
          "could not register "
              + path
              + " in ZooKeeper ("
              + e
              + "); check zookeeper.connect and that ZooKeeper runs",
          e);
    }
  }

  /**
   * Deletes the znode left by an earlier process with this data directory; throws if the znode
   * belongs to another server.
   */
  private void removeStaleRegistration() throws Exception {
    Stat stat = new Stat();
    String path = path();
    Member self = self();
    try {
      Member other = MemberJson.decode(zookeeper.getData().storingStatIn(stat).forPath(path));
      if (!other.dataId().equals(self.dataId())) {
        throw new MembershipException(
            "server.id '"
                + self.id()
                + "' is taken by a running server (admin "
                + other.admin()
                + ", started "
                + other.started()
                + ") that has another data directory; give this server another server.id, or stop"
                + " that one");
      }
      zookeeper.delete().withVersion(stat.getVersion()).forPath(path);
      log.info("Replaced the registration that an earlier process of this server left behind");
    } catch (KeeperException.NoNodeException e) {
      log.debug("{} has already been removed", path);
    }
  }

  private Member self() {
    return Objects.requireNonNull(self, "not registered yet");
  }

  private String path() {
    return SERVERS + "/" + self().id();
  }

  private @Nullable Stat stat() throws Exception {
    return zookeeper.checkExists().forPath(path());
  }

  private boolean isOurs(@Nullable Stat stat) throws Exception {
    return stat != null && stat.getEphemeralOwner() == sessionId();
  }

  private long sessionId() throws Exception {
    return zookeeper.getZookeeperClient().getZooKeeper().getSessionId();
  }

  private void connectionChanged(CuratorFramework client, ConnectionState state) {
    log.info("ZooKeeper connection: {}", state);
    if (state == ConnectionState.RECONNECTED) {
      reregister(0);
    }
  }

  private void reregister(long delayMillis) {
    thread.after(
        Duration.ofMillis(delayMillis),
        () -> {
          try {
            register();
          } catch (MembershipException e) {
            if (!closed) {
              log.warn("Not registered: {}; trying again", e.getMessage());
              reregister(RETRY_MILLIS);
            }
          }
        });
  }

  private void put(ChildData node) {
    if (node.getPath().equals(SERVERS)) {
      return;
    }
    try {
      put(MemberJson.decode(node.getData()));
    } catch (MembershipException e) {
      log.warn("Ignoring {}: {}", node.getPath(), e.getMessage());
    }
  }

  private void put(Member member) {
    if (!member.equals(members.put(member.id(), member))) {
      listeners.forEach(listener -> listener.present(member));
    }
  }

  private void remove(ChildData node) {
    if (node.getPath().equals(SERVERS)) {
      return;
    }
    ServerId id = new ServerId(node.getPath().substring(SERVERS.length() + 1));
    members.remove(id);
    listeners.forEach(listener -> listener.gone(id));
  }
}
