package io.sandrift.server.block;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.stripe.StripeLayout;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Tells a host that unflushed writes of its volume were lost, by failing its session's next flush.
 * This stage comes before the session's {@link Route}. Safe for all threads.
 *
 * <p>The partition map {@linkplain PartitionMap#losses counts losses}, and primaries refuse a flush
 * whose map lacks one. So it is enough to compare counts after a flush.
 *
 * <p>A loss is counted when the partition returns, which may be long after the power cut. A host
 * that has started in between lost nothing, and an error would shut its file system down. So a
 * session starts counting only once all primaries have answered it. Until then only its own writes
 * count.
 *
 * <p>A host that reconnects, under any ISID, inherits the pending notice; see {@link
 * PendingLossNotices}. A host that has restarted logs in under the same name, but is recognised
 * because it reads the disk's size.
 */
public final class WriteLossReporter implements Stage {

  private static final long UNKNOWN = -1;

  private final Stage next;
  private final StripeLayout layout;
  private final Supplier<PartitionMap> maps;
  private final PendingLossNotices pendingNotices;
  private final String nexus;

  /**
   * The number of losses that the session knows of. Written under this object's lock, like the
   * fields below.
   */
  private volatile long known = UNKNOWN;

  private volatile boolean hasWritten;

  /** Counts notices, so that every flush in flight during a notice fails. */
  private int notices;

  /** Whether the notice has only reached a write with FUA. The next real flush fails too. */
  private boolean isPendingForFlush;

  /** By partition, its losses at the first write that was acknowledged before counting began. */
  private final Map<Integer, Long> earlyWrites = new HashMap<>();

  /** Whether the earlier session's notice is still to be given. Looked up when counting begins. */
  private CompletableFuture<Boolean> inherited = CompletableFuture.completedFuture(false);

  private boolean isNewHost;
  private boolean isProbing;

  /**
   * @param maps gives the newest map, which is at least as new as any that {@code next} has used
   */
  public WriteLossReporter(
      Stage next,
      StripeLayout layout,
      Supplier<PartitionMap> maps,
      PendingLossNotices pendingNotices,
      String nexus) {
    this.next = next;
    this.layout = layout;
    this.maps = maps;
    this.pendingNotices = pendingNotices;
    this.nexus = nexus;
  }

  /** Probes all primaries, unless a probe is in flight. To be called at the login. */
  public void start() {
    synchronized (this) {
      if (isProbing || known != UNKNOWN) {
        return;
      }
      isProbing = true;
    }
    next.submit(
        new BlockRequest(
            Operation.ALLOCATION, 0, 0, layout.partitions(), (same, status) -> probed(status)));
  }

  @Override
  public void submit(BlockRequest request) {
    if (known == UNKNOWN) {
      start();
    }
    if (request.operation() == Operation.FLUSH || request.wantsDurability()) {
      int noticesBefore = notices();
      request.onEnd((same, status) -> flushed(same, status, noticesBefore));
    }
    if (request.operation().isChange()) {
      if (!hasWritten) {
        noteFirstWrite();
      }
      if (known == UNKNOWN) {
        request.onEnd(this::writtenEarly);
      }
    }
    next.submit(request);
  }

  @Override
  public void abandon() {
    next.abandon();
  }

  @Override
  public synchronized void sizeWasRead() {
    if (!isNewHost) {
      isNewHost = true;
      inherited = inherited.thenApply(this::unlessNewHost);
    }
  }

  private synchronized boolean unlessNewHost(boolean isInherited) {
    if (isInherited && isNewHost) {
      pendingNotices.remove(nexus, known);
    }
    return isInherited && !isNewHost;
  }

  private synchronized int notices() {
    return notices;
  }

  private synchronized void probed(IoStatus status) {
    isProbing = false;
    if (status == IoStatus.OK && known == UNKNOWN) {
      beginCounting();
    }
  }

  private synchronized void noteFirstWrite() {
    hasWritten = true;
    if (known != UNKNOWN) {
      pendingNotices.noteWriter(nexus, known);
    }
  }

  private void beginCounting() {
    known = maps.get().losses();
    if (hasWritten) {
      pendingNotices.noteWriter(nexus, known);
    }
    if (known > 0) {
      lookUpInherited();
    }
  }

  private void lookUpInherited() {
    inherited = pendingNotices.isInheritedBy(nexus, known).thenApply(this::unlessNewHost);
  }

  private void writtenEarly(BlockRequest request, IoStatus status) {
    if (status == IoStatus.OK) {
      synchronized (this) {
        earlyWrites.merge(
            layout.partitionOf(request.unit()), PartitionState.losses(request.epoch()), Math::min);
      }
    }
    request.end(status);
  }

  /** A write that the replicas have synced counts as a flush of its range. */
  private void flushed(BlockRequest flush, IoStatus status, int noticesBefore) {
    boolean isWrite = flush.operation() != Operation.FLUSH;
    if (status != IoStatus.OK || (isWrite && !flush.isDurable())) {
      flush.end(status);
      return;
    }
    boolean isWhole = !isWrite && flush.length() >= layout.partitions();
    inheritedAfterFlush(isWhole)
        .whenComplete(
            (isInherited, failure) ->
                flush.end(
                    failure == null ? flushStatus(isWhole, noticesBefore) : IoStatus.UNAVAILABLE))
        .exceptionally(FaultHandler::endOfChain);
  }

  private synchronized CompletableFuture<Boolean> inheritedAfterFlush(boolean isWhole) {
    if (isWhole && known == UNKNOWN) {
      beginCounting();
    } else if (inherited.isCompletedExceptionally()) {
      lookUpInherited();
    }
    return isNewHost ? CompletableFuture.completedFuture(false) : inherited;
  }

  private synchronized IoStatus flushStatus(boolean isWhole, int noticesBefore) {
    PartitionMap map = maps.get();
    long losses = map.losses();
    boolean isInherited = !inherited.isCompletedExceptionally() && inherited.getNow(false);
    boolean isNewLoss =
        isInherited || (known != UNKNOWN && losses > known) || hasLostEarlyWrite(map);
    if (isNewLoss || (isWhole && isPendingForFlush)) {
      notices++;
      isPendingForFlush = !isWhole;
      inherited = CompletableFuture.completedFuture(false);
      pendingNotices.remove(nexus, losses);
    }
    if (isNewLoss || isWhole) {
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
