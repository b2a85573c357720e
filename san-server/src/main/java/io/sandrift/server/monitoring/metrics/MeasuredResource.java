package io.sandrift.server.monitoring.metrics;

/**
 * The cumulative counters of one partition on this server; the sampler turns them into rates.
 *
 * @param resource {@code <volume id>/<partition>}
 * @param operations completed requests
 * @param bytes read and written
 * @param inFlight requests in flight now
 */
public record MeasuredResource(String resource, long operations, long bytes, int inFlight) {}
