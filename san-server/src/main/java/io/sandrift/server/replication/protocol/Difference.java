package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;

/** A grain in which a server's replica differs from the primary's. */
public record Difference(ServerId server, Range range) {}
