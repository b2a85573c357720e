package io.sandrift.server.net;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelOutboundBuffer;

/**
 * Counts the bytes that were written to a channel but that its socket hasn't accepted yet. Confined
 * to the channel's event loop.
 *
 * <p>Usually a flush sends everything. If not, an empty buffer is queued, whose completion signals
 * that the rest was sent.
 */
public final class UnsentData {

  private final Channel channel;
  private final DataShare share;
  private final Runnable onSent;
  private long counted;
  private boolean isMarked;

  /**
   * @param onSent called when the counted bytes have been sent
   */
  public UnsentData(Channel channel, DataShare share, Runnable onSent) {
    this.channel = channel;
    this.share = share;
    this.onSent = onSent;
  }

  /** The bytes written to the channel since the last flush. */
  public long uncounted() {
    return Math.max(0, pending() - counted);
  }

  /** To be called after each flush. */
  public void flushed() {
    long pending = pending();
    if (pending != counted) {
      share.take(pending - counted);
      counted = pending;
    }
    if (pending > 0 && !isMarked) {
      isMarked = true;
      channel
          .writeAndFlush(Unpooled.EMPTY_BUFFER)
          .addListener(
              (ChannelFutureListener)
                  sent -> {
                    if (channel.isActive()) {
                      // The channel still counts this buffer until its listeners have been
                      // notified.
                      channel.eventLoop().execute(this::sent);
                    } else {
                      sent();
                    }
                  });
    }
  }

  private void sent() {
    isMarked = false;
    flushed();
    onSent.run();
  }

  private long pending() {
    ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
    return buffer == null ? 0 : buffer.totalPendingWriteBytes();
  }
}
