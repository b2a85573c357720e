package io.sandrift.deploy.machine;

import io.netty.util.NetUtil;
import io.sandrift.deploy.local.ServerData;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.node.setup.LocalAddress;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.settings.HostPort;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.Setting;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.network.Network;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The options {@code --name} and {@code --zone} of a new machine. Also parses IP addresses from the
 * command line, and checks that the machine's settings allow it to be in a cluster.
 */
final class MachineIdentityOptions {

  static final String NO_ROUTE =
      ". Every machine must reach the others' --address. If that is on a cable between the servers, change it with 'sandrift cluster address', and give the cable as --copy-address";

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description =
          "Name of this machine and its server (default: that in its data, or its host name).")
  private @Nullable String name;

  @Option(
      names = "--zone",
      paramLabel = "NAME",
      description = "Failure domain, such as its rack; copies and voters are spread over zones.")
  private @Nullable String zone;

  /** Returns the machine, without a number. */
  Machine machine(
      NodeSettings settings,
      Optional<ServerData> data,
      String address,
      boolean isWitness,
      String attempt) {
    String wanted = name != null ? name : settings.get(ServerSettings.SERVER_ID);
    String kept = data.map(ServerData::name).orElse(wanted);
    if (!wanted.isEmpty() && !wanted.equals(kept)) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "this machine holds the data of server %s, which can't be renamed to %s; to start over, run 'sandrift cluster reset' first, with --force on a clone"
              .formatted(kept, wanted));
    }
    String chosen = kept.isEmpty() ? hostName() : kept;
    try {
      chosen = new ServerId(chosen).value();
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, e.getMessage() + "; choose another --name", e);
    }
    String domain = zone != null ? zone : settings.get(ServerSettings.SERVER_ZONE);
    return new Machine(0, chosen, address, domain, isWitness, attempt, false);
  }

  private static String hostName() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/hostname"))
          .strip()
          .split("\\.")[0]
          .toLowerCase(Locale.ROOT);
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.USAGE, "this machine doesn't know its name; give one with --name", e);
    }
  }

  /**
   * Returns the address as the cluster writes it, if it is one of this machine's. A subnet stands
   * for the machine's address in it. An address may have its prefix length, as {@code ip address}
   * prints it.
   */
  static String own(String typed) {
    try (ServerSocket probe = new ServerSocket()) {
      if (typed.isBlank()) {
        throw new IOException("it is empty");
      }
      InetAddress address =
          InetAddress.getByName(typed.contains("/") ? inSubnet(typed.strip()) : typed.strip());
      if (address.isAnyLocalAddress()
          || address.isMulticastAddress()
          || address.getHostAddress().contains("%")) {
        throw new IOException("other machines can't reach it");
      }
      probe.bind(new InetSocketAddress(address, 0));
      return address.getHostAddress();
    } catch (IOException e) {
      throw new CommandFailure(
          ExitCode.USAGE,
          "'%s' is no address of this machine (%s); 'ip address' lists them"
              .formatted(typed, e.getMessage()),
          e);
    }
  }

  private static String inSubnet(String typed) throws IOException {
    String bare = withoutPrefixLength(typed);
    if (!bare.equals(typed)) {
      return bare;
    }
    try {
      List<String> found = LocalAddress.within(Network.parse(typed), LocalAddress.all());
      if (found.size() != 1) {
        throw new IOException("it has " + found.size() + " in that subnet, and one is needed");
      }
      return found.get(0);
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Makes 192.0.2.11 of 192.0.2.11/24. Leaves all else as it is, also the subnet 192.0.2.0/24. */
  static String withoutPrefixLength(String typed) {
    String[] parts = typed.split("/", 2);
    InetAddress address = NetUtil.createInetAddressFromIpAddressString(parts[0]);
    if (address == null || parts.length == 1 || !parts[1].matches("\\d{1,3}")) {
      return typed;
    }
    int hostBits = address.getAddress().length * Byte.SIZE - Integer.parseInt(parts[1]);
    return hostBits >= 0
            && (hostBits <= 1
                || new BigInteger(1, address.getAddress()).getLowestSetBit() < hostBits)
            && !address.isAnyLocalAddress()
        ? parts[0]
        : typed;
  }

  /** Returns any machine's IP address as the cluster writes it. */
  static String ip(String typed) {
    InetAddress address =
        NetUtil.createInetAddressFromIpAddressString(withoutPrefixLength(typed.strip()));
    if (address == null || address.isAnyLocalAddress() || address.isMulticastAddress()) {
      throw new CommandFailure(
          ExitCode.USAGE, "'" + typed + "' is no IP address, such as 192.0.2.11");
    }
    return address.getHostAddress();
  }

  /** Whether this machine has the address. */
  static boolean isOwn(String address) {
    try {
      return own(address).equals(address);
    } catch (CommandFailure e) {
      return false;
    }
  }

  /** The refusal of an {@code init} or {@code join} that differs from the one that was done. */
  static CommandFailure setUpOtherwise(MachineState state) {
    return new CommandFailure(
        ExitCode.CONFLICT,
        "this machine is in a cluster already, as %s%s at %s. 'sandrift cluster address' changes addresses and keeps the data; 'sandrift cluster reset' lets it start over, with --force if it is a clone"
            .formatted(
                state.machine().witness() ? "witness " : "",
                state.machine().name(),
                state.machine().address()));
  }

  boolean namesZone() {
    return zone != null;
  }

  @Nullable String name() {
    return name;
  }

  boolean namesAnother(Machine machine) {
    return name != null && !name.equals(machine.name());
  }

  /** Returns this machine's address on the route to the first reachable one. Sends nothing. */
  static String towards(List<String> addresses) {
    for (String address : addresses) {
      try (DatagramSocket route = new DatagramSocket()) {
        route.connect(new InetSocketAddress(address, Machine.JOIN_PORT));
        return own(route.getLocalAddress().getHostAddress());
      } catch (IOException | UncheckedIOException e) {
        // The next one may have a route.
      }
    }
    throw new CommandFailure(
        ExitCode.UNREACHABLE,
        "this machine has no route to " + String.join(" or ", addresses) + NO_ROUTE);
  }

  /** Refuses settings that would override the machine's own, and keep it out of the cluster. */
  static void requireFitting(NodeSettings settings, Machine machine) {
    for (Setting<?> setting : ServerSettings.all()) {
      boolean isOurs =
          setting
              .key()
              .matches(
                  "zookeeper\\.(connect|user|password-file|embedded-port|tls\\..*)|peer\\.tls\\..*");
      if (isOurs && !settings.get(setting).equals(setting.defaultValue())) {
        throw new CommandFailure(
            ExitCode.CONFLICT,
            "the setting %s is for a ZooKeeper or certificates that you run yourself; remove it. A cluster with an external ZooKeeper needs neither 'init' nor 'join'"
                .formatted(setting.key()));
      }
    }
    HostPort peer = settings.get(ServerSettings.PEER_ADDRESS);
    if (!peer.equals(ServerSettings.PEER_ADDRESS.defaultValue())
        && peer.host().matches("127\\..*|localhost|::1")
        && !machine.address().startsWith("127.")) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "other machines can't reach peer.address " + peer + "; remove that setting");
    }
  }
}
