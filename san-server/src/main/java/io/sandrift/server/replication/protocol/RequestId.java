package io.sandrift.server.replication.protocol;

/**
 * Identifies a request that must be executed only once, however often it is sent.
 *
 * @param nexus the host session that sent the request
 * @param epoch the number of that session's login
 * @param number counts the nexus's requests
 */
public record RequestId(String nexus, long epoch, long number) {}
