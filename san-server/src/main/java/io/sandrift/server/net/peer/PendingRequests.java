package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import io.sandrift.server.block.IoStatus;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The unanswered requests of one connection to a peer, by their number. Confined to the
 * connection's event loop.
 */
final class PendingRequests implements PeerFrameDecoder.Destination {

  private final PeerLimits limits;
  private final IntObjectMap<PendingRequest> pending = new IntObjectHashMap<>();
  private int lastId;
  private long cost;

  /** The total expected length of the answers to all pending requests, as far as is known. */
  private long pendingAnswerBytes;

  /** The requests up to this number were sent by {@link #markedAt}. */
  private int markedId;

  private long markedAt;

  PendingRequests(PeerLimits limits) {
    this.limits = limits;
  }

  boolean isEmpty() {
    return pending.isEmpty();
  }

  /** Whether another request may be sent now. */
  boolean hasCapacityFor(PendingRequest request) {
    return pending.size() < limits.requests() && cost + request.cost() <= limits.bytes();
  }

  /** Adds a request, and returns its number. */
  int add(PendingRequest request) {
    do {
      lastId++;
    } while (lastId == 0 || pending.containsKey(lastId));
    pending.put(lastId, request);
    cost += request.cost();
    pendingAnswerBytes += FrameHeader.BYTES + request.answerBytes();
    return lastId;
  }

  /** Removes and returns an answered request; null if no pending request has that number. */
  @Nullable PendingRequest take(int id) {
    PendingRequest request = pending.remove(id);
    if (request != null) {
      cost -= request.cost();
      pendingAnswerBytes -= FrameHeader.BYTES + request.answerBytes();
    }
    return request;
  }

  /**
   * Returns a lower bound on how long the oldest request of a replicated partition has waited. More
   * frequent calls make it more exact. This avoids reading the clock for each request.
   */
  long longestWait(long now) {
    if (pending.entrySet().stream()
        .noneMatch(each -> each.getKey() - markedId <= 0 && each.getValue().isReplicated())) {
      markedId = lastId;
      markedAt = now;
    }
    return now - markedAt;
  }

  /** Removes and returns all pending requests. */
  List<PendingRequest> takeAll() {
    List<PendingRequest> all = new ArrayList<>(pending.values());
    pending.clear();
    cost = 0;
    pendingAnswerBytes = 0;
    return all;
  }

  @Override
  public @Nullable ByteBuf forData(FrameKind kind, ByteBuf header, int at, int length) {
    if (kind != FrameKind.ANSWER || AnswerFrame.status(header, at) != IoStatus.OK) {
      return null;
    }
    PendingRequest request = pending.get(FrameHeader.id(header, at));
    return request == null ? null : request.destination(length);
  }

  @Override
  public long expectedBytes() {
    return pendingAnswerBytes;
  }
}
