package io.sandrift.acceptance.disks;

import static io.sandrift.acceptance.TestVolume.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.acceptance.RestartableNode;
import io.sandrift.acceptance.SideBySide;
import io.sandrift.acceptance.TestDisks;
import io.sandrift.load.ensemble.TestZooKeeper;
import io.sandrift.load.json.Json;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.volume.cli.ExitCode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("D3")
@SideBySide
class DiskClassesIT {
  @Test
  @Tag("long")
  void dataMoveToTheClassThatTheirVolumeIsGivenLater(@TempDir Path directory) throws Exception {
    try (RestartableNode a = new RestartableNode(directory.resolve("a"), "a", "")) {
      a.start();
      TestDisks.add(a, "a", "fast");
      a.run("disk set a:fast --disk-class nvme");
      a.run(
          "disk add --directory --disk-class HDD "
              + Files.createDirectory(a.disks().resolve("big")));
      a.run("volume create db --size 4MiB --partitions 2");
      a.volume("db").write(7, 0, 4 * MIB);
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> TestDisks.usedBytes(a, "a", "fast") >= 4 << 20);
      assertThat(a.run(ExitCode.USAGE, "volume set db --disk-class tape"))
          .contains("nvme, hdd, any");
      assertThat(a.run("cluster capacity")).contains("(nvme)", "(hdd)");

      a.run("volume set db --disk-class hdd");

      TestDisks.awaitEmpty(a.admin, "a", "fast");
      a.volume("db").assertHolds(7, 0, 4 * MIB);
      assertThat(a.run("balance status")).contains("another class of disk");
    }
  }

  @Test
  @Tag("long")
  void aPinnedVolumeLeavesItsClassOnlyWhenThatIsFullAndSaysSo(@TempDir Path directory)
      throws Exception {
    try (RestartableNode a = new RestartableNode(directory.resolve("a"), "a", "")) {
      a.with(ServerSettings.STORE_CAPACITY, "32MiB")
          .with(ServerSettings.PEER_PATIENCE, "1m")
          .start();
      a.run("balance set advise");
      TestDisks.add(a, "a", "fast");
      a.run("disk set a:fast --disk-class nvme");
      a.run(
          "disk add --directory --disk-class hdd "
              + Files.createDirectory(a.disks().resolve("big")));
      a.run("volume create db --size 40MiB --partitions 8 --disk-class nvme");
      a.volume("db").write(7, 0, 29 * MIB);

      a.eventually("cluster capacity", "the class nvme of server a is 91 % full");
      assertThat(a.run("cluster capacity")).contains("pinned to it may grow to 40MiB");
      assertThat(a.run("volume show db"))
          .contains("8 of 8 partition copies, 29MiB, at a:fast")
          .doesNotContain("Outside its class");

      a.volume("db").write(7, 29 * MIB, 11 * MIB);

      assertThat(a.run("volume show db")).contains("On hdd", "at a:big", "Outside its class");
      a.volume("db").assertHolds(7, 0, 40 * MIB);
    }
  }

  @Test
  @Tag("long")
  void neitherNewCopiesNorPlansGoToAServerWithoutTheVolumesClass(@TempDir Path directory)
      throws Exception {
    try (TestingServer zookeeper = TestZooKeeper.start();
        RestartableNode a =
            new RestartableNode(directory.resolve("a"), "a", zookeeper.getConnectString());
        RestartableNode b =
            new RestartableNode(directory.resolve("b"), "b", zookeeper.getConnectString());
        RestartableNode c =
            new RestartableNode(directory.resolve("c"), "c", zookeeper.getConnectString())) {
      a.start();
      a.run("balance set off");
      a.run("disk set a:data-dir --disk-class nvme");
      a.run("volume create db --size 16MiB --partitions 16 --replicas 1");
      a.volume("db").write(7, 0, 16 * MIB);
      b.launch();
      c.start();
      b.awaitStarted();
      a.eventually("repartition plan --add b --add c", "db");
      b.run("disk set b:data-dir --disk-class nvme");
      a.run("volume set db --disk-class nvme");

      a.run("volume replicas db 2");
      a.eventually("volume list", "2/2");

      assertThat(TestDisks.usedBytes(a, "c", "data-dir")).isZero();
      assertThat(Json.MAPPER.readTree(a.run("repartition plan --add c -o json")).required("moves"))
          .isEmpty();
    }
  }
}
