package io.sandrift.server.net.peer;

import io.netty.channel.Channel;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.net.DataShare;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Limits the memory of one peer's requests. Writes carry their data, so they are throttled by
 * pausing the socket. Reads wait here, and later requests overtake them. Confined to the channel's
 * event loop.
 */
final class PeerBackpressure {

  /** While the store holds more data than this, reads wait and no more writes are received. */
  private static final long MAX_HELD_BYTES = 32L << 20;

  /** The most waiting reads; more than a peer may have in flight. */
  private static final int MAX_WAITING = 1 << 16;

  /** Interval of checks for memory that other connections have freed. */
  private static final long POLL_MILLIS = 50;

  private final Channel channel;
  private final DataShare share;
  private final Consumer<IoFrame> begin;
  private final Queue<IoFrame> waiting = new ArrayDeque<>();
  private boolean isResuming;
  private boolean isResumeScheduled;
  private long heldBytes;

  /**
   * @param begin carries out a read that has waited
   */
  PeerBackpressure(Channel channel, DataShare share, Consumer<IoFrame> begin) {
    this.channel = channel;
    this.share = share;
    this.begin = begin;
  }

  /** Charges data, even beyond the limit. */
  void take(int bytes) {
    heldBytes += bytes;
    share.take(bytes);
    updateReading();
  }

  /**
   * Refunds data. The caller then calls {@link #resumeWaiting}, unless the connection has ended.
   */
  void giveBack(int bytes) {
    heldBytes -= bytes;
    share.giveBack(bytes);
  }

  /** Whether the read must wait, because there is no memory for it or earlier reads are waiting. */
  boolean mustWait(IoFrame read) {
    return !waiting.isEmpty() || !hasMemoryFor(read);
  }

  private boolean hasMemoryFor(IoFrame read) {
    int size = FrameHeader.BYTES + read.length();
    return heldBytes + size <= MAX_HELD_BYTES && share.allows(size);
  }

  /**
   * Queues a read until there is memory for its data.
   *
   * @return false if the queue is full
   */
  boolean keep(IoFrame read) {
    if (waiting.size() >= MAX_WAITING) {
      return false;
    }
    share.countWait();
    waiting.add(read);
    resumeLater();
    return true;
  }

  /**
   * Starts the waiting reads for which there is memory now. Reentrant: a read may complete at once
   * and call this again.
   */
  void resumeWaiting() {
    if (isResuming) {
      return;
    }
    isResuming = true;
    for (IoFrame next = waiting.peek(); next != null && hasMemoryFor(next); next = waiting.peek()) {
      waiting.remove();
      begin.accept(next);
    }
    isResuming = false;
    updateReading();
  }

  private void resumeLater() {
    if (!isResumeScheduled) {
      isResumeScheduled = true;
      channel
          .eventLoop()
          .schedule(
              FaultHandler.guarded(
                  () -> {
                    isResumeScheduled = false;
                    resumeWaiting();
                    if (!waiting.isEmpty()) {
                      resumeLater();
                    }
                  }),
              POLL_MILLIS,
              TimeUnit.MILLISECONDS);
    }
  }

  /** Forgets the reads that wait. */
  void clear() {
    waiting.clear();
  }

  /** Pauses or resumes reading from the socket, depending on the memory left. */
  void updateReading() {
    boolean reads = heldBytes < MAX_HELD_BYTES && !share.isOver() && channel.isWritable();
    if (channel.config().isAutoRead() != reads) {
      channel.config().setAutoRead(reads);
    }
  }
}
