package io.sandrift.server.replication;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionState;
import java.util.Map;
import java.util.Set;

/**
 * The status of one replica, as its server sees it.
 *
 * @param isLeading whether it is the primary now
 * @param lastInSync the last epoch at which it was in sync, according to its disk; 0 for an empty
 *     disk, unless the partition is blank
 * @param isUnsure whether it may have lost writes that weren't flushed
 * @param bytesToCopy on a primary, the bytes that each resyncing replica still lacks
 * @param stalledBytes on a primary, the bytes that each replica lacks whose resync has found no
 *     space
 * @param awaited on a primary, the servers whose replicas must be read for a repair before a
 *     replica is dropped, and can't be
 * @param hasDifferences on a primary, whether a replica is kept because intact copies differ
 */
public record ReplicaStatus(
    int partition,
    boolean isLeading,
    long lastInSync,
    boolean isUnsure,
    Map<ServerId, Long> bytesToCopy,
    Map<ServerId, Long> stalledBytes,
    Set<ServerId> awaited,
    boolean hasDifferences) {

  /**
   * A member of a blank entry is in sync before its disk says so. Its status may be compared with a
   * newer map, and must not then look like that of a disk that has lost its data.
   *
   * @param recorded the last epoch in sync, according to the disk
   */
  static long lastInSync(long recorded, PartitionState entry, ServerId self) {
    return recorded == 0 && entry.isBlank() && entry.inSync().contains(self)
        ? entry.epoch()
        : recorded;
  }

  /** On a primary, the replicas whose resyncs have stalled for lack of space. */
  public Set<ServerId> withoutSpace() {
    return stalledBytes.keySet();
  }
}
