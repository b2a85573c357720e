package io.sandrift.deploy.machine;

import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.server.node.Node;
import io.sandrift.server.node.setup.MachineSettings;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.HostPort;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The command-line options for the cluster's floating IP addresses: the group portal (the iSCSI
 * address at which hosts always find a server) and the shared address of the dashboard and the
 * admin API.
 */
final class GroupOptions {
  private static final String NONE = "none";

  @Option(
      names = "--group-portal",
      paramLabel = "IP[:PORT]",
      description =
          "An unused address in the hosts' network, at which they always find a server; or none.")
  private @Nullable String portal;

  @Option(
      names = "--group-admin",
      paramLabel = "IP",
      description =
          "The same for the dashboard and the admin API. It may be the group portal's address.")
  private @Nullable String admin;

  /** Returns the state with what was given. */
  MachineState applyTo(MachineState state) {
    MachineState.Cluster before = state.cluster();
    String nextPortal = portal == null ? before.groupPortal() : portals(portal);
    String nextAdmin =
        admin == null
            ? before.groupAdmin()
            : admin.equalsIgnoreCase(NONE) ? "" : MachineIdentityOptions.ip(admin);
    if (nextPortal.equals(before.groupPortal()) && nextAdmin.equals(before.groupAdmin())) {
      return state;
    }
    // The revision follows the clock, so that this change also wins over an earlier one that this
    // machine has missed.
    long revision = Math.max(before.revision() + 1, System.currentTimeMillis());
    return state.with(
        new MachineState.Cluster(
            before.id(), nextPortal, before.certificateMillis(), nextAdmin, revision));
  }

  /** Refuses a shared address that is this machine's, or one of the others. */
  static void requireUnused(MachineState state, Collection<String> others) {
    Set<String> used = new HashSet<>(others);
    used.addAll(state.hostAddresses());
    used.add(state.replicationAddress());
    used.addAll(List.of(state.machine().address(), state.adminAddress()));
    boolean isPortalUsed =
        Stream.of(state.cluster().groupPortal().split(",", -1))
            .filter(each -> !each.isEmpty())
            .map(HostPort::parse)
            .anyMatch(each -> used.stream().anyMatch(each::isAt));
    if (isPortalUsed || used.contains(state.cluster().groupAdmin())) {
      throw new CommandFailure(
          ExitCode.USAGE,
          (isPortalUsed ? "--group-portal" : "--group-admin")
              + " must be an unused address, because it moves between the machines");
    }
  }

  /** Refuses a group portal, or a new shared admin address, that this server couldn't hold. */
  static void requireUsable(NodeSettings settings, boolean isAdminNew) {
    try {
      Node.checkSharedAddresses(settings, isAdminNew);
    } catch (SetupException e) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          e.getMessage() + ". --group-portal and --group-admin change these addresses",
          e);
    }
  }

  private static String portals(String typed) {
    return Stream.of(typed.split(",", -1))
        .map(String::strip)
        .filter(each -> !each.equalsIgnoreCase(NONE))
        .map(GroupOptions::portal)
        .collect(Collectors.joining(","));
  }

  private static String portal(String typed) {
    String bare = MachineIdentityOptions.withoutPrefixLength(typed);
    try {
      return HostPort.parse(
              bare.matches("[^:]*:\\d+|\\[.*]:\\d+")
                  ? bare
                  : Machine.at(bare.replaceAll("[\\[\\]]", ""), MachineSettings.PORTAL_PORT))
          .toString();
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(
          ExitCode.USAGE, "--group-portal '" + typed + "' is no address, such as 192.0.2.100", e);
    }
  }
}
