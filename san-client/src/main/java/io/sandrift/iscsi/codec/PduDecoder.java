package io.sandrift.iscsi.codec;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.sandrift.iscsi.pdu.BasicHeader;
import io.sandrift.iscsi.pdu.InitiatorPdu;
import io.sandrift.iscsi.pdu.MalformedPduException;
import io.sandrift.iscsi.pdu.Pdu;
import io.sandrift.iscsi.pdu.TargetPdu;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a connection's bytes into {@link Pdu}s for the next handlers. Unreadable input becomes a
 * {@link PduFault}.
 *
 * <p>Long data segments are not copied out of their receive buffer; see {@link ReceiveBuffers}.
 *
 * <p>Confined to its event loop. The decoder holds at most one header and one data segment of the
 * negotiated length.
 */
public final class PduDecoder extends ChannelInboundHandlerAdapter {

  /** Which side's PDUs a decoder reads. */
  public enum Sender {
    INITIATOR,
    TARGET
  }

  private enum State {
    HEADER,
    DATA,
    BROKEN
  }

  private static final int MAX_HEADER =
      BasicHeader.BYTES + BasicHeader.MAX_AHS_BYTES + Digests.BYTES;

  /** Room for a command with a block of 4 KiB. */
  private static final int MIN_RECEIVE_BYTES = 8 * 1024;

  private final Sender sender;
  private final ReceiveBuffers buffers = new ReceiveBuffers(MIN_RECEIVE_BYTES);
  private final Crc32c crc = new Crc32c();
  private Digests digests = Digests.NONE;
  private int maxDataSegmentLength;

  private State state = State.HEADER;

  /** The received part of an incomplete header; allocated only until the header is complete. */
  private @Nullable ByteBuf partialHeader;

  /** The header of the PDU whose data are being received; set in state DATA only. */
  private @Nullable ByteBuf header;

  /**
   * @param maxDataSegmentLength the longest data segment to be accepted, in bytes; a longer one is
   *     a {@link PduFault.Kind#TOO_LONG}
   */
  public PduDecoder(Sender sender, int maxDataSegmentLength) {
    this.sender = sender;
    this.maxDataSegmentLength = maxDataSegmentLength;
  }

  /**
   * Expects these digests from the next PDU on. To be called on the event loop, between two PDUs.
   */
  public void setDigests(Digests digests) {
    this.digests = digests;
  }

  /** Accepts data segments of this length from the next PDU on. To be called on the event loop. */
  public void setMaxDataSegmentLength(int maxDataSegmentLength) {
    this.maxDataSegmentLength = maxDataSegmentLength;
  }

  ReceiveBuffers buffers() {
    return buffers;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (!(message instanceof ByteBuf received)) {
      ctx.fireChannelRead(message);
      return;
    }
    try {
      decode(ctx, received);
    } finally {
      received.release();
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    state = State.BROKEN;
    dropPartial();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) throws Exception {
    state = State.BROKEN;
    dropPartial();
    super.channelInactive(ctx);
  }

  private void decode(ChannelHandlerContext ctx, ByteBuf received) {
    while (received.isReadable()) {
      switch (state) {
        case HEADER -> readHeader(ctx, received);
        case DATA -> readData(ctx, received);
        case BROKEN -> {
          return;
        }
      }
    }
  }

  private void readHeader(ChannelHandlerContext ctx, ByteBuf received) {
    if (partialHeader == null) {
      int start = received.readerIndex();
      int length = headerLength(received, start, received.readableBytes());
      if (length > 0) {
        received.skipBytes(length);
        headerComplete(ctx, received, start, received);
        return;
      }
      partialHeader = ctx.alloc().buffer(BasicHeader.BYTES + Digests.BYTES, MAX_HEADER);
    }
    // First collect the bytes that hold the lengths, then as many bytes as the lengths
    // say.
    ByteBuf partial = partialHeader;
    int wanted =
        partial.readableBytes() < BasicHeader.BYTES
            ? BasicHeader.BYTES
            : BasicHeader.BYTES + BasicHeader.ahsLength(partial, 0) + digests.headerBytes();
    partial.writeBytes(
        received, Math.min(wanted - partial.readableBytes(), received.readableBytes()));
    if (headerLength(partial, 0, partial.readableBytes()) > 0) {
      partialHeader = null;
      try {
        headerComplete(ctx, partial, 0, received);
      } finally {
        partial.release();
      }
    }
  }

  /**
   * The whole header's length with its digest, or 0 when {@code available} bytes don't hold it all.
   */
  private int headerLength(ByteBuf buffer, int start, int available) {
    if (available < BasicHeader.BYTES) {
      return 0;
    }
    int length = BasicHeader.BYTES + BasicHeader.ahsLength(buffer, start) + digests.headerBytes();
    return available < length ? 0 : length;
  }

  private void headerComplete(
      ChannelHandlerContext ctx, ByteBuf buffer, int start, ByteBuf received) {
    int ahsLength = BasicHeader.ahsLength(buffer, start);
    int covered = BasicHeader.BYTES + ahsLength;
    if (digests.header() && crc.over(buffer, start, covered) != buffer.getIntLE(start + covered)) {
      fail(ctx, PduFault.Kind.HEADER_DIGEST, "the header does not match its digest", buffer, start);
      return;
    }
    int dataLength = BasicHeader.dataSegmentLength(buffer, start);
    if (dataLength > maxDataSegmentLength) {
      fail(
          ctx,
          PduFault.Kind.TOO_LONG,
          "a data segment of "
              + dataLength
              + " bytes, where at most "
              + maxDataSegmentLength
              + " were agreed",
          buffer,
          start);
      return;
    }
    if (dataLength == 0) {
      emit(ctx, buffer, start, ahsLength, Unpooled.EMPTY_BUFFER);
      return;
    }
    buffers.expect(covered + digests.headerBytes(), bodyLength(dataLength));
    ByteBuf body = buffers.gather(ctx.alloc(), received);
    if (body != null) {
      dataComplete(ctx, buffer, start, body);
    } else {
      header = Unpooled.buffer(covered).writeBytes(buffer, start, covered);
      state = State.DATA;
    }
  }

  private void readData(ChannelHandlerContext ctx, ByteBuf received) {
    ByteBuf body = buffers.gather(ctx.alloc(), received);
    if (body == null) {
      return;
    }
    ByteBuf of = Objects.requireNonNull(header);
    header = null;
    state = State.HEADER;
    try {
      dataComplete(ctx, of, 0, body);
    } finally {
      of.release();
    }
  }

  /**
   * @param body the data with padding and digest
   */
  private void dataComplete(ChannelHandlerContext ctx, ByteBuf buffer, int start, ByteBuf body) {
    int dataLength = BasicHeader.dataSegmentLength(buffer, start);
    if (dataDigestMatches(body, dataLength)) {
      emit(ctx, buffer, start, BasicHeader.ahsLength(buffer, start), body.writerIndex(dataLength));
    } else {
      body.release();
      fail(ctx, PduFault.Kind.DATA_DIGEST, "the data do not match their digest", buffer, start);
    }
  }

  private int bodyLength(int dataLength) {
    return dataLength + PduEncoder.padding(dataLength) + digests.dataBytes(dataLength);
  }

  private boolean dataDigestMatches(ByteBuf body, int dataLength) {
    if (!digests.data()) {
      return true;
    }
    int covered = dataLength + PduEncoder.padding(dataLength);
    return crc.over(body, 0, covered) == body.getIntLE(covered);
  }

  private void emit(
      ChannelHandlerContext ctx, ByteBuf buffer, int start, int ahsLength, ByteBuf data) {
    Pdu pdu;
    try {
      pdu =
          sender == Sender.INITIATOR
              ? InitiatorPdu.decode(buffer, start, ahsLength, data)
              : TargetPdu.decode(buffer, start, ahsLength, data);
    } catch (MalformedPduException e) {
      data.release();
      PduFault.Kind kind =
          e.isUnknownOpcode() ? PduFault.Kind.UNKNOWN_OPCODE : PduFault.Kind.INVALID_FIELD;
      fail(ctx, kind, String.valueOf(e.getMessage()), buffer, start);
      return;
    }
    ctx.fireChannelRead(pdu);
  }

  private void fail(
      ChannelHandlerContext ctx, PduFault.Kind kind, String detail, ByteBuf buffer, int start) {
    byte[] copy = new byte[BasicHeader.BYTES];
    buffer.getBytes(start, copy);
    if (kind.isFatal()) {
      state = State.BROKEN;
    }
    ctx.fireChannelRead(new PduFault(kind, detail, copy));
  }

  private void dropPartial() {
    if (partialHeader != null) {
      partialHeader.release();
      partialHeader = null;
    }
    if (header != null) {
      header.release();
      header = null;
    }
    buffers.clear();
  }
}
