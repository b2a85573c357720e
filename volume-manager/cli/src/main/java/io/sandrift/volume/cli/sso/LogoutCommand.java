package io.sandrift.volume.cli.sso;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminOption;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.LoginFile;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** The command {@code sandrift logout}, which ends the sign-in of {@code sandrift login}. */
@Command(
    name = "logout",
    description = "End your sign-in at a cluster, and delete its token.",
    exitCodeList = "3:you aren't signed in",
    footer = "  sandrift logout --admin https://192.0.2.100:8480 --admin-ca authority.pem")
public final class LogoutCommand implements Runnable {

  @Mixin private AdminOption admin = new AdminOption();
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    AdminClient server = admin.connectWithoutToken();
    LoginFile file = admin.loginFile(server);
    if (!file.isOfLogin()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND, "you aren't signed in at " + server + " with 'sandrift login'");
    }
    boolean wasValid = end(server.withToken(file.token()));
    file.delete();
    spec.commandLine()
        .getErr()
        .println(wasValid ? "Signed out." : "The token is deleted. It had ended already.");
  }

  /** Ends the sign-in whose token the client sends. Returns false if it had ended before. */
  static boolean end(AdminClient signedIn) {
    try {
      signedIn.post("/v1/logout", ApiRequest.empty());
      return true;
    } catch (CommandFailure e) {
      if (e.getCause() instanceof AdminClient.Refused refused && refused.status() == 401) {
        return false;
      }
      throw e;
    }
  }
}
