package io.sandrift.server.replication;

import io.sandrift.load.membership.ServerId;
import java.util.Map;
import java.util.Set;

/**
 * One replica as its server sees it.
 *
 * @param isLeading whether it serves the partition now
 * @param lastInSync the last epoch at which its disk knows it to have been in sync; 0 for an empty
 *     disk
 * @param isUnsure whether it may have lost writes that weren't flushed
 * @param bytesToCopy of a primary: what each replica that is joining now still lacks
 * @param withoutSpace of a primary: the replicas whose joins stand, because they have no space
 */
public record ReplicaStatus(
    int partition,
    boolean isLeading,
    long lastInSync,
    boolean isUnsure,
    Map<ServerId, Long> bytesToCopy,
    Set<ServerId> withoutSpace) {

  public ReplicaStatus(
      int partition,
      boolean isLeading,
      long lastInSync,
      boolean isUnsure,
      Map<ServerId, Long> bytesToCopy) {
    this(partition, isLeading, lastInSync, isUnsure, bytesToCopy, Set.of());
  }
}
