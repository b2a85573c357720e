package io.sandrift.acceptance.mainpaths;

import static io.sandrift.acceptance.TestVolume.MIB;

import io.sandrift.acceptance.SharedCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Snapshots: clones, rollbacks and schedules. */
@Tag("S12")
class SnapshotPathsIT {
  @RegisterExtension static final SharedCluster CLUSTER = new SharedCluster();

  @Test
  void aCloneBeginsWithTheSnapshotsDataAndChangesNothingElse() throws Exception {
    String db = withOnesOnMondayAndTwosNow();
    String clone = CLUSTER.uniqueName("clone");

    CLUSTER.run("volume create %s --from %s:monday", clone, db);
    CLUSTER.awaitData(clone, 1, 2 * MIB);
    CLUSTER.volume(2, clone).write(3, 0, MIB);

    CLUSTER.volume(2, clone).assertHolds(3, 0, MIB);
    CLUSTER.volume(2, clone).assertHolds(1, MIB, MIB);
    CLUSTER.volume(2, db).assertHolds(2, 0, 2 * MIB);
  }

  @Test
  void aRollbackBringsBackTheSnapshotsData() throws Exception {
    String db = withOnesOnMondayAndTwosNow();

    CLUSTER.run("snapshot rollback %s:monday --force", db);

    CLUSTER.volume(2, db).assertHolds(1, 0, 2 * MIB);
  }

  @Test
  void aScheduleTakesItsFirstSnapshotAtOnce() throws Exception {
    String db = CLUSTER.newVolume();

    CLUSTER.run("snapshot schedule %s --every 1d --keep 30", db);

    CLUSTER.eventually("snapshot list " + db, "auto-1d-");
  }

  private static String withOnesOnMondayAndTwosNow() throws Exception {
    String db = CLUSTER.newVolume();
    CLUSTER.volume(1, db).write(1, 0, 2 * MIB);
    CLUSTER.run("snapshot create %s:monday", db);
    CLUSTER.volume(1, db).write(2, 0, 2 * MIB);
    return db;
  }
}
