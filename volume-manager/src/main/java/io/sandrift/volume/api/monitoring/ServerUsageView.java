package io.sandrift.volume.api.monitoring;

import io.sandrift.volume.api.AnswerOf;

/**
 * The memory that a server uses, and the load of its machine.
 *
 * @param loadAverage of the last minute; negative if unknown
 * @param directBytes the buffers outside of the heap
 */
@AnswerOf("GET /v1/servers/{id}/usage")
public record ServerUsageView(
    int processors, double loadAverage, long heapUsedBytes, long heapMaxBytes, long directBytes) {}
