package io.sandrift.load.ensemble.roster;

/**
 * What a running member tells the others. It writes this through itself, so only a member that has
 * caught up has one.
 *
 * @param leader whether it leads the ensemble
 * @param certificateEndMillis when its machine's certificate expires
 * @param keyStep the last step of a key rotation that it has done; empty if none runs
 */
public record Presence(boolean leader, long certificateEndMillis, String keyStep) {}
