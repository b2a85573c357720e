package io.sandrift.acceptance.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.load.json.Json;
import io.sandrift.server.node.Node;
import io.sandrift.server.node.Running;
import io.sandrift.server.node.setup.ZooKeeperAccess;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsReader;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.partition.PartitionState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.apache.curator.framework.CuratorFramework;

/**
 * A cluster of one server inside the test's process, and a host that reads and writes its volumes.
 */
public final class BackupSite implements AutoCloseable {

  public static final int MIB = 1 << 20;

  private final Path data;
  private final Node node;
  private final Running running;
  private final Initiator host = new Initiator(InitiatorOptions.DEFAULT);

  public BackupSite(Path data) throws Exception {
    this(data, "0");
  }

  public BackupSite(Path data, String capacity) throws Exception {
    this.data = data;
    node =
        new Node(
            new SettingsReader()
                .flag(ServerSettings.DATA_DIR, data.toString())
                .flag(ServerSettings.SERVER_ID, "one")
                .flag(ServerSettings.PORTALS, "127.0.0.1:0")
                .flag(ServerSettings.ADMIN_ADDRESS, "127.0.0.1:0")
                .flag(ServerSettings.ADMIN_REQUIRE_TOKEN, "false")
                .flag(ServerSettings.ACCESS_OPEN, "true")
                .flag(ServerSettings.STORE_CAPACITY, capacity)
                .conclude(),
            "test",
            volume -> {});
    running = node.start();
  }

  public String admin() {
    return running.self().admin();
  }

  public String run(String command) {
    return run(0, command);
  }

  public String run(int exitCode, String command) {
    return Sandrift.runHere(admin(), exitCode, command);
  }

  public JsonNode json(String command) throws IOException {
    String output = run(command + " -o json");
    return Json.MAPPER.readTree(output.substring(output.indexOf('{')));
  }

  public void eventually(String command, String pattern) {
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(run(command)).containsPattern(pattern));
  }

  public BlockDevice open(String volume) throws IOException {
    return host.open(
        DeviceUrl.parse("iscsi://" + portal() + "/" + VolumeName.TARGET_PREFIX + volume + "/0"));
  }

  public BlockDevice mount(String volume) {
    return await()
        .pollDelay(Duration.ZERO)
        .atMost(Duration.ofMinutes(1))
        .ignoreExceptions()
        .until(() -> open(volume), Objects::nonNull);
  }

  public void write(String volume, long offset, int length, long seed) throws IOException {
    byte[] bytes = new byte[length];
    new Random(seed).nextBytes(bytes);
    try (BlockDevice device = mount(volume)) {
      device.write(offset, ByteBuffer.wrap(bytes));
    }
  }

  public byte[] content(String volume) throws IOException {
    try (BlockDevice device = mount(volume)) {
      ByteBuffer all = ByteBuffer.allocate((int) device.sizeBytes());
      device.read(0, all);
      return all.array();
    }
  }

  public void assertHolds(String volume, byte[] expected) throws IOException {
    assertThat(Arrays.mismatch(content(volume), expected))
        .as("first wrong byte of " + volume)
        .isEqualTo(-1);
  }

  /** A client that the caller closes. */
  public CuratorFramework zookeeper() throws Exception {
    CuratorFramework client =
        ZooKeeperAccess.ofEmbedded(running.zookeeper(), data.resolve("zookeeper-password"))
            .client(Duration.ofSeconds(20));
    client.start();
    return client;
  }

  public String portal() {
    return running.self().portals().get(0).toString();
  }

  void awaitJobs() {
    eventually("backup status -o json", "\"jobs\" ?: ?\\[ ?]");
  }

  /** Counts a loss of data in the volume's map, as a replaced disk does. */
  public void countLoss(String volume) throws Exception {
    try (CuratorFramework zookeeper = zookeeper()) {
      PartitionMaps maps = new PartitionMaps(zookeeper);
      VolumeName name = new VolumeName(volume);
      PartitionMap map = maps.find(name).orElseThrow();
      List<PartitionState> entries =
          map.entries().stream().map(entry -> entry.withMoreLosses(1)).toList();
      assertThat(maps.replace(name, new PartitionMap(map.volume(), map.version(), entries)))
          .isPresent();
    }
  }

  @Override
  public void close() {
    host.close();
    node.close();
  }
}
