package io.sandrift.acceptance.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.Browser;
import io.sandrift.acceptance.Dashboard;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.load.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryOneTime;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the dashboard shows of a cluster in trouble. The tests make it worse, one after another. */
@Tag("long")
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DashboardTroubleIT {
  @TempDir static Path directory;
  private static RunningCluster cluster;
  private static Browser browser;
  private static Dashboard dashboard;

  @BeforeAll
  static void start() throws Exception {
    Program.CHROMIUM.require();
    cluster = RunningCluster.start(2, directory, "--store-disks", directory + "/disks");
    for (int i = 0; i < 4; i++) {
      cluster.createVolume("db-" + i, Map.of("sizeBytes", 1 << 20, "replicas", 2, "partitions", 1));
    }
    browser = Browser.start(directory);
    dashboard = new Dashboard(browser, cluster.server(1).admin());
  }

  @AfterAll
  static void stop() throws Exception {
    if (browser != null) {
      browser.close();
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  @Order(0)
  void aMissingDiskShowsAtItsServerAndInTheCountOfAlerts() throws Exception {
    Path disk = Files.createDirectories(directory.resolve("disks/d2"));
    cluster.sandrift("disk", "add", "--directory", disk.toString());
    // A first disk drains an empty data directory, which the other tests need for their copies.
    cluster.sandrift("disk", "undrain", "server-1:data-dir");
    Files.move(disk, directory.resolve("unplugged"));

    dashboard.open("/");

    dashboard.awaitText("#page", "d2 missing");
    dashboard.awaitText("nav a[href='#/alerts'] small", "1");
    cluster.sandrift("disk", "remove", "server-1:d2");
  }

  @Test
  @Order(0)
  void theManualsSearchLeadsToASection() throws Exception {
    dashboard.open("/manual?search=OOM-kill+dmesg");

    browser.click("#page a[href='#/manual/operating/a-server-is-down']");

    dashboard.awaitText("#page h1", "Operating a cluster");
  }

  @Test
  @Order(0)
  @Tag("S11")
  void theHintForMountingNamesNoSingleServer() throws Exception {
    dashboard.open("/");

    dashboard.awaitText("#page", "sandrift host attach");
    assertThat(dashboard.text("#page")).doesNotContain("iscsiadm");
  }

  @Test
  @Order(0)
  @Tag("S11")
  void theOverviewDoesNotCallAllWellBesideAVolumeThatFailsOver() throws Exception {
    cluster.awaitOutput("cluster status", "Health: ok", Duration.ofMinutes(1));
    dashboard.open("/nowhere");
    // The list of volumes is newer than the status.
    browser.script(
        """
        const real = fetch;
        globalThis.fetch = async (path, options) => {
          const answer = await real(path, options);
          if (!String(path).includes("/v1/volumes?")) return answer;
          return new Response((await answer.text()).replaceAll('"whole"', '"failing-over"'), answer);
        };
        """);
    try {
      dashboard.open("/");

      dashboard.awaitText("#page", "4 failing over");
      assertThat(dashboard.text("#page")).doesNotContain("All is well", "4 whole");
    } finally {
      browser.go("about:blank");
    }
  }

  @Test
  @Order(0)
  void theDisksShowAnUnfinishedChangeOfTheirKey() throws Exception {
    dashboard.open("/nowhere");
    // These servers have no encrypted disks.
    browser.script(
        """
        const real = fetch;
        const servers = [{ name: "server-2", rotated: false, oldKeyDisks: ["data-dir"] }];
        globalThis.fetch = async (path, options) =>
          String(path).endsWith("/v1/disk-key")
            ? Response.json({ state: "rotating", summary: "server-2 is left", servers })
            : real(path, options);
        """);
    try {
      dashboard.open("/servers");

      dashboard.awaitText("#page", "The disk key is being changed: server-2 is left.");
      assertThat(dashboard.text("#page")).containsOnlyOnce("old key");
    } finally {
      browser.go("about:blank");
    }
  }

  @Test
  @Order(0)
  @Tag("S11")
  void anOpenVolumeWithChapSaysThatHostsNeedTheSecret() throws Exception {
    Map<String, Object> chap =
        Map.of("user", "ann", "secret", "twelve-or-more-characters", "keepSessions", true);
    cluster.send(cluster.server(1), "PUT", "/v1/volumes/db-3/access/chap", chap).get();

    dashboard.open("/volumes/db-3/access");

    dashboard.awaitText("#page", "every host with a CHAP secret");
  }

  @Test
  @Order(0)
  @Tag("S11")
  void aPageOfTheManualListsItsSections() throws Exception {
    dashboard.open("/manual/operating");

    dashboard.awaitCount(".contents a[href='#/manual/operating/alerts']", 1);
  }

  @Test
  @Order(0)
  @Tag("S11")
  void theDisksShowTheCommandForABlankDrive() throws Exception {
    dashboard.open("/servers");
    browser.script("document.querySelectorAll('details').forEach(each => each.open = true)");

    dashboard.awaitText("#page details", "sandrift disk add /dev/");
  }

  @Test
  @Order(0)
  @Tag("S11")
  void aServersPageSaysWhatItsLossWouldMean() throws Exception {
    dashboard.open("/servers/server-2");

    dashboard.awaitText("#page", "These volumes can't be rebuilt: db-0");
  }

  @Test
  @Order(0)
  @Tag("S11")
  void openingTheDialogToRemoveAServerLeavesNothingInTheHistory() throws Exception {
    dashboard.open("/servers/server-2");

    assertThat(dashboard.plan("remove-server")).contains("Its data move");
    assertThat(cluster.sandrift("audit", "-o", "json")).doesNotContain("/v1/repartition/plan");
  }

  @Test
  @Order(1)
  void aStoppedServerIsOneLineForAllItsVolumes() throws Exception {
    cluster.awaitOutput("cluster status", "4 whole", Duration.ofMinutes(1));
    cluster.server(2).stop();
    dashboard.open("/");

    dashboard.awaitText("#health", "4 volumes lack copies");
    assertThat(dashboard.count("#health li")).isEqualTo(2);
    assertThat(dashboard.text("#health li")).containsOnlyOnce("db-0");
  }

  @Test
  @Order(2)
  void theOverviewLoadsWhileZooKeeperIsDown() throws Exception {
    cluster.zookeeper().stop();
    cluster.awaitOutput("cluster alerts", "ZooKeeperAway", Duration.ofMinutes(1));
    browser.go("about:blank");

    dashboard.open("/");

    dashboard.awaitText("#health", "ZooKeeper at");
    dashboard.open("/volumes");
    dashboard.awaitText("#page", "Not available at the moment");
  }

  @Test
  @Order(3)
  void everyPageSaysThatTheClusterWaitsForRecovery() throws Exception {
    cluster.zookeeper().restart();
    cluster.server(1).stop();
    try (CuratorFramework zookeeper =
        CuratorFrameworkFactory.newClient(
            cluster.zookeeper().getConnectString(), new RetryOneTime(100))) {
      zookeeper.start();
      zookeeper.delete().deletingChildrenIfNeeded().forPath("/sandrift");
    }
    cluster.launchAll();
    cluster.awaitOutput("cluster status", "cluster recover", Duration.ofMinutes(1));

    dashboard.open("/trash");

    dashboard.awaitText("h1", "waits for recovery");
    assertThat(dashboard.text("#troubles")).isEmpty();
  }
}
