package io.sandrift.server.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.apache.curator.test.TestingServer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(90)
class PolicyTableTest {

  @Test
  @Tag("I7")
  void anImpossibleSilenceThatIsStoredIsRaisedAndToldUntilThePolicyIsSetAnew() throws Exception {
    try (TestingServer server = new TestingServer();
        CuratorFramework zookeeper =
            CuratorFrameworkFactory.newClient(server.getConnectString(), new RetryOneTime(100));
        PolicyTable board = new PolicyTable(zookeeper, service -> {})) {
      zookeeper.start();
      String stored = "{\"policy\":\"intake\",\"link\":\"relay\",\"values\":{\"silence\":\"0.2\"}}";
      zookeeper
          .create()
          .creatingParentsIfNeeded()
          .forPath(PolicyTable.POLICIES + "/gold", stored.getBytes(StandardCharsets.UTF_8));
      board.start();
      Awaitility.await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> board.of("gold").link() == ClientLink.RELAY);
      assertThat(board.of("gold").spec().effective()).containsEntry("silence", "3");
      assertThat(board.notes("gold")).singleElement().asString().contains("0.2", "counts as 3");
      board.set("gold", board.of("gold"));
      assertThat(board.notes("gold")).isEmpty();
    }
  }
}
