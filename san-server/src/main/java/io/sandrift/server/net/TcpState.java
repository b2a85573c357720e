package io.sandrift.server.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.RawUnixChannelOption;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * What Linux knows about a connection: the TCP_INFO of tcp(7). Netty's own class for it lacks the
 * newer fields. A field that an older kernel doesn't have is 0.
 *
 * @param ackedBytes all bytes that the other end has acknowledged
 * @param receivedBytes all bytes that have arrived from there
 * @param unackedSegments segments on their way now
 * @param unackedBytes their bytes
 * @param unsentBytes bytes that wait in the socket, and in the channel behind those
 * @param busyMicros the total time in which there were data to deliver
 * @param windowLimitedMicros the part of it in which the other end's receive window was full
 * @param roundTripMicros smoothed
 * @param leastRoundTripMicros the shortest recent round trip, which has no queueing in it
 * @param outOfOrderPackets all packets that arrived behind a gap, which indicates loss
 * @param sentSegments all segments with data
 * @param resentSegments those of them that were sent again
 */
public record TcpState(
    long ackedBytes,
    long receivedBytes,
    long unackedSegments,
    long unackedBytes,
    long unsentBytes,
    long busyMicros,
    long windowLimitedMicros,
    long roundTripMicros,
    long leastRoundTripMicros,
    long outOfOrderPackets,
    long sentSegments,
    long resentSegments) {

  /** IPPROTO_TCP, TCP_INFO, and the length of struct tcp_info in Linux 5.4. */
  private static final ChannelOption<ByteBuffer> TCP_INFO =
      new RawUnixChannelOption("TCP_INFO", 6, 11, 232);

  // Offsets in struct tcp_info.
  private static final int SND_MSS = 16;
  private static final int UNACKED = 24;
  private static final int RTT = 68;
  private static final int TOTAL_RETRANS = 100;
  private static final int BYTES_ACKED = 120;
  private static final int BYTES_RECEIVED = 128;
  private static final int NOTSENT_BYTES = 144;
  private static final int MIN_RTT = 148;
  private static final int DATA_SEGS_OUT = 156;
  private static final int BUSY_TIME = 168;
  private static final int RWND_LIMITED = 176;
  private static final int BYTES_SENT = 200;
  private static final int BYTES_RETRANS = 208;
  private static final int RCV_OOOPACK = 224;

  /** Reads a channel's state, on any thread; null if it is closed, or doesn't use epoll. */
  public static @Nullable TcpState of(Channel channel) {
    if (!(channel instanceof EpollSocketChannel) || !channel.isActive()) {
      return null;
    }
    ByteBuffer info;
    try {
      info = channel.config().getOption(TCP_INFO).clear().order(ByteOrder.nativeOrder());
    } catch (ChannelException closed) {
      return null;
    }
    ChannelOutboundBuffer pending = channel.unsafe().outboundBuffer();
    long unsent = unsigned(info, NOTSENT_BYTES);
    long acked = info.getLong(BYTES_ACKED);
    long segments = unsigned(info, UNACKED);
    long unacked = info.getLong(BYTES_SENT) - info.getLong(BYTES_RETRANS) - acked;
    return new TcpState(
        acked,
        info.getLong(BYTES_RECEIVED),
        segments,
        Math.max(0, Math.min(unacked, segments * unsigned(info, SND_MSS))),
        unsent == 0 || pending == null ? unsent : unsent + pending.totalPendingWriteBytes(),
        info.getLong(BUSY_TIME),
        info.getLong(RWND_LIMITED),
        unsigned(info, RTT),
        unsigned(info, MIN_RTT),
        unsigned(info, RCV_OOOPACK),
        unsigned(info, DATA_SEGS_OUT),
        unsigned(info, TOTAL_RETRANS));
  }

  private static long unsigned(ByteBuffer info, int offset) {
    return Integer.toUnsignedLong(info.getInt(offset));
  }
}
