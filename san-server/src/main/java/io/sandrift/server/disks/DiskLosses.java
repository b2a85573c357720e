package io.sandrift.server.disks;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.hosting.SingleCopyLosses;
import io.sandrift.server.recovery.RestoredReplicas;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMaps;
import java.io.IOException;
import java.util.function.BiPredicate;
import org.apache.curator.framework.CuratorFramework;

/**
 * Records a disk's loss of data in the partition maps, before that disk is used. It removes the
 * replicas on a restored or damaged disk from their in-sync sets, and counts lost unflushed writes
 * so that hosts are told of them. It blocks, and may be interrupted at any point: the next opening
 * then finds the same loss.
 *
 * @param refreshMaps makes the open volumes read their partition maps again
 */
public record DiskLosses(
    ServerId self, CuratorFramework zookeeper, CatalogCache catalogCache, Runnable refreshMaps) {

  /**
   * Removes the replicas on a restored disk, or on one with a damaged write log, from their in-sync
   * sets.
   *
   * @return what that means for the volumes, in words
   */
  public String withdrawCopies(Disk disk, BiPredicate<VolumeId, Integer> isOnIt)
      throws IOException {
    RestoredReplicas copies =
        new RestoredReplicas(
            self, disk.ledger(), disk.store(), new PartitionMaps(zookeeper), catalogCache);
    String effect = copies.withdraw(isOnIt);
    copies.forgetDeleted(zookeeper);
    refreshMaps.run();
    disk.store().log().noteDamageReported();
    return effect;
  }

  /** Has hosts told if the last run may have lost their unflushed writes. */
  public void countLostWrites(Disk disk, BiPredicate<VolumeId, Integer> isOnIt) throws IOException {
    if (disk.store().run().hasUnreportedLoss()) {
      catalogCache.catchUp();
      new SingleCopyLosses(self, zookeeper, isOnIt).recordUnsyncedLoss(catalogCache.volumes());
      refreshMaps.run();
      disk.store().run().noteLossReported();
    }
  }
}
