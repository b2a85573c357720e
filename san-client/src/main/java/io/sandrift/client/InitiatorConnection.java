package io.sandrift.client;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.SocketChannel;
import io.sandrift.iscsi.codec.Digests;
import io.sandrift.iscsi.codec.PduDecoder;
import io.sandrift.iscsi.codec.PduEncoder;
import io.sandrift.iscsi.codec.PduFault;
import io.sandrift.iscsi.codec.PduReceiveAllocator;
import io.sandrift.iscsi.pdu.InitiatorPdu;
import io.sandrift.iscsi.pdu.Pdu;
import io.sandrift.iscsi.text.SessionParameters;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends and receives the PDUs of one connection of an initiator's session. Writes are batched, so
 * that one system call sends many PDUs: replies go out once all received PDUs are handled, and
 * other PDUs after the event loop's current tasks. Confined to its event loop.
 */
final class InitiatorConnection extends ChannelInboundHandlerAdapter {

  private static final Logger LOG = LoggerFactory.getLogger(InitiatorConnection.class);

  private static final int LOGIN_SEGMENT_BYTES = 8192;
  private static final int RECEIVE_BYTES = 64 * 1024;

  /** Receives the connection's events. */
  interface Listener {

    void connected(InitiatorConnection connection);

    /**
     * @param pdu released afterwards
     */
    void received(InitiatorConnection connection, Pdu pdu);

    /** The target sent a malformed or damaged PDU, so the connection is unusable. */
    void unreadable(InitiatorConnection connection, PduFault fault);

    void lost(InitiatorConnection connection);
  }

  private final Channel channel;
  private final Listener listener;
  private final PduDecoder decoder = new PduDecoder(PduDecoder.Sender.TARGET, LOGIN_SEGMENT_BYTES);
  private final PduEncoder encoder = new PduEncoder();
  private long lastHeardNanos = System.nanoTime();
  private boolean isReading;
  private boolean isFlushScheduled;

  private InitiatorConnection(Channel channel, Listener listener) {
    this.channel = channel;
    this.listener = listener;
  }

  /** Sets up a channel for the login phase, before it connects. */
  static void install(SocketChannel channel, Listener listener) {
    InitiatorConnection connection = new InitiatorConnection(channel, listener);
    channel
        .config()
        .setRecvByteBufAllocator(new PduReceiveAllocator(connection.decoder, RECEIVE_BYTES));
    channel.pipeline().addLast(connection.decoder, connection);
  }

  /** Switches to the negotiated digests and lengths, after the login. */
  void use(SessionParameters parameters) {
    Digests digests = new Digests(parameters.headerDigest(), parameters.dataDigest());
    encoder.setDigests(digests);
    decoder.setDigests(digests);
    decoder.setMaxDataSegmentLength(parameters.maxRecvDataSegmentLength());
    lastHeardNanos = System.nanoTime();
  }

  /** Sends a PDU, and releases it. */
  void send(InitiatorPdu pdu) {
    ByteBuf out = channel.alloc().directBuffer(encoder.sizeOf(pdu.data().readableBytes()));
    encoder.encode(out, pdu);
    pdu.release();
    channel.write(out, channel.voidPromise());
    if (!isReading && !isFlushScheduled) {
      isFlushScheduled = true;
      channel.eventLoop().execute(this::flush);
    }
  }

  /** Sends the PDUs that {@link #send} has batched. */
  void flush() {
    isFlushScheduled = false;
    channel.flush();
  }

  /** When data last arrived from the target, as a {@link System#nanoTime} value. */
  long lastHeardNanos() {
    return lastHeardNanos;
  }

  void close() {
    channel.close();
  }

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    listener.connected(this);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    isReading = true;
    if (message instanceof Pdu pdu) {
      try {
        listener.received(this, pdu);
      } finally {
        pdu.release();
      }
    } else if (message instanceof PduFault fault) {
      listener.unreadable(this, fault);
    }
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    lastHeardNanos = System.nanoTime();
    isReading = false;
    flush();
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    listener.lost(this);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (!(cause instanceof IOException)) {
      LOG.warn(
          "Closing the connection to {} after an internal error", channel.remoteAddress(), cause);
    }
    ctx.close();
  }
}
