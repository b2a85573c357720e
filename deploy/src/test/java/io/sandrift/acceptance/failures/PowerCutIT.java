package io.sandrift.acceptance.failures;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.sandrift.acceptance.RawLogin;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.RunningCluster.Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two of three servers lose power at once, and only the first comes back. The hosts keep running.
 * Most are logged in at the third.
 */
@Tag("S12")
@Tag("long")
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PowerCutIT {

  private static final Duration SOON = Duration.ofSeconds(120);
  private static final String FLUSH = "35 00 00 00 00 00 00 00 00 00";
  private static final String READ_CAPACITY = "25 00 00 00 00 00 00 00 00 00";
  private static final String GOOD = "00";
  private static final String WRITES_LOST = "1400";
  private static final int PARTITIONS = 16;

  @TempDir private static Path directory;
  private static RunningCluster cluster;
  private static PlacedLogins logins;
  private static final List<RawLogin> sessions = new ArrayList<>();
  private static RawLogin flushed;
  private static RawLogin unflushed;
  private static RawLogin bystander;
  private static RawLogin newcomer;
  private static RawLogin single;
  private static RawLogin durable;
  private static RawLogin durableSingle;
  private static RawLogin switched;
  private static RawLogin esxi;
  private static RawLogin cacheOff;

  @BeforeAll
  static void cutPower() throws Exception {
    // These sessions answer no ping, and some rest until the last test.
    cluster =
        RunningCluster.start(
            3, directory, "--replication-unsure-wait", "8s", "--iscsi-nop-in-interval", "1h");
    logins = new PlacedLogins(cluster);

    create("flushed", 2);
    create("unflushed", 2);
    create("single", 1);
    create("durable", 2, "write-through");
    create("durable-single", 1, "write-through");
    create("switched", 1);
    create("datastore", 2, "auto");
    create("cache-off", 1);
    esxi = loginAt(3, "datastore", "iqn.1998-01.com.vmware:esx");
    cacheOff = loginAt(3, "cache-off", "writer");
    byte[] cachingPage = HexFormat.of().parseHex("000000000812" + "00".repeat(18));
    assertThat(command(cacheOff, "15 10 00 00 18 00", cachingPage)).isEqualTo(GOOD);
    writeEverywhere(cacheOff);
    durable = loginAt(3, "durable", "writer");
    durableSingle = loginAt(3, "durable-single", "writer");
    switched = loginAt(3, "switched", "writer");
    writeEverywhere(durableSingle);
    writeEverywhere(switched);
    flushed = loginAt(3, "flushed", "writer");
    unflushed = loginAt(3, "unflushed", "writer");
    bystander = loginAt(3, "unflushed", "bystander");
    single = loginAt(3, "single", "writer");
    loginAt(1, "unflushed", "reconnects");
    loginAt(1, "unflushed", "restarts");
    loginAt(1, "single", "reconnects");
    for (String volume : List.of("unflushed", "single")) {
      try (RawLogin leaves = logins.at(cluster.server(3), volume, "leaves")) {
        writeEverywhere(leaves);
      }
    }
    writeEverywhere(flushed);
    assertThat(command(flushed, FLUSH)).isEqualTo(GOOD);
    assertThat(command(bystander, FLUSH)).isEqualTo(GOOD);
    writeEverywhere(single);
    for (int number = 1; number <= 2; number++) {
      awaitClean(cluster, cluster.server(number), "flushed");
    }
    writeEverywhere(unflushed);
    writeEverywhere(durable);
    writeEverywhere(esxi);

    // Paused first, so that neither sees the other die.
    cluster.server(2).pause();
    cluster.server(1).pause();
    for (int number = 1; number <= 2; number++) {
      cluster.server(number).kill();
      cluster.server(number).setVariable("SANDRIFT_BOOT_ID", "after-the-power-cut");
    }
    newcomer = login("unflushed", "newcomer");
    cluster
        .send(
            cluster.server(3),
            "PATCH",
            "/v1/volumes/switched",
            Map.of("cacheMode", "write-through"))
        .get();
    cluster.server(1).restart();
  }

  @AfterAll
  static void stop() throws Exception {
    try (RunningCluster servers = cluster) {
      for (RawLogin session : sessions) {
        session.close();
      }
      servers.saveLogs(Path.of("target", "power-cut"));
      servers.killAll();
    }
  }

  @Test
  @Order(1)
  void aFlushedVolumeContinuesWithoutAnError() {
    assertThat(command(flushed, FLUSH)).isEqualTo(GOOD);
  }

  @Test
  @Order(2)
  void anUnflushedVolumeContinuesAfterTheWaitAndFailsOneFlushOfEachSession() {
    assertThat(command(unflushed, FLUSH)).isEqualTo(WRITES_LOST);
    assertThat(command(unflushed, FLUSH)).isEqualTo(GOOD);
    assertThat(command(bystander, FLUSH)).isEqualTo(WRITES_LOST);
  }

  @Test
  @Order(3)
  void aHostThatCameAfterThePowerCutGetsNoError() {
    assertThat(command(newcomer, FLUSH)).isEqualTo(GOOD);
  }

  @Test
  @Order(4)
  void aHostWhoseOwnServerLostPowerIsToldOnceAfterItReconnects() {
    assertThat(command(login("unflushed", "reconnects"), FLUSH)).isEqualTo(WRITES_LOST);
    assertThat(command(login("unflushed", "reconnects"), FLUSH)).isEqualTo(GOOD);
  }

  @Test
  @Order(5)
  void aHostThatHasRestartedGetsNoError() {
    RawLogin session = login("unflushed", "restarts");
    command(session, READ_CAPACITY);

    assertThat(command(session, FLUSH)).isEqualTo(GOOD);
  }

  @Test
  @Order(5)
  void aHostWhoseSessionHadEndedIsToldOnce() {
    assertThat(command(login("unflushed", "leaves"), FLUSH)).isEqualTo(WRITES_LOST);
    assertThat(command(login("unflushed", "leaves"), FLUSH)).isEqualTo(GOOD);
  }

  @Test
  @Order(6)
  void theHostOfASingleCopyIsToldWhenItsServersAreBack() throws Exception {
    cluster.server(2).restart();

    assertThat(command(single, FLUSH)).isEqualTo(WRITES_LOST);
    assertThat(command(single, FLUSH)).isEqualTo(GOOD);
    assertThat(command(login("single", "reconnects"), FLUSH)).isEqualTo(WRITES_LOST);
    assertThat(command(login("single", "leaves"), FLUSH)).isEqualTo(WRITES_LOST);
  }

  @Test
  @Order(7)
  void aWriteThroughVolumeHasLostNothing() {
    assertThat(command(durable, FLUSH)).isEqualTo(GOOD);
    assertThat(command(durableSingle, FLUSH)).isEqualTo(GOOD);
  }

  @Test
  @Order(7)
  void aHostThatUsesNoCacheHasLostNothing() {
    assertThat(command(esxi, FLUSH)).isEqualTo(GOOD);
    assertThat(command(cacheOff, FLUSH)).isEqualTo(GOOD);
  }

  @Test
  @Order(7)
  void aChangeToWriteThroughAfterThePowerCutHidesNoLoss() {
    assertThat(command(switched, FLUSH)).as("mode parameters changed").isEqualTo("2a01");
    assertThat(command(switched, FLUSH)).isEqualTo(WRITES_LOST);
  }

  private static void create(String name, int replicas) throws Exception {
    create(name, replicas, "write-back");
  }

  private static void create(String name, int replicas, String cacheMode) throws Exception {
    cluster.createVolume(name, PARTITIONS, replicas, "cacheMode", cacheMode);
    cluster.awaitWhole(name);
  }

  private static RawLogin loginAt(int server, String volume, String host) {
    return kept(logins.at(cluster.server(server), volume, host));
  }

  private static RawLogin login(String volume, String host) {
    return kept(logins.through(cluster.server(3), volume, host));
  }

  private static RawLogin kept(RawLogin session) {
    sessions.add(session);
    return session;
  }

  private static void writeEverywhere(RawLogin session) {
    for (int unit = 0; unit < PARTITIONS; unit++) {
      String write = "2a 00 00 00 %02x 00 00 00 01 00".formatted(unit * 8);
      assertThat(command(session, write, new byte[512])).isEqualTo(GOOD);
    }
  }

  private static String command(RawLogin session, String cdb) {
    return command(session, cdb, new byte[0]);
  }

  /** Repeats it after BUSY, and after the unit attention that follows a login. */
  private static String command(RawLogin session, String cdb, byte[] data) {
    return Awaitility.await()
        .atMost(SOON)
        .pollDelay(Duration.ZERO)
        .until(
            () -> session.command(cdb, data),
            outcome -> !outcome.equals("08") && !outcome.startsWith("29"));
  }

  static String idOf(RunningCluster cluster, Server server, String volume) throws Exception {
    return new ObjectMapper()
        .readTree(cluster.get(server, "/v1/volumes/" + volume))
        .required("id")
        .asText();
  }

  /** Waits until the server's ledger says that the volume is clean. */
  static void awaitClean(RunningCluster cluster, Server server, String volume) throws Exception {
    String cleanRow = idOf(cluster, server, volume).replace("-", "") + "00000001" + "01";
    Path flags = cluster.dataOf(server).resolve("store/ledger/clean.b");
    Awaitility.await()
        .atMost(SOON)
        .until(() -> HexFormat.of().formatHex(Files.readAllBytes(flags)).contains(cleanRow));
  }
}
