package io.sandrift.deploy.machine;

import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.server.node.member.LocalNames;
import io.sandrift.server.node.member.MachineProfile;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsReader;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say where hosts, administrators and other servers reach this machine. */
final class NetworkOptions {
  @Option(
      names = "--host-address",
      paramLabel = "IP|SUBNET",
      split = ",",
      description = "Where hosts log in, if not at --address; several for several paths.")
  private @Nullable List<String> hosts;

  @Option(
      names = "--admin-address",
      paramLabel = "IP|SUBNET",
      description = "Where the dashboard and the admin API listen, if not at --address.")
  private @Nullable String admin;

  @Option(
      names = "--copy-address",
      paramLabel = "IP|SUBNET",
      description =
          "Where other servers send data, if not to --address; a witness needn't reach it.")
  private @Nullable String copies;

  @Option(
      names = "--dns-name",
      paramLabel = "NAME",
      split = ",",
      description = "Names for the certificate, besides this machine's short and full host name.")
  private @Nullable List<String> names;

  /** Returns the state with what was given. */
  MachineState applyTo(MachineState state) {
    MachineState.Networks before = state.networks();
    return state.with(
        new MachineState.Networks(
            hosts == null
                ? before.hosts()
                : hosts.stream().map(MachineIdentityOptions::own).distinct().toList(),
            admin == null ? before.admin() : MachineIdentityOptions.own(admin),
            names == null
                ? before.names()
                : Stream.concat(
                        before.names().stream(), names.stream().map(NetworkOptions::hostName))
                    .distinct()
                    .toList(),
            copies == null ? before.copies() : MachineIdentityOptions.own(copies)));
  }

  /** Returns the state with what it inherits, where neither an option nor a setting is given. */
  MachineState inherit(MachineState state, JoinDefaults from, SettingsReader settings) {
    Machine self = state.machine();
    return state.with(
        new MachineState.Networks(
            self.witness() || hosts != null || settings.isGiven(ServerSettings.PORTALS)
                ? List.of()
                : from.addresses(MachineProfile::hosts, self.address(), "--host-address"),
            self.witness() || admin != null || settings.isGiven(ServerSettings.ADMIN_ADDRESS)
                ? ""
                : from.addresses(MachineProfile::admin, self.address(), "--admin-address").stream()
                    .findFirst()
                    .orElse(""),
            from.former().map(former -> former.profile().hostNames()).orElse(List.of()),
            self.witness() || copies != null || settings.isGiven(ServerSettings.PEER_ADDRESS)
                ? ""
                : from.addresses(MachineProfile::copies, self.address(), "--copy-address").stream()
                    .findFirst()
                    .orElse("")));
  }

  private static String hostName(String typed) {
    String name = typed.strip().toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    if (!LocalNames.isHostName(name)) {
      throw new CommandFailure(
          ExitCode.USAGE, "--dns-name '" + typed + "' is no host name, such as a.example.com");
    }
    return name;
  }
}
