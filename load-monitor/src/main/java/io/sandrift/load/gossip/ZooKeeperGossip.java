package io.sandrift.load.gossip;

import io.sandrift.load.ensemble.Ensemble;
import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.sample.Sample;
import io.sandrift.load.sample.SampleFormatException;
import io.sandrift.load.sample.SampleJson;
import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.watch.PersistentWatcher;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.framework.state.ConnectionStateListener;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exchanges load samples between servers through ZooKeeper. The ephemeral znode {@code
 * /sandrift/load/<id>} holds a server's last sample.
 *
 * <p>One persistent recursive watch reports every change, without being set again. Changed znodes
 * are noted, and read at this monitor's own pace, many in one request. So a monitor's reads are
 * bounded, however often other servers write.
 *
 * <pre>
 *   watch: changed a, b, a ──▶ {a, b} ──every "shortest"──▶ one multi-read of a and b ──▶ listener
 * </pre>
 *
 * <p>When the connection comes back, with the old session or a new one, the watch is set again and
 * everything is read once. This server's znode is created again if it has vanished, or belongs to a
 * session that is about to expire. All requests are made on one thread, {@code load-gossip}, so
 * that a ZooKeeper that doesn't answer blocks nothing else.
 */
public final class ZooKeeperGossip implements AutoCloseable {

  /** The parent znode of the samples. */
  static final String LOADS = ZnodeTree.LOAD.path();

  private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperGossip.class);

  /**
   * Maximum samples per request, so that the largest response fits the ZooKeeper client's limit.
   */
  private static final int MAX_READS_IN_ONE = 32;

  /** Interval between full reloads, in case a notification was lost. */
  private static final long RELIST_SECONDS = 60;

  private final CuratorFramework zookeeper;
  private final ServerId self;
  private final Supplier<GossipPace> pace;
  private final Consumer<Sample> listener;
  private final PersistentWatcher watcher;
  private final ConnectionStateListener onConnectionState = this::connectionChanged;
  private final Worker thread = new Worker("load-gossip");

  /** The next sample to write; a newer sample replaces it. */
  private final AtomicReference<@Nullable Sample> outgoing = new AtomicReference<>();

  /** Znodes whose data have changed since they were read. */
  private final Set<String> changed = ConcurrentHashMap.newKeySet();

  private final LongAdder writes = new LongAdder();
  private final LongAdder bytesWritten = new LongAdder();
  private final LongAdder readRequests = new LongAdder();
  private final LongAdder samplesRead = new LongAdder();
  private final LongAdder bytesRead = new LongAdder();
  private final LongAdder notifications = new LongAdder();
  private final LongAdder failures = new LongAdder();

  private final OnDemandTask reading;

  private volatile boolean isListDue = true;
  private volatile boolean isStarted;
  private volatile boolean closed;

  /**
   * @param zookeeper the caller starts it, and closes it after this object
   * @param pace queried before each batch of reads
   * @param listener receives other servers' samples, on {@code load-gossip}
   */
  public ZooKeeperGossip(
      CuratorFramework zookeeper,
      ServerId self,
      Supplier<GossipPace> pace,
      Consumer<Sample> listener) {
    this.zookeeper = zookeeper;
    this.self = self;
    this.pace = pace;
    this.listener = listener;
    this.reading = thread.whileNeeded(() -> pace.get().shortest(), this::readBatch);
    this.watcher = new PersistentWatcher(zookeeper, LOADS, true);
  }

  /** Starts to watch the samples. ZooKeeper need not be reachable yet. */
  public void start() {
    isStarted = true;
    zookeeper.getConnectionStateListenable().addListener(onConnectionState);
    watcher.getListenable().addListener(this::notified);
    watcher.getResetListenable().addListener(this::listAgain);
    thread.execute(
        () -> {
          try {
            // The watch works without the parent znode, but listing its children doesn't.
            zookeeper.createContainers(LOADS);
          } catch (Exception e) {
            failed("could not make " + LOADS, e);
          }
          watcher.start();
          if (readBatch()) {
            reading.wake();
          }
        });
    thread.every(Duration.ofSeconds(RELIST_SECONDS), this::listAgain);
  }

  /** Writes a sample as soon as possible. An earlier sample that is still waiting is dropped. */
  public void publish(Sample sample) {
    if (outgoing.getAndSet(sample) == null) {
      thread.execute(this::write);
    }
  }

  /** Returns the traffic so far. */
  public GossipTraffic traffic() {
    return new GossipTraffic(
        writes.sum(),
        bytesWritten.sum(),
        readRequests.sum(),
        samplesRead.sum(),
        bytesRead.sum(),
        notifications.sum(),
        failures.sum());
  }

  /** Deletes this server's sample and stops watching. May be called twice. */
  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    zookeeper.getConnectionStateListenable().removeListener(onConnectionState);
    watcher.close();
    thread.close();
    // After a failed start, the sample may be that of a running server with the same id.
    if (isStarted && zookeeper.getZookeeperClient().isConnected()) {
      try {
        zookeeper.delete().inBackground().forPath(path(self));
      } catch (Exception e) {
        LOG.debug("{} will be removed when the session ends", path(self), e);
      }
    }
  }

  // ---- Writing.

  private void write() {
    Sample sample = outgoing.getAndSet(null);
    if (sample == null || closed) {
      return;
    }
    byte[] bytes = SampleJson.encode(sample, pace.get().maxBytes());
    String path = path(self);
    try {
      Ensemble.putEphemeral(zookeeper, path, bytes);
      writes.increment();
      bytesWritten.add(bytes.length);
    } catch (Exception e) {
      failed("could not write " + path, e);
    }
  }

  // ---- Reading.

  private void notified(WatchedEvent event) {
    notifications.increment();
    String path = event.getPath();
    if (path == null || !path.startsWith(LOADS + "/") || path.equals(path(self))) {
      return;
    }
    if (event.getType() == EventType.NodeDataChanged || event.getType() == EventType.NodeCreated) {
      changed.add(path);
      reading.wake();
    } else if (event.getType() == EventType.NodeDeleted) {
      changed.remove(path);
    }
  }

  private void listAgain() {
    isListDue = true;
    reading.wake();
  }

  /** Reads the changed samples once, and returns whether a retry is needed. */
  private boolean readBatch() {
    try {
      if (isListDue) {
        list();
      }
      read();
      return false;
    } catch (Exception e) {
      isListDue = true;
      failed("could not read the others' load", e);
      return true;
    }
  }

  private void list() throws Exception {
    // Clear the flag before reading the list, so that a later change sets it again.
    isListDue = false;
    readRequests.increment();
    try {
      for (String child : zookeeper.getChildren().forPath(LOADS)) {
        changed.add(LOADS + "/" + child);
      }

    } catch (KeeperException.NoNodeException e) {
      LOG.debug("No server has published a load sample yet");
    }
  }

  private void read() throws Exception {
    changed.remove(path(self));
    List<String> due = new ArrayList<>(changed);
    for (int from = 0; from < due.size() && !closed; from += MAX_READS_IN_ONE) {
      List<String> some = due.subList(from, Math.min(due.size(), from + MAX_READS_IN_ONE));
      // Clear the marks before reading, so that a later change marks the znode again.
      some.forEach(changed::remove);
      readRequests.increment();
      List<OpResult> results = session().multi(some.stream().map(Op::getData).toList());
      for (OpResult result : results) {
        if (result instanceof OpResult.GetDataResult data) {
          deliver(data.getData());
        }
      }
    }
  }

  private void deliver(byte @Nullable [] bytes) {
    if (bytes == null || bytes.length == 0) {
      return;
    }
    samplesRead.increment();
    bytesRead.add(bytes.length);
    try {
      Sample sample = SampleJson.decode(bytes);
      if (!sample.server().equals(self)) {
        listener.accept(sample);
      }
    } catch (SampleFormatException e) {
      LOG.warn("Ignoring an unreadable load sample in ZooKeeper: {}", e.getMessage());
    }
  }

  // ---- Connection.

  private void connectionChanged(CuratorFramework client, ConnectionState state) {
    if (state == ConnectionState.RECONNECTED) {
      listAgain();
    }
  }

  private ZooKeeper session() throws Exception {
    return zookeeper.getZookeeperClient().getZooKeeper();
  }

  private void failed(String what, Exception e) {
    FaultHandler.reportIfBug("Exchanging load samples", e);
    failures.increment();
    if (!closed) {
      LOG.warn("{}: {}; retrying", what, e.toString());
    }
  }

  private static String path(ServerId id) {
    return LOADS + "/" + id;
  }
}
