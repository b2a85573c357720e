package io.sandrift.server.node.member;

import io.sandrift.server.node.setup.ClusterDirectory;
import io.sandrift.server.node.setup.LocalAddress;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.settings.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A machine's network addresses, host names and user id, as stored in ZooKeeper. Machines that join
 * later derive their defaults from it, and the machine itself gets it back after a reinstall.
 *
 * @param hosts its portals' addresses; empty if hosts use the machine's address
 * @param admin likewise for the admin API; at most one
 * @param hostNames those in its certificate
 * @param uid the number of the user that it runs as; 0 for root, or if unknown
 * @param copies its address for other servers; empty if they use the machine's address
 */
public record MachineProfile(
    List<LocalAddress> hosts,
    List<LocalAddress> admin,
    List<String> hostNames,
    int uid,
    List<LocalAddress> copies) {

  /** Older versions report no address for replication. */
  public MachineProfile {
    copies = Objects.requireNonNullElse(copies, List.of());
  }

  /** The profile of a machine that runs an older version, which reports none. */
  public static final MachineProfile UNKNOWN =
      new MachineProfile(List.of(), List.of(), List.of(), 0, List.of());

  /**
   * @param portals the setting, which overrides the state where it names addresses of this machine
   */
  public static MachineProfile of(
      ClusterDirectory directory, MachineState state, List<HostPort> portals) throws IOException {
    List<LocalAddress> own = LocalAddress.all();
    MachineState.Networks networks = state.networks();
    List<LocalAddress> set =
        own.stream()
            .filter(each -> portals.stream().anyMatch(portal -> portal.isAt(each.ip())))
            .toList();
    return new MachineProfile(
        !set.isEmpty()
            ? set
            : networks.hosts().stream().map(each -> LocalAddress.of(each, own)).toList(),
        networks.admin().isEmpty() ? List.of() : List.of(LocalAddress.of(networks.admin(), own)),
        networks.names().stream().filter(LocalNames::isHostName).toList(),
        (Integer) Files.getAttribute(directory.path(), "unix:uid"),
        networks.copies().isEmpty() ? List.of() : List.of(LocalAddress.of(networks.copies(), own)));
  }

  public Stream<String> addresses() {
    return Stream.of(hosts, admin, copies).flatMap(List::stream).map(LocalAddress::ip);
  }
}
