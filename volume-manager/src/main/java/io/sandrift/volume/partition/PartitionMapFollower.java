package io.sandrift.volume.partition;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.volume.catalog.VolumeName;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.imps.CuratorFrameworkState;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.framework.state.ConnectionStateListener;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an up-to-date copy of one volume's partition map from ZooKeeper. It watches for changes,
 * and reads the map when a caller knows that there must be a change. It never goes back to an older
 * map. While many maps change it may be ten seconds behind ({@link MapReadThrottle}); a caller that
 * can't wait calls {@link #refresh} or {@link #expectChange}. Safe for all threads; never blocks.
 *
 * <p>The watch is a one-time watch that is set again after it fires. ZooKeeper drops such a watch
 * with the volume's znodes. A persistent watch, as in {@code CuratorCache}, would stay on the
 * ZooKeeper server for as long as this process runs, since the client can only ask it to remove all
 * watches of a path or none.
 */
public final class PartitionMapFollower implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(PartitionMapFollower.class);

  private static final Duration READ_TIMEOUT = Duration.ofSeconds(4);
  private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);

  private final CuratorFramework zookeeper;
  private final VolumeName name;
  private final MapZnodes znodes;
  private final MapReadThrottle pace;
  private final Watcher watcher = this::changed;
  private final ConnectionStateListener onConnectionState = this::connectionChanged;
  private final Consumer<PartitionMap> onNewer;
  private final AtomicBoolean willListen = new AtomicBoolean();
  private final AtomicBoolean isFailing = new AtomicBoolean();
  private final AtomicBoolean isExpected = new AtomicBoolean();
  private volatile boolean isClosed;
  private volatile StoredMap stored;

  /**
   * Guards the two fields below. Separate from this object's lock, which is held while listeners
   * are notified.
   */
  private final Object readLock = new Object();

  private CompletableFuture<Void> lastRead = CompletableFuture.completedFuture(null);
  private boolean hasLastReadBegun = true;

  /**
   * @param known the map that is already known
   * @param onNewer called with each newer map before {@link #current} returns it; on any thread,
   *     one at a time; must not block
   */
  PartitionMapFollower(
      CuratorFramework zookeeper,
      VolumeName name,
      PartitionMap known,
      Consumer<PartitionMap> onNewer,
      MapReadThrottle pace) {
    this.zookeeper = zookeeper;
    this.name = name;
    this.znodes = new MapZnodes(zookeeper, name, known.volume());
    this.stored = StoredMap.unread(known);
    this.onNewer = onNewer;
    this.pace = pace;
  }

  /** Begins to follow. */
  public void start() {
    pace.shareWith(current().servers());
    zookeeper.getConnectionStateListenable().addListener(onConnectionState);
    listen();
  }

  /** The newest map that is known. */
  public PartitionMap current() {
    return stored.map();
  }

  /**
   * Looks for a newer map than {@code known}, even if the connected ensemble member lags behind.
   *
   * @return the newest map; fails with {@link CatalogException} if ZooKeeper doesn't answer, after
   *     eight seconds at most
   */
  public CompletableFuture<PartitionMap> refresh(PartitionMap known) {
    return current().version() > known.version()
        ? CompletableFuture.completedFuture(current())
        : readLatest().thenApply(done -> current());
  }

  /**
   * Announces that a caller waits for a newer map, as a request does whose primary is silent. The
   * map is then read as soon as it changes, regardless of the pace. Until then nothing is sent to
   * ZooKeeper, however often this is called.
   */
  public void expectChange() {
    isExpected.set(true);
    if (!isFailing.get()) {
      listenIfDue();
    }
  }

  /** The newest map, for another server's {@link #adoptFromPeer}. */
  public byte[] toPeer() {
    StoredMap known = stored;
    byte[] json = PartitionMapJson.encode(known);
    return ByteBuffer.allocate(Integer.BYTES + json.length)
        .putInt(known.znodeVersion())
        .put(json)
        .array();
  }

  /** Adopts a map that another server has read from ZooKeeper, unless a newer map is known. */
  public void adoptFromPeer(byte[] bytes) {
    adopt(
        PartitionMapJson.decode(
            Arrays.copyOfRange(bytes, Integer.BYTES, bytes.length),
            ByteBuffer.wrap(bytes).getInt()));
  }

  /** Whether the client is connected, so that ZooKeeper would report a change. */
  public boolean isConnected() {
    return zookeeper.getZookeeperClient().isConnected();
  }

  /** Stops following. */
  @Override
  public void close() {
    isClosed = true;
    zookeeper.getConnectionStateListenable().removeListener(onConnectionState);
    znodes.unwatch(watcher);
  }

  StoredMap stored() {
    return stored;
  }

  MapZnodes znodes() {
    return znodes;
  }

  /**
   * Reads and adopts a map that includes every change before this call. A read in flight may return
   * an older map, so all callers that arrive meanwhile share the next read.
   */
  CompletableFuture<Void> readLatest() {
    CompletableFuture<Void> before;
    CompletableFuture<Void> mine;
    synchronized (readLock) {
      if (!hasLastReadBegun) {
        return lastRead;
      }
      before = lastRead;
      mine = new CompletableFuture<>();
      lastRead = mine;
      hasLastReadBegun = false;
    }
    before.whenComplete((found, failure) -> begin(mine)).exceptionally(FaultHandler::endOfChain);
    return mine;
  }

  private void begin(CompletableFuture<Void> readLatest) {
    synchronized (readLock) {
      hasLastReadBegun = true;
    }
    CompletableFuture<?> synced = znodes.sync();
    CompletableFuture<Void> taken = znodes.read(stored, null).thenAccept(this::adopt);
    znodes
        .within(READ_TIMEOUT, synced.thenCompose(done -> taken))
        .whenComplete(
            (done, failure) -> {
              if (failure == null) {
                readLatest.complete(null);
              } else {
                readLatest.completeExceptionally(failure);
              }
            })
        .exceptionally(FaultHandler::endOfChain);
  }

  /** Adopts a map that was read or written, unless a newer map is known. */
  synchronized void adopt(StoredMap found) {
    PartitionMap map = found.map();
    if (!map.volume().equals(current().volume())) {
      return;
    }
    boolean isNewer = map.version() > current().version();
    if (isNewer) {
      pace.shareWith(map.servers());
      onNewer.accept(map);
    }
    stored =
        new StoredMap(isNewer ? map : current(), (found.isRead() ? found : stored).firstVersion());
  }

  /** Reads the map, and sets the watch for its next change. */
  private void listen() {
    if (!isClosed && zookeeper.getState() != CuratorFrameworkState.STOPPED) {
      znodes
          .read(stored, watcher)
          .thenAccept(
              found -> {
                if (!isClosed) {
                  adopt(found);
                }
              })
          .whenComplete((done, failure) -> listened(failure))
          .exceptionally(FaultHandler::endOfChain);
    }
  }

  private void listened(@Nullable Throwable failure) {
    boolean wasFailing = isFailing.getAndSet(failure != null);
    if (isClosed) {
      // The follower was closed during the request, whose answer has set the watch.
      znodes.unwatch(watcher);
    } else if (failure != null) {
      if (!wasFailing) {
        LOG.warn(
            "The partition map of volume '{}' will be read again: {}", name, failure.getMessage());
      }
      listenAfter(PAUSE_AFTER_FAILURE);
    }
  }

  private void listenAfter(Duration pause) {
    if (isClosed || willListen.getAndSet(true)) {
      return;
    }
    long delay = pause.toNanos() + (isExpected.getAndSet(false) ? 0 : pace.nextDelayNanos());
    if (delay == 0) {
      listenIfDue();
    } else {
      CompletableFuture.delayedExecutor(delay, TimeUnit.NANOSECONDS, Runnable::run)
          .execute(this::listenIfDue);
    }
  }

  private void listenIfDue() {
    if (willListen.getAndSet(false)) {
      listen();
    }
  }

  private void changed(WatchedEvent event) {
    if (event.getType() == Watcher.Event.EventType.NodeDeleted) {
      // If the volume was deleted with its map, this follower is about to be closed.
      listenAfter(PAUSE_AFTER_FAILURE);
    } else if (event.getType() != Watcher.Event.EventType.None) {
      listenAfter(Duration.ZERO);
    }
  }

  /** Watches end with ZooKeeper's session, and the session may be a new one now. */
  private void connectionChanged(CuratorFramework client, ConnectionState state) {
    if (state == ConnectionState.RECONNECTED) {
      listenAfter(Duration.ZERO);
    }
  }
}
