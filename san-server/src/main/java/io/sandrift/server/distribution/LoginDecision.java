package io.sandrift.server.distribution;

import io.sandrift.load.membership.ServerId;

/**
 * The server that was selected for a login.
 *
 * @param assignment the decision and its reason, for the log
 * @param isReserved whether that server has already reserved a place
 */
record LoginDecision(ServerId server, Assignment assignment, boolean isReserved) {}
