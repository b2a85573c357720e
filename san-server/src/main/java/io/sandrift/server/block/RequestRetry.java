package io.sandrift.server.block;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.DeadlineClock;
import io.sandrift.load.task.ProcessorLag;
import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import org.jspecify.annotations.Nullable;

/**
 * Sends one block request to the primary of its partition, and retries until it has a final result.
 *
 * <pre>
 *   MOVED                                  fetch a newer map, and ask the primary that it names
 *   UNAVAILABLE, CUT_OFF (no connection)   ask again, after a pause
 *   FENCED                                 the login has ended; its listener is told
 * </pre>
 *
 * <p>A read first tries this server's own replica, if that is an in-sync secondary.
 *
 * <p>Retries continue until the route's timeout. Each attempt at a change needs the host's {@link
 * WriteLease}, and waits for its renewal if necessary.
 */
class RequestRetry implements EndListener {

  private static final long FIRST_PAUSE_MILLIS = 10;
  private static final long MAX_PAUSE_MILLIS = 500;

  /** The longest pause while a takeover is awaited, which takes less than two seconds. */
  private static final long MAX_PAUSE_WITH_REPLICAS_MILLIS = 80;

  /** A lease with less time left is renewed first. */
  private static final long MIN_LEASE_NANOS = 2 * DeadlineGate.STEP_NANOS;

  private static final long MAX_PAUSE_FOR_LEASE_MILLIS = 32;

  private final Route route;
  private final BlockRequest request;
  private PartitionMap map;
  private boolean isHere;

  /** The primary of the last attempt at a read, if it is another server. */
  private @Nullable ServerId readFrom;

  private boolean hasTriedSecondary;

  /** When the retry timeout began to run; 0 until the request waits or leaves this server. */
  private long begunNanos;

  private int failures;
  private long pauseForLeaseMillis = 1;

  /** Until then, the last attempt that was cut off may still land behind a read. */
  private long mayLandUntilNanos = BlockRequest.NO_DEADLINE;

  RequestRetry(Route route, BlockRequest request) {
    this.route = route;
    this.request = request;
    this.map = route.map();
  }

  final void begin() {
    if (route.isClosed()) {
      request.end(route.isFenced() ? IoStatus.FENCED : IoStatus.UNAVAILABLE);
    } else if (!request.operation().isChange() || takeDeadline()) {
      // A request in doubt may be answered with the outcome of its earlier attempt.
      if (!isInDoubt()) {
        request.setRoutedBy(map);
      }
      ask(map);
    } else {
      awaitLease();
    }
  }

  /** Returns false if the lease has run out, or is about to. */
  private boolean takeDeadline() {
    long expiry = route.lease().expiryNanos();
    request.setDeadlineNanos(expiry);
    request.setLate(false);
    return expiry == BlockRequest.NO_DEADLINE
        || expiry - DeadlineClock.SYSTEM.getAsLong() > MIN_LEASE_NANOS;
  }

  private void awaitLease() {
    startClock();
    route.lease().renew();
    long pause = pauseForLeaseMillis;
    pauseForLeaseMillis = Math.min(2 * pause, MAX_PAUSE_FOR_LEASE_MILLIS);
    if (route.hasTimedOut(begunNanos) || !route.later(this::beginByNewestMap, pause)) {
      end(IoStatus.UNAVAILABLE);
    }
  }

  /**
   * Sends the request to the server that the map names. Each call ends in one of the two methods
   * named ended.
   */
  void ask(PartitionMap by) {
    PartitionState entry = by.entry(route.layout().partitionOf(request.unit()));
    if (isInDoubt() && !entry.isReplicated()) {
      request.end(IoStatus.IN_DOUBT);
      return;
    }
    if (!request.operation().isRepeatable() && !isInDoubt()) {
      request.setRetryToken(entry.isReplicated() ? route.nextRetryToken() : null);
    }
    request.setEpoch(entry.epoch());
    request.setDurable(false);
    request.setReplicated(entry.isReplicated());
    isHere = route.isHere(entry.primary());
    if (!isHere) {
      startClock();
    }
    readFrom = request.operation() == Operation.READ && !isHere ? entry.primary() : null;
    request.setAtSecondary(readFrom != null && !hasTriedSecondary && route.mayReadHere(entry));
    request.onEnd(this);
    if (request.isAtSecondary()) {
      hasTriedSecondary = true;
      route.readHere(request);
    } else {
      route.submitTo(entry.primary(), request);
    }
  }

  /** Starts the retry timeout, unless it is running already. */
  final void startClock() {
    if (begunNanos == 0) {
      begunNanos = System.nanoTime();
    }
  }

  @Override
  public final void ended(BlockRequest same, IoStatus status) {
    if (request.isAtSecondary()
        && status != IoStatus.OK
        && status != IoStatus.BUFFER_LOST
        && status != IoStatus.FENCED) {
      begin();
      return;
    }
    if (request.operation() == Operation.READ && status == IoStatus.OK) {
      route.countRead(request.isAtSecondary() ? null : readFrom, request.length());
    }
    if (readFrom != null && status == IoStatus.OK) {
      if (request.isAtSecondary()) {
        route.countSecondaryRead(readFrom);
      } else {
        route.readAnswered(readFrom, begunNanos);
      }
    }
    ended(status, isHere);
  }

  /**
   * Handles the end of an attempt.
   *
   * @param wasHere whether this server produced the status
   */
  final void ended(IoStatus status, boolean wasHere) {
    if (status == IoStatus.FENCED) {
      route.fenced();
    }
    if (status == IoStatus.CUT_OFF && request.deadlineNanos() != BlockRequest.NO_DEADLINE) {
      mayLandUntilNanos =
          request.deadlineNanos() + (request.isReplicated() ? DeadlineGate.READ_LEASE_NANOS : 0);
      route.cutOff(mayLandUntilNanos);
    }
    RetryToken retryToken = request.retryToken();
    if (status == IoStatus.CUT_OFF && retryToken != null && !retryToken.isInDoubt()) {
      request.setRetryToken(new RetryToken(retryToken.number(), request.epoch()));
    }
    if (mayBeTriedAgain(status, wasHere)) {
      retry(status);
    } else {
      end(status);
    }
  }

  private boolean isInDoubt() {
    RetryToken retryToken = request.retryToken();
    return retryToken != null && retryToken.isInDoubt();
  }

  /**
   * Ends the request, but delays a failure while an earlier attempt may still land: the host might
   * write the same blocks again by another path. UNAVAILABLE promises that nothing was done, so a
   * request in doubt never ends with it.
   */
  private void end(IoStatus status) {
    if (mayStillLand(status) && route.later(() -> end(status), MAX_PAUSE_WITH_REPLICAS_MILLIS)) {
      return;
    }
    request.end(status == IoStatus.UNAVAILABLE && isInDoubt() ? IoStatus.IN_DOUBT : status);
  }

  /** Any other status is a primary's answer, and that primary has fenced the earlier attempts. */
  private boolean mayStillLand(IoStatus status) {
    return mayLandUntilNanos != BlockRequest.NO_DEADLINE
        && (status == IoStatus.UNAVAILABLE
            || status == IoStatus.CUT_OFF
            || status == IoStatus.IN_DOUBT)
        && !route.isClosed()
        && mayLandUntilNanos - DeadlineClock.SYSTEM.getAsLong() > 0;
  }

  /** Whether a retry may have another result. */
  final boolean mayBeTriedAgain(IoStatus status, boolean wasHere) {
    return switch (status) {
      case MOVED -> true;
      case CUT_OFF -> request.operation().isRepeatable() || request.retryToken() != null;
      case UNAVAILABLE -> !wasHere || request.isLate();
      default -> false;
    };
  }

  private void retry(IoStatus reason) {
    if (failures == 0 && reason == IoStatus.MOVED && request.operation() == Operation.FLUSH) {
      begunNanos = 0; // It may have waited long for a slow disk, whose copy has moved meanwhile.
    }
    startClock();
    failures++;
    if (route.isClosed() || route.hasTimedOut(begunNanos)) {
      end(IoStatus.UNAVAILABLE);
    } else if (reason == IoStatus.MOVED) {
      // After a former primary's first refusal, fetch the newer map and retry at once.
      route
          .refresh(map)
          .whenComplete(
              (newest, failure) -> {
                boolean isNewer = newest != null && newest.version() != map.version();
                if (isNewer) {
                  map = newest;
                  begin();
                } else {
                  afterPause();
                }
              })
          .exceptionally(FaultHandler::endOfChain);
    } else {
      if (map.isReplicated()) {
        route.expectChange();
      }
      afterPause();
    }
  }

  private void afterPause() {
    long longest = map.isReplicated() ? MAX_PAUSE_WITH_REPLICAS_MILLIS : MAX_PAUSE_MILLIS;
    // Each attempt may read the map from ZooKeeper, which delays the takeover on a lagging server.
    long pause =
        Math.min(
            longest * ProcessorLag.SYSTEM.stretch(),
            FIRST_PAUSE_MILLIS << Math.min(failures - 1, 10));
    if (!route.later(this::beginByNewestMap, pause)) {
      end(IoStatus.UNAVAILABLE);
    }
  }

  private void beginByNewestMap() {
    map = route.map();
    begin();
  }
}
