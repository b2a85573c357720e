package io.sandrift.acceptance.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.acceptance.RestartableNode;
import io.sandrift.load.ensemble.TestZooKeeper;
import io.sandrift.server.settings.ServerSettings;
import java.nio.file.Path;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code cluster zones}, with a server in each of two zones. */
@Tag("D6")
@Tag("long")
class ZonesIT {
  @TempDir private static Path directory;
  private static TestingServer zookeeper;
  private static RestartableNode a;
  private static RestartableNode b;

  @BeforeAll
  static void start() throws Exception {
    zookeeper = TestZooKeeper.start();
    a = server("a", "east");
    b = server("b", "west");
    RestartableNode.startAll(a, b);
  }

  @AfterAll
  static void stop() throws Exception {
    RestartableNode.closeAll(a, b);
    zookeeper.close();
  }

  @Test
  void aZoneMayFailOnceTheOtherHasACopy() throws Exception {
    a.run("volume create db --size 8MiB --partitions 2 --replicas 1");
    a.eventually("cluster zones", "no: no other zone has a whole copy of db");
    a.eventually("cluster alerts", "ZoneAtRisk");

    a.run("volume replicas db 2");

    a.eventually("cluster zones", "(?s)east[^\\n]*yes.*west[^\\n]*yes");
  }

  @Test
  void allServersKnowThePreferredZoneUntilItIsTakenBack() throws Exception {
    a.run("cluster zones --prefer West");
    b.eventually("cluster zones", "west \\(preferred\\)");

    assertThat(b.run("cluster zones --prefer none")).contains("east (preferred)");
  }

  @Test
  void subnetsAreSetAndRemoved() throws Exception {
    assertThat(a.run("cluster zones --hosts west=10.1.0.128/25,10.2.0.7"))
        .contains("10.1.0.128/25 10.2.0.7/32");

    assertThat(a.run("cluster zones --hosts west=none")).doesNotContain("10.1.0.128");
  }

  @Test
  void mistakesAreNamed() throws Exception {
    assertThat(a.run(2, "cluster zones --prefer north")).contains("there are east, west");
    assertThat(a.run(2, "cluster zones --hosts east=10.1.0.0/33")).contains("neither a subnet");
    assertThat(a.run(2, "cluster zones --hosts 10.1.0.0/25")).contains("east=10.1.0.0/25");
  }

  private static RestartableNode server(String id, String zone) throws Exception {
    return new RestartableNode(directory.resolve(id), id, zookeeper.getConnectString())
        .with(ServerSettings.SERVER_ZONE, zone);
  }
}
