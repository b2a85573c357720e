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
 * A FLUSH or an ALLOCATION: asks all owners of a range at once, and has ended when all have. One
 * owner's failure is the whole's. A FLUSH asks the secondaries, too.
 *
 * <p>Each is told the version of the map by which they were chosen. One that has given any of its
 * partitions away by a newer map answers MOVED, and then all are asked anew by that map, since the
 * partition may be at a server that was not asked. So when all have answered OK, then each
 * partition of the range was, at some moment after the request began, at the owner that was asked
 * and nowhere later:
 *
 * <ul>
 *   <li>Whatever had been acknowledged before the request began was written at that owner, which
 *       has flushed it since, or at an earlier one.
 *   <li>Whatever an earlier owner had acknowledged was copied to the next, and flushed there,
 *       before the map named the next (the end of a join). That holds also for an owner that has
 *       not heard yet that the partition is its own: there is nothing newer then.
 * </ul>
 *
 * <p>An owner is asked even when this nexus has written nothing there: SYNCHRONIZE CACHE (SBC-3
 * 5.22) covers what any nexus wrote, through whichever server, and only the owner knows. One that
 * has nothing to sync says so at once, without touching its disk.
 */
final class RangeRequestRetry extends RequestRetry {

  private final Route route;
  private final BlockRequest request;

  /** Units, from the first on, that have an extent at their owner. Guarded by itself. */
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
            ? route.members(by, request.unit(), request.length())
            : route.owners(by, request.unit(), request.length());
    Round round = new Round(by, owners.size());
    for (ServerId owner : owners) {
      BlockRequest part =
          new BlockRequest(
              request.operation(),
              request.unit(),
              0,
              isFlush && !by.isReplicated() ? 0 : request.length(),
              (answer, status) -> round.answered(owner, answer, status));
      part.setEpoch(by.version());
      part.setReplicated(by.isReplicated());
      part.setMayWait(owners.size() == 1);
      route.submitTo(owner, part);
    }
  }

  private record Failure(IoStatus status, boolean wasHere) {}

  /** One attempt, by one map. */
  private final class Round {

    private final PartitionMap map;
    private final AtomicInteger remaining;
    private final AtomicReference<@Nullable Failure> failure = new AtomicReference<>();

    Round(PartitionMap map, int owners) {
      this.map = map;
      this.remaining = new AtomicInteger(owners);
    }

    void answered(ServerId owner, BlockRequest part, IoStatus status) {
      if (status == IoStatus.OK) {
        collect(owner, part.allocated());
      } else {
        failure.accumulateAndGet(new Failure(status, route.isHere(owner)), this::worse);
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

    /** What can't be mended by another attempt outweighs what can. */
    private Failure worse(@Nullable Failure known, Failure another) {
      return known == null || mayBeTriedAgain(known.status, known.wasHere) ? another : known;
    }

    /** Ignores an owner's leftovers of partitions that have moved away. */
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
