package io.sandrift.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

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

  private void look(ListeningClock hearing, int times) {
    for (int i = 0; i < times; i++) {
      now = now.plusMillis(250);
      hearing.since();
    }
  }

  @Test
  void regularChecksKeepTheListeningTime() {
    ListeningClock hearing = new ListeningClock(client("127.0.0.1:1"), new Moved());
    look(hearing, 100);
    assertThat(hearing.since()).isEqualTo(START);
  }

  @Test
  void aProcessPauseResetsTheListeningTime() {
    ListeningClock hearing = new ListeningClock(client("127.0.0.1:1"), new Moved());
    look(hearing, 10);
    now = now.plus(ListeningClock.STANDSTILL).plusMillis(1);
    Instant awake = now;
    look(hearing, 0);
    assertThat(hearing.since()).isEqualTo(awake);
    look(hearing, 10);
    assertThat(hearing.since()).isEqualTo(awake);
  }

  @Test
  void aClockThatIsSetBackResetsTheListeningTime() {
    ListeningClock hearing = new ListeningClock(client("127.0.0.1:1"), new Moved());
    now = START.minus(Duration.ofHours(1));
    assertThat(hearing.since()).isEqualTo(now);
  }

  @Test
  void aZooKeeperOutageResetsTheListeningTime() throws Exception {
    try (TestingServer server = new TestingServer();
        CuratorFramework zookeeper = client(server.getConnectString());
        ListeningClock hearing = new ListeningClock(zookeeper, new Moved())) {
      zookeeper.start();
      zookeeper.blockUntilConnected();
      hearing.start();
      server.stop();
      await(hearing, true);
      server.restart();
      await(hearing, false);
      assertThat(hearing.since()).isAfter(START);
    }
  }

  /** Waits until every check resets the listening time, or until checks stop resetting it. */
  private void await(ListeningClock hearing, boolean isDeaf) {
    Awaitility.await()
        .atMost(Duration.ofSeconds(60))
        .until(
            () -> {
              now = now.plusMillis(250);
              return hearing.since().equals(now) == isDeaf;
            });
  }
}
