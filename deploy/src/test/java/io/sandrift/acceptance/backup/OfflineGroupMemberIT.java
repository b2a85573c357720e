package io.sandrift.acceptance.backup;

import io.sandrift.acceptance.RunningCluster;
import io.sandrift.acceptance.Sandrift;
import io.sandrift.acceptance.TestVolume;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A backup schedule for a group of volumes, of which one has lost the server with its data. */
@Tag("S11")
@Tag("long")
@Timeout(300)
class OfflineGroupMemberIT {

  @TempDir private Path files;

  @Test
  void theOtherVolumesAreStillBackedUp() throws Exception {
    try (RunningCluster cluster = RunningCluster.start(1, files)) {
      cluster.createSingleCopy("healthy", TestVolume.MIB, 1);
      new TestVolume(cluster.server(1).url("healthy")).write(1, 0, 4096);
      cluster.join("server-2");
      cluster.createSingleCopy("offline", 8 * TestVolume.MIB, 8);
      run(cluster, "volume label healthy consistency-group=shop");
      run(cluster, "volume label offline consistency-group=shop");
      Path nas = Files.createDirectory(files.resolve("nas"));
      run(cluster, "backup target add nas " + nas + " --key-file " + files.resolve("nas.key"));
      cluster.server(2).stop();

      run(cluster, "backup schedule --label consistency-group=shop --to nas --every 1d --keep 2");

      cluster.awaitOutput("backup list nas", "healthy", Duration.ofMinutes(3));
      cluster.awaitOutput("cluster alerts", "BackupFailed.*offline", Duration.ofMinutes(1));
    }
  }

  private static void run(RunningCluster cluster, String command) {
    Sandrift.runHere(cluster.server(1).admin(), 0, command);
  }
}
