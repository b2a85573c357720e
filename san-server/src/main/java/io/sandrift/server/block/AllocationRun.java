package io.sandrift.server.block;

/**
 * A range of a volume's bytes that are either all allocated or all unallocated.
 *
 * @param length 1 or more
 */
public record AllocationRun(boolean allocated, long length) {}
