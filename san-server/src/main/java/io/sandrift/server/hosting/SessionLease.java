package io.sandrift.server.hosting;

import io.sandrift.server.block.WriteLease;
import io.sandrift.server.iscsi.session.HostLease;

/** A session's lease, as the data path sees it. */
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
