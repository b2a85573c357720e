package io.sandrift.server.node.member;

import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.task.Worker;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS server on a machine's join port. It accepts join requests from new machines, and the
 * member list that the ZooKeeper leader sends to a disconnected member. Of these callers, only the
 * leader has a certificate of the cluster. Anybody may connect, so the number and duration of
 * connections are limited.
 */
final class JoinListener implements AutoCloseable {

  static final int MAX_CONNECTIONS = 8;

  private static final Logger LOG = LoggerFactory.getLogger(JoinListener.class);
  private static final Duration CONNECTION_TIMEOUT = Duration.ofSeconds(45);

  private final ServerSocket listener;
  private final SSLContext tls;
  private final Function<JoinMessages.Request, JoinMessages.Answer> admission;
  private final Consumer<QuorumConfiguration> fromLeader;
  private final Semaphore permits = new Semaphore(MAX_CONNECTIONS);

  /** A thread for each connection, one that accepts, and one that closes overdue connections. */
  private final Worker threads;

  JoinListener(
      String address,
      SSLContext tls,
      Function<JoinMessages.Request, JoinMessages.Answer> admission,
      Consumer<QuorumConfiguration> fromLeader)
      throws IOException {
    this.threads = new Worker("join", MAX_CONNECTIONS + 2);
    this.tls = tls;
    this.admission = admission;
    this.fromLeader = fromLeader;
    this.listener = new ServerSocket();
    listener.setReuseAddress(true);
    listener.bind(new InetSocketAddress(address, Machine.JOIN_PORT));
  }

  void start() {
    threads.every(Duration.ZERO, Duration.ofMillis(10), this::accept);
  }

  boolean hasConnections() {
    return permits.availablePermits() < MAX_CONNECTIONS;
  }

  private void accept() {
    try {
      Socket socket = listener.accept();
      if (permits.tryAcquire()) {
        threads.execute(() -> serve(socket));
      } else {
        socket.close();
      }
    } catch (IOException e) {
      LOG.debug("No connection was accepted", e);
    }
  }

  private void serve(Socket plain) {
    Future<?> deadline = threads.after(CONNECTION_TIMEOUT, () -> closeQuietly(plain));
    try (SSLSocket socket = (SSLSocket) tls.getSocketFactory().createSocket(plain, null, true)) {
      socket.setWantClientAuth(true);
      socket.startHandshake();
      if (isFromMember(socket)) {
        fromLeader.accept(JoinMessages.receive(socket, QuorumConfiguration.class));
      } else {
        JoinMessages.send(
            socket, admission.apply(JoinMessages.receive(socket, JoinMessages.Request.class)));
      }
    } catch (IOException e) {
      LOG.debug("The connection from {} has failed: {}", plain.getInetAddress(), e.getMessage());
    } finally {
      deadline.cancel(false);
      closeQuietly(plain);
      permits.release();
    }
  }

  private static boolean isFromMember(SSLSocket socket) {
    try {
      return socket.getSession().getPeerCertificates().length > 0;
    } catch (SSLPeerUnverifiedException e) {
      return false;
    }
  }

  private static void closeQuietly(Closeable socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // Nothing more can be done with it.
    }
  }

  @Override
  public void close() {
    closeQuietly(listener);
    threads.close();
  }
}
