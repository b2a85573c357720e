package io.sandrift.server.recovery;

import io.sandrift.server.replication.protocol.RestoreDetection;
import io.sandrift.volume.catalog.DeletionMarks;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.UUID;

/**
 * The result of checking whether a server's disk or ZooKeeper is outdated, for example because it
 * was restored from a backup. The check compares the two copies of the catalog (the record of
 * volumes and where their data are), and of a counter that the server increments in both places.
 * Pure.
 *
 * @param reason in words, unless the verdict is {@code CURRENT}
 */
record CatalogComparison(Verdict verdict, String reason) {
  enum Verdict {
    CURRENT,
    /** The disk has nothing to lose, and takes on this ZooKeeper's identity. */
    UNUSED_DISK,
    OLD_DISK,
    /** ZooKeeper is empty, or lacks changes that the disk knows. */
    OLD_CATALOG,
    /** ZooKeeper has another cluster's volumes, and must be left alone. */
    OTHER_CLUSTER
  }

  /**
   * What a disk knows of the catalog, without the znodes' data.
   *
   * @param identity as saved with the counter
   * @param isUsed whether the store or the saved catalog has volumes
   * @param zxids of the saved znodes; empty if they are of another generation
   */
  record Disk(
      UUID dataId, ClusterIdentity identity, boolean isUsed, long zxid, Map<String, Long> zxids) {}

  /**
   * @param counters how this server's two counters compare
   */
  static CatalogComparison of(Disk disk, RestoreDetection.Age counters, SavedCatalog zookeeper) {
    ClusterIdentity ours = disk.identity();
    ClusterIdentity theirs = zookeeper.identity();
    if (!ours.equals(ClusterIdentity.NONE) && !ours.id().equals(theirs.id())) {
      if (!disk.isUsed()) {
        // A catalog with a higher counter may count on data that this disk has lost.
        return counters == RestoreDetection.Age.OLD_DISK
            ? new CatalogComparison(Verdict.OLD_DISK, "its store is empty")
            : new CatalogComparison(Verdict.UNUSED_DISK, "this server has no volumes");
      }
      if (!zookeeper.hasVolumes()) {
        return oldCatalog("ZooKeeper is empty");
      }
      // A copy from before the cluster had an identity still knows this data directory.
      return knowsDirectory(zookeeper, disk)
          ? oldCatalog("ZooKeeper is older than the data")
          : new CatalogComparison(
              Verdict.OTHER_CLUSTER, "ZooKeeper has the volumes of another cluster");
    }
    if (ours.generation() > theirs.generation()) {
      return oldCatalog("ZooKeeper is from before the last recovery");
    }
    boolean isSameGeneration = ours.equals(theirs);
    if (counters == RestoreDetection.Age.OLD_DISK
        || (counters == RestoreDetection.Age.OLD_CATALOG
            && ours.generation() < theirs.generation())) {
      return new CatalogComparison(
          Verdict.OLD_DISK,
          ours.equals(ClusterIdentity.NONE) || isSameGeneration
              ? "its data directory is older than the one it last ran with"
              : "its copies were given up when the catalog was recovered");
    }
    if (counters == RestoreDetection.Age.OLD_CATALOG
        || (isSameGeneration && lacksChanges(zookeeper, disk))) {
      return oldCatalog("ZooKeeper is older than the data");
    }
    return new CatalogComparison(Verdict.CURRENT, "");
  }

  private static boolean knowsDirectory(SavedCatalog zookeeper, Disk disk) {
    byte[] id = disk.dataId().toString().getBytes(StandardCharsets.US_ASCII);
    return zookeeper.beneath(DeletionMarks.SERVERS).stream()
        .anyMatch(znode -> Arrays.equals(znode.data(), id));
  }

  private static boolean lacksChanges(SavedCatalog zookeeper, Disk disk) {
    return RestoreDetection.RULES.isBehind(zookeeper.zxid(), disk.zxid())
        || zookeeper.znodes().values().stream()
            .anyMatch(
                znode ->
                    RestoreDetection.RULES.isBehind(
                        znode.zxid(), disk.zxids().getOrDefault(znode.path(), 0L)));
  }

  private static CatalogComparison oldCatalog(String reason) {
    return new CatalogComparison(Verdict.OLD_CATALOG, reason);
  }
}
