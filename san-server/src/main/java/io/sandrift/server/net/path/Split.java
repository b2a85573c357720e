package io.sandrift.server.net.path;

import io.sandrift.load.membership.ServerId;
import java.util.Set;

/**
 * A network split, as the status reports it.
 *
 * @param words which side keeps serving, and what to do
 * @param ends the servers at either end of the links that are down
 */
public record Split(String words, Set<ServerId> ends) {}
