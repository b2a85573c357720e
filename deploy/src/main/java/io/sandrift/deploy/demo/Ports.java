package io.sandrift.deploy.demo;

import io.sandrift.server.settings.HostPort;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/** Chooses and opens the TCP ports of a demo with several servers. */
final class Ports {

  /** Start of a range below the ephemeral ports. */
  private static final int FIRST_QUIET = 20_000;

  private static final int QUIET = 12_000;
  private static final int TRIES = 20;

  private Ports() {}

  /**
   * Returns the address {@code steps} ports further on. Port 0, which means any free port, stays 0.
   */
  static HostPort after(HostPort address, int steps) {
    return address.port() == 0 ? address : address.withPort(address.port() + steps);
  }

  /** Refuses an admin address that other machines can reach. */
  static void requireLoopback(HostPort admin) throws IOException {
    if (!admin.resolve().getAddress().isLoopbackAddress()) {
      throw new IOException(
          "--admin "
              + admin
              + " can be reached from other machines, and a demo asks for no token; use 127.0.0.1");
    }
  }

  /**
   * Finds a free address for this option. Port 0 avoids ephemeral ports, which another program
   * could take while the address passes from one process to another.
   */
  static HostPort free(HostPort wanted, String option) throws IOException {
    for (int tries = 1; ; tries++) {
      HostPort tried =
          wanted.port() != 0
              ? wanted
              : wanted.withPort(FIRST_QUIET + ThreadLocalRandom.current().nextInt(QUIET));
      try {
        listen(tried, option).close();
        return tried;
      } catch (IOException e) {
        if (wanted.port() != 0 || tries == TRIES) {
          throw e;
        }
      }
    }
  }

  static ServerSocket listen(HostPort address, String option) throws IOException {
    try {
      return new ServerSocket(address.port(), 0, address.resolve().getAddress());
    } catch (IOException e) {
      throw new IOException(
          "cannot listen on "
              + address
              + " ("
              + e.getMessage()
              + "); stop what uses it, or choose another "
              + option,
          e);
    }
  }
}
