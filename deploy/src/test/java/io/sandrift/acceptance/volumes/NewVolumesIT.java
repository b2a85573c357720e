package io.sandrift.acceptance.volumes;

import static io.sandrift.acceptance.TestVolume.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.RestartableNode;
import io.sandrift.load.ensemble.Ensemble;
import io.sandrift.load.ensemble.TestZooKeeper;
import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionMaps;
import io.sandrift.volume.partition.PartitionState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A new volume has all its copies from its first write. Three servers, two copies. */
@Tag("S12")
@Tag("long")
class NewVolumesIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  /** The default of {@code volume.keep-open}. */
  private static final int KEPT_OPEN = 16;

  @TempDir private Path directory;
  private TestingServer zookeeper;
  private RestartableNode a;
  private RestartableNode b;
  private RestartableNode c;

  @BeforeEach
  void start() throws Exception {
    zookeeper = TestZooKeeper.start();
    a = new RestartableNode(directory.resolve("a"), "a", zookeeper.getConnectString());
    b = new RestartableNode(directory.resolve("b"), "b", zookeeper.getConnectString());
    c = new RestartableNode(directory.resolve("c"), "c", zookeeper.getConnectString());
    RestartableNode.startAll(a, b, c);
  }

  @AfterEach
  void stop() throws IOException {
    RestartableNode.closeAll(a, b, c);
    zookeeper.close();
  }

  @Test
  void theFirstPrimariesLeadWithAllCopies() throws Exception {
    create("db");
    write("db");

    assertStartedWithTwoCopies("db", 2);
    c.close();
    a.awaitData("db", 1);
  }

  @Test
  void aServerThatIsAwayAtTheCreationOrAtTheFirstLoginGetsNoCopy() throws Exception {
    closeNewVolumes();
    create("before");
    assertThat(map("before").entries()).allMatch(PartitionState::isBlank);
    assertThat(map("before").servers()).hasSize(3);
    assertThat(a.run("volume show before")).contains("every partition has 2 copies in sync");

    c.close();
    a.eventually("cluster status", "c +down");
    create("after");
    write("before");
    write("after");

    assertStartedWithTwoCopies("before", 3);
    assertStartedWithTwoCopies("after", 2);
    assertThat(map("before").servers()).doesNotContain(new ServerId("c"));
  }

  @Test
  void unusedVolumesLeaveARemovedServerWithoutBeingOpened() throws Exception {
    for (int i = 0; i < KEPT_OPEN; i++) {
      create("filler-" + i);
    }
    create("unused");
    c.close();
    a.eventually("cluster status", "c +down");

    a.run("server remove c");

    await().atMost(TIMEOUT).until(() -> !map("unused").servers().contains(new ServerId("c")));
    assertThat(map("unused").entries()).allMatch(PartitionState::isBlank);
    write("unused");
  }

  @Test
  void clonesAndImportsBeginWithAllCopies() throws Exception {
    closeNewVolumes();
    create("unused");
    create("imported");
    byte[] ones = new byte[4 << 20];
    Arrays.fill(ones, (byte) 1);
    Path image = Files.write(directory.resolve("image"), ones);

    a.run("snapshot create unused:empty");
    a.run("volume create clone --from unused:empty");
    write("clone");
    a.run("volume import imported --from " + image);

    assertStartedWithTwoCopies("clone", 2);
    assertStartedWithTwoCopies("imported", 2);
    c.close();
    a.awaitData("clone", 1);
    a.awaitData("imported", 1);
    a.awaitData("unused", 0);
  }

  @Test
  void aVolumeThatWasNeverUsedWorksAfterTheCatalogIsRecovered() throws Exception {
    closeNewVolumes();
    create("db");
    // Opening a volume makes its servers save the catalog.
    create("used");
    write("used");
    zookeeper = TestZooKeeper.replace(zookeeper);

    for (RestartableNode server : List.of(a, b, c)) {
      server.eventually("cluster status", "ZooKeeper is empty");
    }
    a.eventually("cluster recover", "server +answers +3");
    a.run("cluster recover --yes");
    a.awaitData("used", 1);
    a.awaitWhole("db");
    write("db");

    assertThat(map("db").entries()).allMatch(entry -> entry.inSync().size() == 2);
    a.awaitData("db", 1);
  }

  private void closeNewVolumes() {
    for (int i = 0; i < KEPT_OPEN; i++) {
      a.run("volume create filler-" + i + " --size 1MiB --partitions 1 --replicas 1");
    }
  }

  private void create(String volume) {
    a.run("volume create " + volume + " --size 4MiB --partitions 4");
  }

  private void write(String volume) throws Exception {
    a.volume(volume).write(1, 0, 4 * MIB);
  }

  /**
   * A set that began with one copy has a later epoch. So has one whose lead was handed over since.
   *
   * @param epoch the first primary's
   */
  private void assertStartedWithTwoCopies(String volume, long epoch) {
    await().atMost(TIMEOUT).until(() -> !map(volume).hasBlankEntries());
    assertThat(map(volume).entries())
        .allMatch(entry -> entry.inSync().size() == 2)
        .anyMatch(entry -> entry.epoch() <= epoch);
  }

  private PartitionMap map(String volume) {
    try (CuratorFramework client = Ensemble.at(zookeeper.getConnectString()).client(TIMEOUT)) {
      client.start();
      return new PartitionMaps(client).find(new VolumeName(volume)).orElseThrow();
    }
  }
}
