package io.sandrift.server.node.setup;

import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.server.settings.HostPort;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.Setting;
import io.sandrift.server.settings.SettingsReader;
import io.sandrift.volume.files.LocalServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Derives default server settings, such as addresses and key files, from the machine state that
 * {@code cluster init} or {@code cluster join} has saved. The settings file, environment variables
 * and flags override them.
 */
public final class MachineSettings {

  public static final int PORTAL_PORT = 3260;
  public static final int PEER_PORT = 3261;
  public static final int ADMIN_PORT = 8480;

  private MachineSettings() {}

  /**
   * Adds the machine's settings to a reader, if they are meant for this process: it names {@code
   * cluster.dir}, or uses the machine's data directory. So a server that is tried out beside the
   * real one stays apart from the cluster.
   *
   * @return the machine's state; empty if nothing was added
   */
  public static Optional<MachineState> addTo(SettingsReader reader) throws SetupException {
    ClusterDirectory directory =
        new ClusterDirectory(Path.of(reader.peek(ServerSettings.CLUSTER_DIR)));
    Path data = Path.of(reader.peek(ServerSettings.DATA_DIR)).toAbsolutePath().normalize();
    Optional<MachineState> state =
        directory
            .state()
            .filter(
                found ->
                    reader.isGiven(ServerSettings.CLUSTER_DIR)
                        || data.equals(Path.of(found.dataDir())));
    state.ifPresent(found -> addTo(reader, directory, found));
    return state;
  }

  /** Adds the settings of that state, which need not be saved yet. */
  public static void addTo(SettingsReader reader, ClusterDirectory directory, MachineState state) {
    Machine machine = state.machine();
    Map<Setting<?>, Object> values = new LinkedHashMap<>();
    values.put(ServerSettings.SERVER_ID, machine.name());
    values.put(ServerSettings.SERVER_ZONE, machine.zone());
    values.put(ServerSettings.DATA_DIR, state.dataDir());
    values.put(
        ServerSettings.PORTALS,
        state.hostAddresses().stream()
            .map(address -> Machine.at(address, PORTAL_PORT))
            .collect(Collectors.joining(",")));
    values.put(ServerSettings.PORTALS_GROUP, state.cluster().groupPortal());
    values.put(ServerSettings.PEER_ADDRESS, Machine.at(state.replicationAddress(), PEER_PORT));
    values.put(ServerSettings.PEER_TLS_CERTIFICATE, directory.certificate());
    values.put(ServerSettings.PEER_TLS_KEY, directory.certificate());
    values.put(ServerSettings.PEER_TLS_AUTHORITY, directory.trusted());
    values.put(ServerSettings.ADMIN_ADDRESS, Machine.at(state.adminAddress(), ADMIN_PORT));
    if (!state.cluster().groupAdmin().isEmpty()) {
      values.put(ServerSettings.ADMIN_GROUP, Machine.at(state.cluster().groupAdmin(), ADMIN_PORT));
    }
    values.put(ServerSettings.ADMIN_ALLOW_REMOTE, true);
    values.put(ServerSettings.ADMIN_TOKEN_FILE, directory.adminToken());
    values.put(ServerSettings.ADMIN_TLS_CERTIFICATE, directory.certificate());
    values.put(ServerSettings.ADMIN_TLS_KEY, directory.certificate());
    values.put(ServerSettings.ZOOKEEPER_CONNECT, connectString(machine));
    values.put(ServerSettings.ZOOKEEPER_SCHEME, "digest");
    values.put(ServerSettings.ZOOKEEPER_USER, ZooKeeperAccess.INTERNAL_USER);
    values.put(ServerSettings.ZOOKEEPER_PASSWORD_FILE, directory.zookeeperPassword());
    values.put(ServerSettings.ZOOKEEPER_TLS_AUTHORITY, directory.trusted());
    values.put(ServerSettings.ZOOKEEPER_TLS_IDENTITY, directory.certificate());
    if (Files.exists(directory.clusterSecret())) {
      values.put(ServerSettings.CLUSTER_SECRET_FILE, directory.clusterSecret());
    }
    values.forEach(
        (setting, value) ->
            reader.unlessGiven(setting, value.toString(), "cluster.dir " + directory.path()));
  }

  /** Returns the machine's state if these settings use its ZooKeeper member. */
  public static Optional<MachineState> of(NodeSettings settings) throws SetupException {
    String connect = settings.get(ServerSettings.ZOOKEEPER_CONNECT);
    return connect.endsWith(":" + Machine.CLIENT_PORT)
        ? ClusterDirectory.of(settings)
            .state()
            .filter(state -> connect.equals(connectString(state.machine())))
        : Optional.empty();
  }

  /** Notes in {@code cluster.dir} how root's commands reach a server with these settings. */
  public static LocalServer noteServer(NodeSettings settings, MachineState state)
      throws IOException {
    ClusterDirectory directory = ClusterDirectory.of(settings);
    HostPort admin = settings.get(ServerSettings.ADMIN_ADDRESS);
    if (admin.resolve().getAddress().isAnyLocalAddress()) {
      admin = new HostPort(state.adminAddress(), admin.port());
    }
    Path certificate = Path.of(settings.get(ServerSettings.ADMIN_TLS_CERTIFICATE)).toAbsolutePath();
    LocalServer server =
        new LocalServer(
            "https://" + admin,
            (certificate.equals(directory.certificate()) ? directory.trusted() : certificate)
                .toString(),
            Path.of(settings.get(ServerSettings.ADMIN_TOKEN_FILE)).toAbsolutePath().toString());
    Path file = directory.path().resolve(LocalServer.FILE);
    if (Files.notExists(file) || !Arrays.equals(Files.readAllBytes(file), server.encode())) {
      directory.write(file, server.encode());
    }
    return server;
  }

  static String connectString(Machine machine) {
    return Machine.at(machine.address(), Machine.CLIENT_PORT);
  }
}
