package io.sandrift.acceptance.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code backup expire}, at a target with one backup of the volume "db". */
@Tag("long")
class BackupExpiryIT {

  private static final String EXPIRE = "backup expire nas --older-than 0s --include-manual";

  @TempDir private Path files;
  private Path nas;
  private BackupSite site;

  @BeforeEach
  void backUp() throws Exception {
    nas = Files.createDirectory(files.resolve("nas"));
    site = new BackupSite(files.resolve("site"));
    site.run("backup target add nas file://" + nas + " --no-encryption");
    create("db");
  }

  @AfterEach
  void stop() {
    site.close();
  }

  private void create(String volume) throws IOException {
    site.run("volume create " + volume + " --size 1MiB --partitions 1");
    site.write(volume, 0, 4096, volume.hashCode());
    site.run("backup create " + volume);
    site.awaitJobs();
  }

  private void delete(String volume) {
    site.run("volume delete " + volume + " --now --with-snapshots --yes");
  }

  private List<String> backedUp() throws IOException {
    return site.json("backup list nas").path("backups").findValuesAsText("volume");
  }

  @Test
  void onlyTheBackupsOfADeletedVolumeExpire() throws Exception {
    create("trashed");
    create("gone");
    site.run("volume delete trashed --with-snapshots --yes");
    delete("gone");

    assertThat(site.run(EXPIRE + " --yes")).contains("gone");

    site.awaitJobs();
    assertThat(backedUp()).containsExactly("db", "trashed");
    site.run("backup verify nas");
  }

  @Test
  void withoutConsentNothingIsDeleted() throws Exception {
    delete("db");

    assertThat(site.run(EXPIRE)).contains("db", "--yes");
    assertThat(backedUp()).containsExactly("db");
  }

  @Test
  void recentAndManualBackupsStay() throws Exception {
    delete("db");

    site.run("backup expire nas --older-than 1h --include-manual --yes");
    site.run("backup expire nas --older-than 0s --yes");

    assertThat(backedUp()).containsExactly("db");
  }

  @Test
  void aRestoredVolumeKeepsTheBackupsOfItsOriginUntilItHasItsOwn() throws Exception {
    delete("db");
    site.run("backup restore nas db --as again");
    assertThat(site.json(EXPIRE).path("volumes")).isEmpty();

    site.run("backup create again");

    site.eventually(EXPIRE, "db .*");
  }

  @Test
  void theSourceOfAStandbyKeepsItsBackups() throws Exception {
    site.run("backup follow nas db --as standby");
    delete("db");

    assertThat(site.json(EXPIRE).path("volumes")).isEmpty();
  }

  @Test
  void aVolumeWithAnUnreadableBackupKeepsTheOthers() throws Exception {
    JsonNode second = site.json("backup create db");
    String volume = site.json("backup list nas").findValue("volumeId").asText();
    site.awaitJobs();
    delete("db");
    Files.writeString(
        nas.resolve("backups/" + volume + "/" + second.path("backup").asText()), "damage");

    assertThat(site.json(EXPIRE).path("volumes")).isEmpty();
  }
}
