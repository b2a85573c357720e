package io.sandrift.load.ensemble;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import org.apache.zookeeper.client.HostProvider;

/**
 * Controls the pause between a ZooKeeper client's connection attempts, so that it reconnects
 * quickly after an election. Thread-safe.
 *
 * <p>ZooKeeper's client has no setting for this. Until a member has accepted a TCP connection, it
 * doesn't pause at all. From then on it sleeps for up to a second before each attempt, which would
 * add to the time that hosts wait after an election. It sleeps right after {@link #next}, on the
 * same thread, and an interrupt ends that sleep.
 */
final class PacedHostProvider implements HostProvider {

  static final Duration PAUSE = Duration.ofMillis(150);

  /** In a longer outage, the client's own random sleep spreads the attempts. */
  static final Duration FAST_RETRY_PERIOD = Duration.ofSeconds(3);

  private final HostProvider hosts;
  private final LongSupplier nanoTime;

  private volatile boolean hasConnected;
  private volatile boolean isSearching;
  private volatile long searchStartNanos;

  PacedHostProvider(HostProvider hosts, LongSupplier nanoTime) {
    this.hosts = hosts;
    this.nanoTime = nanoTime;
  }

  @Override
  public InetSocketAddress next(long spinDelay) {
    if (isSearching || hasConnected) {
      LockSupport.parkNanos(PAUSE.toNanos());
    }
    if (!isSearching) {
      isSearching = true;
      searchStartNanos = nanoTime.getAsLong();
    }
    // With a delay, a list of hosts would sleep for a second after each round.
    InetSocketAddress next = hosts.next(0);
    if (hasConnected && nanoTime.getAsLong() - searchStartNanos < FAST_RETRY_PERIOD.toNanos()) {
      Thread.currentThread().interrupt();
    }
    return next;
  }

  @Override
  public void onConnected() {
    hasConnected = true;
    isSearching = false;
    hosts.onConnected();
  }

  @Override
  public int size() {
    return hosts.size();
  }

  @Override
  public boolean updateServerList(Collection<InetSocketAddress> all, InetSocketAddress current) {
    return hosts.updateServerList(all, current);
  }
}
