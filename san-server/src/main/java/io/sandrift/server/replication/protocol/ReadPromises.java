package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import java.util.HashMap;
import java.util.Map;

/**
 * The read leases that this server has given as a primary. Each lets one secondary answer reads of
 * one partition, and comes with the promise not to take that secondary out of the set.
 *
 * <pre>
 *   secondary   asks ├──────── may read ────────┤  at most 1.0 s
 *   primary       answers ├──────── keeps it in the set ────────┤  1.5 times as long
 * </pre>
 *
 * <p>A read lease also ends before the primary's own {@link Leases}, so a member that has waited
 * for those may leave the reader out. The promises outlive the primary's term and its replica.
 */
final class ReadPromises {

  private record Reader(PartitionId partition, ServerId server) {}

  private record Promise(LinkId link, long until) {}

  private final Map<Reader, Promise> promises = new HashMap<>();

  /** A lease of so many nanoseconds is given now. */
  void promise(PartitionId partition, ServerId server, LinkId link, long now, long nanos) {
    promises.merge(
        new Reader(partition, server),
        new Promise(link, now + nanos * Leases.PROMISE / Leases.SERVE),
        (old, given) -> old.link.equals(link) && old.until - given.until > 0 ? old : given);
  }

  /** A secondary has given up its leases of a link. It may have a newer link by now. */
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
