package io.sandrift.acceptance.mirroring;

import static io.sandrift.acceptance.TestVolume.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.Browser;
import io.sandrift.acceptance.Dashboard;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.TestVolume;
import io.sandrift.load.Program;
import io.sandrift.load.json.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The dashboard on the day of a disaster: the active site loses volumes, dies, and returns. The
 * tests are the steps of that day, at two clusters of one server each.
 */
@Tag("long")
@Tag("D8")
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class MirrorDisasterDashboardIT {

  private static final Duration DEADLINE = Duration.ofSeconds(120);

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
    String token = Json.MAPPER.readTree(atEast("mirror token -o json")).path("token").asText();
    Sandrift.runHere(westCluster.liveAdmin(), 0, "mirror pair east " + token + " --as west");
    for (String volume : List.of("db", "log", "cache", "a", "b", "c", "www")) {
      eastCluster.createVolume(volume, MIB, 1);
    }
    new TestVolume(eastCluster.server(1).url("a")).write(1, 0, MIB);
    atEast("mirror create shop db log cache --to west");
    atEast("mirror create files a b c --to west");
    atEast("mirror create web www --to west");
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

  private static String atEast(String command) {
    return Sandrift.runHere(eastCluster.liveAdmin(), 0, command);
  }

  private static void tick(String mirror) {
    browser.click("[aria-label='Select " + mirror + "']");
  }

  @Test
  @Order(1)
  void everyPageNamesItsSite() throws Exception {
    west.open("/servers");

    west.awaitText("#site", "west");
    assertThat(browser.script("return document.title").asText()).startsWith("west · Servers");
  }

  @Test
  @Order(2)
  void aMistypedLabelIsAWarning() throws Exception {
    east.open("/mirrors");

    Dashboard.Done done = east.act("create-mirror", "name=typo", "selection=label", "label=gest=1");

    assertThat(done.outcome()).contains("protects nothing");
    east.awaitText("[data-key=typo] .badge.warn", "empty");
  }

  @Test
  @Order(3)
  void theDeletionOfASourceNamesItsMirror() throws Exception {
    east.open("/volumes/cache");

    Dashboard.Done done = east.act("delete-volume", "typed=cache", "withSnapshots=true");

    assertThat(done.plan()).contains("belongs to the mirror shop", "standby at west");
  }

  @Test
  @Order(4)
  void aDepletedMirrorShowsItsHeldVolumes() throws Exception {
    atEast("volume delete a --yes");
    atEast("volume delete b --yes");
    atEast("mirror sync files");

    west.open("/mirrors/files");

    west.awaitText(".page-head .badge.bad", "depleted");
    west.awaitText("[data-key='Volumes that have left']", "a held");
  }

  @Test
  @Order(5)
  void theShownCommandSetsTheKeepTime() throws Exception {
    west.run(west.act("keep-points", "keep=7d").command());

    west.awaitText("#page", "keeps older points for 7d");
  }

  @Test
  @Order(6)
  void aForcedPromotionWarnsThatNoHostCouldLogIn() throws Exception {
    atEast("access allow www --initiator iqn.2027-01.test:host");
    atEast("access close www");
    atEast("mirror sync web");
    atEast("mirror sync shop");
    west.open("/mirrors/web");
    west.awaitText(".page-head", "no-access");

    assertThat(west.plan("promote-mirror", "force=true")).contains("no host could log in to www");
  }

  @Test
  @Order(7)
  void theOverviewShowsThatTheActiveSiteIsDead() throws Exception {
    eastCluster.server(1).kill();

    west.open("/");

    west.awaitText("#health .notice.bad", "east is unreachable");
    west.awaitText("[data-key=Mirrors] [data-key=shop] .badge.bad", "unreachable");
  }

  @Test
  @Order(8)
  void oneDialogPromotesAllAndAFailureStopsNoOther() throws Exception {
    west.open("/mirrors");
    assertThat(west.plan("promote-several", "force=true"))
        .contains("Stop the hosts at east", "2 volumes, as of", "mirror promote --all --force");

    west.submit();

    west.awaitCount("#progress [data-key=files] .notice.bad", 1);
    assertThat(west.text("#progress [data-key=shop] .notice"))
        .contains("active at west, and open to hosts: db, log.", "until you release them: cache");
    assertThat(west.text("#progress [data-key=web]")).contains("still need access rules");
  }

  @Test
  @Order(9)
  void aDepletedMirrorNeedsItsPointChosen() throws Exception {
    west.open("/mirrors/files");
    west.plan("promote-mirror", "force=true");

    assertThat(west.submit()).contains("must be chosen");
  }

  @Test
  @Order(10)
  void theChosenPointOpensTheDeletedVolumes() throws Exception {
    String point =
        browser
            .script(
                "return [...document.getElementById('field-point').options]"
                    + ".find(each => each.text.includes('3 volumes')).value")
            .asText();
    west.open("/mirrors/files");

    west.act("promote-mirror", "force=true", "point=" + point);

    new TestVolume(westCluster.server(1).url("a")).assertHolds(1, 0, MIB);
  }

  @Test
  @Order(11)
  void aVolumeThatHasLeftIsReleasedOnItsPage() throws Exception {
    west.open("/volumes/cache");

    west.act("release-volume");

    new TestVolume(westCluster.server(1).url("cache")).write(1, 0, MIB);
  }

  @Test
  @Order(12)
  void anOlderPointIsPruned() throws Exception {
    west.open("/mirrors/shop");
    west.awaitCount("[data-action=prune-mirror]", 1);

    west.act("prune-mirror");

    west.awaitCount("[data-action=prune-mirror]", 0);
  }

  @Test
  @Order(13)
  void theFocusStaysOnItsActionWhenTheOtherSiteReturns() throws Exception {
    browser.script("document.querySelector('#page [data-action=demote-mirror]').focus()");

    eastCluster.server(1).restart();
    westCluster.awaitOutput("mirror status shop", "State +split", DEADLINE);
    west.awaitText(".page-head", "split");

    assertThat(browser.script("return document.activeElement.textContent").asText())
        .isEqualTo("Demote");
  }

  @Test
  @Order(14)
  void demotingTheNewerSiteOfASplitBrainNeedsConsent() throws Exception {
    west.open("/mirrors/shop");

    assertThat(west.plan("demote-mirror")).contains("This is west", "demote east instead");
    assertThat(west.submit()).contains("Close the volumes at west anyway");
  }

  @Test
  @Order(15)
  void onlyTheTickedMirrorsAreDemoted() throws Exception {
    east.open("/mirrors");
    tick("shop");
    tick("web");
    east.awaitText(".selection", "2 mirrors selected");

    assertThat(east.act("demote-several").outcome()).contains("Demoted 2 of 2 mirrors");

    east.awaitText("tr[data-key=shop]", "shop standby");
    assertThat(east.text("tr[data-key=files]")).contains("files active");
  }

  @Test
  @Order(16)
  void aDeletionKeepsThePointsUnlessTicked() throws Exception {
    west.open("/mirrors/files");
    assertThat(west.plan("delete-mirror")).contains("remain as ordinary snapshots");
    west.open("/mirrors/files");

    west.act("delete-mirror", "deletePoints=true");

    westCluster.awaitOutput("snapshot list c", "(?s)\\A(?!.*mirror-)", DEADLINE);
  }
}
