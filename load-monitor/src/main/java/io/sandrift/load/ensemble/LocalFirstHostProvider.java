package io.sandrift.load.ensemble;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.zookeeper.client.HostProvider;

/**
 * Makes a ZooKeeper client connect to the ensemble member on its own machine, and to the other
 * members only if that one stays unreachable.
 *
 * <p>A client of a hung member waits for two thirds of its session timeout. The local member
 * notices a hung leader much sooner, and drops its clients. During the election that follows, a
 * client that tried other members might reach the hung one. Thread-safe.
 */
final class LocalFirstHostProvider implements HostProvider {

  /** How long only the local member is tried. This is longer than an election. */
  static final Duration LOCAL_MEMBER_TIMEOUT = Duration.ofSeconds(3);

  /** ZooKeeper gives each attempt the session timeout divided by this. */
  private static final int ATTEMPTS_IN_A_SESSION = 3;

  private final InetSocketAddress local;
  private final Supplier<List<InetSocketAddress>> others;
  private final LongSupplier nanoTime;

  private boolean isSearching;
  private long searchStartNanos;
  private int nextIndex;

  LocalFirstHostProvider(
      InetSocketAddress local, Supplier<List<InetSocketAddress>> others, LongSupplier nanoTime) {
    this.local = local;
    this.others = others;
    this.nanoTime = nanoTime;
  }

  @Override
  public int size() {
    return ATTEMPTS_IN_A_SESSION;
  }

  /** Never sleeps; {@link PacedHostProvider} does. */
  @Override
  public synchronized InetSocketAddress next(long spinDelay) {
    long now = nanoTime.getAsLong();
    if (!isSearching) {
      isSearching = true;
      searchStartNanos = now;
      nextIndex = 0;
    }
    if (now - searchStartNanos < LOCAL_MEMBER_TIMEOUT.toNanos()) {
      return local;
    }
    List<InetSocketAddress> candidates = others.get();
    int index = nextIndex++ % (candidates.size() + 1);
    return index == candidates.size() ? local : candidates.get(index);
  }

  @Override
  public synchronized void onConnected() {
    isSearching = false;
  }

  /** Makes a client of another member reconnect, and so return to the local one. */
  @Override
  public boolean updateServerList(
      Collection<InetSocketAddress> ignored, InetSocketAddress current) {
    return current != null && !current.equals(local);
  }
}
