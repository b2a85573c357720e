package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;

/**
 * One process of a server, from start to exit.
 *
 * @param number differs from that of the server's other processes
 */
record ServerRun(ServerId server, long number) {}
