package io.sandrift.volume.cli.session;

import io.sandrift.volume.api.sessions.PolicyView;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.UnusedClassWarning;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift policy show}, which shows the policy that distributes one service
 * class's iSCSI sessions over the servers, with all its parameters.
 */
@Command(
    name = "show",
    description = "Show the policy of one service class with all its parameters.",
    footer = {"  sandrift policy show default"})
final class PolicyShowCommand implements Runnable {

  @Parameters(index = "0", paramLabel = "SERVICE", description = "The service class.")
  private String service = "";

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    Answer<PolicyView> answer =
        shared
            .connect()
            .get(PolicyCommand.POLICIES + "/" + ApiPaths.encoded(service), PolicyView.class);
    shared.print(answer, PolicySetCommand::table);
    UnusedClassWarning.print(answer.value().serviceClass(), shared.connect(), shared.err());
  }
}
