package io.sandrift.server.monitoring.notify.transport;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.volume.files.CertificateAuthorities;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * Sends audit entries to a syslog receiver over TLS (RFC 5425) or plain TCP (RFC 6587).
 *
 * <p>Syslog has no acknowledgements, and a write succeeds even if nobody will read it. So each
 * batch has its own connection, and counts as delivered only if the receiver closes that connection
 * after the sender has. A receiver that closes first, or resets it, may not have read everything.
 */
public final class Syslog {
  private static final Pattern ADDRESS =
      Pattern.compile(
          "(?:(tls|tcp)://)?([A-Za-z0-9._-]{1,253}|\\[[0-9A-Fa-f:.]{2,45}])(?::([1-9][0-9]{0,4}))?");

  /** How long to watch for a receiver that closes on its own, besides two round trips. */
  private static final Duration EARLY_CLOSE_WAIT = Duration.ofMillis(250);

  private static final String ADVICE = "; check its log, the port, and whether it expects TLS";

  private final boolean usesTls;
  private final String host;
  private final int port;

  /**
   * @param address {@code HOST} or {@code HOST:PORT}, also after {@code tls://} or {@code tcp://}
   * @throws IllegalArgumentException if it is none of these
   */
  public Syslog(String address) {
    Matcher parts = ADDRESS.matcher(address.strip());
    if (!parts.matches() || (parts.group(3) != null && Integer.parseInt(parts.group(3)) > 0xffff)) {
      throw new IllegalArgumentException(
          "the syslog receiver is not of the form tls://HOST[:PORT] or tcp://HOST[:PORT]; UDP is not supported");
    }
    this.usesTls = !"tcp".equals(parts.group(1));
    this.host = parts.group(2);
    this.port = parts.group(3) != null ? Integer.parseInt(parts.group(3)) : usesTls ? 6514 : 514;
  }

  public boolean usesTls() {
    return usesTls;
  }

  /** The address with its scheme and port. */
  public String destination() {
    return (usesTls ? "tls://" : "tcp://") + host + ":" + port;
  }

  /**
   * @param timeout for connecting, and for each answer; the whole may take three times as long
   */
  void send(byte[] frames, String authority, Duration timeout) throws DeliveryException {
    String place = "syslog receiver " + destination();
    Socket plain = new Socket();
    // A write has no timeout of its own, and blocks while the receiver doesn't read.
    CompletableFuture<Boolean> timedOut =
        new CompletableFuture<Boolean>()
            .completeOnTimeout(true, 3 * timeout.toMillis(), TimeUnit.MILLISECONDS);
    timedOut.thenRun(() -> close(plain)).exceptionally(FaultHandler::endOfChain);
    try {
      InetSocketAddress address = new InetSocketAddress(host, port);
      long began = System.nanoTime();
      plain.connect(address, (int) timeout.toMillis());
      Duration roundTrip = Duration.ofNanos(System.nanoTime() - began);
      plain.setSoTimeout((int) timeout.toMillis());
      Socket socket = usesTls ? secured(plain, authority) : plain;
      socket.getOutputStream().write(frames);
      socket.getOutputStream().flush();
      if (!staysSilent(socket, EARLY_CLOSE_WAIT.plus(roundTrip.multipliedBy(2)))) {
        throw new DeliveryException(place + " closed the connection early, or answered" + ADVICE);
      }
      socket.shutdownOutput();
      socket.setSoTimeout((int) timeout.toMillis());
      if (socket.getInputStream().read() >= 0) {
        throw new DeliveryException(place + " answered, which syslog never does; check the port");
      }
    } catch (IOException e) {
      if (e instanceof SocketException && plain.isConnected() && !timedOut.isDone()) {
        throw new DeliveryException(
            place + " broke the connection (" + e.getMessage() + ")" + ADVICE);
      }
      throw DeliveryException.ofConnection(
          place, timedOut.isDone() ? new SocketTimeoutException() : e);
    } finally {
      timedOut.complete(false);
    }
  }

  private Socket secured(Socket plain, String authority) throws IOException {
    SSLSocket socket =
        (SSLSocket)
            CertificateAuthorities.context(authority)
                .getSocketFactory()
                .createSocket(plain, host.replaceAll("[\\[\\]]", ""), port, true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setEndpointIdentificationAlgorithm("HTTPS");
    socket.setSSLParameters(parameters);
    socket.startHandshake();
    return socket;
  }

  private static boolean staysSilent(Socket socket, Duration time) throws IOException {
    socket.setSoTimeout((int) time.toMillis());
    try {
      socket.getInputStream().read();
      return false;
    } catch (SocketTimeoutException silence) {
      return true;
    }
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // The outcome of the delivery is known without it.
    }
  }
}
