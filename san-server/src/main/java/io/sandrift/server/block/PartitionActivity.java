package io.sandrift.server.block;

/**
 * The activity of one partition at its primary so far.
 *
 * @param partition its number in the volume
 * @param operations completed reads and changes
 * @param bytes read and changed
 * @param inFlight requests in flight now
 */
public record PartitionActivity(int partition, long operations, long bytes, int inFlight) {}
