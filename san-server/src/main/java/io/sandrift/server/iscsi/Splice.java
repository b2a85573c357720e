package io.sandrift.server.iscsi;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.Native;
import io.netty.channel.unix.FileDescriptor;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves bytes from one socket to another inside the kernel, through a pipe: splice(2). The pipe is
 * empty between calls, so it doesn't affect the order of bytes. Bytes that the destination doesn't
 * accept are returned in a buffer, for the channel to send normally.
 *
 * <p>Confined to the event loop of both channels.
 */
final class Splice implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(Splice.class);

  /** A pipe's capacity (pipe(7)). */
  private static final int PIPE_BYTES = 64 * 1024;

  /** Bytes moved before yielding to the event loop's other channels. */
  private static final int MAX_BYTES_PER_RUN = 1024 * 1024;

  private final EpollSocketChannel from;
  private final EpollSocketChannel to;

  /** The pipe's ends: what was put {@code in} comes {@code out}. */
  private final FileDescriptor in;

  private final FileDescriptor out;

  private Splice(EpollSocketChannel from, EpollSocketChannel to, FileDescriptor[] pipe) {
    this.from = from;
    this.to = to;
    this.out = pipe[0];
    this.in = pipe[1];
  }

  /** Whether both are native Linux sockets. */
  static boolean isPossible(Channel from, Channel to) {
    return from instanceof EpollSocketChannel && to instanceof EpollSocketChannel;
  }

  /**
   * @param from a channel for which splicing {@linkplain #isPossible is possible}, like {@code to}
   * @throws IOException if no pipe can be created
   */
  static Splice between(Channel from, Channel to) throws IOException {
    return new Splice((EpollSocketChannel) from, (EpollSocketChannel) to, FileDescriptor.pipe());
  }

  /**
   * Moves the received bytes, if all earlier writes have been sent.
   *
   * @return the bytes that were read from the source but not accepted by the destination, or null
   * @throws IOException if the source can't be spliced
   */
  @Nullable ByteBuf move() throws IOException {
    ChannelOutboundBuffer unsent = to.unsafe().outboundBuffer();
    if (unsent == null || !unsent.isEmpty()) {
      return null;
    }
    for (int moved = 0; moved < MAX_BYTES_PER_RUN; ) {
      int taken = Native.splice(from.fd().intValue(), -1, in.intValue(), -1, PIPE_BYTES);
      if (taken <= 0) {
        // No more data for now, or end of stream: the channel's own read will tell which.
        return null;
      }
      moved += taken;
      for (int left = taken; left > 0; ) {
        int given = give(left);
        if (given <= 0) {
          return takeBack(left);
        }
        left -= given;
      }
    }
    return null;
  }

  private int give(int length) {
    try {
      return Native.splice(out.intValue(), -1, to.fd().intValue(), -1, length);
    } catch (IOException e) {
      // The channel gets the same error when it writes the returned bytes.
      LOG.debug("{} takes nothing more", to, e);
      return 0;
    }
  }

  private @Nullable ByteBuf takeBack(int length) {
    ByteBuf buffer = to.alloc().directBuffer(length, length);
    ByteBuffer room = buffer.internalNioBuffer(0, length);
    int start = room.position();
    try {
      for (int got = 0; got < length; ) {
        int read = out.read(room, start + got, start + length);
        if (read <= 0) {
          throw new IOException("a pipe lacks " + (length - got) + " bytes of " + length);
        }
        got += read;
      }
      return buffer.writerIndex(length);
    } catch (IOException e) {
      LOG.warn("a relay ends, as it has lost bytes: {}", e.toString());
      buffer.release();
      to.close();
      return null;
    }
  }

  @Override
  public void close() {
    try {
      in.close();
      out.close();
    } catch (IOException e) {
      LOG.debug("closing a pipe", e);
    }
  }
}
