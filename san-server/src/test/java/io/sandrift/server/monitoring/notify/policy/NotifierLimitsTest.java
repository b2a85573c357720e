package io.sandrift.server.monitoring.notify.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.AtLimit;
import io.sandrift.load.Longest;
import io.sandrift.server.monitoring.alert.Alert;
import io.sandrift.server.monitoring.alert.AlertType;
import io.sandrift.server.monitoring.notify.ChannelSender;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The most channels, with more alerts than a message between servers can carry for all of them. */
@Tag("long")
@AtLimit("notification channels")
class NotifierLimitsTest {
  /** So many that ZooKeeper can't store an outbox either, until its message is delivered. */
  private static final int ALERTS = 90;

  private final SimulatedCluster cluster = new SimulatedCluster(1);

  @BeforeEach
  void raiseAlerts() {
    cluster.isSizeLimited = true;
    cluster.channels.clear();
    for (int i = 0; i < ChannelSender.MAX_CHANNELS; i++) {
      cluster.channels.add(
          SimulatedCluster.channel(Longest.padded("c" + i, 40), Channel.Kind.WEBHOOK, false));
    }
    List<String> volumes = IntStream.range(0, 32).mapToObj(Longest::name).toList();
    long now = cluster.now.toEpochMilli();
    for (int i = 0; i < ALERTS; i++) {
      cluster.recorded.add(
          new Alert(
              AlertType.STORE_FULL.toString(),
              "critical",
              Longest.name(i),
              "x".repeat(1000),
              volumes,
              now,
              now));
    }
  }

  @Test
  void eachChannelGetsTheAlertsOnce() {
    cluster.run(60);

    assertEachChannelWasToldOnce();
  }

  @Test
  void eachChannelGetsTheAlertsOnceItCanBeReachedAgain() {
    cluster.servers.forEach(server -> server.reachesChannel = false);
    cluster.run(30);
    cluster.servers.forEach(server -> server.reachesChannel = true);
    cluster.run(40);

    assertEachChannelWasToldOnce();
  }

  private void assertEachChannelWasToldOnce() {
    assertThat(cluster.received)
        .map(received -> received.message().opened().size())
        .hasSize(ChannelSender.MAX_CHANNELS)
        .containsOnly(ALERTS);
  }
}
