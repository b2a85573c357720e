package io.sandrift.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.TestZooKeeper;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.TestingServer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("I7")
@Timeout(90)
class ListeningClockTest {

  private static final Instant START = Instant.ofEpochSecond(1_000_000);

  private Instant now = START;

  private final class Moved extends Clock {
    @Override
    public Instant instant() {
      return now;
    }

    @Override
    public ZoneId getZone() {
      return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
      return this;
    }
  }

  private static CuratorFramework client(String address) {
    return CuratorFrameworkFactory.newClient(address, 10_000, 10_000, new RetryOneTime(100));
  }

  private void look(ListeningClock listeningClock, int times) {
    for (int i = 0; i < times; i++) {
      now = now.plusMillis(250);
      listeningClock.since();
    }
  }

  @Test
  void regularChecksKeepTheListeningTime() {
    ListeningClock listeningClock = new ListeningClock(client("127.0.0.1:1"), new Moved());
    look(listeningClock, 100);
    assertThat(listeningClock.since()).isEqualTo(START);
  }

  @Test
  void aProcessPauseResetsTheListeningTime() {
    ListeningClock listeningClock = new ListeningClock(client("127.0.0.1:1"), new Moved());
    look(listeningClock, 10);
    now = now.plus(ListeningClock.MAX_CHECK_GAP).plusMillis(1);
    Instant awake = now;
    look(listeningClock, 0);
    assertThat(listeningClock.since()).isEqualTo(awake);
    look(listeningClock, 10);
    assertThat(listeningClock.since()).isEqualTo(awake);
  }

  @Test
  void aClockThatIsSetBackResetsTheListeningTime() {
    ListeningClock listeningClock = new ListeningClock(client("127.0.0.1:1"), new Moved());
    now = START.minus(Duration.ofHours(1));
    assertThat(listeningClock.since()).isEqualTo(now);
  }

  @Test
  void aZooKeeperOutageResetsTheListeningTime() throws Exception {
    try (TestingServer server = TestZooKeeper.start();
        CuratorFramework zookeeper = client(server.getConnectString());
        ListeningClock listeningClock = new ListeningClock(zookeeper, new Moved())) {
      zookeeper.start();
      zookeeper.blockUntilConnected();
      listeningClock.start();
      server.stop();
      await(listeningClock, true);
      server.restart();
      await(listeningClock, false);
      assertThat(listeningClock.since()).isAfter(START);
    }
  }

  /** Waits until every check resets the listening time, or until checks stop resetting it. */
  private void await(ListeningClock listeningClock, boolean isDeaf) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .until(
            () -> {
              now = now.plusMillis(250);
              return listeningClock.since().equals(now) == isDeaf;
            });
  }
}
