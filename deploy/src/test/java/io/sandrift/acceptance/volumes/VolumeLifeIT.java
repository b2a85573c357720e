package io.sandrift.acceptance.volumes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.RestartableNode;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.load.json.Json;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The life of a volume, by the commands, at one server. */
@Tag("S11")
class VolumeLifeIT {
  @TempDir Path data;

  private final Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
  private RestartableNode server;

  @AfterEach
  void stop() {
    initiator.close();
    if (server != null) {
      server.close();
    }
  }

  @Test
  void aDeletedVolumeComesBackBesideItsSuccessorAndARenameKeepsHostsConnected() throws Exception {
    start(new SettingsReader());
    server.run("volume create db --size 4MiB --label tier=gold");
    String url = urlOf("db");
    fill(url, 1, 1);
    server.run("snapshot create db:monday --label day=1");

    assertThat(server.run("volume delete db --yes --with-snapshots")).contains("volume restore db");
    assertThat(server.run("volume list") + server.run("snapshot list")).doesNotContain("db");
    assertThatThrownBy(() -> open(url)).isInstanceOf(IOException.class);
    server.run("volume create db --size 4MiB");
    assertThat(firstByte(url)).isZero();
    fill(url, 1, 2);

    server.run(4, "volume restore db");
    server.run("volume restore db --as first");
    assertThat(firstByte(urlOf("first"))).isEqualTo(1);
    assertThat(server.run("snapshot list --label day=1")).contains("first:monday");

    try (BlockDevice host = open(url)) {
      server.run("volume rename db second");
      server.run("volume rename first db");
      write(host, 0, 3);
      assertThat(server.run("session list --volume second")).contains("second");
      assertThat(server.run(4, "volume delete second --yes")).contains("mounted");
    }
    assertThat(urlOf("second")).isEqualTo(url);
    assertThat(firstByte(url)).isEqualTo(3);
    assertThat(server.run("volume list --label tier=gold")).contains("db").doesNotContain("second");

    // The target named db is now the volume second's.
    assertThat(server.run(3, "volume delete iqn.2026-11.io.sandrift:db --yes"))
        .contains("isn't the target");
    assertThat(server.run(3, "volume protect iqn.2026-11.io.sandrift:db"))
        .contains("isn't the target");
    server.run("volume protect db");
    server.run(4, "volume delete db --yes --force");
    server.run(4, "snapshot rollback db:monday");
  }

  @Test
  @Tag("long")
  void theTrashCountsAsFreeAndGivesWayToWritesOldestFirst() throws Exception {
    start(new SettingsReader().flag(ServerSettings.STORE_CAPACITY, "64MiB"));
    for (String name : List.of("older", "newer")) {
      server.run("volume create " + name + " --size 24MiB");
      fill(urlOf(name), 24, 1);
      server.run("volume delete " + name + " --yes");
    }
    server.eventually("cluster capacity -o json", "\"usedBytes\" ?: ?0");

    server.run("volume create db --size 80MiB");
    fill(urlOf("db"), 30, 2);
    assertThat(server.run("trash list")).contains("newer").doesNotContain("older");
    fill(urlOf("db"), 62, 2);
    assertThat(server.run("trash list")).contains("empty");
    assertThatThrownBy(() -> fill(urlOf("db"), 80, 2)).isInstanceOf(IOException.class);
  }

  @Test
  @Tag("long")
  void snapshotsOutliveTheirVolumeWhoseRecordGoesWithTheLastOne() throws Exception {
    start(new SettingsReader().flag(ServerSettings.VOLUME_TRASH, "1s"));
    server.run("volume create db --size 8MiB");
    fill(urlOf("db"), 1, 1);
    server.run("snapshot create db:monday");
    fill(urlOf("db"), 8, 2);
    server.run("volume delete db --yes --keep-snapshots");
    server.run(3, "volume show db");
    server.eventually("trash list", "empty");
    server.eventually("cluster capacity -o json", "\"usedBytes\" ?: ?1048576");
    server.close();
    start(new SettingsReader().flag(ServerSettings.VOLUME_TRASH, "1s"));

    assertThat(firstByte(json("snapshot publish db:monday").at("/urls/0").asText())).isEqualTo(1);
    server.run(4, "snapshot rollback db:monday");
    server.run("volume create test --from db:monday --max-iops 500");
    assertThat(firstByte(urlOf("test"))).isEqualTo(1);

    server.run("volume create db --size 8MiB");
    String reserved = json("snapshot list").at("/snapshots/0/name").asText();
    assertThat(server.run(3, "snapshot delete db:monday --yes")).contains(reserved);
    server.run("snapshot delete " + reserved + " --yes");
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> server.run(3, "volume show " + reserved.replace(":monday", "")));
    assertThat(json("volume create test --from db:monday --max-iops 500").path("maxIops").asInt())
        .isEqualTo(500);
    assertThat(firstByte(urlOf("test"))).isEqualTo(1);
  }

  @Test
  @Tag("long")
  void aVolumeIsClonedAndRolledBackWithoutLeavingSnapshots() throws Exception {
    start(new SettingsReader());
    server.run("volume create db --size 4MiB");
    fill(urlOf("db"), 1, 1);
    server.run("volume create test --from db");
    fill(urlOf("db"), 1, 2);
    assertThat(firstByte(urlOf("test"))).isEqualTo(1);
    assertThat(server.run("volume create test --from db")).containsPattern("Clone of +db,");
    server.run(4, "volume create test --from other");

    server.run("snapshot create db:safe");
    fill(urlOf("db"), 1, 3);
    server.run("snapshot rollback db:safe --no-keep");
    assertThat(firstByte(urlOf("db"))).isEqualTo(2);
    assertThat(json("snapshot list").path("snapshots")).hasSize(1);
  }

  @Test
  @Tag("long")
  void trashedRelativesGiveWayToAChainOfClones() throws Exception {
    start(new SettingsReader());
    server.run("volume create v0 --size 1MiB --partitions 1");
    fill(urlOf("v0"), 1, 1);
    for (int i = 1; i <= 66; i++) {
      server.run("volume create v" + i + " --from v" + (i - 1));
      server.run("volume delete v" + (i - 1) + " --yes");
    }
    assertThat(firstByte(urlOf("v66"))).isEqualTo(1);
  }

  @Test
  @Tag("long")
  void anAttachedVolumeIsDeletedOnlyWithDisconnectAndComesBackDetached() throws Exception {
    start(new SettingsReader());
    server.run("volume create db --size 4MiB");
    server.run("attachment create db host1");
    assertThat(server.run(4, "volume delete db --yes")).contains("host1");
    server.run("volume delete db --yes --disconnect");
    server.run("volume restore db");
    assertThat(server.run("attachment list db")).doesNotContain("host1");
  }

  @Test
  @Tag("long")
  void anIndependentCloneHasItsOwnLayoutAndOutlivesItsOrigin() throws Exception {
    start(new SettingsReader());
    server.run("volume create db --size 1GiB");
    fill(urlOf("db"), 9, 1);
    try (BlockDevice disk = open(urlOf("db"))) {
      write(disk, 1023, 2);
    }
    JsonNode copy =
        json("volume create copy --from db --independent --partitions 3 --stripe-unit 64KiB");
    assertThat(copy.path("lineage")).isEqualTo(copy.path("id"));
    assertThat(copy.path("allocatedBytes").asLong()).isEqualTo(10 << 20);
    assertThat(server.run("operation show clone-" + copy.path("id").asText())).contains("done");
    server.run("volume delete db --yes --now");
    server.run("volume create copy --from db --independent --partitions 3");
    try (BlockDevice disk = open(urlOf("copy"))) {
      ByteBuffer last = ByteBuffer.allocate(512);
      disk.read((1L << 30) - 512, last);
      assertThat(last.array()).containsOnly(2);
    }
    assertThat(firstByte(urlOf("copy"))).isEqualTo(1);
  }

  @Test
  @Tag("long")
  void aCopyWithoutSpaceStaysClosedAndContinuesAfterARestart() throws Exception {
    start(new SettingsReader().flag(ServerSettings.STORE_CAPACITY, "32MiB"));
    server.run("volume create db --size 24MiB");
    fill(urlOf("db"), 24, 1);
    String request = "volume create copy --from db --independent";
    RestartableNode first = server;
    CompletableFuture<?> waiting = CompletableFuture.runAsync(() -> first.run(5, request));
    server.eventually("operation list", "have no space left");
    assertThatThrownBy(() -> open(urlOf("db").replace(":db/", ":copy/")))
        .isInstanceOf(IOException.class);
    server.run(4, "snapshot create copy:early");
    server.close();
    waiting.exceptionally(anyFailure -> null).join();

    start(new SettingsReader());
    server.run(request);
    try (BlockDevice disk = open(urlOf("copy"))) {
      ByteBuffer all = ByteBuffer.allocate(24 << 20);
      disk.read(0, all);
      assertThat(all.array()).containsOnly(1);
    }
    assertThat(json("snapshot list").path("snapshots")).isEmpty();
  }

  @Test
  @Tag("long")
  void aCopyHoldsItsOriginThroughAFullDiskAndTheTrash() throws Exception {
    start(new SettingsReader().flag(ServerSettings.STORE_CAPACITY, "32MiB"));
    server.run("volume create db --size 24MiB");
    fill(urlOf("db"), 24, 1);
    server.run("snapshot create db:monday");
    RestartableNode first = server;
    CompletableFuture<?> waiting =
        CompletableFuture.runAsync(
            () -> first.run(5, "volume create copy --from db:monday --independent"));
    server.eventually("operation list", "have no space left");

    assertThat(server.run(4, "snapshot delete db:monday --yes")).contains("held by clone 'copy'");
    assertThat(server.run(4, "volume delete db --yes --force --now")).contains("clone 'copy'");
    server.run("volume delete db --yes --force");
    assertThat(server.run(4, "trash empty --yes")).contains("held by clone 'copy'");
    server.close();
    waiting.exceptionally(anyFailure -> null).join();

    start(new SettingsReader());
    server.eventually("operation list", "copied from");
    try (BlockDevice disk = open(urlOf("copy"))) {
      ByteBuffer all = ByteBuffer.allocate(24 << 20);
      disk.read(0, all);
      assertThat(all.array()).containsOnly(1);
    }
    server.run("trash empty --yes");
  }

  private void start(SettingsReader settings) throws Exception {
    server = RestartableNode.startAlone(data, settings.flag(ServerSettings.ACCESS_OPEN, "true"));
  }

  private JsonNode json(String command) throws IOException {
    return Json.MAPPER.readTree(server.run(command + " -o json"));
  }

  private String urlOf(String volume) throws IOException {
    return json("volume show " + volume).at("/urls/0").asText();
  }

  private BlockDevice open(String url) throws IOException {
    return initiator.open(DeviceUrl.parse(url));
  }

  private void fill(String url, int mebibytes, int value) throws IOException {
    try (BlockDevice disk = open(url)) {
      for (int i = 0; i < mebibytes; i++) {
        write(disk, i, value);
      }
    }
  }

  private static void write(BlockDevice disk, long mebibyte, int value) throws IOException {
    byte[] bytes = new byte[1 << 20];
    Arrays.fill(bytes, (byte) value);
    disk.write(mebibyte << 20, ByteBuffer.wrap(bytes));
  }

  private int firstByte(String url) throws IOException {
    try (BlockDevice disk = open(url)) {
      ByteBuffer block = ByteBuffer.allocate(512);
      disk.read(0, block);
      return block.get(0);
    }
  }
}
