package io.sandrift.server.block;

import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.stripe.StripeLayout;
import org.jspecify.annotations.Nullable;

/**
 * Fails a flush if a power cut may have lost the writes before it. Each command or job that writes
 * and then flushes has its own instance of this stage. Thread-safe.
 *
 * <pre>
 *   write, at epoch 7 ─▶ power cut ─▶ the copy returns, at epoch 108 ─▶ flush
 * </pre>
 *
 * <p>That flush succeeds at the store, which no longer has the write. But a store refuses flushes
 * that were routed by a map from before its return, so the maps of the two requests show a gap in
 * the partition's epochs. This flush and all later ones then end with UNAVAILABLE, and the caller
 * must begin again.
 */
final class FlushCheck implements Stage, EndListener {

  private final Stage next;
  private final StripeLayout layout;

  /** The oldest map by which a change has succeeded. Guarded by this. */
  private @Nullable PartitionMap oldest;

  FlushCheck(Stage next, StripeLayout layout) {
    this.next = next;
    this.layout = layout;
  }

  @Override
  public void submit(BlockRequest request) {
    // ALLOCATION counts as a change: UNMAP skips what is free, though perhaps not yet durably.
    if (request.operation() != Operation.READ) {
      request.onEnd(this);
    }
    next.submit(request);
  }

  @Override
  public void ended(BlockRequest request, IoStatus status) {
    PartitionMap map = request.routedBy();
    if (status != IoStatus.OK || map == null) {
      request.end(status);
    } else if (request.operation() == Operation.FLUSH) {
      request.end(isTooLate(request, map) ? IoStatus.UNAVAILABLE : status);
    } else {
      noteChange(map);
      request.end(status);
    }
  }

  private synchronized void noteChange(PartitionMap map) {
    if (oldest == null || map.version() < oldest.version()) {
      oldest = map;
    }
  }

  private synchronized boolean isTooLate(BlockRequest flush, PartitionMap map) {
    for (int i = 0; oldest != null && i < flush.length(); i++) {
      int partition = layout.partitionOf(flush.unit() + i);
      if (map.entry(partition).hasGapSince(oldest.entry(partition).epoch())) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void abandon() {
    next.abandon();
  }
}
