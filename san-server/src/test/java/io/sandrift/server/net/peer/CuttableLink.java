package io.sandrift.server.net.peer;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/** A TCP proxy whose connections a test can cut at any moment. */
final class CuttableLink implements Closeable {

  private final ServerSocket listening;
  private final InetSocketAddress to;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();
  private final AtomicInteger connections = new AtomicInteger();
  private volatile boolean isDown;

  CuttableLink(InetSocketAddress to) throws IOException {
    this.to = to;
    this.listening = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    thread(this::accept);
  }

  InetSocketAddress address() {
    return (InetSocketAddress) listening.getLocalSocketAddress();
  }

  /** How many connections were made. */
  int connections() {
    return connections.get();
  }

  /** Cuts the current connections; new connections are accepted. */
  void cut() {
    sockets.forEach(CuttableLink::close);
  }

  /** Cuts the current connections, and all new ones until the link is up again. */
  void down() {
    isDown = true;
    cut();
  }

  void up() {
    isDown = false;
  }

  @Override
  public void close() throws IOException {
    isDown = true;
    listening.close();
    cut();
  }

  private void accept() {
    try {
      while (!listening.isClosed()) {
        Socket near = listening.accept();
        if (isDown) {
          close(near);
          continue;
        }
        Socket far = new Socket(to.getAddress(), to.getPort());
        sockets.add(near);
        sockets.add(far);
        connections.incrementAndGet();
        thread(() -> pump(near, far));
        thread(() -> pump(far, near));
      }
    } catch (IOException e) {
      // The link was closed.
    }
  }

  private void pump(Socket from, Socket into) {
    byte[] buffer = new byte[64 * 1024];
    try {
      InputStream in = from.getInputStream();
      OutputStream out = into.getOutputStream();
      for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
        out.write(buffer, 0, n);
      }
    } catch (IOException e) {
      // The connection was cut.
    } finally {
      close(from);
      close(into);
      sockets.remove(from);
      sockets.remove(into);
    }
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      // The socket is closed anyway.
    }
  }

  private static void thread(Runnable work) {
    Thread thread = new Thread(work, "cuttable-link");
    thread.setDaemon(true);
    thread.start();
  }
}
