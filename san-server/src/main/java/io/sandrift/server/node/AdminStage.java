package io.sandrift.server.node;

import io.sandrift.server.admin.http.AdminResource;
import io.sandrift.server.admin.http.AdminServer;
import io.sandrift.server.node.setup.MachineSettings;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.HostPort;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last stage of startup: opens the admin API's port. Until this server has registered as a
 * cluster member, the API reports that it is starting.
 *
 * @param address the listening address, with the actual port
 * @param groupTls the TLS context for a shared admin address; null for plain HTTP
 */
record AdminStage(HostPort address, AdminServer server, @Nullable SSLContext groupTls) {
  private static final Logger LOG = LoggerFactory.getLogger(AdminStage.class);

  static AdminStage open(
      NodeSettings settings,
      InetSocketAddress address,
      StorageStage storage,
      ClusterStage cluster,
      VolumeStage volumes,
      JobsStage jobs,
      List<AdminResource> resources,
      CloseableStack parts)
      throws SetupException {
    AdminServer server =
        AdminSetup.start(
            settings,
            address,
            jobs.audit(),
            storage.self().value(),
            volumes.access().users(),
            volumes.access().sso().tokens(),
            resources,
            parts);
    // Nobody can connect to "all addresses", so the cluster lists the one that its peers use.
    HostPort listed =
        address.getAddress().isAnyLocalAddress()
            ? cluster.peers().advertised()
            : settings.get(ServerSettings.ADMIN_ADDRESS);
    MachineSettings.of(settings).ifPresent(machine -> saveAddressForRoot(settings, machine));
    return new AdminStage(listed.withPort(server.port()), server, AdminSetup.groupTls(settings));
  }

  private static void saveAddressForRoot(NodeSettings settings, MachineState machine) {
    try {
      MachineSettings.noteServer(settings, machine);
    } catch (IOException e) {
      LOG.warn("Root's commands need --admin, since the address can't be noted: {}", e.toString());
    }
  }

  Closeable listenAlso(HostPort shared) throws IOException {
    return server.listenAlso(shared.resolve(), groupTls);
  }
}
