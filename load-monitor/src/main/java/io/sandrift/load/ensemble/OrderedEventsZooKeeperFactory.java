package io.sandrift.load.ensemble;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.curator.utils.ConfigurableZookeeperFactory;
import org.apache.curator.utils.ZookeeperFactory;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ConnectStringParser;
import org.apache.zookeeper.client.HostProvider;
import org.apache.zookeeper.client.StaticHostProvider;
import org.apache.zookeeper.client.ZKClientConfig;
import org.jspecify.annotations.Nullable;

/**
 * Creates ZooKeeper handles that always report <em>disconnected</em> before <em>expired</em>. Every
 * Curator client must use this factory.
 *
 * <p>When a process resumes after a pause longer than its session timeout, the expiry is its first
 * event, because its client saw no lost connection. Curator then closes the old handle and opens a
 * new one. In Curator 5.9.0, the new handle's "connected" may be recorded before the old handle's
 * "expired". Without a disconnection between them, Curator considers itself disconnected from then
 * on. Inserting the missing event keeps the order that Curator relies on.
 */
public final class OrderedEventsZooKeeperFactory implements ZookeeperFactory {

  private final ZookeeperFactory handles = new ConfigurableZookeeperFactory();
  private final @Nullable Supplier<List<InetSocketAddress>> fallback;
  private final @Nullable ConnectionGate gate;
  private final Consumer<ZooKeeper> authenticate;

  public OrderedEventsZooKeeperFactory() {
    this(null, null, probe -> {});
  }

  /**
   * @param fallback see {@link Ensemble#fallback}
   * @param authenticate does for the gate's probes what Curator does for its handles
   */
  OrderedEventsZooKeeperFactory(
      @Nullable Supplier<List<InetSocketAddress>> fallback,
      @Nullable ConnectionGate gate,
      Consumer<ZooKeeper> authenticate) {
    this.fallback = fallback;
    this.gate = gate;
    this.authenticate = authenticate;
  }

  @Override
  public ZooKeeper newZooKeeper(
      String connectString, int sessionTimeout, Watcher watcher, boolean canBeReadOnly)
      throws Exception {
    return handles.newZooKeeper(
        connectString, sessionTimeout, new OrderingWatcher(watcher), canBeReadOnly);
  }

  @Override
  public ZooKeeper newZooKeeper(
      String connectString,
      int sessionTimeout,
      Watcher watcher,
      boolean canBeReadOnly,
      ZKClientConfig configuration)
      throws Exception {
    if (fallback == null && gate == null) {
      // Only such a handle can change the ensemble's configuration.
      return handles.newZooKeeper(
          connectString,
          sessionTimeout,
          new OrderingWatcher(watcher),
          canBeReadOnly,
          configuration);
    }
    ConnectionGate.Probes probes =
        host -> {
          ZooKeeper probe =
              new ZooKeeper(connectString, sessionTimeout, event -> {}, false, host, configuration);
          authenticate.accept(probe);
          return probe;
        };
    HostProvider hosts = hosts(connectString);
    return new ZooKeeper(
        connectString,
        sessionTimeout,
        new OrderingWatcher(watcher),
        canBeReadOnly,
        gate == null ? hosts : gate.before(hosts, probes),
        configuration);
  }

  private HostProvider hosts(String connectString) {
    List<InetSocketAddress> named = new ConnectStringParser(connectString).getServerAddresses();
    if (fallback == null) {
      return new PacedHostProvider(new StaticHostProvider(named), System::nanoTime);
    }
    InetSocketAddress local =
        new InetSocketAddress(named.get(0).getHostString(), named.get(0).getPort());
    return new PacedHostProvider(
        new LocalFirstHostProvider(local, fallback, System::nanoTime), System::nanoTime);
  }

  /** Puts one handle's events in order. Called only on that handle's event thread. */
  static final class OrderingWatcher implements Watcher {

    private final Watcher watcher;
    private boolean isConnected;

    OrderingWatcher(Watcher watcher) {
      this.watcher = watcher;
    }

    @Override
    public void process(WatchedEvent event) {
      if (event.getType() == EventType.None) {
        if (event.getState() == KeeperState.Expired && isConnected) {
          watcher.process(
              new WatchedEvent(EventType.None, KeeperState.Disconnected, event.getPath()));
        }
        isConnected =
            event.getState() == KeeperState.SyncConnected
                || event.getState() == KeeperState.ConnectedReadOnly
                || (isConnected && event.getState() == KeeperState.SaslAuthenticated);
      }
      watcher.process(event);
    }
  }
}
