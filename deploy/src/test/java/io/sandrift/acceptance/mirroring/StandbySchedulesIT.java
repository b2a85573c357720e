package io.sandrift.acceptance.mirroring;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.Browser;
import io.sandrift.acceptance.Dashboard;
import io.sandrift.load.Program;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Schedules of backups and snapshots that are set at a standby, and wait for its promotion. */
@Tag("long")
@Tag("D8")
class StandbySchedulesIT extends PairedSitesFixture {

  @BeforeAll
  void addTarget(@TempDir Path nas) {
    west.run("backup target add nas file://" + nas + " --no-encryption");
  }

  @Test
  void theBackupStatusShowsAScheduleThatWaits() throws IOException {
    sites.mirrorNewVolume("shown");

    west.run("backup schedule shown --to nas --every 1d --keep 3");

    west.eventually("backup status", "shown +nas +1d +never +never +starts at promotion");
  }

  @Test
  void theDashboardShowsAScheduleThatWaits(@TempDir Path files) throws Exception {
    Program.CHROMIUM.require();
    sites.mirrorNewVolume("paged");
    west.run("backup schedule paged --to nas --every 1d --keep 3");

    try (Browser browser = Browser.start(files)) {
      Dashboard dashboard = new Dashboard(browser, west.admin());
      dashboard.open("/backups");

      dashboard.awaitText("#page", "Starting at a mirror's promotion");
    }
  }

  @Test
  void theFirstBackupBeginsAtThePromotion() throws IOException {
    sites.mirrorNewVolume("saved");
    west.run("backup schedule saved --to nas --every 1w --keep 3");

    west.run("mirror promote saved --force --yes");

    west.eventually("backup status", "saved +nas +1w .* ago .* ok");
  }

  @Test
  void theListShowsASnapshotScheduleThatWaits() throws IOException {
    sites.mirrorNewVolume("listed");

    west.run("snapshot schedule listed --every 1d --keep 3");

    assertThat(west.run("snapshot schedule list"))
        .containsPattern("listed +1d +3 +- +starts at promotion");
  }

  @Test
  void theFirstSnapshotIsTakenAtThePromotion() throws IOException {
    sites.mirrorNewVolume("snapped");
    west.run("snapshot schedule snapped --every 1w --keep 3");
    // Once a later schedule has run, the first one has been looked at too.
    west.run("volume create own --size 8MiB");
    west.run("snapshot schedule own --every 1w --keep 3");
    west.eventually("snapshot list own", "auto-1w");

    west.run("mirror promote snapped --force --yes");

    west.eventually("snapshot list snapped", "auto-1w");
  }
}
