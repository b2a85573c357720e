package io.sandrift.server.node;

import io.sandrift.load.ensemble.Ensemble;
import io.sandrift.load.ensemble.roster.EnsembleState;
import io.sandrift.load.ensemble.roster.RosterZnodes;
import io.sandrift.load.task.Worker;
import io.sandrift.server.admin.http.ZooKeeperStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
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

  /** A member that restarts or an election interrupts the connection for a second or two. */
  static final Duration SHORT_INTERRUPTION = Duration.ofSeconds(5);

  /** Voters that reboot are back by then, so only a longer outage suggests that they are lost. */
  private static final Duration LONG_OUTAGE = Duration.ofMinutes(5);

  /** A time without a connection. */
  private record Outage(Instant since, long sinceNanos, CompletableFuture<Void> end) {}

  private record Reading(long nanos, Optional<EnsembleState> state) {}

  private final CuratorFramework zookeeper;
  private final String connectString;
  private final boolean isManaged;
  private final InstantSource clock;
  private final ConnectionStateListener listener = this::changed;
  private final Worker reading;
  private final LongSupplier nanoTime;
  private volatile @Nullable Outage outage;
  private volatile @Nullable Reading last;

  /**
   * @param zookeeper connected
   */
  ZooKeeperConnectionState(
      CuratorFramework zookeeper, Ensemble ensemble, InstantSource clock, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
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
    Outage now = outage;
    return isManaged
        ? quorumAdvice(now == null ? Duration.ZERO : lengthOf(now))
        : ZooKeeperStatus.super.remedy();
  }

  /** What to do when most voters of an ensemble that Sandrift runs have been silent for so long. */
  static String quorumAdvice(Duration outage) {
    String advice = "start sandrift-zookeeper on most of the voters, or fix the network";
    return outage.compareTo(LONG_OUTAGE) < 0
        ? advice
        : advice + "; if those are lost for good, see 'sandrift cluster recover --new-ensemble'";
  }

  @Override
  public void awaitReconnection() {
    Outage now = outage;
    long leftNanos = now == null ? 0 : SHORT_INTERRUPTION.minus(lengthOf(now)).toNanos();
    if (now != null && leftNanos > 0) {
      now.end().copy().completeOnTimeout(null, leftNanos, TimeUnit.NANOSECONDS).join();
    }
  }

  private Duration lengthOf(Outage outage) {
    return Duration.ofNanos(nanoTime.getAsLong() - outage.sinceNanos());
  }

  @Override
  public Optional<Instant> awaySince() {
    return Optional.ofNullable(outage).map(Outage::since);
  }

  @Override
  public Optional<EnsembleState> ensemble() {
    if (outage != null) {
      return Optional.empty();
    }
    long now = nanoTime.getAsLong();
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
    Outage before = outage;
    if (state.isConnected() && before != null) {
      outage = null;
      before.end().complete(null);
    } else if (!state.isConnected() && before == null) {
      outage = new Outage(clock.instant(), nanoTime.getAsLong(), new CompletableFuture<>());
    }
  }
}
