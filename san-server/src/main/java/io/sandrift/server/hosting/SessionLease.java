package io.sandrift.server.hosting;

import io.sandrift.server.block.WriteLease;
import io.sandrift.server.iscsi.session.HostLease;

/**
 * Tells the data path until when an iSCSI session's host is known not to have timed out its writes,
 * which becomes the deadline of those writes. It is an adapter from the session's {@link HostLease}
 * to the data path's {@link WriteLease}.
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
