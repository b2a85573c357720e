package io.sandrift.server.node;

import io.sandrift.server.node.setup.ChapFiles;
import io.sandrift.server.node.setup.ClusterSecret;
import io.sandrift.server.node.setup.PeerTls;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.HostPort;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import java.io.IOException;
import java.net.ServerSocket;

/**
 * Checks that a new server can bind its addresses and read its key files, before it first writes to
 * its data directory. An empty directory may be the mount point of a missing disk, so a refused
 * start must leave it empty.
 */
final class FirstStartCheck {
  private FirstStartCheck() {}

  /**
   * @throws SetupException if a later stage would refuse these settings
   */
  static void check(NodeSettings settings) throws SetupException {
    AdminSetup.checkFiles(settings);
    ClusterSecret.checkFile(settings);
    ChapFiles.authentication(settings);
    PeerTls.security(settings, new byte[32]);
    // All are held at once, so that two settings with the same port are found too.
    try (CloseableStack sockets = new CloseableStack()) {
      for (HostPort portal : settings.get(ServerSettings.PORTALS)) {
        bind("portal", portal, sockets);
      }
      bind("peer address", settings.get(ServerSettings.PEER_ADDRESS), sockets);
      bind("admin address", settings.get(ServerSettings.ADMIN_ADDRESS), sockets);
      int embedded = settings.get(ServerSettings.ZOOKEEPER_EMBEDDED_PORT);
      if (settings.get(ServerSettings.ZOOKEEPER_CONNECT).isEmpty()) {
        bind(
            ServerSettings.ZOOKEEPER_EMBEDDED_PORT.key(),
            new HostPort("127.0.0.1", embedded),
            sockets);
      }
    }
  }

  private static void bind(String what, HostPort address, CloseableStack sockets)
      throws SetupException {
    try {
      ServerSocket socket = sockets.add(new ServerSocket());
      socket.setReuseAddress(true);
      socket.bind(address.resolve());
    } catch (IOException e) {
      throw new SetupException(
          "the %s %s can't be used (%s); stop what listens there, or choose another %s"
              .formatted(what, address, e.getMessage(), what),
          e);
    }
  }
}
