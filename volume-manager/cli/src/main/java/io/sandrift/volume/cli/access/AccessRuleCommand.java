package io.sandrift.volume.cli.access;

import io.sandrift.volume.api.access.AccessView;
import io.sandrift.volume.api.access.Revocation;
import io.sandrift.volume.api.access.RuleRequest;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.VolumeArgument;
import io.sandrift.volume.cli.VolumeMixin;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The commands that add or remove one rule of a volume's access list. */
abstract class AccessRuleCommand implements Runnable {

  /** {@code sandrift access allow}. */
  @Command(
      name = "allow",
      description = "Let an initiator, a network, or an initiator from a network in.",
      footer = {
        "  sandrift access allow db --initiator iqn.2026-11.com.example:host1",
        "  sandrift access allow db --initiator iqn.2026-11.com.example:* --network 10.1.0.0/16"
      })
  static final class Allow extends AccessRuleCommand {
    @Override
    Answer<AccessView> change(AdminClient server, String path) {
      return server.put(path, rule(true, Revocation.NONE), AccessView.class);
    }

    @Override
    Optional<String> warning(AccessView access) {
      return access.open() && access.attachedHosts().isEmpty()
          ? Optional.of(
              "Warning: the volume is open, so all hosts may still log in; run 'sandrift access close %s'."
                  .formatted(access.volume()))
          : Optional.empty();
    }
  }

  /** {@code sandrift access deny}. */
  @Command(
      name = "deny",
      description = "Keep an initiator or a network out, whatever else lets it in.",
      exitCodeList = {ExitCode.NOT_FOUND_LINE, DisconnectOption.IN_USE_LINE},
      footer = {
        "  sandrift access deny db --network 10.1.7.0/24",
        "  sandrift access deny db --initiator iqn.2026-11.com.example:host1 --disconnect"
      })
  static final class Deny extends AccessRuleCommand {

    @Mixin private DisconnectOption disconnect = new DisconnectOption();

    @Override
    Answer<AccessView> change(AdminClient server, String path) {
      return server.put(path, rule(false, disconnect.choice()), AccessView.class);
    }
  }

  /** {@code sandrift access forget}. */
  @Command(
      name = "forget",
      exitCodeList = {"3:there is no such volume, or no such rule", DisconnectOption.IN_USE_LINE},
      description = "Remove the rule about an initiator or a network.",
      footer = "  sandrift access forget db --network 10.1.7.0/24")
  static final class Forget extends AccessRuleCommand {

    @Mixin private DisconnectOption disconnect = new DisconnectOption();

    @Override
    Answer<AccessView> change(AdminClient server, String path) {
      String list = path.replace("/rules", "");
      Answer<AccessView> before = server.get(list, AccessView.class);
      Answer<AccessView> answer =
          server.delete(
              path
                  + "?initiator="
                  + ApiPaths.encoded(initiator)
                  + "&network="
                  + ApiPaths.encoded(network)
                  + disconnect.parameters(),
              AccessView.class);
      AccessCommand.requireChanged(before, server.get(list, AccessView.class), "rule about these");
      return answer;
    }
  }

  @Mixin private VolumeArgument volume = new VolumeArgument();

  @Option(
      names = {"-i", "--initiator"},
      paramLabel = "IQN",
      defaultValue = "",
      description = "Name of the initiator; a trailing * matches all names with that prefix.")
  String initiator = "";

  @Option(
      names = {"-n", "--network"},
      paramLabel = "CIDR",
      defaultValue = "",
      description = "Where it connects from, such as 10.1.0.0/16 or 192.168.1.7.")
  String network = "";

  @Mixin private VolumeMixin shared = new VolumeMixin();

  abstract Answer<AccessView> change(AdminClient server, String path);

  @Override
  public void run() {
    if (initiator.isEmpty() && network.isEmpty()) {
      throw shared.misuse("say whom it is about: --initiator, --network, or both");
    }
    Answer<AccessView> access = change(shared.connect(), AccessCommand.path(volume) + "/rules");
    DisconnectOption.print(shared, access);
    warning(access.value()).ifPresent(shared::note);
  }

  /** Present if the changed list doesn't do what the user probably wants. */
  Optional<String> warning(AccessView access) {
    return Optional.empty();
  }

  RuleRequest rule(boolean allow, Revocation revocation) {
    return new RuleRequest(allow, initiator, network, revocation);
  }
}
