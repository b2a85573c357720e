package io.sandrift.server.block;

import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Fences the I/O of outdated logins. A gate admits the requests of one nexus (an iSCSI session's
 * identity), at one epoch, to one server's partitions of a volume. It counts the requests in
 * flight, and is shut when the nexus logs in again.
 *
 * <p>Shutting completes only when no request is in flight, so no older request can follow once the
 * newer epoch is admitted. Thread-safe.
 *
 * <p>See docs/decisions/0006-nexus-epochs-and-gates.md.
 */
public final class NexusGate implements Stage, EndListener {

  private static final long SHUT = 1L << 62;

  /** What a change adds to the state; any other request adds 1. */
  private static final long CHANGE = 1L << 31;

  private final String nexus;
  private final long epoch;
  private final int opening;
  private final Stage next;

  /** Set once, before the gate is published. */
  private volatile @Nullable Runnable onFenced;

  /** Changes and other requests in flight, and whether it is shut. */
  private final AtomicLong state = new AtomicLong();

  private volatile @Nullable Runnable whenQuiet;

  NexusGate(String nexus, long epoch, int opening, @Nullable Runnable onFenced, Stage next) {
    this.nexus = nexus;
    this.epoch = epoch;
    this.opening = opening;
    this.onFenced = onFenced;
    this.next = next;
  }

  /** Ends the request with FENCED if the gate is shut. */
  @Override
  public void submit(BlockRequest request) {
    if (enter(weight(request))) {
      request.setNexus(this);
      request.onEnd(this);
      next.submit(request);
    } else {
      request.end(IoStatus.FENCED);
    }
  }

  @Override
  public void ended(BlockRequest request, IoStatus status) {
    leave(weight(request));
    request.end(status);
  }

  /** The nexus: its initiator port's name. */
  public String nexus() {
    return nexus;
  }

  /** Grows with each login of the nexus, anywhere. */
  public long epoch() {
    return epoch;
  }

  /** Grows with each opening at the same epoch; see {@link NexusGates#open}. */
  int opening() {
    return opening;
  }

  /** Counts a request in; false if the gate is shut. */
  boolean enter() {
    return enter(1);
  }

  /** Counts a request out. */
  void leave() {
    leave(1);
  }

  private static long weight(BlockRequest request) {
    return request.operation().isChange() ? CHANGE : 1;
  }

  private boolean enter(long weight) {
    if ((state.addAndGet(weight) & SHUT) == 0) {
      return true;
    }
    leave(weight);
    return false;
  }

  private void leave(long weight) {
    if (state.addAndGet(-weight) == SHUT) {
      quiet();
    }
  }

  boolean hasChangesInFlight() {
    return (state.get() & ~SHUT) >= CHANGE;
  }

  /** Whether the nexus has left, or has logged in anew. */
  public boolean isShut() {
    return (state.get() & SHUT) != 0;
  }

  /**
   * Stops admitting requests.
   *
   * @param fenced whether the nexus has logged in again; the gate's current user is then told once
   * @param quiet run when no request is in flight, perhaps at once
   */
  void shut(boolean fenced, Runnable quiet) {
    Runnable listener;
    synchronized (this) {
      Runnable earlier = whenQuiet;
      whenQuiet =
          earlier == null
              ? quiet
              : () -> {
                earlier.run();
                quiet.run();
              };
      listener = fenced ? onFenced : null;
      onFenced = null;
    }
    long before = state.getAndUpdate(value -> value | SHUT);
    if ((before & ~SHUT) == 0) {
      quiet();
    }
    if (listener != null) {
      listener.run();
    }
  }

  private void quiet() {
    Runnable waiting;
    synchronized (this) {
      waiting = whenQuiet;
      whenQuiet = null;
    }
    if (waiting != null) {
      waiting.run();
    }
  }
}
