package io.sandrift.load.ensemble;

import io.sandrift.load.fault.FaultHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.HostProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a ZooKeeper client from connecting until the ZooKeeper server has passed a check.
 * Thread-safe.
 *
 * <p>ZooKeeper may have been restored from a backup while the client was disconnected. So each
 * connection attempt first opens a short session of its own, the probe, and runs the check there.
 * Until a check passes, ZooKeeper looks down to the client's users. None of their requests, retries
 * or watches can reach an outdated ZooKeeper.
 */
public final class ConnectionGate {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionGate.class);

  /**
   * The pause after a failed check. It replaces the pause that the client makes between attempts.
   */
  private static final Duration RETRY_DELAY = Duration.ofMillis(500);

  /** Decides whether the client may connect. */
  public interface Check {
    /** Blocks the client's own thread, so it must not wait for anything that uses the client. */
    boolean passes(ZooKeeper probe) throws KeeperException, InterruptedException;
  }

  /** Opens a session with the client's own credentials. */
  interface Probes {
    ZooKeeper open(HostProvider host) throws IOException;
  }

  private final Supplier<Optional<Check>> check;

  /**
   * @param check asked at each attempt; the gate is open while it is empty
   */
  public ConnectionGate(Supplier<Optional<Check>> check) {
    this.check = check;
  }

  /**
   * Wraps a list of hosts, so that each is handed to the client only after it has passed the check.
   */
  HostProvider before(HostProvider hosts, Probes probes) {
    return new HostProvider() {
      @Override
      public InetSocketAddress next(long spinDelay) {
        InetSocketAddress host = hosts.next(spinDelay);
        Check now = check.get().orElse(null);
        if (now == null) {
          return host;
        }
        // An interrupt means that the pause is to be skipped; see PacedHostProvider.
        boolean skipsPause = Thread.interrupted();
        if (!passes(now, probes, new OneAttempt(host, hosts.size()))) {
          LockSupport.parkNanos(skipsPause ? 0 : RETRY_DELAY.toNanos());
          throw failedAttempt("ZooKeeper at " + host + " hasn't passed the check");
        }
        if (skipsPause) {
          Thread.currentThread().interrupt();
        }
        return host;
      }

      @Override
      public int size() {
        return hosts.size();
      }

      @Override
      public void onConnected() {
        hosts.onConnected();
      }

      @Override
      public boolean updateServerList(Collection<InetSocketAddress> all, InetSocketAddress now) {
        return hosts.updateServerList(all, now);
      }
    };
  }

  /** The client takes this for a failed attempt: it fails its requests, and tries again. */
  private static UncheckedIOException failedAttempt(String reason) {
    return new UncheckedIOException(new ConnectException(reason));
  }

  private static boolean passes(Check check, Probes probes, HostProvider host) {
    try (ZooKeeper probe = probes.open(host)) {
      return check.passes(probe);
    } catch (KeeperException.ConnectionLossException | InterruptedException e) {
      return false;
    } catch (KeeperException | IOException | RuntimeException e) {
      FaultHandler.reportIfBug("Checking ZooKeeper", e);
      LOG.warn("ZooKeeper can't be checked, and so isn't used: {}", e.toString());
      return false;
    }
  }

  /** Gives a probe one attempt, as long as one of the client's. Used on the probe's thread. */
  private static final class OneAttempt implements HostProvider {
    private final InetSocketAddress host;
    private final int size;
    private boolean isUsed;

    OneAttempt(InetSocketAddress host, int size) {
      this.host = host;
      this.size = size;
    }

    @Override
    public InetSocketAddress next(long spinDelay) {
      if (isUsed) {
        LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
        throw failedAttempt("the probe has had its attempt");
      }
      isUsed = true;
      return host;
    }

    @Override
    public int size() {
      return size;
    }

    @Override
    public void onConnected() {}

    @Override
    public boolean updateServerList(Collection<InetSocketAddress> all, InetSocketAddress now) {
      return false;
    }
  }
}
