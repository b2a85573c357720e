package io.sandrift.load.sample;

/**
 * A server's finding that it performs worse than the other servers. It is kept for a while after
 * the clients have left, so that the server doesn't attract them again by being idle.
 *
 * @param pressure the pressure (normalised load) that the cause produced when it was last measured
 * @param capacity the work that the server managed, as a share of another server's; 0 to 1
 */
public record Impairment(Bottleneck cause, double pressure, double capacity) {}
