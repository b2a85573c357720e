package io.sandrift.deploy.demo;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.sandrift.server.settings.HostPort;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A TCP proxy that gives the demo's dashboard and admin API one address that survives the loss of
 * any server. It forwards each connection to a server that answers, using two threads per
 * connection.
 */
final class AdminForwarder implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(AdminForwarder.class);

  private static final int MAX_CONNECTIONS = 256;

  private final ServerSocket listening;
  private final Semaphore places = new Semaphore(MAX_CONNECTIONS);
  private final ExecutorService threads =
      Executors.newCachedThreadPool(new DefaultThreadFactory("demo-admin", true));

  /**
   * @param listening on a loopback address, because the demo's servers require no token; closed
   *     with this object
   */
  AdminForwarder(ServerSocket listening) {
    this.listening = listening;
  }

  int port() {
    return listening.getLocalPort();
  }

  /** Starts to forward connections to the first of these servers that answers. */
  void start(Supplier<List<HostPort>> servers) {
    threads.execute(() -> accept(servers));
  }

  @Override
  public void close() throws IOException {
    listening.close();
  }

  private void accept(Supplier<List<HostPort>> servers) {
    try {
      while (true) {
        places.acquireUninterruptibly();
        Socket client = listening.accept();
        threads.execute(() -> carry(client, servers.get()));
      }
    } catch (IOException e) {
      if (!listening.isClosed()) {
        log.warn("The dashboard's address has failed; use a server's own", e);
      }
    }
  }

  private void carry(Socket client, List<HostPort> servers) {
    try (client;
        Socket server = new Socket()) {
      // On a busy machine, all servers may answer too late.
      HostPort chosen =
          servers.stream()
              .filter(admin -> new AdminRequests(admin).answers())
              .findFirst()
              .or(() -> servers.stream().findFirst())
              .orElseThrow(() -> new IOException("no server runs"));
      server.connect(chosen.resolve());
      threads.execute(() -> copy(client, server));
      copy(server, client);
    } catch (IOException e) {
      log.debug("A connection to the admin API wasn't forwarded", e);
    } finally {
      places.release();
    }
  }

  private static void copy(Socket from, Socket to) {
    try {
      to.setTcpNoDelay(true);
      from.getInputStream().transferTo(to.getOutputStream());
      to.shutdownOutput();
    } catch (IOException e) {
      log.debug("A connection to the admin API has ended", e);
    }
  }
}
