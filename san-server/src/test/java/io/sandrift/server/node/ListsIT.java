package io.sandrift.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.load.ensemble.TestZooKeeper;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsReader;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import javax.management.ObjectName;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Lists and events of one server, while volumes and sessions change through another. */
@Tag("S11")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
class ListsIT {
  private static final int VOLUMES = 24;
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final HttpClient http = HttpClient.newHttpClient();
  private final ObjectMapper json = new ObjectMapper();
  private final Deque<Node> nodes = new ArrayDeque<>();
  private TestingServer ensemble;
  private Running asked;
  private Running other;
  private Volume used;

  @BeforeAll
  void start(@TempDir Path directory) throws Exception {
    ensemble = TestZooKeeper.start();
    asked = start(directory, "a");
    other = start(directory, "b");
    for (int i = 1; i <= VOLUMES; i++) {
      used =
          other
              .catalog()
              .create(
                  VolumeSpec.striped(
                      new VolumeName("vol-%02d".formatted(i)), (1 + i % 3) << 20, 1 << 20, 2))
              .volume();
    }
    assertThat(List.of(asked, other)).allMatch(each -> each.volumes().awaitOnline(used, TIMEOUT));
    await().atMost(TIMEOUT).until(() -> get("/v1/cluster").path("volumeTotal").asInt() == VOLUMES);
  }

  @AfterAll
  void stop() throws Exception {
    nodes.forEach(Node::close);
    ensemble.close();
  }

  @ParameterizedTest
  @CsvSource({
    "/v1/volumes, 1",
    "/v1/volumes?sort=-used, 1",
    "/v1/cluster, 1",
    "/v1/servers/b, 1",
    "/v1/snapshots, 1",
    "/metrics, 0",
    "/v1/sessions, 0",
    "/v1/policies, 0"
  })
  void aListCostsZooKeeperOneRequestAtMost(String path, int most) {
    // The servers' other requests only add to the count, so the lowest one is the list's.
    await()
        .pollDelay(Duration.ZERO)
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> {
              long before = requests();
              assertThat(send(path).statusCode()).isEqualTo(200);
              assertThat(requests() - before).isLessThanOrEqualTo(most);
            });
  }

  @Test
  void aListShowsWhatWasJustChangedThroughAnotherServer() throws Exception {
    VolumeName name = new VolumeName("fresh");
    other.catalog().create(VolumeSpec.of(name, 1 << 20));
    assertThat(names("search=fresh")).containsExactly("fresh");
    other.catalog().grow(name, 9 << 20);
    assertThat(names("sort=-size&limit=1")).containsExactly("fresh");
    other.catalog().delete(name);
    assertThat(names("search=fresh")).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "search=VOL+-2&limit=2, vol-20 vol-21, 5",
    "search=iqn.2026-11.io.sandrift:vol-07, vol-07, 1",
    "sort=-name&offset=22, vol-02 vol-01, 24",
    "sort=-Size&limit=2, vol-02 vol-05, 24",
    "after=vol-23, vol-24, 24",
    "offset=999999999, '', 24",
    "class=gold, '', 0",
    "server=c, '', 0",
    "state=whole, '', 0",
    "'state=single-copy,unreachable&limit=1', vol-01, 24"
  })
  void volumesAreSearchedSortedAndPaged(String query, String names, int total) throws Exception {
    assertThat(String.join(" ", names(query))).isEqualTo(names);
    assertThat(get("/v1/volumes?" + query).path("total").asInt()).isEqualTo(total);
  }

  @ParameterizedTest
  @CsvSource({
    "volumes?sort=colour, use one of name",
    "volumes?state=bad, use one of unreachable",
    "volumes?sort=size&after=db, the same sort",
    "sessions?sort=size, use one of id",
    "sessions?sort=since&after=x, the same sort"
  })
  void aMistakeIsRefusedWithAdvice(String request, String advice) throws Exception {
    JsonNode problem = get("/v1/" + request);

    assertThat(problem.path("status").asInt()).isEqualTo(400);
    assertThat(problem.path("detail").asText()).contains(advice);
  }

  @Test
  void theClustersStateCountsTheVolumesThatItDoesNotName() {
    await()
        .pollDelay(Duration.ZERO)
        .atMost(TIMEOUT)
        .untilAsserted(
            () -> {
              JsonNode cluster = get("/v1/cluster?names=3");
              assertThat(cluster.at("/volumes/single-copy")).hasSize(3);
              assertThat(cluster.at("/volumeCounts/single-copy").asInt()).isEqualTo(VOLUMES);
            });
  }

  @Test
  void theVolumeInUseComesFirstBySessionsAndByUse() throws Exception {
    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice disk = mount(initiator)) {
      disk.write(0, ByteBuffer.allocate(4096).put(0, (byte) 1));

      await()
          .atMost(TIMEOUT)
          .untilAsserted(
              () -> {
                assertThat(names("sort=-used&limit=1")).containsExactly("vol-24");
                assertThat(names("sort=-sessions&limit=1")).containsExactly("vol-24");
              });
    }
  }

  @Test
  void eventsNameWhatHasChanged() throws Exception {
    try (Stream<String> lines =
            http.send(request("/v1/events?changes=true"), HttpResponse.BodyHandlers.ofLines())
                .body();
        Initiator initiator = new Initiator(InitiatorOptions.DEFAULT)) {
      Iterator<String> events =
          lines
              .filter(line -> line.contains("\"plans\""))
              .map(line -> line.substring("data:".length()))
              .iterator();
      JsonNode first = json.readTree(events.next());

      other
          .catalog()
          .change(new VolumeName("vol-01"), json.createObjectNode().put("multipath", true));
      mount(initiator).close();

      JsonNode now = first;
      while (now.get("volumes").equals(first.get("volumes"))
          || now.get("sessions").equals(first.get("sessions"))) {
        now = json.readTree(events.next());
      }
      assertThat(now.get("schedules")).isEqualTo(first.get("schedules"));
    }
  }

  private BlockDevice mount(Initiator initiator) throws Exception {
    return initiator.open(DeviceUrl.parse(other.volumes().served(used.id()).urls().get(0)));
  }

  private Running start(Path directory, String id) throws Exception {
    SettingsReader settings =
        new SettingsReader()
            .flag(ServerSettings.SERVER_ID, id)
            .flag(ServerSettings.DATA_DIR, directory.resolve(id).toString())
            .flag(ServerSettings.ZOOKEEPER_CONNECT, ensemble.getConnectString())
            .flag(ServerSettings.ACCESS_OPEN, "true")
            .flag(ServerSettings.PORTALS, "127.0.0.1:0")
            .flag(ServerSettings.ADMIN_ADDRESS, "127.0.0.1:0")
            .flag(ServerSettings.ADMIN_REQUIRE_TOKEN, "false");
    nodes.push(new Node(settings.conclude(), "test", volume -> {}));
    return nodes.peek().start();
  }

  private List<String> names(String query) throws Exception {
    return get("/v1/volumes?" + query).required("volumes").findValuesAsText("name");
  }

  private JsonNode get(String path) throws Exception {
    return json.readTree(send(path).body());
  }

  private HttpResponse<String> send(String path) throws Exception {
    return http.send(request(path), HttpResponse.BodyHandlers.ofString());
  }

  private HttpRequest request(String path) {
    return HttpRequest.newBuilder(URI.create("http://" + asked.self().admin() + path)).build();
  }

  private long requests() throws Exception {
    ObjectName bean =
        new ObjectName(
            "org.apache.ZooKeeperService:name0=StandaloneServer_port" + ensemble.getPort());
    return (Long) ManagementFactory.getPlatformMBeanServer().getAttribute(bean, "PacketsReceived");
  }
}
