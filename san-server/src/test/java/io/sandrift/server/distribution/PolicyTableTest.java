package io.sandrift.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.ensemble.FreshZooKeeper;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.apache.curator.framework.CuratorFramework;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(90)
class PolicyTableTest {

  @RegisterExtension static final FreshZooKeeper ENSEMBLE = new FreshZooKeeper();

  @Test
  @Tag("I7")
  void aStoredSilenceThatIsTooShortIsRaisedAndReportedUntilThePolicyIsSetAgain() throws Exception {
    CuratorFramework zookeeper = ENSEMBLE.client();
    try (PolicyTable table = new PolicyTable(zookeeper, service -> {})) {
      String stored = "{\"policy\":\"intake\",\"link\":\"relay\",\"values\":{\"silence\":\"0.2\"}}";
      zookeeper
          .create()
          .creatingParentsIfNeeded()
          .forPath(PolicyTable.POLICIES + "/gold", stored.getBytes(StandardCharsets.UTF_8));
      table.start();
      Awaitility.await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> table.of("gold").link() == ClientLink.RELAY);
      assertThat(table.of("gold").spec().effective()).containsEntry("silence", "3");
      assertThat(table.notes("gold")).singleElement().asString().contains("0.2", "counts as 3");
      table.set("gold", table.of("gold"));
      assertThat(table.notes("gold")).isEmpty();
    }
  }
}
