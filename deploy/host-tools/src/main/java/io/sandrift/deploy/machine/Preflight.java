package io.sandrift.deploy.machine;

import com.sun.management.OperatingSystemMXBean;
import io.sandrift.deploy.local.LocalMachine;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.server.node.member.JoinClient;
import io.sandrift.server.node.member.JoinMessages;
import io.sandrift.server.node.member.JoinToken;
import io.sandrift.server.node.member.MachinePorts;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.settings.HostPort;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsException;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.text.Words;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The checks that {@code cluster init} and {@code cluster join} run before they change anything:
 * ports, firewall, clock, memory and swap.
 */
final class Preflight {
  static final String OPEN_PORTS =
      "run 'ufw allow 3260:3265,8480/tcp', or 'firewall-cmd --permanent --add-port=3260-3265/tcp --add-port=8480/tcp && firewall-cmd --reload'";

  private static final long SERVER_GIB = 8;
  private static final long WITNESS_GIB = 1;

  /** Linux reports less than is built in. */
  private static final double REPORTED_SHARE = 0.85;

  private Preflight() {}

  /** Refuses ports that are in use. */
  static void requireFreePorts(LocalMachine local, MachineState state)
      throws IOException, SettingsException {
    Machine self = state.machine();
    requireFreeMemberPorts(self);
    // A single server that becomes a cluster may still be running.
    if (!self.witness() && !new EmbeddedZooKeeperData(Path.of(state.dataDir())).exists()) {
      NodeSettings settings = local.options.settings(state);
      List<HostPort> wanted = new ArrayList<>(settings.get(ServerSettings.PORTALS));
      wanted.add(settings.get(ServerSettings.PEER_ADDRESS));
      wanted.add(settings.get(ServerSettings.ADMIN_ADDRESS));
      for (HostPort each : wanted) {
        listen(each).close();
      }
    }
  }

  /** Warns of what works, but may hurt later. */
  static void warn(LocalMachine local, boolean isWitness) throws IOException {
    long memoryBytes =
        ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
    warnings(isWitness, memoryBytes, local.services.isClockUnsynchronized(), hasFirewall())
        .forEach(local::tell);
    swapWarning(Path.of("/")).ifPresent(local::tell);
  }

  /**
   * The units forbid swapping with a setting that only the memory controller of cgroup v2 obeys.
   *
   * @param root the root of the file system
   */
  static Optional<String> swapWarning(Path root) throws IOException {
    boolean hasSwap = lines(root.resolve("proc/swaps")).size() > 1; // the first is a heading
    boolean hasController =
        lines(root.resolve("sys/fs/cgroup/cgroup.controllers")).stream()
            .anyMatch(line -> List.of(line.split(" ")).contains("memory"));
    return hasSwap && !hasController
        ? Optional.of(
            "Warning: this machine has swap, but no memory controller of cgroup v2, so Linux may swap Sandrift out. Turn swap off, or boot with 'systemd.unified_cgroup_hierarchy=1 cgroup_enable=memory'.")
        : Optional.empty();
  }

  private static List<String> lines(Path file) throws IOException {
    return Files.isReadable(file)
        ? Files.readAllLines(file, StandardCharsets.ISO_8859_1)
        : List.of();
  }

  static List<String> warnings(
      boolean isWitness, long memoryBytes, boolean isClockAdrift, boolean hasFirewall) {
    List<String> warnings = new ArrayList<>();
    long neededGib = isWitness ? WITNESS_GIB : SERVER_GIB;
    if (memoryBytes < REPORTED_SHARE * (neededGib << 30)) {
      warnings.add(
          "Warning: this machine has %d MiB of memory; give it %d GiB, or Linux may kill Sandrift under load."
              .formatted(memoryBytes >> 20, neededGib));
    }
    if (isClockAdrift) {
      warnings.add(
          "Warning: no time service has set this machine's clock; install chrony, or run 'timedatectl set-ntp true'.");
    }
    if (hasFirewall) {
      warnings.add("Note: a firewall is on. Unless Sandrift's ports are open, " + OPEN_PORTS + ".");
    }
    return warnings;
  }

  private static boolean hasFirewall() throws IOException {
    return Files.exists(Path.of("/run/firewalld"))
        || lines(Path.of("/etc/ufw/ufw.conf")).contains("ENABLED=yes");
  }

  static void requireFreeMemberPorts(Machine machine) throws IOException {
    for (int port = Machine.CLIENT_PORT; port <= Machine.JOIN_PORT; port++) {
      listen(new HostPort(machine.address(), port)).close();
    }
  }

  /** Has a machine of the cluster and this one try each other's ports. */
  static void requireOpenPorts(JoinToken token, Machine self)
      throws IOException, GeneralSecurityException {
    List<ServerSocket> listeners = new ArrayList<>();
    try {
      for (int port : MachinePorts.BETWEEN_MACHINES) {
        listeners.add(listen(new HostPort(self.address(), port)));
      }
      JoinMessages.Briefing answer = JoinClient.inquire(token, self, true);
      requireNone(answer.closedPorts(), answer.from(), self.address());
      requireNone(
          MachinePorts.closedAt(answer.from(), List.of(Machine.CLIENT_PORT)),
          self.address(),
          answer.from());
    } finally {
      for (ServerSocket each : listeners) {
        each.close();
      }
    }
  }

  private static void requireNone(List<Integer> closed, String from, String to) {
    if (!closed.isEmpty()) {
      throw new CommandFailure(
          ExitCode.UNREACHABLE,
          "%s can't reach TCP port %s of %s. If a firewall runs there, %s; then repeat, with the same token"
              .formatted(from, Words.listed(closed), to, OPEN_PORTS));
    }
  }

  static boolean isFree(HostPort at) throws IOException {
    try {
      listen(at).close();
      return true;
    } catch (CommandFailure e) {
      return false;
    }
  }

  private static ServerSocket listen(HostPort at) throws IOException {
    ServerSocket socket = new ServerSocket();
    try {
      socket.setReuseAddress(true);
      socket.bind(at.resolve());
      return socket;
    } catch (IOException e) {
      socket.close();
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "%s is in use or not available (%s); stop the program that 'ss -ltnp sport = :%d' shows"
              .formatted(at, e.getMessage(), at.port()),
          e);
    }
  }
}
