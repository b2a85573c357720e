package io.sandrift.volume.cli.sso;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminOption;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The command {@code sandrift logout}, which ends the sign-in of {@code sandrift login}. */
@Command(
    name = "logout",
    description = "End your sign-in, and delete its token.",
    exitCodeList = "3:you aren't signed in",
    footer = "  sandrift logout --admin https://192.0.2.100:8480 --admin-ca authority.pem")
public final class LogoutCommand implements Runnable {

  @Mixin private AdminOption admin = new AdminOption();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    LoginFile file = new LoginFile(admin.tokenFile());
    if (!file.isOfLogin()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          "you aren't signed in: " + file.path() + " has no token of 'sandrift login'");
    }
    AdminClient server = admin.connectWithTokenFile();
    String outcome = "Signed out.";
    try {
      server.post("/v1/logout", JsonNodeFactory.instance.objectNode());
    } catch (CommandFailure e) {
      if (!(e.getCause() instanceof AdminClient.Refused refused && refused.status() == 401)) {
        throw e;
      }
      outcome = "The token is deleted. It had ended already, or wasn't from " + server + ".";
    }
    file.delete();
    spec.commandLine().getErr().println(outcome);
  }
}
