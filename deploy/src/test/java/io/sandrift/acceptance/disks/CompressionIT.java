package io.sandrift.acceptance.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.load.json.Json;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.assertj.core.data.Percentage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Cold data are compressed on real servers, and the other features don't notice. */
@Tag("S11")
@Tag("long")
@Timeout(300)
class CompressionIT {
  private static final Duration SOON = Duration.ofMinutes(1);
  private static final int MIB = 1 << 20;
  private static final int UNITS = 48;

  private final byte[] expected = text(UNITS * MIB);
  private final Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);

  @TempDir Path directory;

  private RunningCluster cluster;

  @AfterEach
  void stop() throws Exception {
    initiator.close();
    cluster.close();
  }

  @Test
  void theCommandsShowWhatCompressionWouldSaveAndThenWhatItHasSaved() throws Exception {
    start(2);
    long estimate = json("volume show files --estimate").path("compressedBytes").asLong();
    assertThat(run("volume show files --estimate"))
        .containsPattern("If all were compressed +about \\S+MiB \\(5\\d %\\)");
    assertThat(run("cluster capacity")).doesNotContain("SAVED");

    compress(2);

    assertThat(json("volume show files").path("allocatedBytes").asLong())
        .isCloseTo(estimate, Percentage.withPercentage(5));
    assertThat(run("volume show files")).containsPattern("Compressed +96MiB are stored in \\S+MiB");
    assertThat(run("cluster capacity")).contains("SAVED");
    assertThat(cluster.get(cluster.server(1), "/metrics"))
        .containsPattern("sandrift_disk_saved_bytes\\S* [1-9]");
    verify("files");
  }

  @Test
  void snapshotsClonesBackupsAndScrubsWorkOnCompressedData() throws Exception {
    start(2);
    compress(2);
    run("snapshot create files:before");
    run("volume create linked --from files:before --open");
    run("volume create copy --from files:before --independent --open");
    run(
        "backup target add nas file://"
            + Files.createDirectory(directory.resolve("nas"))
            + " --no-encryption");
    run("backup create files --to nas");
    run("backup restore nas files --as restored");
    run("access open restored");
    for (String volume : List.of("linked", "copy", "restored")) {
      verify(volume);
      assertThat(json("volume show " + volume).path("compression").asText()).isEqualTo("cold");
    }

    run("volume set linked --compression off");

    assertThat(json("volume show files").path("compression").asText()).isEqualTo("off");
    await().atMost(SOON).until(() -> compressedUnits() == 0);
    assertThat(run("store scrub --rate 1GiB")).doesNotContain("DIFFERED IN");
    verify("files");
  }

  @Test
  void aNewCopyFitsWhereOnlyItsCompressedDataDo() throws Exception {
    start(1);
    compress(1);
    cluster.join("server-2", "--store-capacity", UNITS * 9 / 10 + "MiB");

    run("volume set files --replicas 2");

    cluster.awaitWhole("files");
    await().atMost(SOON).until(() -> compressedUnits() == 2 * UNITS);
    assertThat(run("store scrub --rate 1GiB")).doesNotContain("DIFFERED IN");
  }

  @Test
  void aDiskThatHoldsMoreThanItsSizeWarnsRefusesToDecompressAndRecoversByTrims() throws Exception {
    cluster =
        RunningCluster.start(1, directory, "--store-cold-after", "1s", "--store-capacity", "32MiB");
    cluster.createVolume("files", Map.of("sizeBytes", UNITS * MIB, "compression", "cold"));
    try (BlockDevice host = open("files")) {
      for (int unit = 0; unit < UNITS; unit++) {
        int at = unit * MIB;
        await()
            .atMost(SOON)
            .pollDelay(Duration.ZERO)
            .ignoreExceptions()
            .untilAsserted(() -> host.write(at, ByteBuffer.wrap(expected, at, MIB)));
      }
      await().atMost(SOON).until(() -> compressedUnits() == UNITS);

      cluster.awaitOutput("cluster alerts", "SavingsAtRisk.*it is full once hosts have", SOON);
      assertThat(Sandrift.runHere(cluster.liveAdmin(), 4, "volume set files --compression off"))
          .contains("stays compressed");

      for (int unit = 0; unit < UNITS; unit++) {
        host.unmap(unit * MIB + 4096, MIB * 3 / 4);
        Arrays.fill(expected, unit * MIB + 4096, unit * MIB + 4096 + MIB * 3 / 4, (byte) 0);
      }
    }
    run("volume set files --compression off");
    await().atMost(SOON).until(() -> compressedUnits() == 0);
    verify("files");
  }

  private void start(int copies) throws Exception {
    // Later servers keep the default, and so compress only the copies that they receive.
    cluster = RunningCluster.empty(directory);
    for (int number = 1; number <= copies; number++) {
      cluster.join("server-" + number, "--store-cold-after", "1s");
    }
    cluster.createVolume("files", Map.of("sizeBytes", UNITS * MIB, "replicas", copies));
    cluster.awaitWhole("files");
    try (BlockDevice host = open("files")) {
      host.write(0, ByteBuffer.wrap(expected));
    }
  }

  private void compress(int copies) {
    run("volume set files --compression cold");
    await().atMost(SOON).until(() -> compressedUnits() == copies * UNITS);
  }

  private double compressedUnits() throws Exception {
    return json("volume show files").at("/compressed/plainBytes").asDouble() / MIB;
  }

  private void verify(String volume) throws Exception {
    ByteBuffer found = ByteBuffer.allocate(expected.length);
    try (BlockDevice host = open(volume)) {
      host.read(0, found);
    }
    assertThat(Arrays.mismatch(found.array(), expected))
        .as("first wrong byte of %s", volume)
        .isEqualTo(-1);
  }

  private BlockDevice open(String volume) throws Exception {
    return initiator.open(DeviceUrl.parse(cluster.server(1).url(volume)));
  }

  private String run(String command) {
    return Sandrift.runHere(cluster.liveAdmin(), 0, command);
  }

  private JsonNode json(String command) throws Exception {
    return Json.MAPPER.readTree(run(command + " -o json"));
  }

  /** LZ4 keeps a little over half of it. */
  private static byte[] text(int length) {
    byte[] bytes = new byte[length];
    new Random(1).nextBytes(bytes);
    for (int at = 0; at < length; at += 512) {
      Arrays.fill(bytes, at, at + 256, (byte) ' ');
    }
    return bytes;
  }
}
