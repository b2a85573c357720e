package io.sandrift.acceptance.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.ClassArchive;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.load.json.Json;
import io.sandrift.server.node.member.HostToken;
import io.sandrift.server.node.member.JoinToken;
import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.volume.api.access.AttachmentRequest;
import io.sandrift.volume.api.access.PassRequest;
import io.sandrift.volume.api.access.PassView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.LocalServerLookup;
import io.sandrift.volume.files.LocalServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.UUID;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Builds clusters with {@code cluster init} and {@code join}, on loopback addresses. */
@Timeout(900)
class JoinIT {

  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String LAUNCHER = "sandrift.launcher";
  private static final ByteBuffer BLOCK =
      ByteBuffer.wrap("data".repeat(1024).getBytes(StandardCharsets.US_ASCII));

  private LoopbackMachine a;
  private LoopbackMachine b;
  private LoopbackMachine c;

  @BeforeAll
  static void startServicesQuickly() {
    System.setProperty(LAUNCHER, ClassArchive.launcher().toString());
  }

  @AfterAll
  static void forgetLauncher() {
    System.clearProperty(LAUNCHER);
  }

  @BeforeEach
  void makeMachines(@TempDir Path root) throws IOException {
    long process = ProcessHandle.current().pid();
    String network = "127.%d.%d.".formatted(100 + process / 250 % 100, process % 250);
    a = new LoopbackMachine(root, "a", network + 11);
    b = new LoopbackMachine(root, "b", network + 12);
    c = new LoopbackMachine(root, "c", network + 13);
  }

  @AfterEach
  void kill() throws IOException {
    for (LoopbackMachine machine : List.of(a, b, c)) {
      machine.kill();
    }
  }

  /** Two machines, without disks or a host; deploy/bench/getting-started has those. */
  @Test
  @Tag("long")
  void gettingStartedBuildsAClusterAsWritten() throws Exception {
    String token = "";
    for (String written : new LinkedHashSet<>(GettingStarted.commands("Build a real cluster"))) {
      if (!written.startsWith("sandrift ") || written.startsWith("sandrift host ")) {
        continue;
      }
      String command =
          written
              .substring("sandrift ".length())
              .replace("192.0.2.11", a.address)
              .replace("192.0.2.100", c.address)
              .replaceAll(" --disks[ =]\\S+| --encrypt", "")
              .replace("cluster join", "cluster join " + token);
      if (command.startsWith("cluster init")) {
        a.run(0, command + " --name a --config " + a.config);
      } else if (command.startsWith("cluster token")) {
        token = a.run(0, command + " --config " + a.config).lines().findFirst().orElseThrow();
      } else if (command.startsWith("cluster join")) {
        b.run(0, command + " " + b.place() + " --config " + b.config);
      } else if (command.startsWith("attachment token")) {
        HostToken made =
            HostToken.parse(
                a.admin(command).lines().filter(HostToken::looksLikeToken).findAny().orElseThrow());
        AdminClient.trusting(made.cluster().servers().get(0), made.bearer(), made.cluster().tls())
            .put(
                "/v1/volumes/demo/attachments/host",
                new AttachmentRequest(true, false, "x".repeat(16)));
      } else {
        a.admin(command);
      }
    }

    eventually(() -> assertThat(b.admin("volume list")).containsPattern("demo .*2/2"));
    eventually(() -> assertThat(b.admin("cluster status")).contains("group portal " + c.address));
  }

  @Test
  @Tag("gate")
  void aTokenAdmitsOneMachine() throws Exception {
    a.init();
    String token = a.token();

    assertThat(b.join(0, token + " --witness")).contains("Joined as b. Only a votes");

    assertThat(c.join(ExitCode.DENIED, token)).contains("already used, by b");
    assertThat(c.cluster).doesNotExist();
    assertThat(a.admin("cluster members")).containsPattern("b .* witness +observer +up");
    assertThat(a.admin("cluster status")).contains("the cluster can't fail over. Only a votes");
    assertThat(a.logs() + b.logs()).doesNotContain(JoinToken.parse(token).secret());
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> new ClusterDirectory(a.cluster).seats().size() == 2);
    assertThat(a.cluster(ExitCode.CONFLICT, "reset --yes")).contains("server remove a");
  }

  @Test
  @Tag("long")
  void anUnusedTokenEndsWhenItIsRevokedOrTheKeysAreReplaced() throws Exception {
    a.init();
    JsonNode revoked = Json.MAPPER.readTree(a.cluster(0, "token -o json"));
    JsonNode kept = Json.MAPPER.readTree(a.cluster(0, "token -o json"));
    String revokedId = revoked.path("id").asText();
    String keptId = kept.path("id").asText();

    a.cluster(0, "token --revoke " + revokedId);

    assertThat(a.cluster(0, "token --list")).contains(keptId).doesNotContain(revokedId);
    assertThat(b.join(ExitCode.DENIED, revoked.path("token").asText())).contains("doesn't know");
    a.cluster(ExitCode.NOT_FOUND, "token --revoke " + revokedId);
    b.join(0, kept.path("token").asText() + " --witness");
    assertThat(a.cluster(ExitCode.CONFLICT, "token --revoke " + keptId)).contains("remove b");

    for (String ending : List.of("token --revoke all", "rotate-keys")) {
      a.token();
      a.cluster(0, ending);
      assertThat(a.cluster(0, "token --list")).contains("No token");
    }
  }

  @Test
  @Tag("long")
  void aReinstalledMachineStartsNoSecondCluster() throws Exception {
    a.init();
    a.kill();
    ClusterDirectory.delete(a.cluster);

    assertThat(a.cluster(ExitCode.CONFLICT, "init " + a.place()))
        .contains("data of server a", "cluster join", "--new-cluster");

    assertThat(a.cluster).doesNotExist();
  }

  @Test
  @Tag("long")
  void aMachineKeepsItsDataAtNewAddressesUntilItIsReset() throws Exception {
    a.init();
    a.admin("volume create db --size 8MiB --partitions 2");
    write(a);

    a.cluster(0, "address --address " + b.address + " --group-admin " + c.address);

    eventually(() -> assertIntact(b));
    String shared = a.adminOptions().replace(a.address, c.address);
    eventually(() -> assertThat(a.run(0, "cluster members" + shared)).contains(b.address));

    a.cluster(0, "reset --yes");

    assertThat(new ClusterDirectory(a.cluster).foreignFile()).isEmpty();
    assertThat(a.data.resolve("server.json")).doesNotExist();
    assertThat(a.data).isDirectoryRecursivelyContaining("glob:**/before-reset-*/server.json");
  }

  @Test
  @Tag("long")
  void aSingleServerGrowsWithItsData() throws Exception {
    String admin = a.address + ":8480";
    Process single =
        Sandrift.start(
            "server",
            "--config",
            a.config.toString(),
            "--server-id",
            "a",
            "--admin-address",
            admin,
            "--portals",
            a.address + ":3260");
    try {
      eventually(
          () ->
              Sandrift.runHere(
                  admin, 0, "volume create db --size 8MiB --partitions 2 --replicas 1"));
      write(a);
      assertThat(a.cluster(ExitCode.CONFLICT, "init " + a.place()))
          .contains("stop it, then repeat");
    } finally {
      single.destroy();
      single.waitFor();
    }

    String foreignToken =
        new JoinToken(List.of(b.address), "00".repeat(32), "00".repeat(16)).text();
    assertThat(a.join(ExitCode.CONFLICT, foreignToken)).contains("holds a single server's data");

    a.init();
    assertIntact(a);
    Files.writeString(
        Files.createDirectories(c.data).resolve("server.json"),
        "{\"id\": \"c\", \"dataId\": \"%s\"}".formatted(new UUID(1, 2)));
    assertThat(c.join(ExitCode.CONFLICT, a.token()))
        .contains("data of server c of another cluster");
    String token = a.token();
    try (ServerSocket taken = new ServerSocket(3260, 1, InetAddress.getByName(b.address))) {
      assertThat(b.join(ExitCode.CONFLICT, token)).contains(taken.getLocalPort() + " is in use");
    }
    b.join(0, token);
    assertThat(a.run(ExitCode.CONFLICT, "server restart --config " + a.config))
        .contains("only copy", "--allow-pause");
    a.admin("volume replicas db 2");
    eventually(() -> assertThat(a.admin("cluster status --check")).contains("1 whole"));

    ProcessHandle old = b.process("server").orElseThrow();
    b.run(0, "server restart --config " + b.config);
    assertThat(old.isAlive()).isFalse();
    assertThat(b.admin("server list")).doesNotContain("until");
    assertIntact(b);
  }

  @Test
  @Tag("long")
  void aMachineIsReinstalledGetsNewKeysAndLeaves() throws Exception {
    a.init();
    b.join(0, a.token() + " --zone rack2 --dns-name b.example.com");
    assertThat(c.join(0, a.token() + " --witness")).contains("3 voters: any one machine may fail");
    a.admin("volume create db --size 8MiB --partitions 2");
    write(a);

    b.kill();
    ClusterDirectory.delete(b.cluster);
    eventually(() -> assertThat(a.admin("cluster members")).contains("ZooKeeper is down on b"));
    assertThat(b.join(0, a.token())).contains("3 voters", "the zone is rack2");
    assertThat(b.cluster(0, "address")).contains("b.example.com");

    assertThat(c.run(0, "server restart --config " + c.config)).contains("c is restarted");

    String oldAuthority = Files.readString(a.cluster.resolve("authority.pem"));
    String oldPass = pass(a, "");
    a.cluster(0, "rotate-keys");
    eventually(() -> assertThatThrownBy(() -> pass(a, oldPass)).hasMessageContaining("of no pass"));
    assertThat(c.cluster.resolve("authority.pem")).content().doesNotContain(oldAuthority);
    b.kill();
    b.join(0, a.token());
    assertIntact(b);

    assertThat(a.admin("server remove c")).contains("without c, the cluster has no failover");
    await().atMost(TIMEOUT).until(() -> c.process("zookeeper").isEmpty());
    assertThat(c.cluster.resolve("authority.key")).doesNotExist();
    eventually(
        () -> assertThat(a.admin("cluster members")).contains("Only ").doesNotContain(c.address));
  }

  /** Asks for a pass to copy the volume, or renews the one of that name. Returns its name. */
  private static String pass(LoopbackMachine machine, String initiator) {
    return LocalServerLookup.connect(
            new LocalServer(
                "https://" + machine.address + ":8480",
                machine.cluster.resolve("authority.pem").toString(),
                machine.cluster.resolve("admin-token").toString()))
        .post("/v1/volumes/db/access/pass", new PassRequest(initiator), PassView.class)
        .value()
        .initiator();
  }

  private static void eventually(ThrowingRunnable check) {
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .ignoreException(IOException.class)
        .untilAsserted(check);
  }

  private static void write(LoopbackMachine machine) throws IOException {
    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice device = initiator.open(url(machine))) {
      device.write(0, BLOCK.duplicate());
      device.flush();
    }
  }

  private static void assertIntact(LoopbackMachine machine) throws IOException {
    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice device = initiator.open(url(machine))) {
      ByteBuffer found = ByteBuffer.allocate(BLOCK.capacity());
      device.read(0, found);
      assertThat(found.clear()).isEqualTo(BLOCK);
    }
  }

  private static DeviceUrl url(LoopbackMachine machine) {
    return DeviceUrl.parse("iscsi://" + machine.address + "/iqn.2026-11.io.sandrift:db/0");
  }
}
