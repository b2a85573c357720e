package io.sandrift.server.replication.protocol;

/**
 * What identifies a request that may be carried out only once, however often it is sent.
 *
 * @param nexus who sent it
 * @param epoch of the nexus
 * @param number counts the nexus's requests
 */
public record RequestId(String nexus, long epoch, long number) {}
