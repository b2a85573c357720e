package io.sandrift.server.monitoring.notify.transport;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.monitoring.notify.transport.DeliveryException.Suspect;
import io.sandrift.volume.files.CertificateAuthorities;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/**
 * Sends audit entries to a syslog receiver over TLS (RFC 5425) or plain TCP (RFC 6587).
 *
 * <p>Syslog has no acknowledgements, and a write succeeds even if nobody will read it. A proxy even
 * accepts and reads a connection while its receiver is down, and closes it when it stops trying. So
 * entries count as delivered only if their connection stays open for longer than a proxy tries a
 * stopped receiver, and is then closed promptly in reply to the sender's close. A proxy that still
 * waits for an unreachable receiver doesn't reply so. Later entries use the open connection, so the
 * wait delays only their confirmation.
 */
public final class Syslog {
  private static final Pattern ADDRESS =
      Pattern.compile(
          "(?:(tls|tcp)://)?([A-Za-z0-9._-]{1,253}|\\[[0-9A-Fa-f:.]{2,45}])(?::([1-9][0-9]{0,4}))?");

  /** How long to watch for a close after each write, besides two round trips. */
  private static final Duration EARLY_CLOSE_WAIT = Duration.ofMillis(250);

  /**
   * @param timeout for connecting, and for each step of TLS; the whole may take three times as long
   * @param hold how long the connection must stay open
   * @param reply how soon the receiver must close after the sender, besides two round trips
   */
  record Timing(Duration timeout, Duration hold, Duration reply) {

    /**
     * HAProxy tries a stopped receiver for 3 s, and a common timeout for connecting is 5 s. The
     * next common timeouts, also for idle connections, are 8 and 10 s.
     */
    static Timing of(Duration timeout) {
      return new Timing(timeout, Duration.ofSeconds(6), Duration.ofMillis(1500));
    }
  }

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
   * @param later gives further frames, or none, each time it is called
   */
  void send(byte[] frames, Supplier<byte[]> later, String authority, Timing timing)
      throws DeliveryException {
    Connection connection = connect(timing.timeout());
    Socket plain = connection.socket();
    // A write has no timeout of its own, and blocks while the receiver doesn't read.
    CompletableFuture<Boolean> timedOut =
        new CompletableFuture<Boolean>()
            .completeOnTimeout(true, 3 * timing.timeout().toMillis(), TimeUnit.MILLISECONDS);
    timedOut.thenRun(() -> close(plain)).exceptionally(FaultHandler::endOfChain);
    try {
      plain.setSoTimeout((int) timing.timeout().toMillis());
      Socket socket = usesTls ? secured(plain, authority) : plain;
      Duration travel = connection.roundTrip().multipliedBy(2);
      socket.getOutputStream().write(frames);
      hold(socket, later, timing, EARLY_CLOSE_WAIT.plus(travel));
      requireReply(socket, timing.reply().plus(travel));
    } catch (IOException e) {
      if (e instanceof SocketException && !timedOut.isDone()) {
        throw new DeliveryException(
            place() + " broke the connection (" + e.getMessage() + ")" + ADVICE, Suspect.EITHER);
      }
      throw DeliveryException.ofConnection(
          place(), timedOut.isDone() ? new SocketTimeoutException() : e);
    } finally {
      timedOut.complete(false);
    }
  }

  private String place() {
    return "syslog receiver " + destination();
  }

  private record Connection(Socket socket, Duration roundTrip) {}

  /** Tries each address of the host, as one may be of a protocol that the receiver doesn't use. */
  private Connection connect(Duration timeout) throws DeliveryException {
    IOException failure = new UnknownHostException(host);
    try {
      InetAddress[] addresses = InetAddress.getAllByName(host);
      for (InetAddress address : addresses) {
        Socket socket = new Socket();
        long began = System.nanoTime();
        try {
          socket.connect(
              new InetSocketAddress(address, port), (int) timeout.toMillis() / addresses.length);
          return new Connection(socket, Duration.ofNanos(System.nanoTime() - began));
        } catch (IOException e) {
          close(socket);
          failure = e;
        }
      }
    } catch (UnknownHostException e) {
      failure = e;
    }
    throw DeliveryException.ofConnection(place(), failure);
  }

  /**
   * Keeps the connection open. It writes nothing near the end, so that the receiver is idle then.
   */
  private void hold(Socket socket, Supplier<byte[]> later, Timing timing, Duration pause)
      throws IOException, DeliveryException {
    long end = System.nanoTime() + timing.hold().toNanos();
    while (true) {
      if (!staysSilent(socket, pause)) {
        throw new DeliveryException(
            place() + " closed the connection early, or answered" + ADVICE, Suspect.EITHER);
      }
      if (Thread.currentThread().isInterrupted()) {
        throw new DeliveryException("this server is stopping");
      }
      long left = end - System.nanoTime();
      if (left <= 0) {
        return;
      }
      if (left > timing.hold().toNanos() / 6) {
        socket.getOutputStream().write(later.get());
      }
    }
  }

  private void requireReply(Socket socket, Duration time) throws IOException, DeliveryException {
    socket.shutdownOutput();
    socket.setSoTimeout((int) time.toMillis());
    try {
      if (socket.getInputStream().read() >= 0) {
        throw new DeliveryException(place() + " answered, which syslog never does; check the port");
      }
    } catch (SocketTimeoutException e) {
      throw new DeliveryException(
          place()
              + " doesn't answer in time by closing the connection; check it, and any proxy before it");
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
