package io.sandrift.server.admin.http.connection;

import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.component.AbstractLifeCycle;
import org.eclipse.jetty.util.component.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the admin API's open HTTP connections. It limits their number for each address, and closes
 * a connection whose request takes too long to arrive. Jetty's idle timeout is not enough, because
 * an occasional byte resets it. Safe for all threads.
 *
 * <pre>
 *   HEADER ──header received──▶ BODY ──body received──▶ ANSWER ──answered──▶ IDLE ──a byte──▶ HEADER
 * </pre>
 */
final class ConnectionTracker implements Connection.Listener {

  private enum Phase {
    HEADER,
    BODY,
    ANSWER,
    IDLE
  }

  /** One connection; its fields are written by whoever serves it, and by the sweep while idle. */
  private final class Open {
    private final Connection connection;
    private final @Nullable InetAddress address;
    private volatile Phase phase = Phase.HEADER;
    private volatile long sinceNanos = nanoTime.getAsLong();
    private volatile long bytesWhenIdle;

    Open(Connection connection, @Nullable InetAddress address) {
      this.connection = connection;
      this.address = address;
    }

    void enter(Phase next) {
      if (next == Phase.IDLE) {
        bytesWhenIdle = connection.getBytesIn();
      }
      sinceNanos = nanoTime.getAsLong();
      phase = next;
    }

    boolean isLate() {
      if (phase == Phase.IDLE && connection.getBytesIn() > bytesWhenIdle) {
        enter(Phase.HEADER);
      }
      long nanos = nanoTime.getAsLong() - sinceNanos;
      return switch (phase) {
        case HEADER -> nanos > limits.header().toNanos();
        case BODY -> nanos > limits.body().toNanos();
        case ANSWER, IDLE -> false;
      };
    }
  }

  private final RequestLimits limits;
  private final LongSupplier nanoTime;
  private final Map<Connection, Open> open = new ConcurrentHashMap<>();
  private final Map<InetAddress, Integer> ofAddress = new ConcurrentHashMap<>();
  private final Worker thread;
  private final OnDemandTask sweeps;

  /**
   * @param sweepEvery how often late connections are closed, while there are any connections
   */
  ConnectionTracker(RequestLimits limits, LongSupplier nanoTime, Duration sweepEvery) {
    this.limits = limits;
    this.nanoTime = nanoTime;
    this.thread = new Worker("admin-deadlines");
    this.sweeps =
        thread.whileNeeded(
            sweepEvery,
            () -> {
              closeLate();
              return !open.isEmpty();
            });
  }

  @Override
  public void onOpened(Connection connection) {
    // With TLS, the same socket has a second, underlying connection.
    if (!(connection instanceof ConnectionMetaData)) {
      return;
    }
    InetAddress address =
        connection.getEndPoint().getRemoteSocketAddress() instanceof InetSocketAddress remote
            ? remote.getAddress()
            : null;
    open.put(connection, new Open(connection, address));
    sweeps.wake();
    if (address != null
        && ofAddress.merge(address, 1, Integer::sum) > limits.connectionsOfAddress()
        && !limits.isProxy().test(address)) {
      connection.getEndPoint().close();
    }
  }

  @Override
  public void onClosed(Connection connection) {
    Open closed = open.remove(connection);
    if (closed != null && closed.address != null) {
      ofAddress.computeIfPresent(closed.address, (key, count) -> count == 1 ? null : count - 1);
    }
  }

  /** A handler that records each request's phase, and passes the request to the next one. */
  Handler before(Handler next) {
    return new Handler.Wrapper(next) {
      @Override
      public boolean handle(Request request, Response response, Callback callback)
          throws Exception {
        Open connection = open.get(request.getConnectionMetaData().getConnection());
        if (connection == null) {
          return super.handle(request, response, callback);
        }
        connection.enter(hasBody(request) ? Phase.BODY : Phase.ANSWER);
        Request.addCompletionListener(request, failure -> connection.enter(Phase.IDLE));
        return super.handle(new Arriving(request, connection), response, callback);
      }
    };
  }

  /**
   * Jetty reports an unknown length if the request declares none, as most requests without a body
   * do.
   */
  private static boolean hasBody(Request request) {
    return request.getLength() > 0 || request.getHeaders().contains(HttpHeader.TRANSFER_ENCODING);
  }

  /** Ends the sweeps when Jetty stops. */
  LifeCycle lifeCycle() {
    return new AbstractLifeCycle() {
      @Override
      protected void doStop() {
        thread.close();
      }
    };
  }

  void closeLate() {
    for (Open connection : open.values()) {
      if (connection.isLate()) {
        connection.connection.getEndPoint().close();
      }
    }
  }

  /** A request that tells when its body has arrived. */
  private static final class Arriving extends Request.Wrapper {
    private final Open connection;

    Arriving(Request request, Open connection) {
      super(request);
      this.connection = connection;
    }

    @Override
    public Content.@Nullable Chunk read() {
      Content.Chunk chunk = super.read();
      if (chunk != null && chunk.isLast() && connection.phase == Phase.BODY) {
        connection.enter(Phase.ANSWER);
      }
      return chunk;
    }
  }
}
