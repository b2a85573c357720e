package io.sandrift.server.admin.http.connection;

import java.time.Duration;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.LowResourceMonitor;
import org.eclipse.jetty.server.NetworkConnectionLimit;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.handler.EagerContentHandler;
import org.eclipse.jetty.server.handler.EagerContentHandler.RetainedContentLoaderFactory;
import org.eclipse.jetty.util.thread.QueuedThreadPool;

/**
 * Protects the admin API from slow or flooding clients, so that they cannot lock others out. It
 * installs these Jetty handlers in front of the routes:
 *
 * <pre>
 *   socket ─▶ {@link ConnectionTracker}: counted by address, closed at a deadline
 *          ─▶ a short body is buffered without blocking a thread
 *          ─▶ {@link RequestThreads}: a thread for the route; /health/live needs none
 *          ─▶ {@link ResponseBuffers}: buffers the response, so that no thread waits for a slow reader
 * </pre>
 */
public final class RequestLimiter {

  /** Jetty's own threads, which never wait for a route: to accept, to select, to read. */
  private static final int THREADS = 12;

  /** The total buffer for responses to slow readers. */
  private static final long RESPONSE_BUFFER_BYTES = 32L << 20;

  private final RequestLimits limits;
  private final ConnectionTracker connections;

  public RequestLimiter(RequestLimits limits) {
    this.limits = limits;
    this.connections = new ConnectionTracker(limits, System::nanoTime, Duration.ofSeconds(1));
  }

  /** The threads that Jetty is to have. */
  public QueuedThreadPool threads() {
    QueuedThreadPool threads = new QueuedThreadPool(THREADS, 3);
    threads.setName("admin-io");
    threads.setDaemon(true);
    return threads;
  }

  /** Watches what comes through a connector. */
  public void watch(Connector connector) {
    connector.addBean(connections);
  }

  /** Watches a connector that comes and goes while the server runs. */
  public void watchAdded(Connector connector) {
    watch(connector);
    connector.addBean(new NetworkConnectionLimit(limits.connections(), connector));
  }

  /** Puts itself before the server's handler, which is to be added behind it. */
  public void install(Server server) {
    server.addBean(new NetworkConnectionLimit(limits.connections(), server));
    Handler.Wrapper workers =
        new RequestThreads(limits.waiting(), new ResponseBuffers(RESPONSE_BUFFER_BYTES));
    EagerContentHandler gathering =
        new EagerContentHandler(
            workers, new RetainedContentLoaderFactory(limits.gatheredBytes(), -1, false));
    // The route reads a longer body on its own thread, or refuses it unread.
    gathering.exclude(request -> request.getLength() > limits.gatheredBytes());
    server.setHandler(connections.before(gathering));
    server.addBean(connections.lifeCycle());
    // Javalin adds one. It has nothing to check here, and would wake every second.
    server.getBeans(LowResourceMonitor.class).forEach(server::removeBean);
  }
}
