package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;

/**
 * What all replicas of one run of a server share.
 *
 * @param self this server
 * @param process tells this run from others
 * @param hasLeases whether clocks can be relied on; otherwise members are asked for each batch
 * @param clearEvery how often marks are cleared, in nanoseconds
 * @param startedAt when this run began
 * @param unsureWait how long an unsure copy waits for silent members, in nanoseconds
 * @param rules all of them, except in a simulation
 */
record ReplicaHost(
    ServerId self,
    long process,
    ReplicaEnvironment around,
    Leases leases,
    LeaseRenewals renewals,
    boolean hasLeases,
    long clearEvery,
    long startedAt,
    long unsureWait,
    SafetyRule.Book rules) {}
