package io.sandrift.acceptance.failures;

import static io.sandrift.acceptance.TestVolume.KIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.sandrift.acceptance.RestartableNode;
import io.sandrift.acceptance.Tool;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server starts with a copy of ZooKeeper that is older than its store, and is recovered. */
@Tag("S11")
@Tag("long")
class RestoredZooKeeperIT {
  @TempDir private static Path directory;
  private static RestartableNode server;

  @BeforeAll
  static void copyChangeAndRestore() throws Exception {
    start();
    for (String volume : List.of("db", "plain", "gone")) {
      server.run("volume create " + volume + " --size 1MiB --partitions 1 --open");
    }
    write("db", 1);
    server.run("snapshot create db:old gone:old");
    server.run("volume create test --from db:old");
    server.close();
    Tool.run(
            Duration.ofMinutes(1),
            "cp",
            "-a",
            zookeeper().toString(),
            directory.resolve("copy").toString())
        .expectSuccess();

    start();
    server.run("volume delete gone --yes --force");
    server.run("volume delete test --yes --force");
    server.run("snapshot delete db:old --yes");
    write("db", 2);
    server.run("snapshot create db:new plain:first");
    server.run("volume resize plain --size 2MiB");
    server.run("volume create test --from db:new --open");
    write("test", 3);
    server.run("volume create private --from db:new");
    server.run("access close private");
    server.run("snapshot rollback db:new --force");
    write("db", 4);
    server.close();

    Files.move(zookeeper(), directory.resolve("lost"));
    Files.move(directory.resolve("copy"), zookeeper());
    try (RestartableNode waiting = new RestartableNode(directory.resolve("data"), "one", "")) {
      waiting.launch();
      waiting.eventually("cluster status", "older than the data.*sandrift cluster recover");
      waiting.run("cluster recover --yes");
      waiting.awaitStarted();
    }
    start();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  void snapshotsAreListedAsTheStoreHasThem() {
    assertThat(server.run("snapshot list db -o json")).contains("db:new").doesNotContain("db:old");
    assertThat(server.run("snapshot list plain -o json")).contains("plain:first");
  }

  @Test
  void aVolumeKeepsItsSize() {
    assertThat(server.run("volume show plain")).containsPattern("Size +2MiB");
  }

  @Test
  void writesAfterARollbackAreKept() throws Exception {
    server.volume("db").assertHolds(4, 0, 64 * KIB);
  }

  @Test
  void aLaterCloneComesBackWithItsData() throws Exception {
    server.volume("test").assertHolds(3, 0, 64 * KIB);
  }

  @Test
  void aLaterCloneKeepsItsAccessList() throws Exception {
    assertThatIOException().isThrownBy(() -> server.volume("private").read(0, 64 * KIB));

    server.run("access open private");

    server.volume("private").assertHolds(2, 0, 64 * KIB);
  }

  @Test
  void aDeletedVolumeIsNotServedAsZeros() throws Exception {
    assertThatIOException().isThrownBy(() -> server.volume("gone").read(0, 64 * KIB));
  }

  @Test
  void theAdministratorIsToldOfTheRecovery() {
    server.eventually("cluster status", "the catalog was rebuilt");
  }

  private static void start() throws Exception {
    server =
        RestartableNode.startAlone(
            directory.resolve("data"),
            new SettingsReader().flag(ServerSettings.ACCESS_OPEN, "true"));
  }

  private static Path zookeeper() {
    return directory.resolve("data/zookeeper");
  }

  private static void write(String volume, int pattern) throws Exception {
    server.volume(volume).write(pattern, 0, 64 * KIB);
  }
}
