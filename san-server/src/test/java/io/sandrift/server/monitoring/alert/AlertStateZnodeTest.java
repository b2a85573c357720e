package io.sandrift.server.monitoring.alert;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Longest;
import io.sandrift.load.ensemble.FreshZooKeeper;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The alerts of a large cluster, in a real ZooKeeper. */
class AlertStateZnodeTest {
  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  private static final List<String> VOLUMES =
      IntStream.range(0, 5000).mapToObj(Longest::name).toList();

  private final AlertStateZnode znode = new AlertStateZnode(ENSEMBLE.client());

  @BeforeEach
  void start() {
    znode.start(() -> {});
  }

  @AfterEach
  void close() {
    znode.close();
  }

  @Test
  void allAlertsOfOneServerAreStoredInFull() {
    List<Alert> alerts = alerts(Longest.name(0), AlertType.values().length);

    znode.change(state -> state.withAlerts(Longest.name(0), alerts, 1));

    assertThat(znode.known().alerts()).containsExactlyInAnyOrderElementsOf(alerts);
  }

  @Test
  @Tag("long")
  void twentyAlertsOfEachOfAHundredServersAreAllRecorded() {
    for (int i = 0; i < 100; i++) {
      String server = Longest.name(i);
      znode.change(state -> state.withAlerts(server, alerts(server, 20), 1));
    }

    assertThat(znode.known().alerts())
        .hasSize(2000)
        .allMatch(alert -> alert.summary().startsWith("trouble"));
  }

  private static List<Alert> alerts(String server, int count) {
    return Stream.of(AlertType.values())
        .limit(count)
        .map(type -> new Finding(type, Longest.padded("trouble", 1000), VOLUMES))
        .map(finding -> Alert.of(finding, server, 1, 1))
        .toList();
  }
}
