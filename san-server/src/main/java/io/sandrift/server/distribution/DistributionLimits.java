package io.sandrift.server.distribution;

import java.time.Duration;

/**
 * The timeouts and size limits that apply when iSCSI sessions are assigned to servers and moved
 * between them.
 *
 * @param masterAnswer how long a login waits for the master before this server decides
 * @param reservation how long a login waits for the selected server to reserve a place
 * @param logout how long a moving session has to log out, before it is dropped
 * @param arrival how long a client has to arrive at its destination
 * @param logEntries how many decisions each server remembers
 */
public record DistributionLimits(
    Duration masterAnswer,
    Duration reservation,
    Duration logout,
    Duration arrival,
    int logEntries) {}
