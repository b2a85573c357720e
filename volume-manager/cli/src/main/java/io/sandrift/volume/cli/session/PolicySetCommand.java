package io.sandrift.volume.cli.session;

import io.sandrift.volume.api.sessions.PolicyRequest;
import io.sandrift.volume.api.sessions.PolicyView;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.cli.UnusedClassWarning;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift policy set}, which sets the policy by which all servers distribute
 * the iSCSI sessions of one service class (a named group of volumes).
 */
@Command(
    name = "set",
    description = "Switch the policy of a service class, for all servers, from now on.",
    footer = {
      "  sandrift policy set default least-loaded",
      "  sandrift policy set gold intake --link relay -p choice=identifier -p threshold=0.6"
    })
final class PolicySetCommand implements Runnable {

  @Parameters(index = "0", paramLabel = "SERVICE", description = "The service class.")
  private String service = "";

  @Parameters(
      index = "1",
      paramLabel = "POLICY",
      description = "round-robin, least-loaded, master, intake or adaptive.")
  private String policy = "";

  @Option(
      names = "--link",
      paramLabel = "LINK",
      description =
          "How clients get to the selected server: redirect, relay or auto (default: as it is).")
  private String link = "";

  @Option(
      names = "-p",
      paramLabel = "NAME=VALUE",
      description = "A parameter of the policy; 'policy list -o json' describes them.")
  private Map<String, String> parameters = new LinkedHashMap<>();

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    PolicyRequest body =
        new PolicyRequest(
            policy, link.isEmpty() ? Optional.empty() : Optional.of(link), parameters);
    shared.print(
        shared
            .connect()
            .put(PolicyCommand.POLICIES + "/" + ApiPaths.encoded(service), body, PolicyView.class),
        PolicySetCommand::table);
    UnusedClassWarning.print(service, shared.connect(), shared.err());
  }

  static TextTable table(PolicyView policy) {
    TextTable table =
        TextTable.ofPairs()
            .row("Service class", policy.serviceClass())
            .row("Policy", policy.policy())
            .row("Link", policy.link());
    policy.parameters().forEach(table::row);
    policy.notes().forEach(note -> table.row("Note", note));
    PolicyView.Intake intake = policy.intake();
    if (intake != null) {
      table.row(
          "Intake",
          Objects.requireNonNullElse(intake.server(), "nobody")
              + ", epoch "
              + intake.epoch()
              + (intake.confirmed() ? ", confirmed" : ", not confirmed yet"));
    }
    return table;
  }
}
