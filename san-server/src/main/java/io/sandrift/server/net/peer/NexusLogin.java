package io.sandrift.server.net.peer;

import io.sandrift.server.net.Trace;

/**
 * One login of a nexus, as it is sent to primaries.
 *
 * @param nexus the nexus's name, unique within the lineage
 * @param viewNumber the branch or the point that all of its requests address
 * @param trace none for a server's internal nexus
 */
public record NexusLogin(String nexus, long epoch, long viewNumber, Trace trace) {}
