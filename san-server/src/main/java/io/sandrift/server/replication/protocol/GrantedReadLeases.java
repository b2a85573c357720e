package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import java.util.HashMap;
import java.util.Map;

/**
 * The read leases that this server has granted as a primary. Each lets one secondary answer reads
 * of one partition, and the primary promises not to remove that secondary from the in-sync set
 * meanwhile.
 *
 * <pre>
 *   secondary   asks ├──────── may read ────────┤  at most 1.0 s
 *   primary       answers ├──────── keeps it in the set ────────┤  1.5 times as long
 * </pre>
 *
 * <p>A read lease also ends before the primary's own {@link Leases}, so a replica that has waited
 * for those to expire may take over without the lease holder. The promises outlive the primary's
 * term and its replica.
 *
 * <p>See docs/decisions/0017-secondaries-answer-reads.md.
 */
final class GrantedReadLeases {

  private record Reader(PartitionId partition, ServerId server) {}

  private record Promise(LinkId link, long until) {}

  private final Map<Reader, Promise> promises = new HashMap<>();

  /** Records a lease of the given length that is granted now. */
  void promise(PartitionId partition, ServerId server, LinkId link, long now, long nanos) {
    promises.merge(
        new Reader(partition, server),
        new Promise(link, now + nanos * Leases.PROMISE_DURATION / Leases.LEASE_DURATION),
        (old, given) -> old.link.equals(link) && old.until - given.until > 0 ? old : given);
  }

  /** A secondary has returned its leases of a link. It may have a newer link by now. */
  void returned(PartitionId partition, ServerId server, LinkId link) {
    promises.computeIfPresent(
        new Reader(partition, server),
        (reader, promise) -> promise.link.equals(link) ? null : promise);
  }

  boolean isPromised(PartitionId partition, ServerId server, long now) {
    Promise promise = promises.get(new Reader(partition, server));
    return promise != null && promise.until - now > 0;
  }

  void dropExpired(long now) {
    promises.values().removeIf(promise -> now - promise.until >= 0);
  }
}
