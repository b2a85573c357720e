package io.sandrift.volume.cache;

import io.sandrift.load.ensemble.QuorumSync;
import io.sandrift.load.task.Worker;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Watches;
import io.sandrift.volume.catalog.Znodes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.imps.CuratorFrameworkState;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches subtrees of ZooKeeper, and passes the changed paths in batches to a {@link Reader}, by
 * default on the thread {@code catalog}. Safe for all threads.
 *
 * <p>ZooKeeper sends a client the events of all earlier changes before it answers a {@link
 * QuorumSync}. So after a sync, only the paths named in events need to be read, however large the
 * subtrees are. Events are lost while the connection is down; then everything is read again.
 */
public final class ZnodeWatch implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ZnodeWatch.class);

  /**
   * The first load is retried, so that a start survives a ZooKeeper leader election, which drops
   * all connections.
   */
  private static final int LOAD_ATTEMPTS = 5;

  private static final Duration LOAD_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration RETRY_AFTER = Duration.ofMillis(250);
  private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(10);

  /**
   * Reads znodes on the watch's thread, and throws {@link CatalogException} if ZooKeeper doesn't
   * answer.
   */
  public interface Reader {
    void readAll();

    /** Reads znodes that were created, changed or deleted. */
    void read(Collection<String> paths);

    /**
     * Whether changes of this znode's data come in bursts, so that their reads are rate-limited
     * (paced). On any thread.
     */
    boolean isPaced(String path);

    /** The time between two requests for paced znodes. On any thread. */
    Duration pause();
  }

  private final CuratorFramework zookeeper;
  private final List<String> roots;
  private final Reader reader;
  private final Watcher watcher = this::onEvent;
  private final Worker thread;

  /** The paths to read. Guarded by this, like the paced ones. */
  private final Set<String> urgent = new LinkedHashSet<>();

  private final Set<String> paced = new LinkedHashSet<>();

  /** Whether a change may have been missed. */
  private final AtomicBoolean isStale = new AtomicBoolean(true);

  private final AtomicBoolean isRetryDue = new AtomicBoolean();

  /** The session that has the watches. */
  private volatile @Nullable ZooKeeper watching;

  public ZnodeWatch(CuratorFramework zookeeper, List<String> roots, Reader reader) {
    this(zookeeper, roots, reader, new Worker("catalog"));
  }

  /**
   * @param thread runs the reader, and is closed with this watch
   */
  public ZnodeWatch(CuratorFramework zookeeper, List<String> roots, Reader reader, Worker thread) {
    this.thread = thread;
    this.zookeeper = zookeeper;
    this.roots = roots;
    this.reader = reader;
  }

  /**
   * Returns when all that changed before this call has been read. The first call begins the watch.
   *
   * @throws CatalogException if ZooKeeper doesn't answer within the limit
   */
  public void catchUp(Duration timeout) {
    await(() -> sync().thenRunAsync(() -> read(take(Integer.MAX_VALUE)), thread), timeout);
  }

  /**
   * Reads one znode that this session has just written or read, which needs no sync.
   *
   * @throws CatalogException if ZooKeeper doesn't answer within the limit
   */
  public void reread(String path, Duration timeout) {
    await(() -> CompletableFuture.runAsync(() -> read(List.of(path)), thread), timeout);
  }

  private void await(Callable<CompletableFuture<Void>> reading, Duration timeout) {
    try {
      reading.call().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof CatalogException explained ? explained : unavailable(e);
    } catch (Exception e) {
      throw unavailable(e);
    }
  }

  /**
   * Catches up with all znodes that aren't paced, and with one that is. Doesn't block, and has no
   * timeout.
   */
  public CompletableFuture<Void> catchUpWith(String pacedPath) {
    try {
      return sync().thenRun(() -> makeUrgent(pacedPath)).thenRunAsync(() -> read(take(0)), thread);
    } catch (Exception e) {
      return CompletableFuture.failedFuture(unavailable(e));
    }
  }

  private synchronized void makeUrgent(String path) {
    if (paced.remove(path)) {
      urgent.add(path);
    }
  }

  /**
   * Reads everything, and follows from then on.
   *
   * @throws CatalogException if ZooKeeper doesn't answer
   */
  public void load() {
    for (int attempt = 1; ; attempt++) {
      try {
        catchUp(LOAD_TIMEOUT);
        return;
      } catch (CatalogException e) {
        if (attempt == LOAD_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /** Runs a task on the thread, between two reads. */
  void execute(Runnable task) {
    thread.execute(task);
  }

  /** Reads everything again; only on the thread. Returns false if that has to be retried. */
  boolean reloadNow() {
    isStale.set(true);
    readInBackground(0);
    return !isStale.get();
  }

  /** Reads everything again, in the background. */
  public void reload() {
    isStale.set(true);
    thread.execute(() -> readInBackground(0));
  }

  @Override
  public void close() {
    thread.close();
    ZooKeeper session = watching;
    if (session != null) {
      for (String root : roots) {
        Watches.remove(session, root, watcher, Watcher.WatcherType.Any);
      }
    }
  }

  private synchronized void onEvent(WatchedEvent event) {
    String path = event.getPath();
    if (path == null) {
      if (event.getState() != Watcher.Event.KeeperState.SyncConnected) {
        reload();
      }
    } else if (event.getType() == Watcher.Event.EventType.NodeDataChanged && reader.isPaced(path)) {
      if (paced.add(path) && paced.size() == 1) {
        schedulePaced();
      }
    } else if (urgent.add(path) && urgent.size() == 1) {
      thread.execute(() -> readInBackground(0));
    }
  }

  private void schedulePaced() {
    thread.after(reader.pause(), () -> readInBackground(Znodes.PER_REQUEST));
  }

  /** All urgent paths, and the paced ones that have waited longest. */
  private synchronized List<String> take(int maxPaced) {
    List<String> paths = new ArrayList<>(paced.stream().limit(maxPaced).toList());
    paths.addAll(urgent);
    urgent.clear();
    paths.forEach(paced::remove);
    if (maxPaced > 0 && !paced.isEmpty()) {
      schedulePaced();
    }
    return paths;
  }

  private void readInBackground(int maxPaced) {
    try {
      read(take(maxPaced));
    } catch (CatalogException e) {
      log.debug("The catalog will be read again: {}", e.getMessage());
    }
  }

  private void read(List<String> paths) {
    boolean isRead = false;
    try {
      ZooKeeper session = zookeeper.getZookeeperClient().getZooKeeper();
      if (isStale.getAndSet(false) || session != watching) {
        watch(session);
        reader.readAll();
      } else if (!paths.isEmpty()) {
        reader.read(paths);
      }
      isRead = true;
    } catch (CatalogException e) {
      throw e;
    } catch (Exception e) {
      throw unavailable(e);
    } finally {
      if (!isRead) {
        retryLater();
      }
    }
  }

  private void watch(ZooKeeper session) throws Exception {
    for (String root : roots) {
      session.addWatch(root, watcher, AddWatchMode.PERSISTENT_RECURSIVE);
    }
    watching = session;
    // A new session may have reached a member of the ensemble that lags behind the copy.
    sync().get(SYNC_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void retryLater() {
    isStale.set(true);
    if (zookeeper.getState() == CuratorFrameworkState.STARTED && !isRetryDue.getAndSet(true)) {
      thread.after(
          RETRY_AFTER,
          () -> {
            isRetryDue.set(false);
            readInBackground(0);
          });
    }
  }

  /** Sent once; Curator would keep retrying for minutes while ZooKeeper is unavailable. */
  private CompletableFuture<Void> sync() {
    return QuorumSync.sendOnce(zookeeper)
        .exceptionally(
            failure -> {
              throw unavailable(failure);
            });
  }

  private CatalogException unavailable(Throwable cause) {
    return Znodes.unavailable(roots.get(0), cause);
  }
}
