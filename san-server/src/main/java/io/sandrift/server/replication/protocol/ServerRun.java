package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;

/**
 * One run of a server.
 *
 * @param number differs from that of all its other runs
 */
record ServerRun(ServerId server, long number) {}
