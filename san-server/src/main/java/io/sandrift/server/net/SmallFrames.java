package io.sandrift.server.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.unix.IntegerUnixChannelOption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits a TCP connection's segment size to what every network carries. ZooKeeper's votes and the
 * calls between servers use this, so that the cluster can still agree on what to do when a switch
 * drops jumbo frames. The limit holds for both directions. Linux only; thread-safe.
 */
public final class SmallFrames {

  private static final Logger LOG = LoggerFactory.getLogger(SmallFrames.class);
  private static final int IPPROTO_TCP = 6;
  private static final int TCP_MAXSEG = 2;

  /** Fits the least MTU of IPv6. */
  private static final int SEGMENT_BYTES = 1220;

  private SmallFrames() {}

  /** To be called before the channel connects. */
  public static void use(Channel channel) {
    try {
      channel
          .config()
          .setOption(
              new IntegerUnixChannelOption("TCP_MAXSEG", IPPROTO_TCP, TCP_MAXSEG), SEGMENT_BYTES);
    } catch (ChannelException e) {
      LOG.debug("A connection keeps the system's frame size", e);
    }
  }

  /**
   * Limits the connections that this process's present listeners accept from now on. Java offers
   * neither the option nor a socket's descriptor, so all descriptors get it, and files refuse it.
   */
  public static void useInProcess() {
    try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
      int[] bytes = {SEGMENT_BYTES};
      open.map(each -> Integer.parseInt(each.getFileName().toString()))
          .forEach(
              each ->
                  LinuxSocket.Calls.setsockopt(
                      each, IPPROTO_TCP, TCP_MAXSEG, bytes, Integer.BYTES));
    } catch (IOException | LinkageError e) {
      LOG.debug("The listeners keep the system's frame size", e);
    }
  }
}
