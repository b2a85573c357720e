package io.sandrift.server.hosting.idle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.load.ensemble.Ensemble;
import io.sandrift.load.ensemble.TestZooKeeper;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.node.Node;
import io.sandrift.server.node.Running;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsReader;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.partition.PartitionMaps;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three servers that keep no volume open. Each test continues from the state that the previous one
 * left.
 */
@Tag("S12")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class IdleVolumesIT {

  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final int PARTITIONS = 6;
  private static final int UNIT_BYTES = 1 << 16;

  private final Map<String, Node> nodes = new TreeMap<>();
  private final Map<String, Running> running = new TreeMap<>();
  private final HttpClient http = HttpClient.newHttpClient();
  private final Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
  private TestingServer ensemble;
  private CuratorFramework zookeeper;

  @BeforeAll
  void startAndFill(@TempDir Path directory) throws Exception {
    ensemble = TestZooKeeper.start();
    zookeeper = Ensemble.at(ensemble.getConnectString()).client(LIMIT);
    zookeeper.start();
    for (String id : List.of("a", "b", "c")) {
      start(id, directory.resolve(id));
    }
    await()
        .atMost(LIMIT)
        .until(
            () -> running.values().stream().allMatch(server -> server.members().get().size() == 3));
    fill(create("single", 1));
    fill(create("deleted", 1));
    fill(create("twice", 2));
    fill(create("rebuilt", 2));
    create("unused", 2);
    await().atMost(LIMIT).until(() -> hasTwoCopies("unused"));
    await()
        .atMost(LIMIT)
        .until(
            () ->
                running.keySet().stream()
                    .allMatch(
                        id ->
                            call(id, "GET", "/metrics", "")
                                .matches("(?s).*\nsandrift_volumes_open\\S* 0.*")));
  }

  @AfterAll
  void stop() throws Exception {
    initiator.close();
    nodes.values().parallelStream().forEach(Node::close);
    zookeeper.close();
    ensemble.close();
  }

  @Test
  @Order(1)
  void aClosedVolumeIsOnline() {
    assertThat(running.get("c").volumes().served(volume("twice").id()).urls()).hasSize(1);
  }

  @Test
  @Order(2)
  void aLoginFindsTheDataOfAClosedVolume() throws Exception {
    assertFilled("b", "twice", "twice");
  }

  @Test
  @Order(3)
  void aSnapshotOfAClosedVolumeHasItsData() throws Exception {
    call("b", "POST", "/v1/snapshots", "{\"names\": [\"single:monday\"]}");
    call("b", "POST", "/v1/volumes", "{\"name\": \"copy\", \"from\": \"single:monday\"}");

    assertFilled("c", "copy", "single");
  }

  @Test
  @Order(4)
  void aClosedVolumeThatIsDeletedIsFreed() {
    VolumeId id = volume("deleted").id();
    LongSupplier allocated =
        () ->
            running.values().stream()
                .mapToLong(server -> server.volumes().served(id).allocatedBytes())
                .sum();
    assertThat(allocated.getAsLong()).isPositive();

    call("a", "DELETE", "/v1/volumes/deleted?now=true", "");

    await().atMost(LIMIT).until(() -> allocated.getAsLong() == 0);
  }

  @Test
  @Order(5)
  void closedVolumesAreRebuiltWithoutALostServer() {
    lose("c");

    await().atMost(LIMIT).until(() -> hasTwoCopies("rebuilt") && hasTwoCopies("unused"));
  }

  @Test
  @Order(6)
  void theRebuiltCopiesServeAlone() throws Exception {
    lose("b");

    assertFilled("a", "rebuilt", "rebuilt");
  }

  private void start(String id, Path directory) throws Exception {
    NodeSettings settings =
        new SettingsReader()
            .flag(ServerSettings.SERVER_ID, id)
            .flag(ServerSettings.DATA_DIR, directory.toString())
            .flag(ServerSettings.PORTALS, "127.0.0.1:0")
            .flag(ServerSettings.ADMIN_ADDRESS, "127.0.0.1:0")
            .flag(ServerSettings.ADMIN_REQUIRE_TOKEN, "false")
            .flag(ServerSettings.ZOOKEEPER_CONNECT, ensemble.getConnectString())
            .flag(ServerSettings.ACCESS_OPEN, "true")
            .flag(ServerSettings.VOLUME_KEEP_OPEN, "0")
            .flag(ServerSettings.VOLUME_CLOSE_AFTER, "1s")
            .flag(ServerSettings.REPLICATION_REBUILD_AFTER, "1s")
            .conclude();
    nodes.put(id, new Node(settings, "test", volume -> {}));
    running.put(id, nodes.get(id).start());
  }

  private void lose(String id) {
    running.remove(id);
    nodes.remove(id).close();
    await().atMost(LIMIT).until(() -> running.get("a").members().get().size() == running.size());
  }

  private String create(String name, int replicas) {
    VolumeSpec spec = VolumeSpec.striped(new VolumeName(name), 1 << 20, UNIT_BYTES, PARTITIONS);
    running
        .get("a")
        .catalog()
        .create(
            VolumeProperties.change(
                spec, JsonNodeFactory.instance.objectNode().put("replicas", replicas)));
    return name;
  }

  private Volume volume(String name) {
    return running.get("a").catalog().find(new VolumeName(name)).orElseThrow();
  }

  /** At servers that run, and no others. */
  private boolean hasTwoCopies(String name) {
    return new PartitionMaps(zookeeper)
        .find(new VolumeName(name))
        .filter(map -> map.servers().stream().map(ServerId::value).allMatch(running::containsKey))
        .filter(map -> map.entries().stream().allMatch(entry -> entry.inSync().size() == 2))
        .isPresent();
  }

  private void fill(String name) throws Exception {
    try (BlockDevice disk = logIn("a", name)) {
      disk.write(0, content(name));
    }
  }

  private void assertFilled(String server, String name, String like) throws Exception {
    try (BlockDevice disk = logIn(server, name)) {
      ByteBuffer read = ByteBuffer.allocate(PARTITIONS * UNIT_BYTES);
      disk.read(0, read);
      assertThat(read.clear()).isEqualTo(content(like));
    }
  }

  private static ByteBuffer content(String name) {
    byte[] bytes = new byte[PARTITIONS * UNIT_BYTES];
    new Random(name.hashCode()).nextBytes(bytes);
    return ByteBuffer.wrap(bytes);
  }

  private BlockDevice logIn(String server, String name) throws Exception {
    return initiator.open(
        DeviceUrl.parse(
            "iscsi://"
                + running.get(server).self().portals().get(0)
                + "/"
                + new VolumeName(name).targetName()
                + "/0"));
  }

  private String call(String server, String method, String path, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + running.get(server).self().admin() + path))
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    HttpResponse<String> answer =
        http.sendAsync(request, HttpResponse.BodyHandlers.ofString()).join();
    assertThat(answer.statusCode()).as(answer.body()).isLessThan(300);
    return answer.body();
  }
}
