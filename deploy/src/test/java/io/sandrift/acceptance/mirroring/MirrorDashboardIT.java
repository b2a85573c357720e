package io.sandrift.acceptance.mirroring;

import static io.sandrift.acceptance.TestVolume.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.Browser;
import io.sandrift.acceptance.Dashboard;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.TestVolume;
import io.sandrift.load.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The dashboard's page Mirrors, at two clusters of one server each. */
@Tag("long")
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MirrorDashboardIT {

  @TempDir static Path directory;
  private static RunningCluster eastCluster;
  private static RunningCluster westCluster;
  private static Browser browser;
  private static Dashboard east;
  private static Dashboard west;

  @BeforeAll
  static void start() throws Exception {
    Program.CHROMIUM.require();
    eastCluster = RunningCluster.start(1, Files.createDirectory(directory.resolve("east")));
    westCluster = RunningCluster.start(1, Files.createDirectory(directory.resolve("west")));
    eastCluster.createVolume("db", MIB, 1);
    new TestVolume(eastCluster.server(1).url("db")).write(1, 0, MIB);
    browser = Browser.start(directory);
    east = new Dashboard(browser, eastCluster.liveAdmin());
    west = new Dashboard(browser, westCluster.liveAdmin());
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable each : Arrays.asList(browser, eastCluster, westCluster)) {
      if (each != null) {
        each.close();
      }
    }
  }

  @Test
  @Order(1)
  void theEmptyPageLeadsToAPair() throws Exception {
    east.open("/mirrors");
    assertThat(east.text("#page")).contains("To begin");
    east.plan("pair-token");
    east.submit();
    east.awaitCount("#progress pre", 1);
    String token = east.text("#progress pre");

    west.open("/mirrors");
    west.act("pair", "token=" + token, "name=east", "as=west");

    west.awaitText("td", "east");
  }

  @Test
  @Order(2)
  void theShownCommandSetsThePairsLimits() throws Exception {
    west.run(west.act("limit-pair", "quota=1GiB").command());

    west.awaitText("td", "1 GiB");
  }

  @Test
  @Order(3)
  void aNewMirrorAppearsAtTheOtherSite() throws Exception {
    east.open("/mirrors");

    east.act("create-mirror", "name=shop", "volumes=db");

    west.open("/mirrors");
    west.awaitText("td", "shop standby active east ok");
  }

  @Test
  @Order(4)
  void aStandbyVolumeIsNotShownAsAnImport() throws Exception {
    west.open("/volumes/db");

    assertThat(west.text("#page")).contains("a mirror's standby").doesNotContain("incomplete");
  }

  @Test
  @Order(5)
  void aTestClonesTheData() throws Exception {
    west.open("/mirrors/shop");

    west.act("test-mirror");

    new TestVolume(westCluster.server(1).url("db-test")).assertHolds(1, 0, MIB);
  }

  @Test
  @Order(6)
  void aComparisonShowsItsResult() throws Exception {
    west.plan("verify-mirror");
    west.submit();

    west.awaitText("#progress", "Both sites are equal");
  }

  @Test
  @Order(7)
  void aForcedPromotionWarnsOfAnActiveSite() throws Exception {
    west.open("/mirrors/shop");

    assertThat(west.plan("promote-mirror", "force=true"))
        .contains("east still answers", "will be missing");
  }

  @Test
  @Order(8)
  void theSitesSwitchRoles() throws Exception {
    east.open("/mirrors/shop");
    east.act("demote-mirror");
    west.open("/mirrors/shop");

    west.act("promote-mirror");

    new TestVolume(westCluster.server(1).url("db")).assertHolds(1, 0, MIB);
  }

  @Test
  @Order(9)
  void theIntervalIsChanged() throws Exception {
    west.act("change-mirror", "interval=5m");

    west.awaitText("#page", "every 5m");
  }

  @Test
  @Order(10)
  void aSiteThatWasShutOutPairsAgain() throws Exception {
    west.open("/mirrors");
    west.act("unpair", "force=true");
    west.awaitCount("[data-action=unpair]", 0);
    west.plan("pair-token", "replace=east");
    west.submit();
    west.awaitCount("#progress pre", 1);
    String token = west.text("#progress pre");

    east.open("/mirrors");
    east.act("pair", "token=" + token, "name=west", "as=east", "replace=true");

    east.awaitText("td", "shop standby active west ok");
  }

  @Test
  @Order(11)
  void aDeletedMirrorLeavesItsVolume() throws Exception {
    west.open("/mirrors/shop");

    west.act("delete-mirror");

    west.awaitText("#page", "There is no mirror yet");
    assertThat(Sandrift.runHere(westCluster.liveAdmin(), 0, "volume list")).contains("db ");
  }
}
