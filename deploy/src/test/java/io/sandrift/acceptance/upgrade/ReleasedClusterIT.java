package io.sandrift.acceptance.upgrade;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sandrift.acceptance.ClassArchive;
import io.sandrift.acceptance.RunningServer;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.Tool;
import io.sandrift.load.Program;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Starts this version on the archive of each {@link Release}, whose servers were killed. */
@Tag("S12")
@Tag("long")
@Timeout(300)
@ParameterizedClass
@EnumSource(Release.class)
class ReleasedClusterIT {

  @TempDir static Path archives;
  private static Path directory;
  private static RunningServer cluster;

  @Parameter Release release;

  @BeforeParameterizedClassInvocation
  static void startOnWhatWasStored(Release release) throws Exception {
    Program.ZSTD.require();
    directory = archives.resolve(release.name());
    String archive = release.archive().toString();
    Tool.run(Sandrift.DEADLINE, "tar", "--zstd", "-xf", archive, "--one-top-level=" + directory)
        .expectSuccess();
    cluster = RunningServer.startThreeWith(ClassArchive.options(), directory.resolve("data"));
  }

  @AfterParameterizedClassInvocation
  static void stop() throws Exception {
    if (cluster != null) {
      cluster.kill();
    }
  }

  @Test
  void aVolumeHasItsDataAndItsHoles() throws Exception {
    Layer.assertHolds(cluster.url("history"), Layer.FIRST, Layer.SECOND, Layer.LAST);
  }

  @Test
  void allCopiesReturnAndAreEqual() throws Exception {
    Layer.assertHolds(cluster.url("history"), Layer.FIRST, Layer.SECOND, Layer.LAST);
    Awaitility.await()
        .atMost(Sandrift.DEADLINE)
        .untilAsserted(() -> assertThat(run("volume show history")).contains("3 copies in sync"));

    run("store scrub --rate 1GiB");
  }

  @Test
  void eachSnapshotHasItsMoment() throws Exception {
    run("snapshot publish history:first");
    run("snapshot publish history:second");

    Layer.assertHolds(cluster.url("history:first"), Layer.FIRST);
    Layer.assertHolds(cluster.url("history:second"), Layer.FIRST, Layer.SECOND);
  }

  @Test
  void aCloneHasItsOwnWritesAboveItsSnapshot() throws Exception {
    Layer.assertHolds(cluster.url("clone"), Layer.FIRST, Layer.THIRD);
  }

  @Test
  void anExportFileIsImported() throws Exception {
    run("volume create imported --open --size " + Layer.VOLUME_BYTES);
    run("volume import imported --overwrite --from " + directory.resolve("export"));

    Layer.assertHolds(cluster.url("imported"), Layer.FIRST);
  }

  @Test
  void anEncryptedIncrementalBackupIsRestoredAndContinued() throws Exception {
    assumeTrue(release.hasBackupTargets());
    run("backup target remove vault");
    run(
        "backup target add moved file://%s --key-file %s"
            .formatted(directory.resolve("backups"), directory.resolve("backups.key")));

    run("backup restore moved saved --as restored");
    run("backup create saved --to moved");
    run("backup restore moved saved --as continued");

    for (String volume : List.of("restored", "continued")) {
      run("access open " + volume);
      Layer.assertHolds(cluster.url(volume), Layer.FIRST, Layer.THIRD);
    }
  }

  @Test
  void writesThatOnlyTheWriteLogHasAreReplayed() throws Exception {
    assumeTrue(release.hasWriteLog());

    Layer.assertHolds(cluster.url("logged"), Layer.FULL, Layer.LAST);
  }

  @Test
  void aStandbyIsPromotedWithItsNewestPoint() throws Exception {
    assumeTrue(release.hasMirrors());

    run("mirror promote shop --force --yes");

    Layer.assertHolds(cluster.url("mirrored"), Layer.SECOND, Layer.THIRD);
  }

  @Test
  void compressedDataAreRead() throws Exception {
    assumeTrue(release.hasCompression());

    Layer.assertHolds(cluster.url("cold"), Layer.FULL);
  }

  private static String run(String command) {
    return Sandrift.runHere(cluster.admin(), 0, command);
  }
}
