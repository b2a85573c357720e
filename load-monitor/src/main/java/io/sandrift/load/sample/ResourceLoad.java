package io.sandrift.load.sample;

/**
 * The load that one resource, in practice a partition of a volume, puts on the server that holds
 * it.
 *
 * @param resource its name, opaque to this module; the server gives {@code <volume id>/<partition>}
 * @param operationsPerSecond completed reads and writes
 * @param bytesPerSecond bytes read and written
 * @param queue the mean number of operations in flight
 */
public record ResourceLoad(
    String resource, double operationsPerSecond, double bytesPerSecond, double queue) {}
