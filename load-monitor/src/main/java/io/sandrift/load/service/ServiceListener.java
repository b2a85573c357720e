package io.sandrift.load.service;

import io.sandrift.load.task.Daemons;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Clock;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives the status messages of the server instances on one machine, in that machine's load
 * monitor process ({@code sandrift monitor}). Each message is one line of JSON, and is answered
 * with one line that reports the machine's load and instances. It listens on a loopback address
 * only, because the instances are on the same machine.
 *
 * <p>Each connection has its own thread, up to {@link InstanceRatings#MAX_INSTANCES}. A connection
 * is closed when its instance has been silent for {@link InstanceRatings#SILENCE_TIMEOUT}.
 */
public final class ServiceListener implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ServiceListener.class);

  private static final Duration READ_TIMEOUT = InstanceRatings.SILENCE_TIMEOUT;
  private static final int BACKLOG = 64;

  private final InstanceRatings ratings;
  private final Clock clock;
  private final ServerSocket socket;
  private final Set<Socket> connections = ConcurrentHashMap.newKeySet();
  private final ThreadPoolExecutor threads =
      new ThreadPoolExecutor(
          0,
          InstanceRatings.MAX_INSTANCES,
          10,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Daemons.named("service-messages", 1));

  /**
   * Starts to listen.
   *
   * @param address on the loopback interface; port 0 picks a free port
   * @throws IOException if listening fails, with a message that says what to do
   */
  public ServiceListener(InetSocketAddress address, InstanceRatings ratings, Clock clock)
      throws IOException {
    this.ratings = ratings;
    this.clock = clock;
    InetAddress host = address.getAddress();
    if (host == null || !host.isLoopbackAddress()) {
      throw new IOException(
          "service messages are taken on a loopback address only, and "
              + address.getHostString()
              + " is none; use 127.0.0.1");
    }
    this.socket = new ServerSocket();
    try {
      socket.bind(address, BACKLOG);
    } catch (IOException e) {
      socket.close();
      throw new IOException(
          "service messages can't be taken at "
              + address.getHostString()
              + ":"
              + address.getPort()
              + " ("
              + e.getMessage()
              + "); stop what listens there, or choose another port",
          e);
    }
    Daemons.start("service-accept", this::accept);
  }

  /** The port that it listens on. */
  public int port() {
    return socket.getLocalPort();
  }

  /** Stops listening, and closes all connections. May be called twice. */
  @Override
  public void close() {
    closeQuietly(socket);
    connections.forEach(ServiceListener::closeQuietly);
    threads.shutdown();
  }

  private void accept() {
    while (!socket.isClosed()) {
      try {
        Socket connection = socket.accept();
        connections.add(connection);
        try {
          threads.execute(() -> serve(connection));
        } catch (RejectedExecutionException e) {
          LOG.warn(
              "Closing a connection: more than {} instances are connected",
              InstanceRatings.MAX_INSTANCES);
          end(connection);
        }
      } catch (IOException e) {
        if (!socket.isClosed()) {
          LOG.warn("Could not accept an instance's connection: {}", e.toString());
        }
      }
    }
  }

  private void serve(Socket connection) {
    try {
      connection.setSoTimeout((int) READ_TIMEOUT.toMillis());
      connection.setTcpNoDelay(true);
      LineReader lines =
          new LineReader(
              new BufferedInputStream(connection.getInputStream()), ServiceJson.MAX_BYTES);
      OutputStream out = connection.getOutputStream();
      while (true) {
        ServiceMessage message = ServiceJson.message(lines.next());
        if (!ratings.heard(message, clock.instant())) {
          throw new IOException(
              "the node has " + InstanceRatings.MAX_INSTANCES + " instances already");
        }
        byte[] report = ServiceJson.encode(ratings.report(clock.instant()));
        byte[] line = new byte[report.length + 1];
        System.arraycopy(report, 0, line, 0, report.length);
        line[report.length] = '\n';
        out.write(line);
      }
    } catch (EOFException e) {
      LOG.debug("An instance has closed its connection");
    } catch (IOException | ServiceFormatException e) {
      if (!socket.isClosed()) {
        LOG.info("Closing an instance's connection: {}", e.getMessage());
      }
    } finally {
      end(connection);
    }
  }

  private void end(Socket connection) {
    connections.remove(connection);
    closeQuietly(connection);
  }

  private static void closeQuietly(AutoCloseable closeable) {
    try {
      closeable.close();
    } catch (Exception e) {
      LOG.debug("Could not close {}", closeable, e);
    }
  }
}
