package io.sandrift.server.net.peer;

import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * How servers authenticate each other.
 *
 * @param secret the cluster's secret, 16 bytes or more
 * @param connecting TLS for connections that this server opens, or null for none
 * @param accepting TLS for connections that it accepts, which requires client certificates; null
 *     exactly if {@code connecting} is null
 */
public record PeerSecurity(
    byte[] secret, @Nullable SslContext connecting, @Nullable SslContext accepting) {

  /** Whether a connection failed because one side doesn't accept the other's certificate or TLS. */
  static boolean isRefusal(Throwable failure) {
    return failure instanceof DecoderException && failure.getCause() instanceof SSLException;
  }

  /** Returns security with only a secret, and no TLS. */
  public static PeerSecurity of(byte[] secret) {
    return new PeerSecurity(secret, null, null);
  }

  @Override
  public String toString() {
    return connecting == null ? "secret" : "secret and TLS";
  }
}
