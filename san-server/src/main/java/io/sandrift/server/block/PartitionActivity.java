package io.sandrift.server.block;

/**
 * The I/O counters of one partition at its primary: the operations and bytes so far, and the
 * requests now in flight.
 *
 * @param partition its number in the volume
 * @param operations completed reads and changes
 * @param bytes read and changed
 * @param inFlight requests in flight now
 */
public record PartitionActivity(int partition, long operations, long bytes, int inFlight) {}
