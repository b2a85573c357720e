package io.sandrift.server.replication.protocol;

/**
 * The expiry time of a lease between two servers, or of the granting server's matching promise not
 * to take over. All partitions that the lease covers share one instance, so one response renews
 * them all.
 */
final class LeaseTerm {

  private long until;

  /** For a lease, the highest renewal number ({@link LeaseRenewals}) that was granted. */
  private long renewal;

  /**
   * @param until on this server's clock
   */
  LeaseTerm(long until) {
    this.until = until;
  }

  void extend(long newUntil) {
    if (newUntil - until > 0) {
      until = newUntil;
    }
  }

  void renewedBy(long number) {
    renewal = Math.max(renewal, number);
  }

  boolean isRenewedSince(long number) {
    return renewal >= number;
  }

  boolean holds(long now) {
    return until - now > 0;
  }

  long until() {
    return until;
  }
}
