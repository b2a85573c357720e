package io.sandrift.server.monitoring.waits;

import io.sandrift.server.net.TcpState;

/**
 * Estimates from TCP statistics how long one session's commands waited for the network in one
 * sampling window. Pure.
 *
 * @param linkSeconds how long a command waited for the network, in either direction. Neither the
 *     distance to the host counts, nor a host that is slow to read or to send
 * @param isHolding whether the commands in flight wait for the connection, and not for the server
 */
public record ConnectionWait(double linkSeconds, boolean isHolding) {

  private static final double MICROS = 1e6;

  /** A receiver may delay the acknowledgement of one segment, but not of two. */
  private static final int PROMPTLY_ACKED = 2;

  /** Most of a slow upload waits in the host's socket; at least this share shows on the link. */
  private static final double SHARE_ON_LINK = 1.0 / 16;

  /**
   * @param windowSeconds the time between the two counts
   * @param latencySeconds the mean time of the window's commands in the server
   * @param distanceSeconds the round trip to the host when nothing queues
   */
  public static ConnectionWait between(
      ConnectionCounts before,
      ConnectionCounts now,
      double windowSeconds,
      double latencySeconds,
      double distanceSeconds) {
    boolean isAwaiting = before.awaitsData() && now.awaitsData();
    boolean isHolding = now.isBackedUp() || isAwaiting;
    TcpState earlier = before.tcp();
    TcpState tcp = now.tcp();
    if (earlier == null || tcp == null) {
      return new ConnectionWait(0, isHolding || before.isBackedUp());
    }
    // A slow host may have emptied its socket just now.
    double unreadSeconds = (tcp.windowLimitedMicros() - earlier.windowLimitedMicros()) / MICROS;
    isHolding |= unreadSeconds > windowSeconds / 2;
    double wait = toHost(earlier, tcp);
    if (now.bytesWritten() - before.bytesWritten() > now.bytesRead() - before.bytesRead()) {
      long echoes = now.echo().count() - before.echo().count();
      double echo = echoes <= 0 ? 0 : (now.echo().nanos() - before.echo().nanos()) / 1e9 / echoes;
      wait =
          fromHost(earlier, tcp, Math.max(echo, isAwaiting ? latencySeconds : 0), distanceSeconds);
    }
    return new ConnectionWait(Math.max(0, wait - distanceSeconds), isHolding);
  }

  /** The time in which the link delivers what is queued for it now. */
  private static double toHost(TcpState before, TcpState now) {
    long delivered = now.ackedBytes() - before.ackedBytes();
    long busy = now.busyMicros() - before.busyMicros();
    if (delivered <= 0 || busy <= 0) {
      return 0;
    }
    boolean isWindowFull = 2 * (now.windowLimitedMicros() - before.windowLimitedMicros()) > busy;
    long unsent = isWindowFull ? 0 : now.unsentBytes();
    if (unsent == 0 && now.unackedSegments() < PROMPTLY_ACKED) {
      return 0;
    }
    double wait = (double) (unsent + now.unackedBytes()) / delivered * busy / MICROS;
    // A full window is the host's doing, except for the time that the data are on their way.
    return Math.min(wait, (isWindowFull ? now.roundTripMicros() : busy) / MICROS);
  }

  /** The wait for the host's data, if TCP shows a queue or losses on the way. */
  private static double fromHost(
      TcpState before, TcpState now, double waitSeconds, double distanceSeconds) {
    double queueing = now.roundTripMicros() / MICROS - distanceSeconds;
    boolean isLossy = now.outOfOrderPackets() > before.outOfOrderPackets();
    return isLossy || queueing >= SHARE_ON_LINK * waitSeconds ? waitSeconds : 0;
  }
}
