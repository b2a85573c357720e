package io.sandrift.server.net.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * Counts the bytes on this server's existing connections to other servers, from its creation until
 * it is closed. It exists only while the speed of the link between servers is measured, so the data
 * path doesn't pay for the counting at other times. Thread-safe.
 */
@ChannelHandler.Sharable
public final class PeerTraffic extends ChannelDuplexHandler implements AutoCloseable {

  private final LongAdder received = new LongAdder();
  private final LongAdder sent = new LongAdder();
  private volatile boolean isClosed;

  /** Counts on all connections that this server has now. */
  public static PeerTraffic of(PeerServer server, PeerLinks links) {
    PeerTraffic traffic = new PeerTraffic();
    connections(server, links).forEach(channel -> channel.pipeline().addFirst(traffic));
    return traffic;
  }

  /** All connections with other servers, whichever side has opened them. */
  public static Stream<Channel> connections(PeerServer server, PeerLinks links) {
    return Stream.concat(server.channels().stream(), links.channels().stream());
  }

  /** The bytes received, and those sent. */
  public List<Long> bytes() {
    return List.of(received.sum(), sent.sum());
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    count(received, message);
    if (isClosed) {
      ctx.pipeline().remove(this);
    }
    ctx.fireChannelRead(message);
  }

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    count(sent, message);
    ctx.write(message, promise);
  }

  private static void count(LongAdder sum, Object message) {
    if (message instanceof ByteBuf bytes) {
      sum.add(bytes.readableBytes());
    }
  }

  /** It leaves each connection at its next receive. */
  @Override
  public void close() {
    isClosed = true;
  }
}
