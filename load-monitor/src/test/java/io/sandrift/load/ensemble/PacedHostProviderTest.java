package io.sandrift.load.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.test.TestingServer;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.StaticHostProvider;
import org.apache.zookeeper.client.ZKClientConfig;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class PacedHostProviderTest {

  private static final Duration LIMIT = Duration.ofMinutes(1);

  private long now;

  @Test
  void aClientThatHasNeverConnectedPausesBetweenItsAttempts() {
    PacedHostProvider attempts = attemptsAt(1);
    long start = System.nanoTime();

    for (int i = 0; i < 4; i++) {
      attempts.next(0);
    }

    // One pause may end early, if the thread was unparked before.
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(PacedHostProvider.PAUSE);
    assertThat(Thread.interrupted()).isFalse();
  }

  @Test
  void theClientsOwnSleepIsCutShortOnlyDuringAnElection() {
    PacedHostProvider attempts = attemptsAt(1);
    attempts.onConnected();

    attempts.next(0);
    assertThat(Thread.interrupted()).isTrue();

    now += PacedHostProvider.FAST_RETRY_PERIOD.toNanos();
    attempts.next(0);
    assertThat(Thread.interrupted()).isFalse();
  }

  @Test
  @Timeout(60)
  void aListOfHostsAddsNoPauseOfItsOwn() {
    InetSocketAddress only = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
    PacedHostProvider attempts =
        new PacedHostProvider(new StaticHostProvider(List.of(only)), () -> now);
    long anHour = Duration.ofHours(1).toMillis();

    attempts.next(anHour);

    assertThat(attempts.next(anHour)).isEqualTo(only);
  }

  /** The clock stands still, so every attempt interrupts the client's thread. */
  @Test
  void zooKeepersClientReconnectsDespiteTheInterrupts() throws Exception {
    AtomicInteger connections = new AtomicInteger();
    ZKClientConfig configuration = new ZKClientConfig();
    configuration.setProperty(
        ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, "org.apache.zookeeper.ClientCnxnSocketNetty");
    try (TestingServer server = TestZooKeeper.start();
        ZooKeeper client =
            new ZooKeeper(
                server.getConnectString(),
                (int) LIMIT.toMillis(),
                event ->
                    connections.addAndGet(event.getState() == KeeperState.SyncConnected ? 1 : 0),
                false,
                attemptsAt(server.getPort()),
                configuration)) {
      await().atMost(LIMIT).until(() -> connections.get() == 1);

      server.restart();

      await().atMost(LIMIT).until(() -> connections.get() > 1);
      assertThat(client.exists("/", false)).isNotNull();
    }
  }

  private PacedHostProvider attemptsAt(int port) {
    InetSocketAddress local = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    return new PacedHostProvider(new LocalFirstHostProvider(local, List::of, () -> now), () -> now);
  }
}
