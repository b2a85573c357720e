package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;

/** A piece in which the copy at a server differs from the copy that counts. */
public record Difference(ServerId server, Range range) {}
