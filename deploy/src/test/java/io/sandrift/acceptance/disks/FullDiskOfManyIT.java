package io.sandrift.acceptance.disks;

import static io.sandrift.acceptance.TestVolume.MIB;

import io.sandrift.acceptance.RestartableNode;
import io.sandrift.acceptance.TestDisks;
import io.sandrift.server.settings.ServerSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One disk of a server fills while another has room. */
@Tag("S12")
@Tag("long")
class FullDiskOfManyIT {
  @TempDir private Path directory;

  @Test
  void aWriteWaitsWhilePartitionsLeaveItsFullDisk() throws Exception {
    try (RestartableNode a = new RestartableNode(directory.resolve("a"), "a", "")) {
      a.with(ServerSettings.STORE_CAPACITY, "16MiB")
          .with(ServerSettings.PEER_PATIENCE, "1m")
          .start();
      TestDisks.add(a, "a", "d1");
      a.run("volume create db --size 28MiB --partitions 4");
      a.volume("db").write(1, 0, 4 * MIB);
      a.run("disk add --directory " + Files.createDirectories(a.disks().resolve("d2")));

      a.volume("db").write(2, 0, 28 * MIB);

      a.volume("db").assertHolds(2, 0, 28 * MIB);
    }
  }
}
