package io.sandrift.acceptance.disks;

import static io.sandrift.acceptance.TestVolume.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.acceptance.RestartableNode;
import io.sandrift.acceptance.TestDisks;
import io.sandrift.acceptance.Tool;
import io.sandrift.acceptance.VerifiedLoad;
import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.load.Program;
import io.sandrift.load.ensemble.TestZooKeeper;
import io.sandrift.load.json.Json;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.cli.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Servers whose disks are real file systems on loop devices. It prints pauses, and asserts none.
 */
@Tag("S12")
@Tag("long")
class LoopDisksIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir private Path directory;
  private final List<Path> mounts = new ArrayList<>();
  private final List<RestartableNode> servers = new ArrayList<>();
  private TestingServer zookeeper;

  @BeforeEach
  void startZooKeeper() throws Exception {
    Assumptions.assumeTrue(
        Files.isWritable(Path.of("/dev/loop-control")), "needs root and loop devices");
    Program.E2FSPROGS.require();
    zookeeper = TestZooKeeper.start();
  }

  @AfterEach
  void stop() throws Exception {
    for (Path mount : mounts) {
      Tool.run(TIMEOUT, "fsfreeze", "-u", mount.toString());
    }
    servers.forEach(RestartableNode::close);
    for (Path mount : mounts) {
      Tool.run(TIMEOUT, "umount", "-l", mount.toString());
    }
    if (zookeeper != null) {
      zookeeper.close();
    }
  }

  @Test
  void aFrozenDiskCostsOnlyItsOwnCopies() throws Exception {
    RestartableNode a = troubleOneDisk("hung", "fsfreeze", "-f");

    run("fsfreeze", "-u", a.disks().resolve("d2"));
    a.awaitWhole("db");
  }

  @Test
  void aFailedDiskCostsOnlyItsOwnCopies() throws Exception {
    troubleOneDisk("failed", "mount", "-o", "remount,abort");
  }

  /** Runs a command on a server's disk d2 under load, and checks that its sessions keep working. */
  private RestartableNode troubleOneDisk(String state, String... command) throws Exception {
    RestartableNode a = start("a", 96, 96);
    start("b");
    a.eventually("server list", "(?sm)^a .*^b ");
    a.run("disk drain a:d2");
    a.run("volume create other --size 4MiB --partitions 4 --replicas 2");
    a.awaitWhole("other");
    a.run("disk undrain a:d2");
    a.run("volume create db --size 4MiB --partitions 4 --replicas 2");
    a.awaitWhole("db");
    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice db = initiator.open(DeviceUrl.parse(a.url("db")));
        BlockDevice other = initiator.open(DeviceUrl.parse(a.url("other")));
        VerifiedLoad onBoth = VerifiedLoad.start(db, 1);
        VerifiedLoad onFirst = VerifiedLoad.start(other, 2)) {
      awaitMore(onBoth);
      String sessions = a.run("session list -o json");
      run(Stream.concat(Stream.of(command), Stream.of(a.disks().resolve("d2"))).toArray());
      a.eventually("volume show db", "degraded");
      awaitMore(onBoth);
      System.out.printf(
          "longest pause: %.0f ms on the %s disk, %.0f ms on the other%n",
          onBoth.longestMillis(), state, onFirst.longestMillis());
      assertThat(a.run("disk list")).containsPattern("d2 .*" + state);
      assertThat(sessionIds(a.run("session list -o json")))
          .hasSize(2)
          .isEqualTo(sessionIds(sessions));
    }
    return a;
  }

  @Test
  void aFailedDiskIsMountedAgainWhileItsServerRuns() throws Exception {
    RestartableNode a = start("a", 64);
    Path mount = a.disks().resolve("d1");
    a.run("volume create db --size 4MiB --partitions 4");
    a.volume("db").write(5, 0, 4 * MIB);
    a.run("snapshot create db:before");

    run("mount", "-o", "remount,abort", mount);
    a.eventually("disk list", "d1 .*failed");
    run("umount", "-l", mount);
    a.eventually("disk list", "d1 .*missing: is .* mounted");
    assertThat(mount).isEmptyDirectory();
    await()
        .atMost(TIMEOUT)
        .until(
            () ->
                Tool.run(TIMEOUT, "losetup", "-j", directory.resolve("a0.img").toString())
                    .output()
                    .isBlank());
    run("mount", "-o", "loop", directory.resolve("a0.img"), mount);

    a.awaitData("db", 5);
    a.volume("db").write(6, 0, 4 * MIB);
    a.run("volume create clone --from db:before --open");
    a.awaitData("clone", 5);
  }

  @Test
  void anEnlargedDiskIsPointedOutAndGrowsWhileAHostWorks() throws Exception {
    Program.XFSPROGS.require();
    RestartableNode a = start("a");
    Path image = directory.resolve("virtual.img");
    Path mount = Files.createDirectories(a.disks().resolve("d1"));
    run("truncate", "--size=2G", image);
    run("mkfs.xfs", "-q", image);
    run("mount", "-o", "loop", image, mount);
    mounts.add(mount);
    a.run("disk add " + mount);
    a.run("volume create db --size 4MiB --partitions 4");
    String grow =
        "disk grow a:d1 --config "
            + Files.writeString(directory.resolve("a.yaml"), "data-dir: " + a.data);
    assertThat(a.run(grow)).contains("unchanged", "Enlarge it first");
    long before = capacity(a);

    try (Initiator initiator = new Initiator(InitiatorOptions.DEFAULT);
        BlockDevice db = initiator.open(DeviceUrl.parse(a.url("db")));
        VerifiedLoad load = VerifiedLoad.start(db, 1)) {
      run("truncate", "--size=4G", image);
      run(
          "losetup",
          "--set-capacity",
          Tool.run(TIMEOUT, "losetup", "-nO", "NAME", "-j", image.toString()).output().strip());
      a.eventually(
          "disk list", "d1 .*ok: it can grow to about 4GiB; run 'sandrift disk grow a:d1'");
      assertThat(a.run("cluster status")).contains("sandrift disk grow a:d1");
      assertThat(a.run(grow)).contains("grown from");
      awaitMore(load);
    }

    assertThat(a.run("disk list") + a.run("cluster status")).doesNotContain("disk grow a:d1");
    await().atMost(TIMEOUT).until(() -> capacity(a) > before + 1800L * MIB);
    assertThat(a.run(3, grow.replace("a:d1", "a:d9"))).contains("there is no disk");
  }

  @Test
  void unequalDisksAreFilledBeforeTheFirstWriteFails() throws Exception {
    RestartableNode a = start("a", 64, 128, 256);
    long capacity = capacity(a);
    long written = TestDisks.fill(a, "--partitions 16");

    System.out.printf("%d of %d bytes were written%n%s", written, capacity, a.run("disk list"));
    assertThat(written).isGreaterThan(capacity * 9 / 10);
    a.awaitData("v0", 5);
  }

  @Test
  void unequalServersAreFilledAsFarAsTwoCopiesAllow() throws Exception {
    RestartableNode a = start("a", 64, 128, 256);
    start("b", 64, 128);
    start("c", 128, 128);
    a.eventually("server list", "(?sm)^a .*^b .*^c ");
    // No server has more than the others together.
    long allowed = capacity(a) / 2;

    long written = TestDisks.fill(a, "--partitions 16 --replicas 2 --min-in-sync 2");

    System.out.printf("%d of %d bytes were written%n%s", written, allowed, a.run("disk list"));
    assertThat(written).isGreaterThan(allowed * 9 / 10);
    a.awaitData("v0", 5);
  }

  /** The size of all added disks. */
  private static long capacity(RestartableNode server) throws IOException {
    long bytes = 0;
    for (JsonNode disk : Json.MAPPER.readTree(server.run("disk list -o json")).path("disks")) {
      bytes +=
          disk.path("name").asText().equals("data-dir") ? 0 : disk.path("capacityBytes").asLong();
    }
    return bytes;
  }

  private static Set<String> sessionIds(String json) throws IOException {
    return Set.copyOf(Json.MAPPER.readTree(json).findValuesAsText("id"));
  }

  private static void awaitMore(VerifiedLoad load) {
    long until = load.steps() + 500;
    await().atMost(TIMEOUT).until(() -> load.failure() != null || load.steps() > until);
  }

  private RestartableNode start(String id, int... mebibytes) throws Exception {
    RestartableNode server =
        new RestartableNode(directory.resolve(id), id, zookeeper.getConnectString());
    servers.add(server);
    server.with(ServerSettings.STORE_RESERVE, "8MiB").with(ServerSettings.PEER_PATIENCE, "1m");
    server.start();
    for (int i = 0; i < mebibytes.length; i++) {
      Path image = directory.resolve(id + i + ".img");
      Path mount = Files.createDirectories(server.disks().resolve("d" + (i + 1)));
      assertThat(server.run(ExitCode.CONFLICT, "disk add " + mount))
          .contains("is not a mount point");
      run("mkfs.ext4", "-qF", "-m0", "-b4096", image, mebibytes[i] + "M");
      run("mount", "-o", "loop", image, mount);
      mounts.add(mount);
      server.run("disk add " + mount);
    }
    if (mebibytes.length > 0) {
      server.run("disk drain " + id + ":data-dir");
    }
    return server;
  }

  private static void run(Object... command) throws Exception {
    Tool.run(TIMEOUT, Stream.of(command).map(Object::toString).toArray(String[]::new))
        .expectSuccess();
  }
}
