package io.sandrift.acceptance;

import io.sandrift.client.BlockDevice;
import io.sandrift.client.DeviceUrl;
import io.sandrift.client.Initiator;
import io.sandrift.client.InitiatorOptions;
import io.sandrift.load.ensemble.TestZooKeeper;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.curator.test.TestingServer;

/**
 * A program that does once what the tests' servers and commands often do, and so loads the classes
 * for the {@link ClassArchive}. Its argument is a directory for its data.
 */
final class ClassArchiveWarmup {

  private ClassArchiveWarmup() {}

  public static void main(String[] arguments) {
    System.setProperty("logback.configurationFile", "sandrift-logging.xml");
    try {
      play(Files.createDirectories(Path.of(arguments[0])));
    } catch (Exception | AssertionError e) {
      e.printStackTrace(); // the archive then lacks some classes, and the tests say what is wrong
    }
    System.exit(0);
  }

  private static void play(Path directory) throws Exception {
    Sandrift.call("--help");
    try (TestingServer zookeeper = TestZooKeeper.start();
        RestartableNode a =
            new RestartableNode(directory.resolve("a"), "a", zookeeper.getConnectString());
        RestartableNode b =
            new RestartableNode(directory.resolve("b"), "b", zookeeper.getConnectString());
        Initiator initiator = new Initiator(InitiatorOptions.DEFAULT)) {
      RestartableNode.startAll(a, b);
      a.run("volume create db --size 2MiB --partitions 2");
      a.awaitWhole("db");
      try (BlockDevice disk = initiator.open(DeviceUrl.parse(a.url("db")))) {
        use(disk);
        a.run("snapshot create db:first");
        b.stop();
        use(disk);
        b.start();
        a.awaitWhole("db");
      }
      Path target = Files.createDirectory(directory.resolve("nas"));
      for (String command :
          List.of(
              "volume create twin --from db:first",
              "backup target add nas file://" + target + " --no-encryption",
              "backup create db --to nas",
              "status",
              "cluster alerts",
              "load",
              "session list",
              "server list",
              "volume list",
              "volume map db",
              "volume delete twin --yes --force")) {
        a.run(command);
      }
      Metrics.sum(a.admin, "sandrift_replica_copied_bytes_total");
    }
  }

  private static void use(BlockDevice disk) throws Exception {
    disk.write(0, ByteBuffer.wrap("data".repeat(1 << 19).getBytes(StandardCharsets.US_ASCII)));
    disk.write(4096, ByteBuffer.allocate(512));
    disk.unmap(8192, 4096);
    disk.flush();
    disk.read(0, ByteBuffer.allocate(2 << 20));
  }
}
