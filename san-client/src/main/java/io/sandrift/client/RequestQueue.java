package io.sandrift.client;

import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A device's queued requests, in order, and its requests in flight. Outlives the sessions; confined
 * to their event loop.
 */
final class RequestQueue {

  /** How often a request is retried after a retryable response, such as a unit attention. */
  private static final int MAX_RETRIES = 16;

  private static final long BUSY_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final int depth;
  private final ArrayDeque<ScsiRequest> waiting = new ArrayDeque<>();
  private final IntObjectMap<ScsiRequest> inFlight = new IntObjectHashMap<>();

  /**
   * @param depth the most requests in flight at a time
   */
  RequestQueue(int depth) {
    this.depth = depth;
  }

  void add(ScsiRequest request) {
    waiting.add(request);
  }

  /** Whether no request is in flight. */
  boolean isIdle() {
    return inFlight.isEmpty();
  }

  /** Takes the next request to send; null if there is none, or the queue depth is reached. */
  @Nullable ScsiRequest poll() {
    ScsiRequest request = waiting.peek();
    if (request == null || inFlight.size() >= depth || request.isTooEarly(System.nanoTime())) {
      return null;
    }
    return waiting.remove();
  }

  /** Records that the request was sent as the task with this tag. */
  void sent(ScsiRequest request, int initiatorTaskTag) {
    request.initiatorTaskTag = initiatorTaskTag;
    request.received = 0;
    inFlight.put(initiatorTaskTag, request);
  }

  /** The request that was sent as this task; null if it was ended meanwhile. */
  @Nullable ScsiRequest inFlight(int initiatorTaskTag) {
    return inFlight.get(initiatorTaskTag);
  }

  /** Completes an answered request, or queues it for a retry ahead of all others. */
  void answered(ScsiRequest request, CommandResult answer) {
    inFlight.remove(request.initiatorTaskTag);
    if (answer.isGood()) {
      request.outcome.complete(request.received);
    } else if (answer.asksForRetry() && mayTryAgain(request, answer)) {
      request.retries += answer.isBusy() ? 0 : 1;
      request.busy = answer.isBusy() ? answer : null;
      request.notBeforeNanos = answer.isBusy() ? System.nanoTime() + BUSY_PAUSE_NANOS : 0;
      waiting.addFirst(request);
    } else {
      request.outcome.completeExceptionally(answer.failure());
    }
  }

  /** A busy target is retried until the request's deadline, as operating systems do. */
  private static boolean mayTryAgain(ScsiRequest request, CommandResult answer) {
    return answer.isBusy()
        ? !request.isTooLate(System.nanoTime() + BUSY_PAUSE_NANOS)
        : request.retries < MAX_RETRIES;
  }

  /**
   * Moves the unanswered requests of an ended session to the head of the queue, in their original
   * order.
   */
  void requeue() {
    List<ScsiRequest> unanswered = new ArrayList<>(inFlight.values());
    inFlight.clear();
    unanswered.sort(Comparator.comparingInt(request -> -request.initiatorTaskTag));
    unanswered.forEach(waiting::addFirst);
  }

  /**
   * Fails the requests whose deadline has passed.
   *
   * @return whether one of them is in flight, so that the target may still execute it
   */
  boolean expire(long nowNanos, String reason) {
    List<ScsiRequest> late = new ArrayList<>();
    for (ScsiRequest request : inFlight.values()) {
      if (request.isTooLate(nowNanos)) {
        late.add(request);
      }
    }
    boolean isInFlight = !late.isEmpty();
    late.forEach(request -> inFlight.remove(request.initiatorTaskTag));
    waiting.removeIf(request -> request.isTooLate(nowNanos) && late.add(request));
    for (ScsiRequest request : late) {
      CommandResult busy = request.busy;
      request.outcome.completeExceptionally(
          busy == null ? new IOException(reason) : busy.failure());
    }
    return isInFlight;
  }

  /** Fails all requests. */
  void failAll(String reason) {
    requeue();
    waiting.forEach(request -> request.outcome.completeExceptionally(new IOException(reason)));
    waiting.clear();
  }
}
