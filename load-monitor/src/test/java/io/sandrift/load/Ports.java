package io.sandrift.load;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;

/**
 * Allocates TCP ports for tests whose programs must be told their port, or must restart on the same
 * one. They lie below the ephemeral ports, which any connection may take while a server is down. A
 * process claims a block by listening on its first port until it ends, so tests that run side by
 * side never get the same port. Safe for all threads.
 */
public final class Ports {
  /** Browsers refuse the port 10080. */
  private static final int FIRST = 10_100;

  private static final int END = 32_700;
  private static final int BLOCK = 100;
  private static final Ports OF_THIS_PROCESS = new Ports();

  /** Kept, since the garbage collector would close them. */
  private final List<ServerSocket> claims = new ArrayList<>();

  private int next = FIRST;

  private Ports() {}

  /** A free port, which nobody else is given. */
  public static int next() {
    return OF_THIS_PROCESS.take();
  }

  /** The same as HOST:PORT, on loopback. */
  public static String nextAddress() {
    return "127.0.0.1:" + next();
  }

  private synchronized int take() {
    while (next < END) {
      int port = next++;
      boolean beginsBlock = port % BLOCK == 0;
      try {
        ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
        if (!beginsBlock) {
          socket.close();
          return port;
        }
        claims.add(socket);
      } catch (IOException taken) {
        next = port + (beginsBlock ? BLOCK : 1);
      }
    }
    throw new AssertionError(
        "no port from %d to %d is left after %d blocks; run fewer tests at once"
            .formatted(FIRST, END, claims.size()));
  }
}
