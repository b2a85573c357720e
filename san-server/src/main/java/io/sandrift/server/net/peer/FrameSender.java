package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.concurrent.RejectedExecutionException;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encodes frames onto one channel. The frames of one iteration of the event loop share a system
 * call; headers and short data share a buffer. Confined to the channel's event loop, except {@link
 * #onLoop} and {@link #later}.
 */
final class FrameSender {

  private static final Logger LOG = LoggerFactory.getLogger(FrameSender.class);

  /** Unflushed bytes that trigger an early flush, so that the peer works in parallel. */
  private static final int EAGER_BYTES = 256 * 1024;

  /** The headers of as many requests as an initiator usually has in flight. */
  private static final int HEADERS_BYTES = 40 * FrameHeader.BYTES;

  /** Data up to this length are copied behind their header. */
  private static final int SHORT_BYTES = 256;

  private final Channel channel;
  private final Runnable onFlushed;
  private final CRC32C crc = new CRC32C();

  /** The readable bytes have not been written to the channel yet; null between turns. */
  private @Nullable ByteBuf headers;

  /** Data that this turn has left to the channel. */
  private int unflushedBytes;

  private boolean isFlushScheduled;

  FrameSender(Channel channel) {
    this(channel, () -> {});
  }

  /**
   * @param onFlushed told after each flush
   */
  FrameSender(Channel channel, Runnable onFlushed) {
    this.channel = channel;
    this.onFlushed = onFlushed;
  }

  /** Sends a frame, and takes the reference to its data. */
  void send(PeerFrame frame) {
    ByteBuf data = frame.takeData();
    int length = data.readableBytes();
    byte[] prefix = frame.prefix();
    boolean isShort = length <= SHORT_BYTES;
    ByteBuf header = room(FrameHeader.BYTES + prefix.length + (isShort ? length : 0));
    putHeader(frame, prefix, data, header, header.writerIndex());
    header.writerIndex(header.writerIndex() + FrameHeader.BYTES).writeBytes(prefix);
    if (!isShort) {
      channel.write(header.readRetainedSlice(header.readableBytes()), channel.voidPromise());
      channel.write(data, channel.voidPromise());
    } else {
      header.writeBytes(data, data.readerIndex(), length);
      data.release();
    }
    flushSoon(length);
  }

  /**
   * Sends an answer whose data have {@link FrameHeader#BYTES} before them in their buffer that
   * nobody else uses, as one piece; takes the reference to them.
   */
  void sendInPlace(AnswerFrame frame) {
    ByteBuf data = frame.data();
    int start = data.readerIndex() - FrameHeader.BYTES;
    int length = data.readableBytes();
    putHeader(frame, frame.prefix(), data, data, start);
    shipHeaders();
    channel.write(data.readerIndex(start), channel.voidPromise());
    flushSoon(length);
  }

  private void putHeader(PeerFrame frame, byte[] prefix, ByteBuf data, ByteBuf out, int index) {
    int length = data.readableBytes();
    crc.reset();
    crc.update(prefix);
    int dataCrc = FrameHeader.digestOn(crc, data, data.readerIndex(), length);
    FrameHeader.put(frame, out, index, prefix.length + length, dataCrc, crc);
  }

  private ByteBuf room(int bytes) {
    if (headers != null && headers.writableBytes() < bytes) {
      shipHeaders();
    }
    if (headers == null) {
      headers = channel.alloc().directBuffer(Math.max(bytes, HEADERS_BYTES));
    }
    return headers;
  }

  /** Writes the buffered headers to the channel, to keep frames in order. */
  private void shipHeaders() {
    ByteBuf all = headers;
    if (all != null) {
      headers = null;
      if (all.isReadable()) {
        channel.write(all, channel.voidPromise());
      } else {
        all.release();
      }
    }
  }

  private void flushSoon(int length) {
    unflushedBytes += length;
    if (unflushedBytes >= EAGER_BYTES) {
      flush();
    } else if (!isFlushScheduled) {
      isFlushScheduled = true;
      channel
          .eventLoop()
          .execute(
              () -> {
                isFlushScheduled = false;
                flush();
              });
    }
  }

  void flush() {
    unflushedBytes = 0;
    shipHeaders();
    channel.flush();
    onFlushed.run();
  }

  /** Runs the work on the channel's event loop; at once if called there. Any thread may call it. */
  void onLoop(Runnable work) {
    if (channel.eventLoop().inEventLoop()) {
      work.run();
    } else {
      later(work);
    }
  }

  /** The same, but never within this call. */
  void later(Runnable work) {
    try {
      channel.eventLoop().execute(work);
    } catch (RejectedExecutionException e) {
      LOG.debug("the server has stopped; an answer to {} is dropped", channel.remoteAddress());
    }
  }
}
