package io.sandrift.acceptance.mainpaths;

import static io.sandrift.acceptance.TestVolume.MIB;

import io.sandrift.acceptance.SharedCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Copies outside the cluster: backups, and exported snapshots. */
@Tag("S12")
class BackupPathsIT {
  @RegisterExtension static final SharedCluster CLUSTER = new SharedCluster();

  @TempDir Path files;

  @Test
  void aBackupIsRestoredUnderANewName() throws Exception {
    String db = CLUSTER.newVolume();
    String nas = CLUSTER.uniqueName("nas");
    String restored = CLUSTER.uniqueName("restored");
    CLUSTER.volume(1, db).write(5, 0, 2 * MIB);
    CLUSTER.run(
        "backup target add %s file://%s --key-file %s",
        nas, Files.createDirectory(files.resolve("nas")), files.resolve("key"));
    CLUSTER.run("backup create %s --to %s", db, nas);
    CLUSTER.volume(1, db).write(6, 0, 2 * MIB);

    CLUSTER.run("backup restore %s %s --as %s", nas, db, restored);

    CLUSTER.run("access open %s", restored);
    CLUSTER.awaitData(restored, 5, 2 * MIB);
  }

  @Test
  void anExportedSnapshotIsImportedAsANewVolume() throws Exception {
    String db = CLUSTER.newVolume();
    String imported = CLUSTER.uniqueName("imported");
    CLUSTER.volume(1, db).write(7, 0, 2 * MIB);
    CLUSTER.run("snapshot create %s:monday", db);
    CLUSTER.run("volume export %s --snapshot monday --to %s", db, files.resolve("monday"));

    CLUSTER.run(
        "volume import %s --from %s --state-dir %s",
        imported, files.resolve("monday"), files.resolve("state"));

    CLUSTER.awaitData(imported, 7, 2 * MIB);
  }
}
