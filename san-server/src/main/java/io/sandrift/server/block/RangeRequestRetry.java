package io.sandrift.server.block;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.volume.partition.PartitionMap;
import java.util.BitSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Sends a FLUSH or an ALLOCATION request to all primaries of its range at once, retries it if
 * necessary, and ends it when all have answered. If one fails, the request fails. A FLUSH also asks
 * the secondaries.
 *
 * <p>Each server is told the version of the map that selected it. A server that has handed over a
 * partition in a newer map answers MOVED. All are then asked again by that map, since the partition
 * may be at a server that was not asked. So if all answer OK, each partition of the range was, at
 * some moment after the request began, at the primary that was asked, and had not moved on:
 *
 * <ul>
 *   <li>Every write acknowledged before the request began was written at that primary, which has
 *       flushed it since, or at an earlier primary.
 *   <li>Every write that an earlier primary acknowledged was copied to the next primary, and
 *       flushed there, before the map named the next (the end of a join). This also holds for a
 *       primary that doesn't know yet that it has the partition: there are no newer writes then.
 * </ul>
 *
 * <p>A primary is asked even if this nexus has written nothing there: SYNCHRONIZE CACHE (SBC-3
 * 5.22) covers the writes of every nexus through any server, and only the primary knows those. A
 * primary with nothing to sync answers at once, without touching its disk.
 */
final class RangeRequestRetry extends RequestRetry {

  private final Route route;
  private final BlockRequest request;

  /**
   * The allocated units that the primaries have reported, counted from the first unit. Guarded by
   * itself.
   */
  private final BitSet found = new BitSet();

  RangeRequestRetry(Route route, BlockRequest request) {
    super(route, request);
    this.route = route;
    this.request = request;
  }

  @Override
  void ask(PartitionMap by) {
    startClock();
    synchronized (found) {
      found.clear();
    }
    boolean isFlush = request.operation() == Operation.FLUSH;
    Set<ServerId> owners =
        isFlush
            ? route.inSyncServers(by, request.unit(), request.length())
            : route.owners(by, request.unit(), request.length());
    Attempt attempt = new Attempt(by, owners.size());
    for (ServerId owner : owners) {
      BlockRequest part =
          new BlockRequest(
              request.operation(),
              request.unit(),
              0,
              isFlush && !by.isReplicated() ? 0 : request.length(),
              (answer, status) -> attempt.answered(owner, answer, status));
      part.setEpoch(by.version());
      part.setReplicated(by.isReplicated());
      route.submitTo(owner, part);
    }
  }

  private record Failure(IoStatus status, boolean wasHere) {}

  /** One attempt, by one map. */
  private final class Attempt {

    private final PartitionMap map;
    private final AtomicInteger remaining;
    private final AtomicReference<@Nullable Failure> failure = new AtomicReference<>();

    Attempt(PartitionMap map, int owners) {
      this.map = map;
      this.remaining = new AtomicInteger(owners);
    }

    void answered(ServerId owner, BlockRequest part, IoStatus status) {
      if (status == IoStatus.OK) {
        collect(owner, part.allocated());
      } else {
        failure.accumulateAndGet(
            new Failure(status, route.isHere(owner) && !part.isLate()), this::worse);
      }
      if (remaining.decrementAndGet() == 0) {
        Failure worst = failure.get();
        if (worst == null) {
          request.setAllocated(found);
          ended(IoStatus.OK, true);
        } else {
          ended(worst.status, worst.wasHere);
        }
      }
    }

    /** A permanent failure outranks one that a retry can fix. */
    private Failure worse(@Nullable Failure known, Failure another) {
      return known == null || mayBeTriedAgain(known.status, known.wasHere) ? another : known;
    }

    /**
     * Merges a primary's answer, and ignores its orphaned extents of partitions that have moved
     * away.
     */
    private void collect(ServerId owner, BitSet its) {
      synchronized (found) {
        for (int i = its.nextSetBit(0); i >= 0; i = its.nextSetBit(i + 1)) {
          if (route.owner(map, request.unit() + i).equals(owner)) {
            found.set(i);
          }
        }
      }
    }
  }
}
