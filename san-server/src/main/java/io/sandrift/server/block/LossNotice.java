package io.sandrift.server.block;

import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.volume.partition.PartitionEntry;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.stripe.StripeLayout;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Fails a session's next flush after unflushed writes of its volume were lost. It stands before the
 * session's {@link Route}. Safe for all threads.
 *
 * <p>The partition map {@linkplain PartitionMap#losses counts losses}, and primaries accept no
 * flush by a map that lacks one. So after a flush it is enough to compare counts.
 *
 * <p>A loss is counted when the partition returns, which may be long after the power cut. A host
 * that has started in between lost nothing, and an error would shut its file system down. So a
 * session starts counting only once all primaries have answered it. Until then only its own writes
 * count.
 */
public final class LossNotice implements Stage {

  private static final long UNKNOWN = -1;

  private final Stage next;
  private final StripeLayout layout;
  private final Supplier<PartitionMap> maps;

  /** The losses that were noticed. Written under this object's lock, like the fields below. */
  private volatile long known = UNKNOWN;

  /** Counts notices, so that all flushes fail that are under way during one. */
  private int notices;

  /** Whether the notice has only reached a write with FUA. The next real flush fails too. */
  private boolean isOwed;

  /** By partition, its losses at the first write that was acknowledged before counting began. */
  private final Map<Integer, Long> earlyWrites = new HashMap<>();

  private boolean isProbing;

  /**
   * @param maps gives the newest map, which is at least as new as any that {@code next} has used
   */
  public LossNotice(Stage next, StripeLayout layout, Supplier<PartitionMap> maps) {
    this.next = next;
    this.layout = layout;
    this.maps = maps;
  }

  /** Asks all primaries for an answer, unless that is under way. To be called at the login. */
  public void start() {
    synchronized (this) {
      if (isProbing || known != UNKNOWN) {
        return;
      }
      isProbing = true;
    }
    BlockRequest probe =
        new BlockRequest(
            Operation.ALLOCATION, 0, 0, layout.partitions(), (same, status) -> probed(status));
    next.submit(probe);
  }

  @Override
  public void submit(BlockRequest request) {
    if (known == UNKNOWN) {
      start();
    }
    if (request.operation() == Operation.FLUSH) {
      int noticesBefore = notices();
      request.onEnd(
          (same, status) ->
              same.end(status == IoStatus.OK ? flushed(same, noticesBefore) : status));
    } else if (known == UNKNOWN && request.operation().isChange()) {
      request.onEnd(this::writtenEarly);
    }
    next.submit(request);
  }

  @Override
  public void abandon() {
    next.abandon();
  }

  private synchronized int notices() {
    return notices;
  }

  private synchronized void probed(IoStatus status) {
    isProbing = false;
    if (status == IoStatus.OK && known == UNKNOWN) {
      known = maps.get().losses();
    }
  }

  private void writtenEarly(BlockRequest request, IoStatus status) {
    if (status == IoStatus.OK) {
      synchronized (this) {
        earlyWrites.merge(
            layout.partitionOf(request.unit()), PartitionEntry.losses(request.epoch()), Math::min);
      }
    }
    request.end(status);
  }

  private synchronized IoStatus flushed(BlockRequest flush, int noticesBefore) {
    PartitionMap map = maps.get();
    long losses = map.losses();
    boolean isWhole = flush.length() >= layout.partitions();
    boolean isNews = (known != UNKNOWN && losses > known) || hasLostEarlyWrite(map);
    if (isNews || (isWhole && isOwed)) {
      notices++;
      isOwed = !isWhole;
    }
    if (isNews || isWhole) {
      known = losses;
      earlyWrites.clear();
    }
    return notices == noticesBefore ? IoStatus.OK : IoStatus.WRITES_LOST;
  }

  private boolean hasLostEarlyWrite(PartitionMap map) {
    return !earlyWrites.isEmpty()
        && earlyWrites.entrySet().stream()
            .anyMatch(write -> map.entry(write.getKey()).losses() > write.getValue());
  }
}
