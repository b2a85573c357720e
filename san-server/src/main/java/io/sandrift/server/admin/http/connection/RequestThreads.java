package io.sandrift.server.admin.http.connection;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.task.Daemons;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/**
 * Dispatches each admin API request to a thread pool, where its route may block.
 *
 * <p>Health probes are answered even when all workers are blocked. Liveness probes run on Jetty's
 * own threads, which never block. Readiness probes wait for ZooKeeper and the other servers, so
 * they have a separate pool. So have the requests of paired sites, whose transfers must not block
 * users, and sign-ins, which wait for an identity provider.
 */
final class RequestThreads extends Handler.Wrapper {

  private static final int THREADS = 16;
  private static final int PROBE_THREADS = 8;
  private static final int LINK_THREADS = 24;
  private static final int LOGIN_THREADS = 8;

  /** Few, so that sign-ins at a hanging provider leave connections for other requests. */
  private static final int MAX_WAITING_LOGINS = 24;

  private static final String LOGIN = "/v1/login/";
  private static final String LINK = "/v1/mirror-link/";
  private static final String HEALTH = "/health";
  private static final String READY = HEALTH + "/ready";

  private final ThreadPoolExecutor threads;
  private final ThreadPoolExecutor probeThreads;
  private final ThreadPoolExecutor linkThreads;
  private final ThreadPoolExecutor loginThreads;
  private final ResponseBuffers buffers;

  /**
   * @param waiting the most requests that wait for a thread
   * @param buffers buffers responses until the client has read them
   */
  RequestThreads(int waiting, ResponseBuffers buffers) {
    this.buffers = buffers;
    this.threads = Daemons.pool("admin", THREADS, waiting);
    this.probeThreads = Daemons.pool("admin-ready", PROBE_THREADS, waiting);
    this.linkThreads = Daemons.pool("admin-link", LINK_THREADS, waiting);
    this.loginThreads = Daemons.pool("admin-login", LOGIN_THREADS, MAX_WAITING_LOGINS);
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) throws Exception {
    String path = Request.getPathInContext(request);
    boolean isReadiness = path.startsWith(READY);
    if (!isReadiness && (path.equals(HEALTH) || path.startsWith(HEALTH + "/"))) {
      return super.handle(request, response, callback);
    }
    try {
      ThreadPoolExecutor pool =
          path.startsWith(LINK) ? linkThreads : path.startsWith(LOGIN) ? loginThreads : threads;
      (isReadiness ? probeThreads : pool).execute(() -> answer(request, response, callback));
    } catch (RejectedExecutionException e) {
      Response.writeError(
          request, response, callback, HttpStatus.TOO_MANY_REQUESTS_429, "too many requests wait");
    }
    return true;
  }

  private void answer(Request request, Response response, Callback callback) {
    ResponseBuffers.BufferedResponse buffered = buffers.new BufferedResponse(request, response);
    Callback handled = buffered.whenHandled(callback);
    try {
      if (!super.handle(request, buffered, handled)) {
        Response.writeError(request, buffered, handled, HttpStatus.NOT_FOUND_404);
      }
    } catch (Throwable e) {
      FaultHandler.reportIfBug("An admin request", e);
      Response.writeError(request, buffered, handled, e);
    }
  }

  @Override
  protected void doStop() throws Exception {
    threads.shutdownNow();
    probeThreads.shutdownNow();
    loginThreads.shutdownNow();
    // Not interrupted, since they may be reading the store's files.
    linkThreads.shutdown();
    super.doStop();
  }
}
