package io.sandrift.acceptance.disks;

import static io.sandrift.acceptance.TestVolume.KIB;
import static io.sandrift.acceptance.TestVolume.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.RestartableNode;
import io.sandrift.acceptance.SideBySide;
import io.sandrift.acceptance.TestDisks;
import io.sandrift.acceptance.VerifiedLoad;
import io.sandrift.load.json.Json;
import io.sandrift.server.disks.UnencryptedDisks;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.cli.ExitCode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One server with several disks, and so with single copies. */
@Tag("S12")
@SideBySide
class DisksIT {
  @TempDir private Path directory;
  private RestartableNode a;

  @BeforeEach
  void startWithData() throws Exception {
    a = new RestartableNode(directory.resolve("a"), "a", "");
    a.with(ServerSettings.CLUSTER_DIR, directory.resolve("cluster").toString()).start();
    a.run("volume create db --size 4MiB --partitions 4");
    write("db", 1);
  }

  @AfterEach
  void stop() {
    a.close();
  }

  @Test
  @Tag("gate")
  void dataAndSnapshotsMoveBetweenDisksUnderLoad() throws Exception {
    a.run("snapshot create db:first");
    a.volume("db").write(2, 1020 * KIB, 8 * KIB);
    a.run("snapshot create db:second");
    String changes = a.run("snapshot changes db:first db:second");
    a.run("volume create busy --size 8MiB --partitions 4");
    try (VerifiedLoad load = TestDisks.load(a, "busy", 8 << 20)) {
      load.awaitSteps(1);
      TestDisks.add(a, "a", "d1", "d2");
      assertThat(a.run("snapshot changes db:first db:second")).isEqualTo(changes);
      assertThat(a.run("disk remove a:d1")).doesNotContain(" d1 ").containsPattern("umount .*/d1");
      load.verify();
    }

    assertThat(a.disks().resolve("d1")).isEmptyDirectory();
    assertThat(TestDisks.usedBytes(a, "a", "data-dir")).isZero();
    a.run("volume create clone --from db:first --open");
    a.awaitData("clone", 1);
    a.volume("db").assertHolds(2, 1020 * KIB, 8 * KIB);
  }

  @Test
  @Tag("long")
  void aMissingDiskServesNoZerosAndReturnsWhileTheServerRuns() throws Exception {
    a.run("snapshot create db:first");
    TestDisks.add(a, "a", "d1", "d2");
    a.close();
    TestDisks.unmount(a, "d2");
    a.start();

    assertThat(a.run("disk list")).containsPattern("d2 .*missing: is .*d2 mounted");
    a.eventually("volume show db", "can't be reached");
    assertThat(a.run(1, "snapshot changes db:first")).contains("missing");
    assertThat(a.run(ExitCode.CONFLICT, "disk remove a:d2")).contains("db", "--accept-loss");
    assertThat(needs().at("/disks/2/lastCopies").toString()).contains("db");
    assertThat(needs().at("/disks/0/name").asText()).isEqualTo("data-dir");
    assertThat(a.run("volume why db --seconds 1")).contains("disk a:d2 is missing");
    a.eventually("cluster alerts", "DiskMissing.*a:d2");
    a.eventually("cluster status", "(?s)bring back or remove the disk a:d2.*\na +degraded");
    a.run("volume create other --size 4MiB --partitions 4");
    write("other", 3);

    TestDisks.mount(a, "d2");
    a.awaitData("db", 1);
    a.awaitData("other", 3);
    assertThat(a.run("cluster status")).doesNotContain("- disk a:d2 is missing");
  }

  @Test
  @Tag("long")
  void aDiskFromABackupWaitsForTheOperator() throws Exception {
    TestDisks.add(a, "a", "d1", "d2");
    a.close();
    TestDisks.copy(a.disks().resolve("d2"), directory.resolve("backup"));
    a.start();
    write("db", 2);
    a.close();
    TestDisks.copy(directory.resolve("backup"), a.disks().resolve("twin"));
    a.start();
    assertThat(a.run("disk list")).contains("have the same label");

    Files.move(a.disks().resolve("d2"), directory.resolve("lost"));
    a.run("disk add " + a.disks().resolve("twin"));

    assertThat(a.run("volume recover db --from a --accept-loss --yes")).contains("stale");
    int older = 0;
    for (int unit = 0; unit < 4; unit++) {
      boolean isOld = a.volume("db").holds(1, unit * MIB, MIB);
      assertThat(isOld || a.volume("db").holds(2, unit * MIB, MIB)).isTrue();
      older += isOld ? 1 : 0;
    }
    assertThat(older).isBetween(1, 3);
  }

  @Test
  @Tag("long")
  void aRestoredDataDirectoryDoesNotUseNewerDisks() throws Exception {
    TestDisks.add(a, "a", "d1", "d2");
    a.close();
    TestDisks.copy(a.data, directory.resolve("backup"));
    a.start();
    a.run("disk drain a:d1");
    a.close();
    Files.move(a.data, directory.resolve("newer"));
    Files.move(directory.resolve("backup"), a.data);
    a.start();

    assertThat(a.run("disk list")).containsPattern("d2 .*restored without it");

    a.close();
    Files.move(a.data, directory.resolve("backup"));
    Files.move(directory.resolve("newer"), a.data);
    a.start();
    a.awaitData("db", 1);
  }

  @Test
  @Tag("long")
  void aRestoredDataDirectoryUsesTheDisksOnceTheirCountersAreDeleted() throws Exception {
    TestDisks.add(a, "a", "d1", "d2");
    a.close();
    TestDisks.copy(a.data, directory.resolve("backup"));
    a.start();
    a.run("volume create later --size 4MiB");
    write("db", 2);
    a.close();
    Files.move(a.data, directory.resolve("lost"));
    Files.move(directory.resolve("backup"), a.data);
    Files.delete(a.disks().resolve("d1/sandrift/counter"));
    Files.delete(a.disks().resolve("d2/sandrift/counter"));
    a.start();

    a.eventually("volume recover db --from a --accept-loss --yes", "stale");
    a.awaitData("db", 2);
  }

  @Test
  @Tag("long")
  void aLostOnlyCopyReadsAsZerosOnlyAfterARecovery() throws Exception {
    TestDisks.add(a, "a", "d1");
    // Until the old copies are erased, a recovery would find those.
    TestDisks.awaitEmpty(a.admin, "a", "data-dir");
    a.close();
    TestDisks.unmount(a, "d1");
    a.start();
    a.run("disk undrain a:data-dir");

    assertThat(a.run("disk remove a:d1 --accept-loss")).contains("Parts of volume 'db' are lost");

    a.eventually("volume show db", "can't be reached");
    a.eventually("volume recover db --from a --accept-loss --yes", "all data are lost");
    a.awaitData("db", 0);
    TestDisks.mount(a, "d1");
    assertThat(a.run(ExitCode.CONFLICT, "disk add --directory " + a.disks().resolve("d1")))
        .contains("was removed");
  }

  @Test
  @Tag("long")
  void aDrainContinuesAfterARestart() throws Exception {
    TestDisks.add(a, "a", "d1", "d2");
    a.run("disk drain a:d1 --no-wait");
    a.close();
    a.start();

    a.eventually("disk list", "d1 .* drained");
    a.close();
    TestDisks.unmount(a, "d1");
    a.start();
    a.awaitData("db", 1);
  }

  @Test
  @Tag("long")
  void theDisksBringTheCatalogBackAfterTheSystemDiskIsLost() throws Exception {
    a.run("snapshot create db:first");
    TestDisks.add(a, "a", "d1", "d2");
    write("db", 2);
    a.run("disk drain a:d1");
    a.close();
    Files.move(a.data, directory.resolve("lost"));
    a.launch();

    a.eventually("cluster status", "ZooKeeper is empty");
    System.out.println(a.run("cluster recover --accept-loss --yes"));
    a.awaitStarted();
    a.eventually("volume recover db --from a --accept-loss --yes", "stale");

    a.awaitData("db", 2);
    a.run("volume create clone --from db:first --open --accept-loss");
    a.awaitData("clone", 1);
  }

  @Test
  @Tag("long")
  void aClusterThatEncryptsUsesAPlainDiskOnlyWithConsent() throws Exception {
    assumeTrue(UnencryptedDisks.contains(directory));
    Files.writeString(
        Files.createDirectories(directory.resolve("cluster")).resolve("disk-keys"),
        "ab".repeat(32));
    TestDisks.add(a, "a", "d1");

    assertThat(a.run(ExitCode.CONFLICT, "disk undrain a:data-dir")).contains("--no-encrypt");
    assertThat(a.run("disk list -o json")).contains("unwanted").doesNotContain("allowed");
    assertThat(a.run("disk undrain a:data-dir --no-encrypt -o json")).contains("allowed");
  }

  private JsonNode needs() throws IOException {
    return Json.MAPPER.readTree(
        URI.create("http://" + a.admin + "/v1/disks/needs").toURL().openStream());
  }

  private void write(String volume, int pattern) throws Exception {
    a.volume(volume).write(pattern, 0, 4 * MIB);
  }
}
