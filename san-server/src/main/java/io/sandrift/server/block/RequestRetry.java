package io.sandrift.server.block;

import io.sandrift.load.task.BootClock;
import io.sandrift.volume.partition.PartitionEntry;
import io.sandrift.volume.partition.PartitionMap;

/**
 * One request of a nexus, from owner to owner until it has ended.
 *
 * <pre>
 *   MOVED                 look for a newer map, ask its owner
 *   UNAVAILABLE, CUT_OFF  (the owner can't be reached) ask again, after a pause
 *   FENCED                the nexus is over; its listener is told
 * </pre>
 *
 * <p>That goes on for as long as the route has patience. Each attempt at a change needs the host's
 * {@link WriteLease}, and waits for its renewal if necessary.
 */
class RequestRetry implements EndListener {

  private static final long FIRST_PAUSE_MILLIS = 10;
  private static final long LONGEST_PAUSE_MILLIS = 500;

  /** The longest pause while a takeover is awaited, which takes less than two seconds. */
  private static final long LONGEST_PAUSE_WITH_REPLICAS_MILLIS = 80;

  /** A lease with less time left is renewed first. */
  private static final long LEAST_LEASE_NANOS = 2 * DeadlineGate.STEP_NANOS;

  private static final long LONGEST_PAUSE_FOR_LEASE_MILLIS = 32;

  private final Route route;
  private final BlockRequest request;
  private PartitionMap map;
  private boolean isHere;

  /** When the first attempt began; 0 while it is at this server, where nothing is waited for. */
  private long begunNanos;

  private int failures;
  private long pauseForLeaseMillis = 1;

  /** The deadline of the last attempt that was cut off: until then, it may still land. */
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
        || expiry - BootClock.SYSTEM.getAsLong() > LEAST_LEASE_NANOS;
  }

  private void awaitLease() {
    startClock();
    route.lease().renew();
    long pause = pauseForLeaseMillis;
    pauseForLeaseMillis = Math.min(2 * pause, LONGEST_PAUSE_FOR_LEASE_MILLIS);
    if (route.isOutOfPatience(begunNanos) || !route.later(this::beginByNewestMap, pause)) {
      end(IoStatus.UNAVAILABLE);
    }
  }

  /**
   * Sends the request to the server that the map names. Each call ends in one of the two methods
   * named ended.
   */
  void ask(PartitionMap by) {
    PartitionEntry entry = by.entry(route.layout().partitionOf(request.unit()));
    if (isInDoubt() && !entry.isReplicated()) {
      request.end(IoStatus.IN_DOUBT);
      return;
    }
    if (!request.operation().isRepeatable() && !isInDoubt()) {
      request.setTicket(entry.isReplicated() ? route.nextTicket() : null);
    }
    request.setEpoch(entry.epoch());
    request.setReplicated(entry.isReplicated());
    isHere = route.isHere(entry.primary());
    if (!isHere) {
      startClock();
    }
    request.onEnd(this);
    route.submitTo(entry.primary(), request);
  }

  /** From now on, if not already before, patience is running out. */
  final void startClock() {
    if (begunNanos == 0) {
      begunNanos = System.nanoTime();
    }
  }

  @Override
  public final void ended(BlockRequest same, IoStatus status) {
    ended(status, isHere);
  }

  /**
   * An attempt has ended.
   *
   * @param wasHere whether it was this server that ended it so
   */
  final void ended(IoStatus status, boolean wasHere) {
    if (status == IoStatus.FENCED) {
      route.fenced();
    }
    if (status == IoStatus.CUT_OFF && request.deadlineNanos() != BlockRequest.NO_DEADLINE) {
      mayLandUntilNanos = request.deadlineNanos();
      route.cutOff(mayLandUntilNanos);
    }
    RetryToken ticket = request.ticket();
    if (status == IoStatus.CUT_OFF && ticket != null && !ticket.isInDoubt()) {
      request.setTicket(new RetryToken(ticket.number(), request.epoch()));
    }
    if (mayBeTriedAgain(status, wasHere)) {
      again(status);
    } else {
      end(status);
    }
  }

  private boolean isInDoubt() {
    RetryToken ticket = request.ticket();
    return ticket != null && ticket.isInDoubt();
  }

  /**
   * A host that is told of a failure may write again by another path, so it isn't told while an
   * attempt may still land. UNAVAILABLE says that nothing was done, which a request in doubt can't
   * promise.
   */
  private void end(IoStatus status) {
    if (mayStillLand(status)
        && route.later(() -> end(status), LONGEST_PAUSE_WITH_REPLICAS_MILLIS)) {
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
        && mayLandUntilNanos - BootClock.SYSTEM.getAsLong() > 0;
  }

  /** Whether another attempt may end otherwise. */
  final boolean mayBeTriedAgain(IoStatus status, boolean wasHere) {
    return switch (status) {
      case MOVED -> true;
      case CUT_OFF -> request.operation().isRepeatable() || request.ticket() != null;
      case UNAVAILABLE -> !wasHere || request.isLate();
      default -> false;
    };
  }

  private void again(IoStatus reason) {
    startClock();
    failures++;
    if (route.isClosed() || route.isOutOfPatience(begunNanos)) {
      end(IoStatus.UNAVAILABLE);
    } else if (reason == IoStatus.MOVED) {
      // The first refusal by a former owner is answered at once by the newer map.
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
              });
    } else {
      if (map.isReplicated()) {
        route.expectChange();
      }
      afterPause();
    }
  }

  private void afterPause() {
    long longest = map.isReplicated() ? LONGEST_PAUSE_WITH_REPLICAS_MILLIS : LONGEST_PAUSE_MILLIS;
    long pause = Math.min(longest, FIRST_PAUSE_MILLIS << Math.min(failures - 1, 10));
    if (!route.later(this::beginByNewestMap, pause)) {
      end(IoStatus.UNAVAILABLE);
    }
  }

  private void beginByNewestMap() {
    map = route.map();
    begin();
  }
}
