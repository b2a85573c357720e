package io.sandrift.server.net.peer;

import io.netty.channel.Channel;
import io.sandrift.server.net.DataShare;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Limits the memory of one peer's requests. Writes bring their data, so reading the socket is
 * paused. Reads wait here, and later requests pass them. Confined to the channel's event loop.
 */
final class PeerBackpressure {

  /** With more data at the store, reads wait, and more writes aren't received. */
  private static final long MAX_HELD_BYTES = 32L << 20;

  /** Most waiting reads; more than a peer may have under way. */
  private static final int MAX_WAITING = 1 << 16;

  /** Interval of checks for room that other connections have freed. */
  private static final long LOOK_MILLIS = 50;

  private final Channel channel;
  private final DataShare share;
  private final Consumer<IoFrame> begin;
  private final Queue<IoFrame> waiting = new ArrayDeque<>();
  private boolean isLooking;
  private boolean isLookScheduled;
  private long heldBytes;

  /**
   * @param begin carries out a read that has waited
   */
  PeerBackpressure(Channel channel, DataShare share, Consumer<IoFrame> begin) {
    this.channel = channel;
    this.share = share;
    this.begin = begin;
  }

  /** Counts data in, whether there is room or not. */
  void take(int bytes) {
    heldBytes += bytes;
    share.take(bytes);
    updateReading();
  }

  /** Counts them out; {@link #look} follows unless the connection has ended. */
  void giveBack(int bytes) {
    heldBytes -= bytes;
    share.giveBack(bytes);
  }

  /** Whether there is no room for the read, or others came before it. */
  boolean mustWait(IoFrame read) {
    return !waiting.isEmpty() || !hasRoom(read);
  }

  private boolean hasRoom(IoFrame read) {
    int size = FrameHeader.BYTES + read.length();
    return heldBytes + size <= MAX_HELD_BYTES && share.hasRoom(size);
  }

  /**
   * Keeps a read until there is room for its data.
   *
   * @return false if too many are kept
   */
  boolean keep(IoFrame read) {
    if (waiting.size() >= MAX_WAITING) {
      return false;
    }
    share.countWait();
    waiting.add(read);
    lookLater();
    return true;
  }

  /** Begins the reads that there is room for now; some may end, and call this, meanwhile. */
  void look() {
    if (isLooking) {
      return;
    }
    isLooking = true;
    for (IoFrame next = waiting.peek(); next != null && hasRoom(next); next = waiting.peek()) {
      waiting.remove();
      begin.accept(next);
    }
    isLooking = false;
    updateReading();
  }

  private void lookLater() {
    if (!isLookScheduled) {
      isLookScheduled = true;
      channel
          .eventLoop()
          .schedule(
              () -> {
                isLookScheduled = false;
                look();
                if (!waiting.isEmpty()) {
                  lookLater();
                }
              },
              LOOK_MILLIS,
              TimeUnit.MILLISECONDS);
    }
  }

  /** Forgets the reads that wait. */
  void clear() {
    waiting.clear();
  }

  /** Reads the socket, or stops to, as there is room. */
  void updateReading() {
    boolean reads = heldBytes < MAX_HELD_BYTES && !share.isOver() && channel.isWritable();
    if (channel.config().isAutoRead() != reads) {
      channel.config().setAutoRead(reads);
    }
  }
}
