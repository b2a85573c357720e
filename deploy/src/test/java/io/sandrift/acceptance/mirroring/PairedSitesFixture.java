package io.sandrift.acceptance.mirroring;

import io.sandrift.acceptance.backup.BackupSite;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The base of a class whose tests share one {@link PairedSites}. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class PairedSitesFixture {
  PairedSites sites;
  BackupSite east;
  BackupSite west;

  /** Zero for the whole disk. */
  String capacityOfWest() {
    return "0";
  }

  @BeforeAll
  void startSites(@TempDir Path files) throws Exception {
    sites = new PairedSites(files, capacityOfWest());
    east = sites.east;
    west = sites.west;
  }

  @AfterAll
  void stopSites() throws IOException {
    sites.close();
  }
}
