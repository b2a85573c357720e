package io.sandrift.acceptance.cluster;

import static io.sandrift.acceptance.TestVolume.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.Browser;
import io.sandrift.acceptance.Dashboard;
import io.sandrift.acceptance.RestartableNode;
import io.sandrift.acceptance.SideBySide;
import io.sandrift.load.Program;
import io.sandrift.load.ensemble.TestZooKeeper;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.cli.ExitCode;
import java.nio.file.Path;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("S12")
@Tag("long")
@SideBySide
class ServerMaintenanceIT {
  @TempDir private Path directory;

  @Test
  void aServersCopiesAreRebuiltOnlyOnceItsMaintenanceIsOver() throws Exception {
    try (TestingServer zookeeper = TestZooKeeper.start();
        RestartableNode a = node("a", zookeeper);
        RestartableNode b = node("b", zookeeper);
        RestartableNode c = node("c", zookeeper)) {
      RestartableNode.startAll(a, b, c);
      a.run("volume create db --size 6MiB --partitions 6 --replicas 2");
      a.awaitWhole("db");
      a.run(ExitCode.USAGE, "server maintenance b --for 8d");

      assertThat(a.run("server maintenance b --for 4h"))
          .contains("b is drained", "no volume depends on b", "(4 h)");
      assertThat(a.run(ExitCode.CONFLICT, "server may-stop c"))
          .contains("b is restarting or in maintenance");
      assertThat(a.run(ExitCode.CONFLICT, "server maintenance c --for 1h"))
          .contains("maintenance of b has begun", "wait for db");
      assertThat(a.run("server maintenance c --for 1h --force"))
          .contains("together with the drained b")
          .doesNotContain("takes no data away");
      a.run("server maintenance c --end");
      b.stop();

      a.eventually("server list", "(?m)^b +down +yes .*until");
      c.eventually("cluster status", "(?s)b is down.*in maintenance.*not rebuilt");
      assertThat(a.run("volume map db")).containsPattern("\\bb\\b");

      a.run("server maintenance b --for 1s");

      a.awaitWhole("db");
      a.eventually("server list", "\\A(?s)(?!.*until)");
    }
  }

  @Test
  void theDashboardBeginsAMaintenanceAndEndsItAfterTheServerHasCaughtUp() throws Exception {
    Program.CHROMIUM.require();
    try (TestingServer zookeeper = TestZooKeeper.start();
        RestartableNode a = node("a", zookeeper);
        RestartableNode b = node("b", zookeeper);
        Browser browser = Browser.start(directory)) {
      RestartableNode.startAll(a, b);
      a.run("volume create db --size 4MiB --partitions 4 --replicas 2");
      Dashboard dashboard = new Dashboard(browser, a.admin);
      dashboard.open("/servers/b");

      Dashboard.Done begun = dashboard.act("maintenance", "length=90m");
      assertThat(begun.command()).contains("sandrift server maintenance b --for 90m");
      b.stop();
      a.volume("db").write(1, 0, 4 * MIB);
      dashboard.open("/servers");
      dashboard.awaitText("[data-key=b]", "It is in maintenance until");

      b.start();
      a.eventually("cluster status --check", "Health: ok");
      dashboard.act("end-maintenance");
      a.eventually("server list", "(?m)^b +alive +no ");
    }
  }

  private RestartableNode node(String id, TestingServer zookeeper) throws Exception {
    return new RestartableNode(directory.resolve(id), id, zookeeper.getConnectString())
        .with(ServerSettings.REPLICATION_REBUILD_AFTER, "1s");
  }
}
