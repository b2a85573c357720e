package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;

/**
 * The state that all replicas in one server process share.
 *
 * @param self this server
 * @param process distinguishes this process from the server's others
 * @param hasLeases whether clocks can be relied on; otherwise members are asked for each batch
 * @param clearEvery how often marks are cleared, in nanoseconds
 * @param startedAt when this process started
 * @param unsureWait how long an unsure replica waits for silent members, in nanoseconds
 * @param rules the safety rules in force: all, except in a simulation
 */
record ReplicaHost(
    ServerId self,
    long process,
    ReplicaEnvironment around,
    Leases leases,
    LeaseRenewals renewals,
    ReadLeases readLeases,
    boolean hasLeases,
    long clearEvery,
    long startedAt,
    long unsureWait,
    SafetyRule.Book rules) {}
