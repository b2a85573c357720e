package io.sandrift.server.distribution;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.framework.state.ConnectionStateListener;

/**
 * Tracks since when this server has been able to receive the other servers' status messages without
 * a break. The time resets after a ZooKeeper reconnect or a pause of this process, because messages
 * may have been missed, and another server's silence then proves nothing. Confined to the {@code
 * distribution} thread, except for the connection state.
 */
final class ListeningClock implements AutoCloseable {

  /** A longer gap between two checks means a process pause or a clock change. */
  static final Duration MAX_CHECK_GAP = Duration.ofSeconds(2);

  private final CuratorFramework zookeeper;
  private final Clock clock;
  private final ConnectionStateListener listener = this::connectionChanged;
  private volatile boolean isDisconnected;
  private Instant since;
  private Instant lastCheck;

  ListeningClock(CuratorFramework zookeeper, Clock clock) {
    this.zookeeper = zookeeper;
    this.clock = clock;
    this.since = clock.instant();
    this.lastCheck = since;
  }

  void start() {
    zookeeper.getConnectionStateListenable().addListener(listener);
  }

  /** Returns the time since which no message can have been missed. */
  Instant since() {
    check();
    return since;
  }

  /** Must be called at short intervals; a long gap counts as a process pause. */
  void check() {
    Instant now = clock.instant();
    if (isDisconnected || now.isBefore(lastCheck) || now.isAfter(lastCheck.plus(MAX_CHECK_GAP))) {
      since = now;
    }
    lastCheck = now;
  }

  @Override
  public void close() {
    zookeeper.getConnectionStateListenable().removeListener(listener);
  }

  private void connectionChanged(CuratorFramework client, ConnectionState state) {
    isDisconnected = !state.isConnected();
  }
}
