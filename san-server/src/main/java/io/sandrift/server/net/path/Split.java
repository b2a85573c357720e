package io.sandrift.server.net.path;

import io.sandrift.load.membership.ServerId;
import java.util.Set;

/**
 * Describes a network split (running servers that cannot reach each other) for the cluster's
 * status.
 *
 * @param words a text that says which side keeps serving, and what to do
 * @param ends the servers at either end of the links that are down
 */
public record Split(String words, Set<ServerId> ends) {}
