package io.sandrift.volume.api.monitoring;

/**
 * The memory that a server uses, and the load of its machine.
 *
 * @param loadAverage of the last minute; negative if unknown
 * @param directBytes the buffers outside of the heap
 */
public record ServerUsageView(
    int processors, double loadAverage, long heapUsedBytes, long heapMaxBytes, long directBytes) {}
