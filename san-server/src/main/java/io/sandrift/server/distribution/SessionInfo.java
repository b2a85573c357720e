package io.sandrift.server.distribution;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One session, as reported by the server that serves it.
 *
 * @param id the same wherever the session is served
 * @param client the initiator's name
 * @param isid twelve hexadecimal digits
 * @param address the connection's source address; the relaying server's address if the session is
 *     relayed
 * @param server the server that serves the session
 * @param sinceMillis since when it is served there, in milliseconds since 1970
 * @param movingTo the destination of a move in progress, or null
 * @param why the decision that placed the session there; null if it was accepted without a decision
 * @param user the CHAP name that the initiator has proven; null if no authentication was required,
 *     or the server is too old to report it
 * @param loginRefusal why its server would refuse the host's next login; null if it wouldn't, or
 *     the server is too old to report it
 * @param drainObstacle why the session stays during a drain, because its next login would be
 *     refused there or elsewhere; null if it can move, or is about to end
 */
public record SessionInfo(
    String id,
    String client,
    String isid,
    String address,
    String target,
    String volume,
    String service,
    String server,
    long sinceMillis,
    long commands,
    long bytesRead,
    long bytesWritten,
    @Nullable String movingTo,
    @Nullable Assignment why,
    @Nullable String user,
    @Nullable String loginRefusal,
    @Nullable String drainObstacle) {

  /** A session whose host may log in again, and that doesn't hold up a drain. */
  public SessionInfo(
      String id,
      String client,
      String isid,
      String address,
      String target,
      String volume,
      String service,
      String server,
      long sinceMillis,
      long commands,
      long bytesRead,
      long bytesWritten,
      @Nullable String movingTo,
      @Nullable Assignment why,
      @Nullable String user) {
    this(
        id,
        client,
        isid,
        address,
        target,
        volume,
        service,
        server,
        sinceMillis,
        commands,
        bytesRead,
        bytesWritten,
        movingTo,
        why,
        user,
        null,
        null);
  }

  /** The initiator's address, without the port; empty if it is no longer known. */
  public Optional<InetAddress> initiatorAddress() {
    int colon = address.lastIndexOf(':');
    boolean hasPort = colon > 0 && (address.startsWith("[") || address.indexOf(':') == colon);
    byte[] bytes =
        NetUtil.createByteArrayFromIpAddressString(hasPort ? address.substring(0, colon) : address);
    try {
      return bytes == null ? Optional.empty() : Optional.of(InetAddress.getByAddress(bytes));
    } catch (UnknownHostException e) {
      throw new IllegalStateException("an address has 4 or 16 bytes", e);
    }
  }
}
