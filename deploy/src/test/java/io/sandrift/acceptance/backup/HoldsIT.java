package io.sandrift.acceptance.backup;

import static io.sandrift.acceptance.backup.BackupSite.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.iscsi.text.IscsiName;
import io.sandrift.load.json.Json;
import io.sandrift.volume.catalog.VolumeName;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What backups and standbys hold, as the commands show it. */
@Tag("S11")
@Tag("long")
class HoldsIT {
  @TempDir Path files;

  private BackupSite site;

  @BeforeEach
  void start() throws Exception {
    site = new BackupSite(files.resolve("site"));
    Path nas = Files.createDirectory(files.resolve("nas"));
    site.run("backup target add nas file://" + nas + " --no-encryption");
    site.run("volume create db --size 8MiB --partitions 2");
    site.write("db", 0, MIB, 1);
  }

  @AfterEach
  void stop() {
    site.close();
  }

  @Test
  void aStandbyHoldsItsSnapshotUntilItIsPromoted() throws Exception {
    site.run("backup create db --to nas");
    site.run("backup follow nas db --as spare");

    assertThat(site.run("snapshot list spare")).contains("held by standby 'spare'");
    assertThat(site.run(4, "snapshot delete --yes --force " + snapshotOf("spare")))
        .contains("held by standby 'spare'");
    site.run("backup promote spare");
    site.eventually("snapshot list spare", "No snapshots");
  }

  @Test
  void aPassCannotWriteToAStandby() throws Exception {
    site.run("backup create db --to nas");
    site.run("backup follow nas db --as spare");
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create("http://" + site.admin() + "/v1/volumes/spare/access/pass"))
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString("{}"))
            .build();
    JsonNode pass =
        Json.MAPPER.readTree(
            HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString()).body());
    String url =
        "iscsi://%s%%%s@%s/%sspare/0"
            .formatted(
                pass.path("user").asText(),
                pass.path("secret").asText(),
                site.portal(),
                VolumeName.TARGET_PREFIX);

    try (Initiator command =
            new Initiator(
                InitiatorOptions.DEFAULT.withInitiatorName(
                    new IscsiName(pass.path("initiator").asText())));
        BlockDevice spare = command.open(DeviceUrl.parse(url))) {
      assertThatThrownBy(() -> spare.write(0, ByteBuffer.allocate(4096)))
          .isInstanceOf(IOException.class);
    }
  }

  @Test
  void aStandbyIsExportedOnlyWhileItIsWhole() throws Exception {
    site.run("backup create db --to nas");
    site.run("backup follow nas db --as spare");
    site.run("volume export db --to " + files.resolve("db.img"));

    site.run("volume export spare --to " + files.resolve("spare.img"));
    assertThat(files.resolve("spare.img")).hasSameBinaryContentAs(files.resolve("db.img"));

    site.write("db", 0, 8 * MIB, 2);
    site.run("backup create db --to nas");
    site.run("backup follow nas db --as slow --rate 64KiB/s --no-wait");
    site.run(4, "volume export slow --accept-loss --to " + files.resolve("slow.img"));
  }

  @Test
  void aRunningBackupHoldsItsSnapshotAndItsVolume() throws Exception {
    site.write("db", 0, 8 * MIB, 2);
    String job =
        site.json("backup create db --to nas --rate 64KiB/s --no-wait").path("id").asText();
    site.eventually("snapshot list db --no-sizes", "held by the running job " + job);

    assertThat(site.run(4, "snapshot delete --yes " + snapshotOf("db"))).contains(job);
    assertThat(site.run(4, "volume delete db --yes")).contains(job);
    site.run("volume delete db --yes --disconnect");
    site.run("backup cancel " + job);
    site.eventually("trash list -o json", "\"snapshots\" ?: 0");
  }

  @Test
  void aBaseGoesWithTheLastTargetEvenInTheTrash() throws Exception {
    site.run("backup create db --to nas");
    site.run("volume delete db --yes");
    site.run("backup target remove nas");
    site.eventually("trash list -o json", "\"snapshots\" ?: 0");
  }

  @Test
  void aBaseMayBeDeletedAtACostThatIsTold() throws Exception {
    site.run("backup create db --to nas");
    assertThat(site.run("snapshot delete --dry-run " + snapshotOf("db")))
        .contains("the next backup to 'nas' (without this snapshot, it reads the whole volume)");
    site.run("snapshot delete --yes " + snapshotOf("db"));
  }

  @Test
  void aUserIsRefusedOnlyTheNamesThatWouldBeSwept() throws Exception {
    site.run("volume create other --size 8MiB");
    String name = "clone-" + site.json("volume show db").path("id").asText();

    site.run("snapshot create db:" + name);
    assertThat(site.run(2, "snapshot create other:" + name)).contains("choose another name");
  }

  @Test
  void aScheduleKeepsItsTimeOfDayUntilAnotherIsGiven() {
    site.run("snapshot schedule db --every 1d --keep 3 --at 2:30 --time-zone Asia/Tokyo");
    site.eventually("snapshot schedule list", "T17:30:00Z +ok +02:30 Asia/Tokyo");

    assertThat(site.run("snapshot schedule db --every 1d --keep 5 --every 1w --keep 2"))
        .containsPattern("1d +5 .*02:30 Asia/Tokyo")
        .containsPattern("1w +2 .*00:00 UTC");
    assertThat(site.run(2, "snapshot schedule db --every 1d --keep 5 --time-zone Tokyo"))
        .contains("'Tokyo' is no time zone");
  }

  private String snapshotOf(String volume) throws Exception {
    return site.json("snapshot list " + volume).at("/snapshots/0/name").asText();
  }
}
