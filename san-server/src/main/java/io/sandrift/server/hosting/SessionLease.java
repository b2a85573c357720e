package io.sandrift.server.hosting;

import io.sandrift.server.block.WriteLease;
import io.sandrift.server.iscsi.session.HostLease;

/**
 * Adapts an iSCSI session's {@link HostLease} to the {@link WriteLease} that the data path uses for
 * write deadlines.
 */
record SessionLease(HostLease lease) implements WriteLease {

  @Override
  public long expiryNanos() {
    return lease.expiryNanos();
  }

  @Override
  public void renew() {
    lease.renew();
  }

  @Override
  public boolean hasEnded() {
    return lease.hasEnded();
  }
}
