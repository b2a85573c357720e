package io.sandrift.acceptance.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.acceptance.Browser;
import io.sandrift.acceptance.Dashboard;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.iscsi.text.IscsiName;
import io.sandrift.load.Program;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The dashboard in headless Chromium, over three servers and a session. The third server joined
 * last, so that it has no partitions at first, and asks everybody for a token.
 */
@Timeout(300)
@Tag("long")
class DashboardIT {

  private static final ObjectMapper JSON = new ObjectMapper();
  private static final Duration SOON = Duration.ofSeconds(120);
  private static final String FITS =
      "return document.documentElement.scrollWidth <= document.documentElement.clientWidth";
  private static final List<String> PAGES =
      List.of(
          "/",
          "/volumes",
          "/volumes/shown",
          "/volumes/shown/access",
          "/volumes/shown/snapshots",
          "/volumes/shown/backups",
          "/volumes/shown/replicas",
          "/sessions",
          "/servers",
          "/servers/server-1",
          "/load",
          "/trends",
          "/classes",
          "/repartition",
          "/history",
          "/history/decisions");

  @TempDir static Path directory;
  private static RunningCluster cluster;
  private static Initiator initiator;
  private static BlockDevice device;
  private static Browser browser;
  private static Dashboard dashboard;

  @BeforeAll
  static void start() throws Exception {
    Program.CHROMIUM.require();
    cluster = RunningCluster.start(2, directory);
    // A policy that moves no session by itself.
    Sandrift.runHere(cluster.server(1).admin(), 0, "policy set default least-loaded");
    // The plan of a drain is to name a volume that it takes away.
    cluster.createSingleCopy("shown", 64L << 20, 64);
    cluster.join("server-3", "--admin-require-token");
    initiator = new Initiator(InitiatorOptions.DEFAULT);
    device = initiator.open(DeviceUrl.parse(cluster.server(1).url("shown")));
    browser = Browser.start(directory);
    dashboard = new Dashboard(browser, cluster.server(2).admin());
  }

  @BeforeEach
  void awaitTheSession() throws Exception {
    addressOfSession();
    // Leaves the page of the test before, with all that it has read.
    dashboard.open("/nowhere");
  }

  /** Waits for the one session. After it was ended, it comes back when it is used. */
  private static String addressOfSession() {
    return Awaitility.await()
        .pollDelay(Duration.ZERO)
        .atMost(SOON)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(
            () -> {
              isUsed();
              return get("/v1/sessions");
            },
            list -> list.path("sessions").size() == 1 && !list.has("missing"))
        .at("/sessions/0/address")
        .asText();
  }

  private static boolean isUsed() throws IOException {
    device.write(0, ByteBuffer.wrap(new byte[4096]));
    return true;
  }

  @AfterAll
  static void stop() throws Exception {
    if (browser != null) {
      browser.close();
    }
    if (device != null) {
      device.close();
      initiator.close();
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  @Tag("S1")
  @Tag("S10")
  void theDashboardShowsEveryServersLoadLive() throws Exception {
    dashboard.open("/servers");
    dashboard.awaitCount(".card .pressure", 3);
    dashboard.open("/");
    dashboard.awaitCount("#health[data-health=ok]", 1);
  }

  @Test
  void theLoadPageSetsTheModeOfThePlanner() throws Exception {
    dashboard.open("/load");
    dashboard.act("balance-mode", "mode=roles");

    assertThat(Sandrift.runHere(cluster.server(2).admin(), 0, "balance status"))
        .containsPattern("Mode.* roles");
    assertThat(Sandrift.runHere(cluster.server(2).admin(), 0, "balance set FULL"))
        .containsPattern("Mode.* full");
  }

  @Test
  void everyChartIsATableAndASentence() throws Exception {
    dashboard.open("/load");
    dashboard.awaitCount(".plot[aria-label^=Since] canvas", 4);
    browser.script("document.querySelectorAll('.as-table').forEach(each => each.open = true)");
    dashboard.awaitCount(".as-table:has(td)", 4);
  }

  @Test
  void aVolumesActionsAndTheirCommandsDoTheSame() throws Exception {
    dashboard.open("/volumes");
    doBoth("create-volume", "name=clicked", "wanted=10 MB", "serviceClass=gold");
    dashboard.open("/volumes/clicked");
    Dashboard.Done grown = doBoth("grow", "wanted=0.5 GIB");
    assertThat(List.of(grown.plan(), grown.outcome()))
        .allMatch(text -> text.contains("Size 9.54 MiB 512 MiB"));
    doBoth("limit-volume", "maxIops=5,000", "maxBytesPerSecond=200 MB/s", "burst=2x:60s");
    dashboard.awaitText(".figures", "limit 5,000");
    doBoth("limit-volume", "maxIops=");
    assertThat(doBoth("grow", "wanted=+512M").outcome()).contains("Size 512 MiB 1 GiB");
    doBoth("class", "serviceClass=silver");
    doBoth("cache-mode", "cacheMode=write-back");
    doBoth("disk-class", "diskClass=" + get("/v1/disks").at("/classes/0/diskClass").asText());
    dashboard.awaitText("main", "partition copies, at server-");

    dashboard.open("/volumes/clicked/access");
    doBoth("close");
    doBoth("allow", "initiator=iqn.2026-11.com.example:*", "network=10.1.0.0/16");
    doBoth("forget");

    dashboard.open("/volumes/clicked/snapshots");
    doBoth("take", "name=monday");
    dashboard.awaitCount(".moment[title^=monday][title$='frees 0 B']", 1);
    dashboard.open("/volumes/clicked/snapshots?snapshot=monday");
    doBoth("publish");
    doBoth("unpublish");
    doBoth("roll-back");
    doBoth("delete-snapshot");

    dashboard.open("/volumes/clicked/replicas");
    doBoth("replicas", "replicas=3");
    doBoth("delete-volume", "typed=clicked", "withSnapshots=true");

    dashboard.open("/history?volume=clicked");
    dashboard.awaitText(".feed", "512MiB");
  }

  @Test
  void aVolumeIsLabelledProtectedRenamedDeletedAndRestored() throws Exception {
    createVolume("young", 1 << 20);
    dashboard.open("/volumes/young");
    dashboard.act("label", "labels=tier=gold");
    dashboard.act("protect");
    dashboard.act("unprotect");
    dashboard.act("rename", "name=aged");
    dashboard.open("/volumes/aged");
    dashboard.act("delete-volume", "typed=aged");
    dashboard.open("/trash");
    dashboard.awaitText("main", "aged");
    dashboard.act("restore", "name=revived");

    assertThat(get("/v1/volumes/revived").at("/labels/tier").asText()).isEqualTo("gold");
    Sandrift.runHere(cluster.server(2).admin(), 0, "volume delete revived --yes --now");
  }

  @Test
  void anIncompleteVolumeIsMarkedUntilItsImportIsGivenUp() throws Exception {
    createVolume("half", 1 << 20);
    Map<String, Object> mark = Map.of("source", "/backup/half", "initiator", "iqn.2026-11.a.b:c");
    cluster.send(cluster.server(2), "PUT", "/v1/volumes/half/import", mark).get();

    dashboard.open("/volumes/half");
    dashboard.awaitText("main", "/backup/half");
    dashboard.run(dashboard.act("give-up-import").command());

    assertThat(get("/v1/volumes/half/import").path("incomplete").asBoolean(true)).isFalse();
    Sandrift.runHere(cluster.server(2).admin(), 0, "volume delete half --yes");
  }

  /** Acts on the volume "clicked", runs the command on "typed", and finds both changed alike. */
  private static Dashboard.Done doBoth(String action, String... fields) throws Exception {
    List<String> before = stateOf("clicked");
    Dashboard.Done done = dashboard.act(action, fields);
    dashboard.run(done.command().replace("clicked", "typed"));
    Awaitility.await(done.command())
        .pollDelay(Duration.ZERO)
        .atMost(SOON)
        .untilAsserted(
            () -> assertThat(stateOf("clicked")).isNotEqualTo(before).isEqualTo(stateOf("typed")));
    return done;
  }

  private static List<String> stateOf(String volume) throws Exception {
    return List.of(
        get("/v1/volumes/" + volume)
            .retain("sizeBytes", "replicas", "serviceClass", "cacheMode", "diskClass", "limits")
            .toString(),
        get("/v1/volumes/" + volume + "/access").retain("open", "rules").toString(),
        get("/v1/snapshots?sizes=false&volume=" + volume).findValues("published").toString());
  }

  /** Not {@link RunningCluster#createVolume}: that asks server-3 too, which wants a token. */
  private static void createVolume(String name, int sizeBytes) throws Exception {
    Map<String, Object> volume = Map.of("name", name, "sizeBytes", sizeBytes, "partitions", 1);
    assertThat(cluster.send(cluster.server(2), "POST", "/v1/volumes", volume).get().statusCode())
        .isBetween(200, 299);
  }

  private static ObjectNode get(String path) throws Exception {
    return (ObjectNode)
        JSON.readTree(cluster.send(cluster.server(2), "GET", path, null).get().body());
  }

  @Test
  void aScheduledSnapshotIsCloned() throws Exception {
    createVolume("golden", 1 << 20);
    dashboard.open("/volumes/golden/snapshots");
    dashboard.run(dashboard.act("schedule", "every=1D", "keep=7").command());

    dashboard.run(dashboard.act("clone", "name=copy").command());

    assertThat(get("/v1/volumes/copy").at("/origin/name").asText()).startsWith("golden:");
  }

  @Test
  void theDashboardRefusesTheIntervalThatTheCommandRefuses() throws Exception {
    dashboard.open("/volumes/shown/snapshots");
    dashboard.plan("schedule", "every=1M");

    assertThat(dashboard.submit()).contains("minutes or months");
  }

  @Test
  void promisingMoreThanThereIsGivesAWarningFirst() throws Exception {
    dashboard.open("/volumes");
    dashboard.plan("create-volume", "name=huge", "wanted=64 TiB", "replicas=3");

    assertThat(dashboard.text("#plan .notice.warn")).contains("192TiB");
  }

  @Test
  void aVolumeIsNotDeletedUnlessItsNameIsTyped() throws Exception {
    dashboard.open("/volumes/shown");
    dashboard.plan("delete-volume", "typed=other", "disconnect=true");

    assertThat(dashboard.submit()).contains("Type the volume's name");
    assertThat(get("/v1/volumes/shown").has("id")).isTrue();
  }

  @Test
  void theListIsSearchedAndSortedByTheServerAndFollowsChanges() throws Exception {
    dashboard.open("/volumes?page=9");
    dashboard.awaitText("td.name", "shown");
    browser.script("performance.clearResourceTimings()");
    browser.choose("search", "LISTED");
    dashboard.awaitText("#page", "No volume matches");

    createVolume("listed-a", 1 << 20);
    createVolume("listed-b", 2 << 20);
    dashboard.awaitText("td.name", "listed-a listed-b");
    browser.click("[data-sort=size]");
    dashboard.awaitText("td.name", "listed-b listed-a");

    assertThat(
            browser
                .script("return performance.getEntriesByType('resource').map(each => each.name)")
                .toString())
        .contains("/v1/volumes?search=LISTED&sort=-size&limit=50")
        .doesNotContain("/v1/volumes/listed");
  }

  @Test
  @Tag("S11")
  void aMountedVolumeHasItsOwnCharts() throws Exception {
    dashboard.open("/volumes/shown");

    dashboard.awaitCount(".plot[aria-label^=Since] canvas", 3);
  }

  @Test
  @Tag("S11")
  void aSessionHasARate() throws Exception {
    dashboard.open("/sessions");

    dashboard.awaitText("#page tbody", "B/s");
  }

  @Test
  void aButtonTellsWhyAVolumeIsSlow() throws Exception {
    dashboard.open("/volumes/shown");
    browser.click("#why");

    dashboard.awaitCount(".findings:has([data-cause])", 1);
  }

  @Test
  void aPlanIsShownThenRunAndThePartitionsMove() throws Exception {
    dashboard.open("/repartition");
    assertThat(dashboard.act("make-plan", "goal=add", "server=server-3").command())
        .startsWith("sandrift repartition run --add server-3");
    dashboard.awaitText("td .badge", "done");

    dashboard.open("/volumes/shown/replicas");
    dashboard.awaitCount(".map:has([data-place=server-3]) .cell", 64);
  }

  @Test
  void aPolicyIsSwitchedAndTheIntakeIsNamed() throws Exception {
    dashboard.open("/classes");
    String command = dashboard.act("policy", "policy=intake").command();
    dashboard.awaitText("[data-key=default] .badge", "intake");
    dashboard.awaitText(".feed", "intake of default");
    dashboard.awaitText(".feed", "won the election");

    dashboard.run(command.replace("intake", "least-loaded"));
    dashboard.awaitText("[data-key=default] .badge", "least-loaded");
  }

  @Test
  void aDrainSaysWhatAStopMeansForData() throws Exception {
    dashboard.open("/servers/server-1");
    assertThat(dashboard.act("drain").plan()).containsPattern("only copy of data in .*shown");
    dashboard.awaitText(".page-head .badge", "drained");

    dashboard.run(dashboard.act("undrain").command());
    dashboard.awaitText(".page-head .badge", "alive");
  }

  @Test
  void aViewerSignsInAndIsOfferedNoChange() throws Exception {
    String token =
        JSON.readTree(
                cluster.sandrift("user", "create", "looker", "--role", "viewer", "-o", "json"))
            .path("token")
            .asText();
    Dashboard guarded = new Dashboard(browser, cluster.server(3).admin());
    guarded.open("/volumes/shown");
    browser.choose("token", token);
    browser.click(".sign-in button");
    guarded.awaitText("#who, h1", "looker (viewer) shown");

    for (String page : PAGES) {
      guarded.open(page);
      assertThat(guarded.count("[data-action]")).as(page).isZero();
    }
  }

  @Test
  void aServerThatIsGoneHasNoPressureAndCannotBeDrained() throws Exception {
    dashboard.open("/servers");
    cluster.server(2).terminate();
    try {
      dashboard.awaitText("#live", "reconnecting");
      browser.click("#troubles a[href*='" + cluster.server(1).admin() + "']");
      dashboard.awaitText("[data-key=server-2] .badge", "down");

      assertThat(dashboard.count("[data-key=server-2] :is(.pressure, [data-action=drain])"))
          .isZero();
    } finally {
      cluster.server(2).restart();
    }
    dashboard.awaitCount(".card .pressure", 3);
  }

  @Test
  void aServerThatComesBackIsFollowedAgain() throws Exception {
    dashboard.open("/servers");
    cluster.server(2).kill();
    dashboard.awaitText("#live", "reconnecting");
    cluster.server(2).restart();
    dashboard.awaitText("#live", "live");
  }

  @Test
  @Tag("S8")
  @Tag("S9")
  void aSessionIsMovedAndSeenInItsNewLane() throws Exception {
    dashboard.open("/sessions");
    dashboard.plan("move");
    String to = browser.script("return document.getElementById('field-to').value").asText();
    browser.click("#dialog-ok");
    // The initiator follows as soon as it has something to ask for.
    Awaitility.await().atMost(SOON).until(() -> isUsed() && dashboard.count("#outcome") == 1);

    dashboard.open("/load");
    dashboard.awaitCount(".lane[data-key=" + to + "] .chip", 1);
    dashboard.awaitText(".feed li:has(.pin)", "asked for on the dashboard");
    dashboard.awaitCount(".marks:has(.pin[title*='to " + to + "'])", 1);
    dashboard.open("/");
    dashboard.awaitCount(".lane[data-key=" + to + "] .chip.moved", 1);
    dashboard.awaitText("#gain", "1 session moved");
    dashboard.awaitCount(".marks:has(.pin[title*='to " + to + "'])", 1);
  }

  @Test
  @Tag("S10")
  void aRealClusterOffersNoScenes() throws Exception {
    dashboard.open("/");

    assertThat(get("/v1").has("demo")).isFalse();
    assertThat(dashboard.count("[data-key=Demo]")).isZero();
  }

  @Test
  void aSessionIsDisconnectedByButtonAndByCommand() throws Exception {
    String first = addressOfSession();
    dashboard.open("/volumes/shown/access");

    String command = dashboard.act("disconnect").command();
    String second = addressOfSession();
    assertThat(second).isNotEqualTo(first);

    assertThat(dashboard.run(command)).contains(second);
    assertThat(addressOfSession()).isNotEqualTo(second);
  }

  @Test
  void disconnectingAnUnknownSessionSaysWhereTheIdsAre() {
    assertThat(Sandrift.runHere(cluster.server(1).admin(), 3, "session disconnect 000000000000"))
        .contains("sandrift session list");
  }

  @Test
  void everyPageFitsANarrowScreenEvenWithTheLongestName() throws Exception {
    String prefix = "iqn.2026-11.com.example:";
    IscsiName name = new IscsiName(prefix + "w".repeat(223 - prefix.length()));
    try (Initiator named = new Initiator(InitiatorOptions.DEFAULT.withInitiatorName(name));
        BlockDevice its = named.open(DeviceUrl.parse(cluster.server(1).url("shown")))) {
      its.write(0, ByteBuffer.allocate(4096));
      dashboard.open("/sessions");
      dashboard.awaitText("td.name", "wwww");
      browser.await(FITS);
      browser.resize(390, 800);
      for (String page : PAGES) {
        dashboard.open(page);
        browser.await(FITS);
      }
    } finally {
      browser.resize(1280, 1400);
    }
  }
}
