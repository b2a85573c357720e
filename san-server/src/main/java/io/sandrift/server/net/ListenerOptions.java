package io.sandrift.server.net;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.socket.SocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.function.Consumer;

/**
 * The options of a listening socket.
 *
 * @param acceptLoops the event loops of the listening sockets
 * @param loops the event loops of accepted connections
 * @param type the channel type that matches the loops
 * @param sendMarks the water marks at which an accepted connection becomes unwritable, and writable
 *     again
 * @param accept called with each connection, on its event loop, before anything is read
 */
public record ListenerOptions(
    EventLoopGroup acceptLoops,
    EventLoopGroup loops,
    Class<? extends ServerChannel> type,
    WriteBufferWaterMark sendMarks,
    Consumer<SocketChannel> accept) {

  /**
   * Large enough for many hosts that connect at once. Linux lowers it to {@code
   * net.core.somaxconn}.
   */
  private static final int BACKLOG = 16_384;

  /** Listens on the loops of the accepted connections. */
  public ListenerOptions(
      EventLoopGroup loops,
      Class<? extends ServerChannel> type,
      WriteBufferWaterMark sendMarks,
      Consumer<SocketChannel> accept) {
    this(loops, loops, type, sendMarks, accept);
  }

  /**
   * Binds the socket, and blocks until it listens.
   *
   * @param purpose the socket's purpose, such as "portal"
   * @param setting the setting that chooses another address
   * @throws IOException if binding fails, saying why and what to do
   */
  public Channel on(InetSocketAddress address, String purpose, String setting) throws IOException {
    ChannelFuture bound =
        new ServerBootstrap()
            .group(acceptLoops, loops)
            .channel(type)
            .option(ChannelOption.SO_REUSEADDR, true)
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .childOption(ChannelOption.TCP_NODELAY, true)
            .childOption(ChannelOption.SO_KEEPALIVE, true)
            .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, sendMarks)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    accept.accept(channel);
                  }
                })
            .bind(address)
            .awaitUninterruptibly();
    if (!bound.isSuccess()) {
      throw new IOException(
          "cannot listen on "
              + purpose
              + " "
              + address.getHostString()
              + ":"
              + address.getPort()
              + " ("
              + bound.cause().getMessage()
              + "); stop what uses it, or choose another "
              + setting,
          bound.cause());
    }
    return bound.channel();
  }
}
