package io.sandrift.server.iscsi;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.sandrift.iscsi.codec.PduReceiveAllocator;
import io.sandrift.iscsi.text.TargetAddress;
import io.sandrift.load.fault.FaultHandler;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proxies one direction of an initiator's connection that this server relays to another server.
 * Both directions share one event loop. Each reads only while the other channel is writable, so a
 * relay buffers little more than the water marks of two channels.
 *
 * <p>Where the system can {@linkplain Splice splice}, the read buffer is small. If a read fills it,
 * the kernel moves the rest. So small requests cost nothing extra, and large data aren't copied.
 *
 * <p>See docs/decisions/0008-relays-splice.md.
 */
final class Relay extends ChannelInboundHandlerAdapter {

  private static final Logger LOG = LoggerFactory.getLogger(Relay.class);

  private static final int CONNECT_MILLIS = 3000;

  private static final WriteBufferWaterMark MARKS =
      new WriteBufferWaterMark(256 * 1024, 512 * 1024);

  /** Read size when the rest can be spliced: one request, or a one-block response. */
  private static final int READ_BYTES = 8 * 1024;

  /** Water marks for splicing, which requires all earlier writes to be sent first. */
  private static final WriteBufferWaterMark SPLICE_MARKS =
      new WriteBufferWaterMark(1, 2 * READ_BYTES);

  private final Channel other;

  /** Whether large data are spliced. The splice is created when it is first needed. */
  private boolean isSplicing;

  private @Nullable Splice splice;
  private boolean hasMore;

  private Relay(Channel other) {
    this.other = other;
  }

  /**
   * Connects to {@code address}, tells that server who the client is, forwards the bytes received
   * so far, and links the two connections.
   *
   * @param distribution tells the other server
   * @param from the client's address
   * @param client the initiator's channel; its handlers have been removed, or will be before its
   *     next read
   * @param received the bytes received so far; ownership passes to the relay
   * @return completes on the channel's event loop when the relay is established; fails if the
   *     connection can't be made, leaving the client's channel unchanged
   */
  static CompletableFuture<Void> begin(
      ClientDistribution distribution,
      InetAddress from,
      Channel client,
      TargetAddress address,
      ByteBuf received) {
    CompletableFuture<Void> begun = new CompletableFuture<>();
    Relay fromDestination = new Relay(client);
    new Bootstrap()
        .group(client.eventLoop())
        .channel(TargetServer.clientChannelType())
        .option(ChannelOption.TCP_NODELAY, true)
        .option(ChannelOption.SO_KEEPALIVE, true)
        .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS)
        .handler(fromDestination)
        .connect(address.host(), address.port())
        .addListener(
            (ChannelFutureListener)
                connected -> {
                  if (!connected.isSuccess()) {
                    received.release();
                    begun.completeExceptionally(connected.cause());
                    return;
                  }
                  Channel destination = connected.channel();
                  distribution
                      .announceRelay(address, (InetSocketAddress) destination.localAddress(), from)
                      .whenCompleteAsync(
                          (told, failure) -> tie(client, destination, received, begun),
                          client.eventLoop())
                      .exceptionally(FaultHandler::endOfChain);
                });
    return begun;
  }

  private static void tie(
      Channel client, Channel destination, ByteBuf received, CompletableFuture<Void> begun) {
    if (!client.isActive() || !destination.isActive()) {
      received.release();
      destination.close();
      begun.completeExceptionally(
          new IOException("the client or the other server has closed the connection"));
      return;
    }
    destination.writeAndFlush(received, destination.voidPromise());
    begun.complete(null);
    Relay fromClient = new Relay(destination);
    fromClient.prepare(client);
    destination.pipeline().get(Relay.class).prepare(destination);
    client.pipeline().addLast(fromClient);
  }

  /** Chooses between copying and splicing for {@code channel}. Runs on the event loop. */
  private void prepare(Channel channel) {
    isSplicing = Splice.isPossible(channel, other);
    other.config().setWriteBufferWaterMark(isSplicing ? SPLICE_MARKS : MARKS);
    if (!isSplicing) {
      return;
    }
    if (channel.config().getRecvByteBufAllocator() instanceof PduReceiveAllocator allocator) {
      // The channel keeps the allocator that it has already read with, so adjust that one.
      allocator.setBatchBytes(READ_BYTES);
      allocator.maxMessagesPerRead(1);
    } else {
      channel
          .config()
          .setRecvByteBufAllocator(new FixedRecvByteBufAllocator(READ_BYTES).maxMessagesPerRead(1));
    }
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    hasMore = message instanceof ByteBuf bytes && !bytes.isWritable();
    other.write(message, other.voidPromise());
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    other.flush();
    if (isSplicing && hasMore) {
      spliceFrom(ctx.channel());
    }
    if (!other.isWritable()) {
      ctx.channel().config().setAutoRead(false);
    }
  }

  private void spliceFrom(Channel channel) {
    hasMore = false;
    try {
      if (splice == null) {
        splice = Splice.between(channel, other);
      }
      ByteBuf left = splice.move();
      if (left != null) {
        other.writeAndFlush(left, other.voidPromise());
      }
    } catch (IOException e) {
      // If the error also affects copying, the channel will report it.
      LOG.warn("the relay from {} to {} falls back to copying: {}", channel, other, e.toString());
      isSplicing = false;
      other.config().setWriteBufferWaterMark(MARKS);
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (ctx.channel().isWritable()) {
      other.config().setAutoRead(true);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    if (splice != null) {
      splice.close();
    }
    closeWhenSent(other);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    FaultHandler.reportIfBug("A relayed connection", cause);
    ctx.close();
  }

  /** Sends received data before closing, but doesn't wait for a peer that doesn't read. */
  private static void closeWhenSent(Channel channel) {
    if (channel.isActive()) {
      channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
      channel
          .eventLoop()
          .schedule(FaultHandler.guarded(() -> channel.close()), 5, TimeUnit.SECONDS);
    }
  }
}
