package io.sandrift.server.node;

import io.sandrift.load.ensemble.Ensemble;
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

/**
 * Reports the state of this server's ZooKeeper connection: since when ZooKeeper has been
 * unreachable, or else the state of the ensemble. Updated on Curator's thread; may be read on any
 * thread.
 */
final class ZooKeeperConnectionState implements ZooKeeperStatus, AutoCloseable {

  /** How long the ensemble's state is cached. Reading it costs a request for each machine. */
  private static final long CACHE_NANOS = TimeUnit.SECONDS.toNanos(1);

  static final String QUORUM_ADVICE =
      "start sandrift-zookeeper on most of the voters, or fix the network; if those are lost for good, see 'sandrift cluster recover --new-ensemble'";

  private record Reading(long nanos, Optional<EnsembleState> state) {}

  private final CuratorFramework zookeeper;
  private final String connectString;
  private final boolean isManaged;
  private final InstantSource clock;
  private final ConnectionStateListener listener = this::changed;
  private final Worker reading;
  private volatile @Nullable Instant awaySince;
  private volatile @Nullable Reading last;

  /**
   * @param zookeeper connected
   */
  ZooKeeperConnectionState(CuratorFramework zookeeper, Ensemble ensemble, InstantSource clock) {
    this.reading = new Worker("ensemble-status");
    this.zookeeper = zookeeper;
    this.connectString = ensemble.connectString();
    this.isManaged = ensemble.fallback() != null;
    this.clock = clock;
    zookeeper.getConnectionStateListenable().addListener(listener);
  }

  @Override
  public String connectString() {
    return connectString;
  }

  @Override
  public String remedy() {
    return isManaged ? QUORUM_ADVICE : ZooKeeperStatus.super.remedy();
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
    long now = System.nanoTime();
    Reading shared = last;
    if (shared != null && now - shared.nanos() < CACHE_NANOS) {
      return shared.state();
    }
    CompletableFuture<Optional<EnsembleState>> read =
        reading.submit(() -> new RosterZnodes(zookeeper).read());
    Optional<EnsembleState> found =
        read.exceptionally(failure -> Optional.empty())
            .completeOnTimeout(Optional.empty(), 1, TimeUnit.SECONDS)
            .join();
    read.cancel(false);
    last = new Reading(now, found);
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
