package io.sandrift.server.admin.http.connection;

import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.IO;

/**
 * A connector that leaves no socket open when it stops. Jetty forgets one that it has accepted but
 * not yet given to its selector. A server that starts again in the same process would leave that
 * caller waiting for ever. Safe for all threads.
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
