package io.sandrift.load.ensemble;

import io.sandrift.load.json.Json;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.curator.framework.api.transaction.TransactionOp;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.apache.curator.utils.ZKPaths;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A small key-value table in ZooKeeper, with one znode for each key, changed by compare-and-set. A
 * cached copy in memory stays readable while ZooKeeper is unreachable, and shows this process's own
 * changes at once.
 *
 * <p>Thread-safe. {@link #cached} never blocks; other reads and all changes wait for ZooKeeper.
 *
 * @param <T> an immutable value
 */
public final class ZnodeTable<T> implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ZnodeTable.class);
  private static final int ATTEMPTS = 20;

  /**
   * The largest value. ZooKeeper drops the connection of a client whose request exceeds 1 MiB, and
   * a request also has a path and an access list.
   */
  public static final int MAX_VALUE_BYTES = (1 << 20) - 2048;

  /** The cause of a failure if a value exceeds {@link #MAX_VALUE_BYTES}. Nothing was sent. */
  public static final class TooLargeException extends Exception {
    private TooLargeException(int bytes) {
      super(
          "it would take %d bytes, and ZooKeeper stores up to %d"
              .formatted(bytes, MAX_VALUE_BYTES));
    }
  }

  /** Reads one znode, and decides what a damaged one means. */
  @FunctionalInterface
  public interface Decoder<T> {

    /**
     * @return null if the znode counts as absent, and may be overwritten
     * @throws IOException to refuse it: the copy keeps its former value, and reads and changes fail
     */
    @Nullable T decode(ChildData znode) throws IOException;
  }

  /** How values are encoded and decoded, and which exception is thrown when a request fails. */
  public record Format<T>(
      Function<T, byte[]> encoder,
      Decoder<T> decoder,
      BiFunction<String, Exception, RuntimeException> failure) {

    /** Records as {@link Json#stored} writes them. One that can't be read is refused. */
    public static <T> Format<T> json(
        int format, Class<T> type, BiFunction<String, Exception, RuntimeException> failure) {
      return new Format<>(
          value -> Json.stored(format, value),
          znode -> Json.readStored(znode.getData(), format, type),
          failure);
    }
  }

  private final CuratorFramework zookeeper;
  private final String parent;
  private final Format<T> format;
  private final CuratorCache cache;
  private final SortedMap<String, T> values = new ConcurrentSkipListMap<>();
  private final List<Consumer<String>> listeners = new CopyOnWriteArrayList<>();

  /** The version of each znode that the copy shows. Guarded by this. */
  private final Map<String, Stat> versions = new HashMap<>();

  /**
   * Keys whose own write has had no event yet. Earlier events must not undo it. Guarded by this.
   */
  private final Set<String> awaitingEvent = new HashSet<>();

  /** Keys whose copy has a former value, because the present one is refused. Guarded by this. */
  private final Set<String> unreadable = new HashSet<>();

  private final CountDownLatch loaded = new CountDownLatch(1);
  private volatile boolean isStarted;

  private ZnodeTable(
      CuratorFramework zookeeper, String parent, CuratorCache cache, Format<T> format) {
    this.zookeeper = zookeeper;
    this.parent = parent;
    this.cache = cache;
    this.format = format;
  }

  /** The znodes beneath a parent; their names are the keys. */
  public static <T> ZnodeTable<T> beneath(
      CuratorFramework zookeeper, String parent, Format<T> format) {
    return new ZnodeTable<>(zookeeper, parent, CuratorCache.build(zookeeper, parent), format);
  }

  /** A table of one znode, whose key is its name. */
  public static <T> ZnodeTable<T> single(
      CuratorFramework zookeeper, String parent, String key, Format<T> format) {
    CuratorCache cache =
        CuratorCache.build(zookeeper, parent + "/" + key, CuratorCache.Options.SINGLE_NODE_CACHE);
    return new ZnodeTable<>(zookeeper, parent, cache, format);
  }

  /** Tells a listener the key of each change, once the copy has it. It must not block. */
  public void onChange(Consumer<String> listener) {
    listeners.add(listener);
  }

  /** Begins to keep the copy in memory. ZooKeeper need not answer yet. */
  public void start() {
    isStarted = true;
    cache.listenable().addListener((type, before, now) -> onCacheEvent(before, now));
    cache
        .listenable()
        .addListener(CuratorCacheListener.builder().forInitialized(loaded::countDown).build());
    cache.start();
  }

  /** Waits until the copy has all that ZooKeeper had at {@link #start}. */
  public void awaitLoaded(Duration timeout) {
    callZooKeeper(
        "read",
        "",
        () -> {
          if (!loaded.await(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
            throw new TimeoutException("no answer in " + timeout.toSeconds() + " s");
          }
          return true;
        });
  }

  public Optional<T> cached(String key) {
    return Optional.ofNullable(values.get(key));
  }

  /** A view of the whole copy, by key. */
  public SortedMap<String, T> cached() {
    return Collections.unmodifiableSortedMap(values);
  }

  /** Reads a value from ZooKeeper, bypassing the cached copy. */
  public Optional<T> read(String key) {
    return callZooKeeper("read", key, () -> decoded(fetch(key)));
  }

  /** As {@link #read}, but fetches the value only if the cached copy has another version of it. */
  public Optional<T> readIfChanged(String key) {
    return callZooKeeper(
            "read", key, () -> cachedAt(key, zookeeper.checkExists().forPath(path(key))))
        .or(() -> read(key));
  }

  private synchronized Optional<T> cachedAt(String key, @Nullable Stat current) {
    Stat shown = versions.get(key);
    return current != null
            && shown != null
            && shown.getMzxid() == current.getMzxid()
            && !unreadable.contains(key)
        ? cached(key)
        : Optional.empty();
  }

  /**
   * Changes a value by compare-and-set, and returns the result. An equal result is not written.
   *
   * @param change from and to empty for an absent key; called again after a conflict, and perhaps
   *     with its own result if ZooKeeper's answer was lost
   */
  public Optional<T> update(String key, UnaryOperator<Optional<T>> change) {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      ChildData znode =
          callZooKeeper("read", key, () -> Optional.ofNullable(fetch(key))).orElse(null);
      Optional<T> before = callZooKeeper("read", key, () -> decoded(znode));
      Optional<T> after = change.apply(before);
      if (after.equals(before) || callZooKeeper("change", key, () -> write(key, znode, after))) {
        return after;
      }
    }
    throw format
        .failure()
        .apply(
            "could not change " + path(key) + ": others keep changing it; repeat",
            new KeeperException.BadVersionException(path(key)));
  }

  /**
   * Prepares a change as a part of the caller's transaction, which then fails if the value has
   * changed since it was read here. Call {@link #refresh} after the transaction.
   *
   * @param change may throw to refuse; if it returns its argument, the operation is only a check
   * @return nothing if the key is absent and stays so
   */
  public List<CuratorOp> operations(String key, UnaryOperator<Optional<T>> change) {
    ChildData znode =
        callZooKeeper("read", key, () -> Optional.ofNullable(fetch(key))).orElse(null);
    Optional<T> before = callZooKeeper("read", key, () -> decoded(znode));
    Optional<T> after = change.apply(before);
    return znode == null && after.isEmpty()
        ? List.of()
        : List.of(callZooKeeper("change", key, () -> operation(key, znode, before, after)));
  }

  private CuratorOp operation(
      String key, @Nullable ChildData read, Optional<T> before, Optional<T> after)
      throws Exception {
    TransactionOp operation = zookeeper.transactionOp();
    if (read == null) {
      if (zookeeper.checkExists().forPath(parent) == null) {
        zookeeper.create().orSetData().creatingParentsIfNeeded().forPath(parent, new byte[0]);
      }
      return operation.create().forPath(path(key), encoded(after.orElseThrow(), null));
    }
    int version = read.getStat().getVersion();
    if (after.equals(before)) {
      return operation.check().withVersion(version).forPath(path(key));
    }
    return after.isEmpty()
        ? operation.delete().withVersion(version).forPath(path(key))
        : operation.setData().withVersion(version).forPath(path(key), encoded(after.get(), read));
  }

  /** Makes the cached copy show a value that this process has changed in a transaction. */
  public void refresh(String key) {
    callZooKeeper(
        "read",
        key,
        () -> {
          Stat shown = shown(key);
          ChildData znode = fetch(key);
          if (znode != null) {
            wrote(key, znode.getStat(), znode.getData());
          } else if (shown != null) {
            forgetCreatedWith(key, shown);
          }
          return true;
        });
  }

  /** Adds a value; false if the key has a znode already. */
  public boolean create(String key, T value) {
    return callZooKeeper("create", key, () -> write(key, null, Optional.of(value)));
  }

  /** Sets a value, whatever the znode held. */
  public void put(String key, T value) {
    callZooKeeper(
        "change",
        key,
        () -> {
          byte[] data = encoded(value, null);
          Stat stat = new Stat();
          zookeeper
              .create()
              .orSetData()
              .storingStatIn(stat)
              .creatingParentsIfNeeded()
              .forPath(path(key), data);
          wrote(key, stat, data);
          return true;
        });
  }

  /** Deletes a znode, whatever it held; false if there was none. */
  public boolean delete(String key) {
    return callZooKeeper("delete", key, () -> delete(key, -1));
  }

  @Override
  public void close() {
    cache.close();
  }

  /** A value that an earlier version has stored slightly above the limit may still shrink. */
  private byte[] encoded(T value, @Nullable ChildData before) throws TooLargeException {
    byte[] data = format.encoder().apply(value);
    if (data.length
        > Math.max(MAX_VALUE_BYTES, before == null ? 0 : before.getStat().getDataLength())) {
      throw new TooLargeException(data.length);
    }
    return data;
  }

  private @Nullable ChildData fetch(String key) throws Exception {
    try {
      Stat stat = new Stat();
      byte[] data = zookeeper.getData().storingStatIn(stat).forPath(path(key));
      return new ChildData(path(key), stat, data);
    } catch (KeeperException.NoNodeException e) {
      return null;
    }
  }

  /** Returns false if the znode is no longer as it was read. */
  private boolean write(String key, @Nullable ChildData read, Optional<T> value) throws Exception {
    try {
      if (value.isEmpty()) {
        return delete(key, Objects.requireNonNull(read).getStat().getVersion());
      }
      byte[] data = encoded(value.get(), read);
      Stat stat = new Stat();
      if (read == null) {
        zookeeper.create().storingStatIn(stat).creatingParentsIfNeeded().forPath(path(key), data);
      } else {
        stat =
            zookeeper.setData().withVersion(read.getStat().getVersion()).forPath(path(key), data);
      }
      wrote(key, stat, data);
      return true;
    } catch (KeeperException.BadVersionException
        | KeeperException.NodeExistsException
        | KeeperException.NoNodeException conflict) {
      return false;
    }
  }

  private boolean delete(String key, int version) throws Exception {
    Stat shown = shown(key);
    boolean existed = true;
    try {
      zookeeper.delete().withVersion(version).forPath(path(key));
    } catch (KeeperException.NoNodeException e) {
      existed = false;
    }
    if (shown != null) {
      forgetCreatedWith(key, shown);
    }
    return existed;
  }

  private void wrote(String key, Stat stat, byte[] data) throws Exception {
    synchronized (this) {
      Stat shown = versions.get(key);
      if (!isStarted || (shown != null && isAtLeast(shown, stat))) {
        return;
      }
      awaitingEvent.add(key);
      store(key, new ChildData(path(key), stat, data));
    }
    notifyListeners(key);
    if (stat.getVersion() == 0) {
      watchForDeletion(key, stat);
    }
  }

  /** The cache tells of no deletion if another process deletes a znode before it was fetched. */
  private void watchForDeletion(String key, Stat written) throws Exception {
    zookeeper
        .getData()
        .usingWatcher(
            (Watcher)
                event -> {
                  if (event.getType() == Watcher.Event.EventType.NodeDeleted) {
                    forgetCreatedWith(key, written);
                  }
                })
        .inBackground(
            (client, event) -> {
              if (event.getResultCode() == KeeperException.Code.NONODE.intValue()) {
                forgetCreatedWith(key, written);
              }
            })
        .forPath(path(key));
  }

  /** Removes a deleted znode from the copy, unless the copy already shows a successor. */
  private void forgetCreatedWith(String key, Stat deleted) {
    synchronized (this) {
      Stat shown = shown(key);
      if (shown == null || shown.getCzxid() != deleted.getCzxid()) {
        return;
      }
      forget(key);
    }
    notifyListeners(key);
  }

  private synchronized @Nullable Stat shown(String key) {
    return versions.get(key);
  }

  private void onCacheEvent(@Nullable ChildData before, @Nullable ChildData now) {
    ChildData znode = Objects.requireNonNull(now == null ? before : now);
    ZKPaths.PathAndNode place = ZKPaths.getPathAndNode(znode.getPath());
    if (!place.getPath().equals(parent)) {
      return;
    }
    String key = place.getNode();
    if (now == null ? forget(key) : storeIfNewer(key, now)) {
      notifyListeners(key);
    }
  }

  private synchronized boolean storeIfNewer(String key, ChildData znode) {
    Stat shown = versions.get(key);
    if (shown != null && awaitingEvent.contains(key) && isAtLeast(shown, znode.getStat())) {
      if (isAtLeast(znode.getStat(), shown)) {
        awaitingEvent.remove(key);
      }
      return false;
    }
    awaitingEvent.remove(key);
    store(key, znode);
    return true;
  }

  private synchronized boolean forget(String key) {
    awaitingEvent.remove(key);
    unreadable.remove(key);
    values.remove(key);
    return versions.remove(key) != null;
  }

  private static boolean isAtLeast(Stat stat, Stat other) {
    return stat.getMzxid() >= other.getMzxid();
  }

  private void store(String key, ChildData znode) {
    versions.put(key, znode.getStat());
    try {
      decoded(znode).ifPresentOrElse(value -> values.put(key, value), () -> values.remove(key));
      unreadable.remove(key);
    } catch (IOException e) {
      unreadable.add(key);
      LOG.warn("Ignoring {}: {}", znode.getPath(), e.getMessage());
    }
  }

  private Optional<T> decoded(@Nullable ChildData znode) throws IOException {
    try {
      return znode == null ? Optional.empty() : Optional.ofNullable(format.decoder().decode(znode));
    } catch (RuntimeException e) {
      throw new IOException(e.toString(), e);
    }
  }

  private void notifyListeners(String key) {
    listeners.forEach(listener -> listener.accept(key));
  }

  private <R> R callZooKeeper(String verb, String key, Callable<R> request) {
    try {
      return request.call();
    } catch (TooLargeException e) {
      throw format
          .failure()
          .apply("could not %s %s: %s".formatted(verb, path(key), e.getMessage()), e);
    } catch (IOException e) {
      throw format.failure().apply(path(key) + " in ZooKeeper can't be read: " + e.getMessage(), e);
    } catch (Exception e) {
      ZnodeRequests.keepInterrupt(e);
      throw format
          .failure()
          .apply(
              ("could not %s %s (%s); " + ZnodeRequests.advice()).formatted(verb, path(key), e), e);
    }
  }

  private String path(String key) {
    return parent + "/" + key;
  }
}
