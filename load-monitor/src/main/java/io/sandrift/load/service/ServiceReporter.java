package io.sandrift.load.service;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.task.Worker;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends this server's status and load once a second to its machine's load monitor process ({@code
 * sandrift monitor}), and keeps the report about the machine that comes in reply. If that process
 * is down, the server keeps serving, and tries to connect again for each message.
 *
 * <p>Runs on its own thread, {@code node-report}; any thread may call {@link #report}.
 */
public final class ServiceReporter implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(ServiceReporter.class);

  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(3);

  private final InetSocketAddress monitor;
  private final Supplier<Optional<ServiceMessage>> messages;
  private final Worker thread = new Worker("node-report");

  private volatile @Nullable NodeReport report;
  private volatile @Nullable Socket socket;
  private volatile boolean closed;

  /** Confined to {@code node-report}. */
  private @Nullable LineReader answers;

  private boolean isFailureLogged;

  /**
   * @param monitor the control process's address
   * @param messages supplies each message; empty while there is nothing to report
   */
  public ServiceReporter(InetSocketAddress monitor, Supplier<Optional<ServiceMessage>> messages) {
    this.monitor = monitor;
    this.messages = messages;
  }

  /** Begins to send. */
  public void start() {
    thread.every(Duration.ZERO, INTERVAL, this::send);
  }

  /** Returns the control process's latest report; empty while no control process answers. */
  public Optional<NodeReport> report() {
    return Optional.ofNullable(report);
  }

  /**
   * Asks the node to enter an intake in its own list, at once.
   *
   * @return the node's report with the answer; empty if no report is available. Completes within a
   *     few seconds, on {@code node-report}, and never fails
   */
  public CompletableFuture<Optional<NodeReport>> ask(IntakeClaim claim) {
    return thread
        .submit(
            () -> {
              send(claim);
              return report();
            })
        .exceptionally(closed -> Optional.empty())
        .completeOnTimeout(Optional.empty(), RESPONSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Stops sending. May be called twice. */
  @Override
  public void close() {
    closed = true;
    thread.close();
    disconnect();
  }

  private void send() {
    send(null);
  }

  private void send(@Nullable IntakeClaim claim) {
    try {
      Optional<ServiceMessage> message =
          messages.get().map(plain -> claim == null ? plain : plain.withClaim(claim));
      if (message.isPresent() && !closed) {
        exchange(message.get());
      }
    } catch (IOException | ServiceFormatException e) {
      report = null;
      disconnect();
      if (!isFailureLogged && !closed) {
        isFailureLogged = true;
        LOG.warn(
            "No control process answers at {} ({}); retrying, and 'sandrift monitor'"
                + " starts one",
            monitor,
            e.getMessage());
      }
    } catch (RuntimeException e) {
      FaultHandler.report("Sending a service message", e);
    }
  }

  private void exchange(ServiceMessage message) throws IOException, ServiceFormatException {
    Socket connected = connection();
    LineReader reader = answers;
    if (reader == null) {
      reader =
          new LineReader(
              new BufferedInputStream(connected.getInputStream()), ServiceJson.MAX_BYTES);
      answers = reader;
    }
    byte[] bytes = ServiceJson.encode(message);
    byte[] line = new byte[bytes.length + 1];
    System.arraycopy(bytes, 0, line, 0, bytes.length);
    line[bytes.length] = '\n';
    connected.getOutputStream().write(line);
    report = ServiceJson.report(reader.next());
    if (isFailureLogged) {
      isFailureLogged = false;
      LOG.info("The control process at {} answers", monitor);
    }
  }

  private Socket connection() throws IOException {
    Socket connected = socket;
    if (connected != null) {
      return connected;
    }
    connected = new Socket();
    socket = connected;
    answers = null;
    connected.connect(monitor, (int) RESPONSE_TIMEOUT.toMillis());
    connected.setSoTimeout((int) RESPONSE_TIMEOUT.toMillis());
    connected.setTcpNoDelay(true);
    return connected;
  }

  private void disconnect() {
    Socket connected = socket;
    socket = null;
    if (connected != null) {
      try {
        connected.close();
      } catch (IOException e) {
        LOG.debug("Could not close {}", connected, e);
      }
    }
  }
}
