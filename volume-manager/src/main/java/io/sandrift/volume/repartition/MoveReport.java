package io.sandrift.volume.repartition;

import io.sandrift.load.membership.ServerId;

/**
 * One server's progress in a running repartition plan.
 *
 * @param server the reporting server
 * @param activity in words: {@code partition 3 of db to server-4}, or why it waits
 * @param copiedBytes of the partitions that are being copied
 * @param totalBytes of those partitions
 * @param bytesPerSecond the recent rate
 * @param waits whether the server is waiting, for the reason in {@code activity}
 */
public record MoveReport(
    ServerId server,
    String activity,
    long copiedBytes,
    long totalBytes,
    double bytesPerSecond,
    boolean waits) {}
