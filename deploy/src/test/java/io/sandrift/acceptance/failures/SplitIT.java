package io.sandrift.acceptance.failures;

import io.sandrift.acceptance.RawLogin;
import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.RunningCluster.Server;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two servers can't reach each other, but both reach the third. */
@Tag("S12")
@Tag("long")
@Timeout(300)
class SplitIT {

  private static final Duration SOON = Duration.ofSeconds(90);
  private static final int PARTITIONS = 16;

  @TempDir private static Path directory;
  private static RunningCluster cluster;
  private static PlacedLogins logins;

  @BeforeAll
  static void start() throws Exception {
    cluster = RunningCluster.startCuttable(3, directory);
    logins = new PlacedLogins(cluster);

    cluster.createVolume(
        "db", Map.of("sizeBytes", PARTITIONS << 20, "partitions", PARTITIONS, "replicas", 2));
    cluster.awaitWhole("db");
  }

  @AfterAll
  static void stop() throws Exception {
    try (RunningCluster servers = cluster) {
      servers.saveLogs(Path.of("target", "split"));
      servers.killAll();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCutOffServerDropsItsSessionsUntilTheLinkIsBackAndTheOtherServesAll(boolean isSilent)
      throws Exception {
    try (RawLogin first = login(cluster.server(1));
        RawLogin second = login(cluster.server(2))) {
      long began = System.nanoTime();
      if (isSilent) {
        cluster.stallLink(1, 2);
      } else {
        cluster.cutLink(1, 2);
      }

      Awaitility.await()
          .atMost(SOON)
          .until(() -> first.isClosedWithin(50) || second.isClosedWithin(50));
      RawLogin stays = first.isClosedWithin(50) ? second : first;
      Duration untilAside = Duration.ofNanos(System.nanoTime() - began);
      for (int unit = 0; unit < PARTITIONS; unit++) {
        succeed(stays, "2a 00 00 00 %02x 00 00 00 01 00".formatted(unit * 8), new byte[512]);
      }
      succeed(stays, "35 00 00 00 00 00 00 00 00 00", new byte[0]);
      System.out.printf(
          "stepped aside after %d ms, all served after %d ms%n",
          untilAside.toMillis(), Duration.ofNanos(System.nanoTime() - began).toMillis());
    } finally {
      cluster.repairLink(1, 2);
    }

    cluster.awaitWhole("db");
    login(cluster.server(1)).close();
    login(cluster.server(2)).close();
  }

  private static RawLogin login(Server server) {
    return logins.at(server, "db", server.id());
  }

  /** Repeats a command after BUSY or a unit attention. */
  private static void succeed(RawLogin session, String cdb, byte[] data) {
    Awaitility.await()
        .atMost(SOON)
        .pollDelay(Duration.ZERO)
        .until(() -> session.command(cdb, data), "00"::equals);
  }
}
