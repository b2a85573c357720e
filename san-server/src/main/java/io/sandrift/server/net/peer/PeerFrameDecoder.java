package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.sandrift.iscsi.codec.ReceiveAllocator;
import io.sandrift.iscsi.codec.ReceiveBuffers;
import java.util.Objects;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Decodes bytes into frames. One receive may hold many frames, or a part of a long frame. Data are
 * copied into the buffer that the request supplied; without such a buffer, they stay in the {@link
 * ReceiveBuffers}.
 *
 * <p>Data could be received directly into their destination, once their header has arrived. But
 * that takes more and smaller system calls, and costs more than the copy even for data of 256 KiB.
 *
 * <p>Confined to one event loop. A damaged or invalid frame sends a {@link MalformedFrameException}
 * through the pipeline, and decoding stops.
 */
final class PeerFrameDecoder extends ChannelInboundHandlerAdapter {

  /** Where the data of a frame go. */
  interface Destination {
    /**
     * Returns an empty, retained slice of {@code length} bytes to fill; null if the decoder is to
     * use its own buffer.
     *
     * @param header the frame's header, which begins at {@code at}
     */
    @Nullable ByteBuf forData(FrameKind kind, ByteBuf header, int at, int length);

    /** How many bytes are known to be on their way, including headers; 0 or more. */
    default long expectedBytes() {
      return 0;
    }
  }

  private enum State {
    HEADER,
    DATA,
    BROKEN
  }

  /** Minimum size of a receive buffer. */
  private static final int MIN_RECEIVE_BYTES = 64 * 1024;

  /** The longest buffer that Netty pools, with a heap of more than 512 MiB. */
  private static final int MAX_RECEIVE_BYTES = 1 << 20;

  private final Destination destination;
  private final ReceiveBuffers buffers = new ReceiveBuffers(MIN_RECEIVE_BYTES);
  private final CRC32C crc = new CRC32C();

  /** The received part of the next frame's header; complete while the frame's data are awaited. */
  private final ByteBuf header = Unpooled.buffer(FrameHeader.BYTES);

  private int maxDataBytes;
  private State state = State.HEADER;
  private @Nullable FrameKind kind;

  /** The destination's memory while it is being filled. */
  private @Nullable ByteBuf data;

  /**
   * @param maxDataBytes the initial limit of a frame's data
   */
  PeerFrameDecoder(Destination destination, int maxDataBytes) {
    this.destination = destination;
    this.maxDataBytes = maxDataBytes;
  }

  /** Accepts frames of any size, from the next frame on. */
  void endHandshake() {
    maxDataBytes = FrameHeader.MAX_DATA_BYTES;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (!(message instanceof ByteBuf received)) {
      ctx.fireChannelRead(message);
      return;
    }
    try {
      while (received.isReadable() && state != State.BROKEN) {
        if (state == State.HEADER) {
          readHeader(ctx, received);
        } else {
          readData(ctx, received);
        }
      }
    } catch (MalformedFrameException e) {
      state = State.BROKEN;
      throw e;
    } finally {
      received.release();
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) throws Exception {
    stop();
    super.channelInactive(ctx);
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    stop();
  }

  /** From now on nothing is decoded, and no {@link Destination}'s memory is written to. */
  void stop() {
    state = State.BROKEN;
    buffers.clear();
    if (data != null) {
      data.release();
      data = null;
    }
  }

  private void readHeader(ChannelHandlerContext ctx, ByteBuf received) {
    if (!header.isReadable() && received.readableBytes() >= FrameHeader.BYTES) {
      int start = received.readerIndex();
      received.skipBytes(FrameHeader.BYTES);
      headerComplete(ctx, received, start, received);
      return;
    }
    int missing = FrameHeader.BYTES - header.readableBytes();
    header.writeBytes(received, Math.min(missing, received.readableBytes()));
    if (header.readableBytes() == FrameHeader.BYTES) {
      headerComplete(ctx, header, 0, received);
    }
  }

  /**
   * @param complete holds the header, from {@code start} on
   */
  private void headerComplete(
      ChannelHandlerContext ctx, ByteBuf complete, int start, ByteBuf received) {
    FrameKind its = FrameHeader.kind(complete, start, crc);
    int length = FrameHeader.dataLength(complete, start);
    if (length < 0 || length > maxDataBytes) {
      throw new MalformedFrameException(
          length + " bytes of data, where " + maxDataBytes + " are the limit");
    }
    if (length == 0) {
      emit(ctx, its, complete, start, Unpooled.EMPTY_BUFFER);
      return;
    }
    data = destination.forData(its, complete, start, length);
    if (data == null) {
      buffers.expect(FrameHeader.BYTES, length);
    }
    ByteBuf whole = gather(ctx, received);
    if (whole != null) {
      emit(ctx, its, complete, start, whole);
      return;
    }
    if (!header.isReadable()) {
      header.writeBytes(complete, start, FrameHeader.BYTES);
    }
    kind = its;
    state = State.DATA;
  }

  private void readData(ChannelHandlerContext ctx, ByteBuf received) {
    ByteBuf whole = gather(ctx, received);
    if (whole != null) {
      state = State.HEADER;
      emit(ctx, Objects.requireNonNull(kind), header, 0, whole);
    }
  }

  /** The frame's data; null while some are missing. */
  private @Nullable ByteBuf gather(ChannelHandlerContext ctx, ByteBuf received) {
    ByteBuf filling = data;
    if (filling == null) {
      return buffers.gather(ctx.alloc(), received);
    }
    filling.writeBytes(received, Math.min(filling.writableBytes(), received.readableBytes()));
    if (filling.isWritable()) {
      return null;
    }
    data = null;
    return filling;
  }

  private void emit(
      ChannelHandlerContext ctx, FrameKind its, ByteBuf complete, int start, ByteBuf itsData) {
    PeerFrame frame;
    try {
      int length = itsData.readableBytes();
      if (length > 0
          && FrameHeader.digest(crc, itsData, itsData.readerIndex(), length)
              != FrameHeader.dataCrc(complete, start)) {
        throw new MalformedFrameException("data don't match their digest");
      }
      frame = its.read(complete, start, itsData);
    } catch (MalformedFrameException e) {
      itsData.release();
      throw e;
    }
    header.clear();
    ctx.fireChannelRead(frame);
  }

  /**
   * Sizes the socket's receives so that one system call gets all expected bytes, up to 1 MiB. Only
   * for a channel whose first handler is this decoder, because data that TLS decrypts arrive in
   * other buffers.
   */
  void sizeReceives(Channel channel) {
    channel.config().setRecvByteBufAllocator(new FrameAllocator());
  }

  private final class FrameAllocator extends ReceiveAllocator {

    FrameAllocator() {
      super(buffers);
    }

    @Override
    protected int freshBytes(ReceiveBuffers of) {
      int missing = data == null ? 0 : data.writableBytes();
      long expected = Math.max(destination.expectedBytes(), missing + FrameHeader.BYTES);
      return (int)
          Math.min(Math.max(expected, of.freshBytes(MAX_RECEIVE_BYTES)), MAX_RECEIVE_BYTES);
    }
  }
}
