package io.sandrift.load.ensemble;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Supplier;
import org.apache.curator.utils.ConfigurableZookeeperFactory;
import org.apache.curator.utils.ZookeeperFactory;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ConnectStringParser;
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
public final class OrderlyExpiry implements ZookeeperFactory {

  private final ZookeeperFactory handles = new ConfigurableZookeeperFactory();
  private final @Nullable Supplier<List<InetSocketAddress>> fallback;

  public OrderlyExpiry() {
    this(null);
  }

  /**
   * @param fallback see {@link Ensemble#fallback}
   */
  OrderlyExpiry(@Nullable Supplier<List<InetSocketAddress>> fallback) {
    this.fallback = fallback;
  }

  @Override
  public ZooKeeper newZooKeeper(
      String connectString, int sessionTimeout, Watcher watcher, boolean canBeReadOnly)
      throws Exception {
    return handles.newZooKeeper(connectString, sessionTimeout, new Orderly(watcher), canBeReadOnly);
  }

  @Override
  public ZooKeeper newZooKeeper(
      String connectString,
      int sessionTimeout,
      Watcher watcher,
      boolean canBeReadOnly,
      ZKClientConfig configuration)
      throws Exception {
    if (fallback == null) {
      return handles.newZooKeeper(
          connectString, sessionTimeout, new Orderly(watcher), canBeReadOnly, configuration);
    }
    InetSocketAddress named = new ConnectStringParser(connectString).getServerAddresses().get(0);
    InetSocketAddress local = new InetSocketAddress(named.getHostString(), named.getPort());
    return new ZooKeeper(
        connectString,
        sessionTimeout,
        new Orderly(watcher),
        canBeReadOnly,
        new PacedAttempts(new LocalFirst(local, fallback, System::nanoTime), System::nanoTime),
        configuration);
  }

  /** Puts one handle's events in order. Called only on that handle's event thread. */
  static final class Orderly implements Watcher {

    private final Watcher watcher;
    private boolean isConnected;

    Orderly(Watcher watcher) {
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
