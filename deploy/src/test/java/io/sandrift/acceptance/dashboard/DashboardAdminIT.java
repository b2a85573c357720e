package io.sandrift.acceptance.dashboard;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.Browser;
import io.sandrift.acceptance.Dashboard;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.WebhookReceiver;
import io.sandrift.load.Ports;
import io.sandrift.load.Program;
import io.sandrift.load.json.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The dashboard's users, roles, CHAP users, limits and History, over one server. */
@Tag("long")
@Timeout(300)
class DashboardAdminIT {
  @TempDir static Path directory;
  private static RunningCluster cluster;
  private static Browser browser;
  private static Dashboard dashboard;

  @BeforeAll
  static void start() throws Exception {
    Program.CHROMIUM.require();
    cluster = RunningCluster.start(1, directory);
    cluster.createVolume("db", 1 << 20, 1);
    browser = Browser.start(directory);
    dashboard = new Dashboard(browser, cluster.liveAdmin());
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

  private static String run(String command) {
    return Sandrift.runHere(cluster.liveAdmin(), 0, command);
  }

  @Test
  void aUserIsCreatedGivenANewTokenAndDeleted() throws Exception {
    dashboard.open("/users?search=ann");

    dashboard.act("create-user", "name=ann", "role=operator", "prefix=ann-", "quota=1GiB");
    dashboard.run(dashboard.act("quota", "quota=2GiB").command());
    dashboard.awaitText("td", "ann-* 2 GiB");
    assertThat(run("user list")).containsPattern("ann +operator");
    dashboard.plan("rotate-token");
    dashboard.submit();
    dashboard.awaitText("#progress", "sdt_");
    dashboard.open("/users?search=ann");
    dashboard.act("delete-user");

    assertThat(run("user list")).doesNotContain("ann");
  }

  @Test
  void anOperatorIsOfferedNothingThatNeedsAnAdmin() throws Exception {
    String token =
        Json.MAPPER.readTree(run("user create bob --role operator -o json")).path("token").asText();
    dashboard.open("/");
    browser.script("sessionStorage.setItem('sandrift.token', '" + token + "'); location.reload()");
    try {
      dashboard.awaitText("#who", "bob (operator)");
      dashboard.open("/volumes/db");
      assertThat(dashboard.text("nav")).contains("Copies").doesNotContain("Users");
      assertThat(dashboard.text(".tabs")).doesNotContain("History");

      dashboard.open("/users");
      dashboard.awaitText("#page", "needs the role admin");
    } finally {
      browser.script("sessionStorage.clear(); location.reload()");
    }
  }

  @Test
  void aUserWithAPrefixIsToldThatTheDashboardIsNotForIt() throws Exception {
    String token =
        Json.MAPPER
            .readTree(run("user create k8s --role admin --prefix k8s- -o json"))
            .path("token")
            .asText();
    dashboard.open("/");
    browser.script("sessionStorage.setItem('sandrift.token', '" + token + "'); location.reload()");
    try {
      dashboard.awaitText("#page", "only volumes that begin with k8s-");
    } finally {
      browser.script("sessionStorage.clear(); location.reload()");
    }
  }

  @Test
  void onlyTheTickedVolumesAreSnapshottedLabelledAndProtected() throws Exception {
    for (String name : List.of("tick-a", "tick-b", "tick-not")) {
      run("volume create " + name + " --size 1MiB");
    }
    dashboard.open("/volumes?search=tick-");
    dashboard.awaitCount("td.select", 3);
    browser.click("th.select input");
    dashboard.awaitText(".selection", "3 volumes selected");
    browser.click("[aria-label='Select tick-not']");
    dashboard.awaitText(".selection", "2 volumes selected");

    dashboard.act("snapshot-several", "name=both");
    dashboard.act("label-several", "key=tier", "value=gold");
    assertThat(dashboard.act("protect-several").outcome()).contains("2 of 2 volumes");

    for (String list : List.of("snapshot list", "volume list -l tier=gold")) {
      assertThat(run(list)).contains("tick-a", "tick-b").doesNotContain("tick-not");
    }
    assertThat(run("volume show tick-b -o json")).containsPattern("\"protected\" ?: true");
  }

  @Test
  void aServersPageShowsItsMemoryLogAndSettings() throws Exception {
    dashboard.open("/servers/server-1");
    dashboard.awaitText("#page", "Java heap");

    dashboard.open("/servers/server-1/log?search=registered");
    dashboard.awaitText(".log", "Registered as /sandrift/servers/server-1");

    dashboard.open("/servers/server-1/settings?search=server.id");
    dashboard.awaitText("#page tbody", "server-1");
  }

  @Test
  void aChapUserIsTiedToAnInitiator() throws Exception {
    String host = "iqn.2026-11.com.example:one";
    dashboard.open("/volumes/db/access");

    Dashboard.Done done =
        dashboard.act("chap", "user=one", "secret=twelve-bytes-or-more", "tied=" + host);

    assertThat(done.command()).contains("--initiator " + host);
    assertThat(run("access list db")).contains(host);
    dashboard.act("chap", "user=one", "secret=another-long-secret");
    assertThat(run("access list db")).contains(host);
    dashboard.run(dashboard.act("chap", "user=one", "tied=iqn.2026-11.com.example:two").command());
    assertThat(run("access list db")).contains("example:two").doesNotContain(host);
  }

  @Test
  void anAttachedHostIsToldHowToLogIn() throws Exception {
    run("volume create vm --size 1MiB");
    dashboard.open("/volumes/vm/access");

    Dashboard.Done done = dashboard.act("attach", "host=node1", "secret=twelve-bytes-or-more");

    JsonNode attachment =
        Json.MAPPER.readTree(run("attachment list vm -o json")).at("/attachments/0");
    assertThat(done.outcome())
        .contains(
            attachment.required("initiator").asText(),
            attachment.required("chapUser").asText(),
            attachment.required("wwid").asText(),
            attachment.requiredAt("/portals/0").asText());
  }

  @Test
  void aLinuxHostGetsItsCommand() throws Exception {
    run("volume create invited --size 1MiB");
    dashboard.open("/volumes/invited/access");

    dashboard.plan("host-token");
    dashboard.submit();

    dashboard.awaitText("#progress", "sdh1_");
  }

  @Test
  void aHostIsDetached() throws Exception {
    run("volume create old --size 1MiB");
    run("attachment create old node2");
    dashboard.open("/volumes/old/access");

    dashboard.act("detach");

    assertThat(run("attachment list old")).doesNotContain("node2");
  }

  @Test
  void aDecimalRateComesBackAsItWasTyped() throws Exception {
    dashboard.open("/volumes/db");

    Dashboard.Done done = dashboard.act("limit-volume", "maxBytesPerSecond=200MB/s");

    assertThat(done.command()).contains("--max-bandwidth 200MB/s");
    dashboard.awaitText(".figures", "limit 200 MB/s");
  }

  @Test
  void historyNamesChangesInPlainLanguage() throws Exception {
    run("snapshot create db:monday");
    run("snapshot delete db:monday --yes");
    dashboard.open("/history");

    dashboard.awaitText(".feed", "Delete a snapshot (db:monday");
    assertThat(dashboard.text(".feed p")).doesNotContain("/v1/");
  }

  @Test
  void anAlertOfTheWholeClusterNamesNoServer() throws Exception {
    run("volume create huge --size 64TiB");
    dashboard.open("/history?kind=alert");

    dashboard.awaitText(".feed", "Overcommitted");
    assertThat(dashboard.text(".feed :is(small, summary)")).doesNotContainPattern("\\bat$");
  }

  @Test
  void aChannelIsAddedTestedAndRemoved() throws Exception {
    try (WebhookReceiver receiver = new WebhookReceiver()) {
      dashboard.open("/alerts");

      dashboard.act(
          "add-channel",
          "name=hook",
          "kind=webhook",
          "secretUrl=" + receiver.url("/hidden-part"),
          "onlyCritical=true");
      dashboard.act("test-channel");

      assertThat(receiver.awaitMessages(1)).containsExactly("server-1 [Sandrift] Test");
      assertThat(dashboard.text("#page")).contains("critical alerts").doesNotContain("hidden-part");
      dashboard.act("remove-channel");
      dashboard.awaitText("#page", "Nobody is told");
    }
  }

  @Test
  void theAuditLogIsForwardedAndCopied() throws Exception {
    dashboard.open("/alerts");

    dashboard.act(
        "add-channel", "name=siem", "kind=syslog", "address=tcp://" + Ports.nextAddress());

    dashboard.awaitText("#page", "channel siem");
    dashboard.awaitText("#page", "siem failed at server-1: syslog receiver");
    dashboard.awaitText("#page", "Stop copying");
    dashboard.act("stop-audit-copy");
    dashboard.act("remove-channel");
    dashboard.awaitText("#page", "exists only on that server");
    dashboard.act("start-audit-copy");
  }

  @Test
  void backupsAreSetUpAndRestored() throws Exception {
    Path nas = Files.createDirectory(directory.resolve("nas"));
    run("volume create kept --size 1MiB --label claim=orders");
    dashboard.open("/backups");
    assertThat(dashboard.plan("add-backup-target", "name=nas", "url=" + nas))
        .contains("Save the key first");
    browser.choose("field-saved", "true");
    Path key =
        Files.writeString(
            Files.createTempFile(directory, "nas", ".key"), dashboard.text("#form .copyable pre"));
    assertThat(dashboard.submit()).isEmpty();
    run("backup target add nas " + nas + " --key-file " + key);
    dashboard.open("/backups");
    dashboard.run(
        dashboard
            .act(
                "schedule-backups",
                "volume=kept",
                "every1=6h",
                "keep1=4",
                "every2=1d",
                "keep2=30",
                "verify=1w",
                "rate=50MB/s",
                "at=2:30",
                "zone=Europe/Berlin")
            .command());
    dashboard.awaitText("main", "30 × 1d at 02:30 Europe/Berlin");
    dashboard.awaitCount("[data-action=verify-backups]", 1);
    dashboard.awaitCount("[data-action=cancel-backup-job]", 0);
    dashboard.open("/volumes/kept/backups");
    String schedules = "backup schedule list -o json";
    JsonNode edited = Json.MAPPER.readTree(run(schedules));
    edited.withObject("/schedules/0/rules/1").put("keep", 60);
    String command = dashboard.act("edit-backup-schedule", "keep2=60").command();
    assertThat(Json.MAPPER.readTree(run(schedules))).isEqualTo(edited);
    dashboard.run(command);
    assertThat(Json.MAPPER.readTree(run(schedules))).isEqualTo(edited);
    dashboard.act("unschedule-backups");
    awaitBackupJobs();
    int backups = Json.MAPPER.readTree(run("backup list nas -o json")).required("backups").size();
    dashboard.act("back-up");
    dashboard.awaitCount("[data-action=restore-backup]", backups + 1);
    dashboard.act("restore-backup");
    awaitBackupJobs();
    run("volume delete kept-restored --yes");

    dashboard.open("/backups/nas?search=orders");
    assertThat(dashboard.act("restore-backup", "way=into", "into=kept").command())
        .contains("--into kept");
    assertThat(run("snapshot list kept")).contains("before-restore-1");
    awaitBackupJobs();
    run("volume delete kept --yes --with-snapshots");
    assertThat(dashboard.act("restore-all", "label=claim=orders").outcome()).contains("1 of 1");
    awaitBackupJobs();
    assertThat(run("volume delete kept --yes")).contains("kept");
    dashboard.open("/backups");
    dashboard.act("remove-backup-target");
    assertThat(run("backup target list")).doesNotContain("nas");
  }

  private static void awaitBackupJobs() {
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> !run("backup status").contains("JOB"));
  }

  @Test
  void anEditedSnapshotScheduleKeepsWhatWasNotChanged() throws Exception {
    run("volume create timed --size 1MiB");
    run("snapshot schedule timed --every 1d --keep 7 --at 02:30 --time-zone Asia/Tokyo");
    dashboard.open("/volumes/timed/snapshots");

    dashboard.act("edit-schedule", "every=2d");

    dashboard.awaitText("[data-key=Schedules]", "2d 02:30 Asia/Tokyo 7");
    assertThat(dashboard.count("[data-action=edit-schedule]")).isOne();
  }

  @Test
  void aSilenceIsSetAndEnded() throws Exception {
    dashboard.open("/alerts");

    dashboard.act("silence", "alert=StoreFull", "server=server-1");
    dashboard.awaitText("[data-key=Silences]", "StoreFull at server-1");
    dashboard.act("end-silence");

    assertThat(run("notify silences")).doesNotContain("StoreFull");
  }

  @Test
  void aSupportBundleIsDownloaded() throws Exception {
    dashboard.open("/alerts");
    browser.script(
        "HTMLAnchorElement.prototype.click = function () { window.saved = this.download; }");

    assertThat(dashboard.act("support-bundle").outcome()).containsPattern("[0-9] KiB");
    assertThat(browser.script("return window.saved").asText())
        .matches("sandrift-support-[0-9-]+.zip");
  }

  @Test
  void aScrubIsStartedAndItsResultShown() throws Exception {
    dashboard.open("/servers");

    dashboard.run(dashboard.act("scrub").command());

    dashboard.awaitText("[data-key=Scrubs]", "no damage none differed");
  }
}
