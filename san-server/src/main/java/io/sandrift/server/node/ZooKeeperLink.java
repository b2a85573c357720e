package io.sandrift.server.node;

import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.RosterZnodes;
import io.sandrift.load.task.Worker;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.framework.state.ConnectionStateListener;
import org.jspecify.annotations.Nullable;

/** Tracks since when ZooKeeper is unreachable. Updated on Curator's thread; read on any. */
final class ZooKeeperLink implements ZooKeeperStatus, AutoCloseable {

  private final CuratorFramework zookeeper;
  private final String connectString;
  private final InstantSource clock;
  private final ConnectionStateListener listener = this::changed;
  private final Worker reading = new Worker("ensemble-status");
  private volatile @Nullable Instant awaySince;

  /**
   * @param zookeeper connected
   */
  ZooKeeperLink(CuratorFramework zookeeper, String connectString, InstantSource clock) {
    this.zookeeper = zookeeper;
    this.connectString = connectString;
    this.clock = clock;
    zookeeper.getConnectionStateListenable().addListener(listener);
  }

  @Override
  public String connectString() {
    return connectString;
  }

  @Override
  public Optional<Instant> awaySince() {
    return Optional.ofNullable(awaySince);
  }

  @Override
  public Optional<EnsembleState> ensemble() {
    if (awaySince != null) {
      return Optional.empty();
    }
    CompletableFuture<Optional<EnsembleState>> read =
        reading.submit(() -> new RosterZnodes(zookeeper).read());
    Optional<EnsembleState> found =
        read.exceptionally(failure -> Optional.empty())
            .completeOnTimeout(Optional.empty(), 1, TimeUnit.SECONDS)
            .join();
    read.cancel(false);
    return found;
  }

  @Override
  public void close() {
    reading.close();
    zookeeper.getConnectionStateListenable().removeListener(listener);
  }

  private void changed(CuratorFramework client, ConnectionState state) {
    if (state.isConnected()) {
      awaySince = null;
    } else if (awaySince == null) {
      awaySince = clock.instant();
    }
  }
}
