package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;

/**
 * Identifies one process of a server, from start to exit, so that a restart can be detected.
 *
 * @param number differs from that of the server's other processes
 */
record ServerRun(ServerId server, long number) {}
