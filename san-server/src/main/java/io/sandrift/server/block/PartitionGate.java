package io.sandrift.server.block;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/**
 * Admits and counts the requests to one partition on one server.
 *
 * <p>The gate is open while this server has the only replica, and admits requests that carry the
 * map entry's epoch. When it is shut and idle, exclusive access to the partition can be given to a
 * replica, or to the code that frees orphaned extents. Thread-safe; admitting a request is one
 * atomic addition.
 */
final class PartitionGate {

  private static final long NOT_OPEN = 1L << 62;

  private static final long SUSPENDED = 1L << 61;

  private final AtomicLong state = new AtomicLong(NOT_OPEN);
  private volatile long epoch;

  /** The newest map version that has shut the gate. */
  private volatile int shutBy;

  /** Guarded by this, like all transitions. */
  private boolean isHeldExclusively;

  /** Whether the replica that holds the partition is its primary. */
  volatile boolean isPrimary;

  final LongAdder reads = new LongAdder();
  final LongAdder writes = new LongAdder();
  final LongAdder bytesRead = new LongAdder();
  final LongAdder bytesWritten = new LongAdder();

  /**
   * @param version the version of this server's first map, which reflects all partitions that an
   *     earlier process handed over
   */
  PartitionGate(int version) {
    shutBy = version;
  }

  /** Tries to admit a request. An admitted request must call {@link #leave}. */
  boolean enter(long requestEpoch) {
    if ((state.incrementAndGet() & (NOT_OPEN | SUSPENDED)) == 0 && epoch == requestEpoch) {
      return true;
    }
    leave();
    return false;
  }

  /** A request that was let in has ended. */
  void leave() {
    state.decrementAndGet();
  }

  /**
   * Whether a request that concerns all of this server's partitions may proceed: not if a newer map
   * than the sender's has shut this gate. Nothing is counted.
   */
  boolean passes(long mapVersion) {
    return isOpen() || mapVersion >= shutBy;
  }

  /** Opens the gate, because this server has the only replica at this epoch of the map entry. */
  synchronized void openAsSoleOwner(long newEpoch) {
    epoch = newEpoch;
    state.getAndUpdate(value -> value & ~NOT_OPEN);
  }

  /**
   * Shuts the gate, because the partition is replicated now, or belongs to another server.
   *
   * @param newEpoch of the entry that says so
   * @param version of its map
   */
  synchronized void shut(long newEpoch, int version) {
    if (isOpen()) {
      shutBy = version;
    }
    // Shut first, so that no request enters with the new epoch.
    state.getAndUpdate(value -> value | NOT_OPEN);
    epoch = newEpoch;
  }

  boolean isOpen() {
    return (state.get() & NOT_OPEN) == 0;
  }

  long epoch() {
    return epoch;
  }

  /** The number of requests in flight. */
  int inFlight() {
    return (int) (state.get() & ~(NOT_OPEN | SUSPENDED));
  }

  /**
   * While it is suspended, the gate admits nothing and can't be acquired, whatever the map says.
   */
  void setSuspended(boolean isSuspended) {
    state.getAndUpdate(value -> isSuspended ? value | SUSPENDED : value & ~SUSPENDED);
  }

  /**
   * Gives the caller exclusive access to the extents. Returns false while anything else uses them.
   */
  synchronized boolean tryAcquire() {
    boolean isFree = !isHeldExclusively && state.get() == NOT_OPEN;
    isHeldExclusively |= isFree;
    return isFree;
  }

  synchronized void release() {
    isHeldExclusively = false;
    isPrimary = false;
  }

  synchronized boolean isHeldExclusively() {
    return isHeldExclusively;
  }

  /** Counts a request that has ended. */
  void count(BlockRequest request) {
    boolean isChange = request.operation().isChange();
    (isChange ? writes : reads).increment();
    (isChange ? bytesWritten : bytesRead).add(request.length());
  }
}
