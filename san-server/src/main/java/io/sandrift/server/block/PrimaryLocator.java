package io.sandrift.server.block;

import io.sandrift.load.membership.ServerId;

/**
 * Creates the links over which one nexus (an iSCSI session's identity) reaches a volume's primaries
 * on other servers.
 */
@FunctionalInterface
public interface PrimaryLocator {

  /** Returns a new link to {@code server}, which need not be reachable now. Must not block. */
  RemotePrimary find(ServerId server);
}
