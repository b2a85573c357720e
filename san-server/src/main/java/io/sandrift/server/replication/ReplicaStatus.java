package io.sandrift.server.replication;

import io.sandrift.load.membership.ServerId;
import java.util.Map;

/**
 * One replica as its server sees it.
 *
 * @param isLeading whether it serves the partition now
 * @param lastInSync the last epoch at which its disk knows it to have been in sync; 0 for an empty
 *     disk
 * @param isUnsure whether it may have lost writes that weren't flushed
 * @param bytesToCopy of a primary: what each replica that is joining now still lacks
 */
public record ReplicaStatus(
    int partition,
    boolean isLeading,
    long lastInSync,
    boolean isUnsure,
    Map<ServerId, Long> bytesToCopy) {}
