package io.sandrift.acceptance.failures;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.RestartableNode;
import io.sandrift.load.ensemble.TestZooKeeper;
import java.nio.file.Path;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** When a server that has stopped is an alert. Three servers run in this process. */
@Tag("long")
@Timeout(300)
class ServerDownIT {
  @TempDir private Path directory;

  @Test
  void aStoppedServerIsAnAlertUnlessItIsInMaintenanceOrRemoved() throws Exception {
    try (TestingServer zookeeper = TestZooKeeper.start();
        RestartableNode a = node("a", zookeeper);
        RestartableNode b = node("b", zookeeper);
        RestartableNode c = node("c", zookeeper)) {
      RestartableNode.startAll(a, b, c);
      a.run("server maintenance b --for 1h");
      b.close();
      c.close();

      a.eventually("cluster alerts", "ServerDown.*server c was stopped");
      assertThat(a.run("cluster alerts")).doesNotContain("server b");

      a.run("server maintenance b --end");
      a.eventually("cluster alerts", "server b was stopped");
      a.run("server remove c");
      a.eventually("cluster alerts", "\\A(?s)(?!.*server c)");
    }
  }

  private RestartableNode node(String id, TestingServer zookeeper) throws Exception {
    return new RestartableNode(directory.resolve(id), id, zookeeper.getConnectString());
  }
}
