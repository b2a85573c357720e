package io.sandrift.acceptance.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.acceptance.RawLogin;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.RunningCluster.Server;
import io.sandrift.acceptance.StoppedClock;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.client.jscsi.JscsiBlockDevice;
import io.sandrift.iscsi.pdu.LoginStatus;
import io.sandrift.server.iscsi.session.HostLease;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a host has given up, or has no right to, changes nothing. Three servers. */
@Tag("S12")
@Tag("long")
class FencingIT {

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String HOST = "iqn.2026-11.com.example:host1";
  private static final String OTHER_HOST = "iqn.2026-11.com.example:host2";
  private static final String GOOD = "00";
  private static final String COPY_TARGET_NOT_REACHABLE = "0d02";
  private static final String UNREACHABLE_COPY_TARGET = "0804";
  private static final String WRITE_PROTECTED = "2700";
  private static final int UNIT_BLOCKS = 2048;
  private static final int PARTITIONS = 6;

  @TempDir static Path directory;
  private static RunningCluster cluster;

  private record Way(Server server, String target, String initiator) {}

  private final Map<RawLogin, Way> logins = new HashMap<>();

  @BeforeAll
  static void start() throws Exception {
    cluster = RunningCluster.start(3, directory);
  }

  @AfterAll
  static void stop() throws Exception {
    if (cluster != null) {
      cluster.close();
    }
  }

  @AfterEach
  void wakeAndLogOut() throws Exception {
    for (Server server : cluster.servers()) {
      server.resume();
    }
    for (RawLogin login : logins.keySet()) {
      login.close();
    }
  }

  @Test
  void aWriteThatAMultipathHostGaveUpDoesNotLand() throws Exception {
    Server hung = cluster.server(3);
    List<RawLogin> lost = new ArrayList<>();
    List<RawLogin> others = new ArrayList<>();
    for (int copies = 1; copies <= 3; copies++) {
      create("paths" + copies, copies, true);
      lost.add(login(hung, "paths" + copies, HOST));
      others.add(login(cluster.server(1), "paths" + copies, HOST));
    }
    int block = blockAwayFrom(hung, "paths1");
    for (RawLogin path : lost) {
      write(path, block, 1);
    }

    hung.pause();
    for (RawLogin path : lost) {
      path.begin(writeCommand(block), filled(2));
    }
    await().pollDelay(HostLease.TERM).until(() -> true);
    for (int i = 0; i < 3; i++) {
      lost.get(i).close();
      write(others.get(i), block, 3);
    }
    hung.resume();

    for (int i = 0; i < 3; i++) {
      awaitNoSession(hung, "paths" + (i + 1));
      assertThat(read(others.get(i), block)).as("%d copies", i + 1).isEqualTo(3);
    }
  }

  @Test
  void aWriteThatWasGivenUpDoesNotLandAfterAPauseThatTheServersClockMissed() throws Exception {
    Duration pause = HostLease.TERM.plusSeconds(4);
    StoppedClock clock = new StoppedClock(directory);
    Server paused = cluster.server(3);
    clock.environment().forEach(paused::setVariable);
    restart(paused);
    try {
      List<RawLogin> lost = new ArrayList<>();
      List<RawLogin> others = new ArrayList<>();
      for (int copies = 1; copies <= 2; copies++) {
        create("hidden" + copies, copies, true);
        lost.add(login(paused, "hidden" + copies, HOST));
        others.add(login(cluster.server(1), "hidden" + copies, HOST));
      }
      // The paused server only forwards the first write, and is the primary of the second.
      int[] blocks = {
        blockAwayFrom(paused, "hidden1"), UNIT_BLOCKS * primaries("hidden2").indexOf(paused.id())
      };
      for (int i = 0; i < 2; i++) {
        lost.get(i).sendNop();
        write(lost.get(i), blocks[i], 1);
      }

      paused.pause();
      for (int i = 0; i < 2; i++) {
        lost.get(i).begin(writeCommand(blocks[i]), filled(2));
      }
      await().pollDelay(pause).atMost(TIMEOUT).until(() -> true);
      for (int i = 0; i < 2; i++) {
        write(others.get(i), blocks[i], 3);
      }
      clock.hide(pause);
      paused.resume();

      // The hosts' goodbyes were lost in the pause, so their connections stay open.
      await().pollDelay(Duration.ofSeconds(4)).until(() -> true);
      assertThat(List.of(read(others.get(0), blocks[0]), read(others.get(1), blocks[1])))
          .containsExactly(3, 3);
      await().atMost(TIMEOUT).until(() -> paused.output().contains("clock has missed"));
    } finally {
      paused.setVariable("LD_PRELOAD", "");
      restart(paused);
    }
  }

  @Test
  void hostsWriteAgainAfterASilence() throws Exception {
    create("idle", 1, true);
    DeviceUrl url = DeviceUrl.parse(cluster.server(1).url("idle"));
    RawLogin ignoresPings = login(cluster.server(1), "idle", HOST);
    write(ignoresPings, 0, 1);
    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice own = initiator.open(url);
        BlockDevice jscsi = JscsiBlockDevice.open(initiator, url, InitiatorOptions.DEFAULT)) {
      await().pollDelay(HostLease.TERM).until(() -> true);

      own.write(512, ByteBuffer.wrap(filled(2)));
      jscsi.write(1024, ByteBuffer.wrap(filled(3)));
      assertThat(ignoresPings.command(writeCommand(0), filled(4))).isEqualTo(GOOD);

      assertThat(List.of(read(ignoresPings, 0), read(ignoresPings, 1), read(ignoresPings, 2)))
          .containsExactly(4, 2, 3);
    }
  }

  @Test
  void aDisconnectFencesASessionAtAHungServer() throws Exception {
    create("denied", 2, true);
    Server hung = cluster.server(2);
    RawLogin denied = login(hung, "denied", HOST);
    RawLogin allowed = login(cluster.server(1), "denied", OTHER_HOST);
    int block = blockAwayFrom(hung, "denied");
    write(denied, block, 1);

    hung.pause();
    denied.begin(writeCommand(block), filled(2));
    await().atMost(TIMEOUT).until(() -> deny("denied").statusCode() == 200);
    hung.resume();

    awaitNoSession(hung, "denied");
    assertThat(read(allowed, block)).isOne();
  }

  @Test
  void aDisconnectFailsWhileTheOnlyCopyOfAPartitionHangs() throws Exception {
    create("single", 1, true);
    Server hung =
        cluster.server(
            Integer.parseInt(
                primaries("single").stream()
                    .filter(id -> !id.equals("server-1"))
                    .findFirst()
                    .orElseThrow()
                    .substring("server-".length())));
    login(cluster.server(1), "single", HOST);

    hung.pause();
    HttpResponse<String> answer = deny("single");
    hung.resume();

    assertThat(answer.statusCode()).isEqualTo(503);
    assertThat(answer.body()).contains("may still land", hung.id());
    await().atMost(TIMEOUT).until(() -> deny("single").statusCode() == 200);
  }

  @Test
  @Tag("security")
  void aCopyReachesOnlyVolumesThatItsHostMayUse() throws Exception {
    create("own", 1, true);
    create("foreign", 1, true);
    RawLogin host = login(cluster.server(1), "own", HOST);
    RawLogin owner = login(cluster.server(1), "foreign", OTHER_HOST);
    write(host, 0, 1);
    assertThat(copy(host, host, owner)).isEqualTo(GOOD);
    assertThat(read(owner, 0)).isOne();
    write(owner, 0, 2);

    assertThat(deny("foreign").statusCode()).isEqualTo(200);

    assertThat(copy(host, host, owner)).isEqualTo(COPY_TARGET_NOT_REACHABLE);
    assertThat(copy(host, owner, host)).isEqualTo(COPY_TARGET_NOT_REACHABLE);
    assertThat(List.of(read(host, 0), read(owner, 0))).containsExactly(1, 2);
  }

  @Test
  void aCopyOfAReplacedSessionDoesNotWriteToAnotherVolume() throws Exception {
    create("from", 2, false);
    create("to", 2, true);
    RawLogin replaced = login(cluster.server(1), "from", HOST);
    Server hung =
        cluster.servers().stream()
            .filter(server -> server.portal().equals(replaced.portal()))
            .findAny()
            .orElseThrow();
    Server other = cluster.server(hung.equals(cluster.server(1)) ? 2 : 1);
    RawLogin destination = login(other, "to", HOST);
    write(replaced, 0, 1);
    await().atMost(TIMEOUT).until(() -> copy(replaced, replaced, destination).equals(GOOD));
    byte[] list = copyList(replaced, destination);

    hung.pause();
    replaced.begin(copyCommand(list), list);
    login(other, "from", HOST);
    write(destination, 0, 2);
    hung.resume();

    awaitNoSession(hung, "from");
    assertThat(read(destination, 0)).isEqualTo(2);
  }

  @Test
  void detachingFencesASessionAtAHungServer() throws Exception {
    create("moved", 2, true);
    cluster.sandrift("access", "close", "moved");
    Server hung = cluster.server(2);
    RawLogin former = login(hung, "moved", attach("moved", "host1"));
    int block = blockAwayFrom(hung, "moved");
    write(former, block, 1);

    hung.pause();
    former.begin(writeCommand(block), filled(2));
    await().atMost(TIMEOUT).until(() -> detach("moved", "host1").statusCode() == 204);
    RawLogin next = login(cluster.server(1), "moved", attach("moved", "host2"));
    write(next, block, 3);
    hung.resume();

    awaitNoSession(hung, "moved");
    assertThat(read(next, block)).isEqualTo(3);
  }

  @Test
  void attachingFencesASessionThatOutlivedItsRuleAtAHungServer() throws Exception {
    create("outlived", 3, true);
    Server hung = cluster.server(3);
    RawLogin old = login(hung, "outlived", HOST);
    write(old, 0, 1);
    cluster.sandrift("access", "close", "outlived", "--keep-sessions");

    hung.pause();
    old.begin(writeCommand(0), filled(2));
    String initiator =
        await()
            .atMost(TIMEOUT)
            .ignoreExceptionsInstanceOf(AssertionError.class)
            .until(() -> attach("outlived", "host2"), Objects::nonNull);
    RawLogin attached = login(cluster.server(1), "outlived", initiator);
    write(attached, 0, 3);
    hung.resume();

    awaitNoSession(hung, "outlived");
    assertThat(read(attached, 0)).isEqualTo(3);
  }

  @Test
  void anUnconfirmedFenceKeepsOtherHostsOut() throws Exception {
    create("stuck", 1, true);
    cluster.sandrift("access", "close", "stuck");
    Server hung =
        cluster.servers().stream()
            .skip(1)
            .filter(server -> isPrimaryOf("stuck", server))
            .findFirst()
            .orElseThrow();
    login(cluster.server(1), "stuck", attach("stuck", "host1"));

    hung.pause();
    int detached = detach("stuck", "host1").statusCode();
    HttpResponse<String> second =
        cluster
            .send(cluster.server(1), "PUT", "/v1/volumes/stuck/attachments/host2", Map.of())
            .get();
    HttpResponse<String> deletion =
        cluster
            .send(cluster.server(1), "DELETE", "/v1/volumes/stuck?disconnect=true", Map.of())
            .get();
    hung.resume();

    assertThat(detached).isEqualTo(503);
    assertThat(deletion.body()).contains("disconnect-uncertain");
    assertThat(second.body()).contains("attached-elsewhere", "host1");
    await().atMost(TIMEOUT).until(() -> detach("stuck", "host1").statusCode() == 204);
  }

  @Test
  void aLoginThatBeganBeforeItsDetachmentFails() throws Exception {
    create("begun", 1, true);
    String initiator = attach("begun", "host1");
    try (RawLogin login =
        RawLogin.begun(cluster.server(2).portal(), "iqn.2026-11.io.sandrift:begun", initiator)) {
      assertThat(login.status()).isEqualTo(LoginStatus.SUCCESS);
      assertThat(detach("begun", "host1").statusCode()).isEqualTo(204);
      assertThat(login.finish()).isNotEqualTo(LoginStatus.SUCCESS);
    }
  }

  @Test
  void onlyAnEndedAttachmentIsToldThatItIsNotAllowed() throws Exception {
    create("ended", 1, true);
    String initiator = attach("ended", "host1");
    cluster.sandrift("access", "deny", "ended", "--initiator", initiator);
    assertThat(firstAnswer("ended", initiator)).isEqualTo(LoginStatus.SERVICE_UNAVAILABLE);

    assertThat(detach("ended", "host1").statusCode()).isEqualTo(204);
    assertThat(firstAnswer("ended", initiator)).isEqualTo(LoginStatus.AUTHORIZATION_FAILURE);
  }

  @Test
  void aDelayedDetachmentSparesALaterAttachment() throws Exception {
    create("again", 1, true);
    String delayed = "host1?initiator=" + attach("again", "host1");
    assertThat(detach("again", delayed).statusCode()).isEqualTo(204);
    assertThat(attachments("again")).doesNotContain("host1");
    String later = attach("again", "host1");

    assertThat(detach("again", delayed).statusCode()).isEqualTo(204);
    assertThat(attachments("again")).contains(later);
  }

  @Test
  void aReadOnlyAttachmentSeesWritesAndMakesNone() throws Exception {
    create("shared", 1, true);
    RawLogin writer = login(cluster.server(1), "shared", attach("shared", "host1", "--shared"));
    RawLogin reader =
        login(cluster.server(2), "shared", attach("shared", "host2", "--shared", "--read-only"));
    write(writer, 0, 1);

    assertThat(read(reader, 0)).isOne();
    assertThat(reader.command(writeCommand(0), filled(2))).isEqualTo(WRITE_PROTECTED);
    assertThat(cluster.sandrift("attachment", "list", "shared"))
        .containsPattern("host2 +attached +shared, read-only +1 +\\d+ s ago");
    cluster.sandrift("attachment", "delete", "shared", "host2");
    assertThat(reader.isClosedWithin(20_000)).isTrue();
    write(writer, 0, 3);
  }

  @Test
  void aReadOnlyAttachmentCopiesNothingFromASnapshotIntoItsVolume() throws Exception {
    create("viewed", 1, true);
    cluster.sandrift("snapshot", "create", "viewed:old");
    cluster.sandrift("snapshot", "publish", "viewed:old");
    String initiator = attach("viewed", "host1", "--read-only");
    RawLogin volume = login(cluster.server(1), "viewed", initiator);
    RawLogin snapshot = login(cluster.server(1), "viewed:old", initiator);

    assertThat(copy(snapshot, snapshot, volume)).isEqualTo(UNREACHABLE_COPY_TARGET);
  }

  @Test
  void anAttachedHostWithoutASessionIsNotOverlooked() throws Exception {
    create("away", 1, true);
    cluster.sandrift("snapshot", "create", "away:old");
    attach("away", "host1");
    Server server = cluster.server(1);
    String rollback = "/v1/snapshots/away:old/rollback";

    assertThat(
            cluster.send(server, "PUT", "/v1/volumes/away/name", Map.of("name", "x")).get().body())
        .contains("attached to host1");
    assertThat(cluster.send(server, "POST", rollback, Map.of()).get().body())
        .contains("attached to host1");
    cluster.sandrift("snapshot", "rollback", "away:old", "--force");
    assertThat(cluster.sandrift("attachment", "list", "away")).doesNotContain("host1");
  }

  private static void restart(Server server) throws Exception {
    server.resume();
    server.terminate();
    server.restart();
    cluster.awaitOutput("server list", "(?m)^" + server.id() + " +alive", TIMEOUT);
  }

  private static LoginStatus firstAnswer(String volume, String initiator) throws Exception {
    try (RawLogin login =
        RawLogin.begun(
            cluster.server(1).portal(), "iqn.2026-11.io.sandrift:" + volume, initiator)) {
      return login.status();
    }
  }

  private static String attachments(String volume) throws Exception {
    return cluster.get(cluster.server(1), "/v1/volumes/" + volume + "/attachments");
  }

  /** Returns the initiator name. */
  private static String attach(String volume, String host, String... flags) throws Exception {
    String[] command =
        Stream.concat(
                Stream.of("attachment", "create", volume, host, "-o", "json"), Stream.of(flags))
            .toArray(String[]::new);
    return new ObjectMapper().readTree(cluster.sandrift(command)).path("initiator").asText();
  }

  private static HttpResponse<String> detach(String volume, String host) throws Exception {
    return cluster
        .send(
            cluster.server(1), "DELETE", "/v1/volumes/" + volume + "/attachments/" + host, Map.of())
        .get();
  }

  private static boolean isPrimaryOf(String volume, Server server) {
    return await()
        .atMost(TIMEOUT)
        .until(() -> primaries(volume), Objects::nonNull)
        .contains(server.id());
  }

  private static void create(String volume, int copies, boolean isMultipath) throws Exception {
    cluster.awaitOutput("server list", "(?s)server-1.*server-2.*server-3", TIMEOUT);
    cluster.createVolume(volume, PARTITIONS, copies, "multipath", isMultipath);
    cluster.awaitWhole(volume);
  }

  private static JsonNode map(String volume) throws Exception {
    return new ObjectMapper()
        .readTree(cluster.get(cluster.server(1), "/v1/volumes/" + volume + "/map"))
        .path("partitions");
  }

  private static List<String> primaries(String volume) throws Exception {
    return map(volume).findValuesAsText("server");
  }

  private static int blockAwayFrom(Server server, String volume) throws Exception {
    List<String> primaries = primaries(volume);
    return UNIT_BLOCKS
        * IntStream.range(0, PARTITIONS)
            .filter(i -> !primaries.get(i).equals(server.id()))
            .findFirst()
            .orElseThrow();
  }

  /** A session is listed until all of its I/O has ended. */
  private static void awaitNoSession(Server server, String volume) {
    String path = "/v1/sessions?volume=" + volume + "&server=" + server.id();
    await()
        .atMost(TIMEOUT)
        .until(
            () -> {
              JsonNode list = new ObjectMapper().readTree(cluster.get(server, path));
              return list.has("sessions")
                  && list.path("sessions").isEmpty()
                  && list.path("silent").isEmpty();
            });
  }

  private static HttpResponse<String> deny(String volume) throws Exception {
    Map<String, Object> rule = Map.of("allow", false, "initiator", HOST, "disconnect", true);
    return cluster
        .send(cluster.server(1), "PUT", "/v1/volumes/" + volume + "/access/rules", rule)
        .get();
  }

  private RawLogin login(Server server, String volume, String host) {
    String target = "iqn.2026-11.io.sandrift:" + volume;
    RawLogin login =
        await()
            .atMost(TIMEOUT)
            .ignoreExceptions()
            .until(() -> RawLogin.to(server.portal(), target, host, 1), Objects::nonNull);
    logins.put(login, new Way(server, target, host));
    return login;
  }

  private void write(RawLogin host, int block, int value) {
    repeat(host, () -> host.command(writeCommand(block), filled(value)), GOOD::equals);
  }

  private int read(RawLogin host, int block) {
    String cdb = "28" + writeCommand(block).substring(2);
    return repeat(host, () -> host.read(cdb, 512), data -> data.length > 0)[0];
  }

  /**
   * If the machine stalls for two seconds, a server may hear nobody, and rightly drops the sessions
   * of replicated volumes. The host then logs in again. No other loss of a session is forgiven.
   */
  private <T> T repeat(RawLogin host, Callable<T> command, Predicate<T> hasSucceeded) {
    Way way = logins.get(host);
    String cutOff = way.target() + " closed: this server is cut off";
    return await()
        .atMost(TIMEOUT)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(
            () -> {
              try {
                return command.call();
              } catch (IOException lost) {
                if (way.server().output().contains(cutOff)) {
                  host.logIn(way.server().portal(), way.target(), way.initiator());
                }
                throw lost;
              }
            },
            hasSucceeded::test);
  }

  private static String writeCommand(int block) {
    return "2a 00 00 00 %02x %02x 00 00 01 00".formatted(block >> 8, block & 0xff);
  }

  private static byte[] filled(int value) {
    byte[] block = new byte[512];
    Arrays.fill(block, (byte) value);
    return block;
  }

  private static String copy(RawLogin sender, RawLogin from, RawLogin to) throws IOException {
    byte[] list = copyList(from, to);
    return sender.command(copyCommand(list), list);
  }

  private static String copyCommand(byte[] list) {
    return "83 00 00 00 00 00 00 00 00 00 00 00 00 %02x 00 00".formatted(list.length);
  }

  /** Copies the first block. */
  private static byte[] copyList(RawLogin from, RawLogin to) throws IOException {
    ByteBuffer list = ByteBuffer.allocate(16 + 2 * 32 + 28).putShort(2, (short) 64).putInt(8, 28);
    int at = 16;
    for (RawLogin disk : List.of(from, to)) {
      byte[] page = disk.read("12 01 83 00 ff 00", 255);
      list.put(at, (byte) 0xe4).put(at + 4, page, 4, 4 + page[7]).putInt(at + 28, 512);
      at += 32;
    }
    return list.put(at, (byte) 2)
        .putShort(at + 2, (short) 24)
        .putShort(at + 6, (short) 1)
        .putShort(at + 10, (short) 1)
        .array();
  }
}
