package io.sandrift.server.admin.http.connection;

import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.IO;

/**
 * A Jetty connector that closes every accepted socket when it stops.
 *
 * <p>Jetty itself leaks a socket that it has accepted but not yet passed to its selector. If the
 * server restarts within the same process, that client would wait forever. Safe for all threads.
 */
public final class ClosingConnector extends ServerConnector {

  /** Guarded by itself, like the next field. */
  private final List<Socket> accepted = new ArrayList<>();

  private boolean hasStopped;

  public ClosingConnector(Server server, ConnectionFactory... factories) {
    super(server, 1, 1, factories);
  }

  @Override
  protected void configure(Socket socket) {
    super.configure(socket);
    synchronized (accepted) {
      if (hasStopped) {
        IO.close(socket);
      } else {
        accepted.removeIf(Socket::isClosed);
        accepted.add(socket);
      }
    }
  }

  @Override
  protected void doStop() throws Exception {
    try {
      super.doStop();
    } finally {
      synchronized (accepted) {
        hasStopped = true;
        accepted.forEach(IO::close);
        accepted.clear();
      }
    }
  }
}
