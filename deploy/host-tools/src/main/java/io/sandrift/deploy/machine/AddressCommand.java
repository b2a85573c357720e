package io.sandrift.deploy.machine;

import io.sandrift.deploy.local.LocalMachine;
import io.sandrift.deploy.local.MachineOptions;
import io.sandrift.load.ensemble.roster.Machine;
import io.sandrift.server.node.member.AddressMoves;
import io.sandrift.server.node.setup.MachineState;
import io.sandrift.server.node.setup.SetupException;
import io.sandrift.server.settings.NodeSettings;
import io.sandrift.server.settings.ServerSettings;
import io.sandrift.server.settings.SettingsException;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.OutputOption;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code sandrift cluster address}: shows or changes this machine's addresses and the cluster's
 * shared addresses.
 */
@Command(
    name = "address",
    description = {
      "Show or change this machine's addresses, and those that the cluster shares.",
      "",
      "A change restarts ZooKeeper and the server here, and keeps all data. Give the system the new address first. Needs root. Can be repeated after an interruption."
    },
    exitCodeList = {
      "4:the address is taken, a setting overrides it, or the other machines can't be told",
      "6:this user may not do it"
    },
    footer = {
      "  sandrift cluster address",
      "  sandrift cluster address --address 192.0.2.22",
      "  sandrift cluster address --host-address 10.1.0.0/24 --admin-address 198.51.100.0/24",
      "  sandrift cluster address --group-portal 192.0.2.200 --group-admin 192.0.2.200",
      "  sandrift cluster address --moved 192.0.2.11=10.0.0.11,192.0.2.12=10.0.0.12,192.0.2.13=10.0.0.13"
    })
final class AddressCommand implements Runnable {

  @Option(
      names = "--address",
      paramLabel = "IP|SUBNET",
      description = "This machine's new address for the other machines, which must be running.")
  private @Nullable String address;

  @Option(
      names = "--moved",
      paramLabel = "OLD=NEW",
      split = ",",
      description =
          "The new addresses of several machines at once. Give every machine the same list.")
  private Map<String, String> moved = new LinkedHashMap<>();

  @Mixin private NetworkOptions networks = new NetworkOptions();
  @Mixin private GroupOptions group = new GroupOptions();
  @Mixin private MachineOptions options;
  @Mixin private OutputOption output = new OutputOption();
  @Spec private CommandSpec spec = CommandSpec.create();

  AddressCommand(Map<String, String> environment) {
    options = new MachineOptions(environment);
  }

  @Override
  public void run() {
    LocalMachine.run(options, spec, this::carryOut);
  }

  private void carryOut(LocalMachine local)
      throws IOException, GeneralSecurityException, SetupException, SettingsException {
    if (address != null && !moved.isEmpty()) {
      throw new CommandFailure(ExitCode.USAGE, "give --address or --moved, not both");
    }
    if (spec.commandLine().getParseResult().matchedOptions().stream()
        .anyMatch(option -> !option.longestName().matches("--(config|cluster-dir|output)"))) {
      try (Closeable alone = local.lock(Path.of(local.requireMember().dataDir()))) {
        change(local, local.requireMember());
      }
    }
    show(local.requireMember());
  }

  private void change(LocalMachine local, MachineState before)
      throws IOException, GeneralSecurityException, SetupException, SettingsException {
    Machine self = before.machine();
    Map<String, String> pairs = new TreeMap<>();
    moved.forEach(
        (from, to) -> pairs.put(MachineIdentityOptions.ip(from), MachineIdentityOptions.ip(to)));
    if (address != null) {
      String own = MachineIdentityOptions.own(address);
      pairs.put(self.address(), own);
      // After an interrupted change, the machine's entry in the ensemble may have another address.
      local.directory.seats().stream()
          .filter(seat -> seat.number() == self.number())
          .forEach(seat -> pairs.put(seat.address(), own));
    }
    AddressMoves typed = new AddressMoves(pairs);
    AddressMoves moves = typed.remaining(local.directory);
    MachineState next = moves.applyToOwn(typed.applyToOwn(before));
    new AddressChange(local, before, group.applyTo(networks.applyTo(next)), moves)
        .run(!moved.isEmpty());
  }

  private void show(MachineState state) throws IOException, SettingsException {
    NodeSettings settings = options.settings(state);
    Map<String, List<?>> rows = new LinkedHashMap<>();
    rows.put("machine", List.of(state.machine().address()));
    if (!state.machine().witness()) {
      rows.put("copies", List.of(settings.get(ServerSettings.PEER_ADDRESS)));
      rows.put("portals", settings.get(ServerSettings.PORTALS));
      rows.put("admin", List.of(settings.get(ServerSettings.ADMIN_ADDRESS)));
    }
    rows.put("groupPortals", settings.get(ServerSettings.PORTALS_GROUP));
    rows.put("groupAdmin", settings.get(ServerSettings.ADMIN_GROUP));
    rows.put("certificateNames", state.names());
    Map<String, List<String>> fields = new LinkedHashMap<>();
    StringJoiner words = new StringJoiner("\n");
    rows.forEach(
        (key, row) -> {
          List<String> values = row.stream().map(Object::toString).toList();
          fields.put(key, values);
          words.add(
              "%-18s %s"
                  .formatted(
                      key.replaceAll("[A-Z]", " $0").toLowerCase(Locale.ROOT),
                      values.isEmpty() ? "-" : String.join(", ", values)));
        });
    LocalMachine.print(spec, output.format(), words.toString(), fields);
  }
}
