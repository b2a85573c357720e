package io.sandrift.server.block;

/**
 * The activity of one partition at its primary so far.
 *
 * @param partition its number in the volume
 * @param operations completed reads and changes
 * @param bytes read and changed
 * @param underWay requests in flight now
 */
public record PartitionActivity(int partition, long operations, long bytes, int underWay) {}
