package io.sandrift.server.block;

import io.sandrift.volume.partition.PartitionState;

/**
 * A step of the I/O pipeline that retries a write which failed for lack of disk space, as long as a
 * {@link SpaceReclaimer} is freeing some. It stops retrying at the timeout of the {@link Route}.
 * Each nexus (an iSCSI session's identity) has one instance, placed before its route.
 */
public final class NoSpaceRetry implements Stage, EndListener {
  private static final long PAUSE_MILLIS = 100;

  private final Stage next;
  private final Route route;
  private final SpaceReclaimer source;

  /**
   * @param next leads to the route
   */
  public NoSpaceRetry(Stage next, Route route, SpaceReclaimer source) {
    this.next = next;
    this.route = route;
    this.source = source;
  }

  @Override
  public void submit(BlockRequest request) {
    if (request.operation().isChange()) {
      request.onEnd(this);
    }
    next.submit(request);
  }

  @Override
  public void ended(BlockRequest request, IoStatus status) {
    if (status == IoStatus.NO_SPACE) {
      repeat(request, System.nanoTime());
    } else {
      request.end(status);
    }
  }

  private void repeat(BlockRequest request, long sinceNanos) {
    PartitionState entry = route.map().entry(route.layout().partitionOf(request.unit()));
    // A secondary may have carried out an atomic request that the primary had no space for.
    boolean mayRepeat = request.operation().isRepeatable() || !entry.isReplicated();
    boolean waits =
        mayRepeat
            && source.askFor(entry.replicas(), sinceNanos)
            && !route.isClosed()
            && !route.hasTimedOut(sinceNanos)
            && route.later(() -> submitAgain(request, sinceNanos), PAUSE_MILLIS);
    if (!waits) {
      request.end(IoStatus.NO_SPACE);
    }
  }

  private void submitAgain(BlockRequest request, long sinceNanos) {
    request.onEnd(
        (same, status) -> {
          if (status == IoStatus.NO_SPACE) {
            repeat(same, sinceNanos);
          } else {
            same.end(status);
          }
        });
    next.submit(request);
  }

  @Override
  public void abandon() {
    next.abandon();
  }

  @Override
  public void sizeWasRead() {
    next.sizeWasRead();
  }
}
