package io.sandrift.acceptance.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.RunningServer;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.Tool;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.load.Program;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests one demo of three servers: its banner, the loss of a server, its tour, and its end. */
@Tag("S12")
@Timeout(180)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class ClusterDemoIT {

  private static final Duration DEADLINE = Duration.ofSeconds(90);

  @TempDir static Path data;
  private static RunningServer demo;

  @BeforeAll
  static void start() throws Exception {
    demo =
        RunningServer.startThree(
            data.resolve("ann's data"), "--restart-after", "3", "--volume-size", "64MiB");
  }

  @AfterAll
  static void stop() throws Exception {
    if (demo != null) {
      demo.close();
    }
  }

  @Test
  @Order(1)
  void discoveryNamesTheGroupPortal() throws Exception {
    Program.LIBISCSI.require();
    assertThat(Tool.run(DEADLINE, "iscsi-ls", "iscsi://" + demo.portal()).expectSuccess().output())
        .contains("Portal:" + demo.portal() + ",1");
  }

  @Test
  @Order(2)
  @Tag("S7")
  void theGroupPortalRedirectsByThePolicyAndNeverServesOrRelays() throws Exception {
    Sandrift.call("policy", "set", "default", "round-robin", "--link", "relay", "--admin", admin())
        .expectSuccess();
    List<String> own = printed("pid \\d+  portal (\\S+),");
    Set<String> reached = new HashSet<>();
    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT)) {
      await()
          .atMost(DEADLINE)
          .until(
              () -> {
                try (BlockDevice disk = initiator.open(DeviceUrl.parse(demo.url()))) {
                  assertThat(disk.info().portal()).isIn(own);
                  reached.add(disk.info().portal());
                }
                return reached.size() == 3;
              });
    }
  }

  @Test
  @Order(3)
  void thePrintedAddressesOutliveTheServerThatHoldsPortalAndSession() throws Exception {
    await()
        .atMost(DEADLINE)
        .until(() -> Sandrift.call("volume", "list", "--admin", admin()).output().contains("2/2"));
    String holder = holder();
    byte[] written = new byte[16 << 20];
    new Random(1).nextBytes(written);
    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice disk =
            openAt(initiator, printed(holder + "  pid \\d+  portal (\\S+),").get(0))) {
      disk.write(0, ByteBuffer.wrap(written));

      ProcessHandle.of(Long.parseLong(printed(holder + "  pid (\\d+)").get(0)))
          .orElseThrow()
          .destroyForcibly();

      ByteBuffer read = ByteBuffer.allocate(written.length);
      disk.read(0, read);
      assertThat(Arrays.mismatch(read.array(), written)).isEqualTo(-1);
    }

    await().atMost(DEADLINE).untilAsserted(() -> assertThat(holder()).isNotEqualTo(holder));
  }

  @Test
  @Order(4)
  void theKilledServerIsStartedAgain() {
    await().atMost(DEADLINE).until(() -> printed("pid (\\d+)").size() == 4);
    assertThat(children())
        .hasSize(3)
        .allMatch(child -> printed("pid (\\d+)").contains(Long.toString(child.pid())));
  }

  @Test
  @Order(5)
  @Timeout(600)
  void theTourOfGettingStartedWorksAsWritten() throws Exception {
    Files.createSymbolicLink(data.resolve("sandrift-data"), data.resolve("ann's data"));
    Sandrift.runHere(admin(), 0, "policy set default adaptive --link auto");
    await()
        .atMost(DEADLINE)
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(
            () -> assertThat(Sandrift.runHere(admin(), 0, "volume list")).contains("whole"));

    try (DemoTour tour = new DemoTour(demo, admin(), data)) {
      for (String command : GettingStarted.commands("A tour of the demo")) {
        tour.type(command);
      }

      assertThat(Sandrift.runHere(admin(), 0, "volume map test")).contains("server-4");
      assertThat(data.resolve("monday.export")).isNotEmptyFile();
    }
  }

  @Test
  @Order(6)
  void theDashboardsRequestStartsASceneAndASecondOneIsRefused() throws Exception {
    assertThat(askForTheStory()).isEqualTo(204);

    await().atMost(DEADLINE).until(() -> demo.output().contains("1. Hosts crowd on one server"));
    assertThat(askForTheStory()).isEqualTo(409);
  }

  @Test
  @Order(7)
  void noServerOutlivesTheDemo() throws Exception {
    List<ProcessHandle> servers = children();
    assertThat(demo.stop()).isZero();
    assertThat(servers).isNotEmpty().noneMatch(ProcessHandle::isAlive);
  }

  private static int askForTheStory() throws Exception {
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(URI.create(admin() + "v1/demo"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("{\"scene\":\"story\"}"))
                .build(),
            HttpResponse.BodyHandlers.discarding())
        .statusCode();
  }

  /** Logs in at the group portal until it is that server's turn. */
  private static BlockDevice openAt(Initiator initiator, String portal) throws Exception {
    while (true) {
      BlockDevice disk = initiator.open(DeviceUrl.parse(demo.url()));
      if (disk.info().portal().equals(portal)) {
        return disk;
      }
      disk.close();
    }
  }

  private static String holder() throws Exception {
    String status = Sandrift.call("cluster", "status", "--admin", admin()).expectSuccess().output();
    return status
        .lines()
        .filter(line -> line.contains("group portal " + demo.portal()))
        .findAny()
        .orElseThrow(() -> new AssertionError(status))
        .split(" ", 2)[0];
  }

  private static List<ProcessHandle> children() {
    return ProcessHandle.of(demo.pid()).orElseThrow().children().toList();
  }

  private static String admin() {
    return printed("dashboard +(\\S+)").get(0);
  }

  private static List<String> printed(String pattern) {
    return Pattern.compile(pattern)
        .matcher(demo.output())
        .results()
        .map(found -> found.group(1))
        .toList();
  }
}
