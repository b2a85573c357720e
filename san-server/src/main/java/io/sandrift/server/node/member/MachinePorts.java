package io.sandrift.server.node.member;

import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.server.node.setup.MachineSettings;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Lists the TCP ports that a firewall must leave open between the cluster's machines, and probes
 * them.
 */
public final class MachinePorts {
  public static final List<Integer> BETWEEN_MACHINES =
      IntStream.rangeClosed(MachineSettings.PEER_PORT, Machine.JOIN_PORT).boxed().toList();

  /** Allows for one lost packet. */
  private static final int CONNECT_MILLIS = 1500;

  private MachinePorts() {}

  /**
   * Tries another machine's ports, and returns those that a firewall closes. Blocks.
   *
   * @param listening the ports at which it certainly listens; the others may refuse
   */
  public static List<Integer> closedAt(String address, List<Integer> listening) {
    List<Integer> closed = new ArrayList<>();
    for (int port : BETWEEN_MACHINES) {
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(address, port), CONNECT_MILLIS);
      } catch (IOException e) {
        if (listening.contains(port) || !(e instanceof ConnectException)) {
          closed.add(port);
        }
      }
    }
    return closed;
  }
}
