package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;

/**
 * A grain (64 KiB range) in which a comparison has found that a server's replica differs from the
 * primary's.
 */
public record Difference(ServerId server, Range range) {}
