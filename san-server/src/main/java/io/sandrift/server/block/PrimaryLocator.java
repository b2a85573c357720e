package io.sandrift.server.block;

import io.sandrift.load.membership.ServerId;

/** Finds the way to an owner, for one nexus of one volume. */
@FunctionalInterface
public interface PrimaryLocator {

  /** A new way to {@code server}, which need not be reachable now. Must not block. */
  RemotePrimary find(ServerId server);
}
