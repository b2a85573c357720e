package io.sandrift.server.block;

import io.sandrift.load.membership.ServerId;

/** Connects one nexus of one volume to primaries at other servers. */
@FunctionalInterface
public interface PrimaryLocator {

  /** Returns a new link to {@code server}, which need not be reachable now. Must not block. */
  RemotePrimary find(ServerId server);
}
