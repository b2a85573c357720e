package io.sandrift.acceptance.mainpaths;

import static io.sandrift.acceptance.TestVolume.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.SharedCluster;
import io.sandrift.acceptance.VerifiedLoad;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.load.Seeds;
import io.sandrift.load.json.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Creating, using, growing, limiting and deleting a volume. */
@Tag("S12")
class VolumePathsIT {
  @RegisterExtension static final SharedCluster CLUSTER = new SharedCluster();

  @TempDir Path files;

  @Test
  void aNewVolumeHasTwoCopiesAndTheSameDataThroughEveryServer() throws Exception {
    String db = CLUSTER.uniqueName("db");

    assertThat(CLUSTER.run("volume create %s --size 6MiB --partitions 6", db))
        .containsPattern("Copies +2/2");
    CLUSTER.volume(1, db).write(1, 0, 6 * MIB);

    CLUSTER.volume(2, db).assertHolds(1, 0, 6 * MIB);
    CLUSTER.volume(3, db).assertHolds(1, 0, 6 * MIB);
  }

  @Test
  void creatingAVolumeTellsWhoMayLogInAndTheNextStep() {
    assertThat(CLUSTER.run("volume create %s --size 1MiB --open", CLUSTER.uniqueName("db")))
        .containsPattern("Access +open to all hosts")
        .contains("Next: 'sandrift attachment token")
        .doesNotContain("Stripe");
  }

  @Test
  void allowingAHostWarnsThatTheVolumeIsStillOpen() throws Exception {
    String db = CLUSTER.newVolume();

    assertThat(CLUSTER.run("access allow %s --network 127.0.0.0/8", db))
        .contains("sandrift access close " + db);
  }

  @Test
  void onlyTheWideListHasUrls() throws Exception {
    String list = "volume list --search " + CLUSTER.newVolume();

    assertThat(CLUSTER.run(list)).doesNotContain("iscsi://");
    assertThat(CLUSTER.run(list + " -o wide")).contains("iscsi://");
  }

  @Test
  void aSearchFindsAVolumeByItsLabel() {
    String db = CLUSTER.uniqueName("db");
    CLUSTER.run("volume create %s --size 1MiB --label claim=orders-of-may", db);

    CLUSTER.eventually("volume list --search orders-of-may", db);
  }

  @Test
  void aBusyVolumeComesFirstInTheOrderOfIops() throws Exception {
    String db = CLUSTER.newVolume();
    CLUSTER.run("volume create %s --size 1MiB", CLUSTER.uniqueName("zz-idle"));
    CLUSTER.run("volume limit %s --max-iops 200", db);

    try (Initiator host = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice disk = host.open(DeviceUrl.parse(CLUSTER.running().server(2).url(db)));
        VerifiedLoad load = VerifiedLoad.start(disk, Seeds.one())) {
      CLUSTER.eventually("volume list --sort iops --reverse --limit 1", db + " ");
    }
  }

  @Test
  void theClientCommandReadsBackTheFileThatItWrote() throws Exception {
    String url = CLUSTER.running().server(2).url(CLUSTER.newVolume());
    byte[] content = new byte[100_000];
    new Random(Seeds.one()).nextBytes(content);
    Path in = Files.write(files.resolve("in"), content);
    Path out = files.resolve("out");

    Sandrift.call("client", "write", url, "--input", in.toString()).expectSuccess();
    Sandrift.call("client", "read", url, "--length", "100000", "--output", out.toString())
        .expectSuccess();

    assertThat(out).hasBinaryContent(content);
  }

  @Test
  void theClientCommandReplacesAFileInOneStepByAPrivateOne() throws Exception {
    String url = CLUSTER.running().server(2).url(CLUSTER.newVolume());
    Path out = Files.writeString(files.resolve("out"), "earlier");
    Path earlier = Files.createLink(files.resolve("earlier"), out);

    Sandrift.call("client", "read", url, "--length", "4096", "--output", out.toString())
        .expectSuccess();

    assertThat(earlier).hasContent("earlier");
    assertThat(Files.getPosixFilePermissions(out))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void aResizedVolumeTakesWritesBeyondItsFormerEnd() throws Exception {
    String db = CLUSTER.newVolume();

    CLUSTER.run("volume resize %s --size 8MiB", db);

    // A server may learn of the new size a moment later.
    await()
        .atMost(Sandrift.DEADLINE)
        .ignoreExceptions()
        .untilAsserted(() -> CLUSTER.volume(2, db).write(2, 7 * MIB, MIB));
    CLUSTER.volume(2, db).assertHolds(2, 7 * MIB, MIB);
  }

  @Test
  void aBusyHostWaitsForItsVolumesLimit() throws Exception {
    String db = CLUSTER.newVolume();

    CLUSTER.run("volume limit %s --max-iops 20", db);

    try (Initiator host = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice disk = host.open(DeviceUrl.parse(CLUSTER.running().server(2).url(db)));
        VerifiedLoad load = VerifiedLoad.start(disk, Seeds.one())) {
      CLUSTER.eventually("volume limit " + db, "waiting for the limit");
    }
  }

  @Test
  void aDeletedVolumeComesBackFromTheTrashWithItsData() throws Exception {
    String db = CLUSTER.newVolume();
    CLUSTER.volume(1, db).write(3, 0, MIB);
    CLUSTER.eventually("volume delete " + db + " --yes", "is deleted");

    CLUSTER.run("volume restore %s", db);

    CLUSTER.awaitData(db, 3, MIB);
  }

  @Test
  void aScrubFindsTheCopiesEqual() throws Exception {
    CLUSTER.volume(1, CLUSTER.newVolume()).write(4, 0, 4 * MIB);

    CLUSTER.run("store scrub");

    JsonNode status = Json.MAPPER.readTree(CLUSTER.run("store scrub --status -o json"));
    assertThat(status.findValuesAsText("differingBytes")).containsExactly("0", "0", "0");
  }
}
