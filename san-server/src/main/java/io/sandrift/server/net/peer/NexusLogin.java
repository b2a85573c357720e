package io.sandrift.server.net.peer;

import io.sandrift.server.net.Trace;

/**
 * One login of a nexus, as owners are told of it.
 *
 * @param nexus unlike any other in the lineage
 * @param viewNumber the branch or the point that all of its requests are about
 * @param trace none for a server's own way
 */
public record NexusLogin(String nexus, long epoch, long viewNumber, Trace trace) {}
