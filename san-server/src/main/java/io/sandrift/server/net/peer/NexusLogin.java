package io.sandrift.server.net.peer;

import io.sandrift.server.net.Trace;

/**
 * Identifies one login of a nexus (a host's iSCSI session) to the primaries that serve its
 * requests. Each login has a higher epoch than the nexus's earlier logins, so that those can be
 * fenced.
 *
 * @param nexus the nexus's name, unique within the lineage (a volume with its snapshots and clones)
 * @param viewNumber the number of the volume's current state (a branch) or of the snapshot (a
 *     point) that all of its requests address
 * @param trace none for a server's internal nexus
 */
public record NexusLogin(String nexus, long epoch, long viewNumber, Trace trace) {}
