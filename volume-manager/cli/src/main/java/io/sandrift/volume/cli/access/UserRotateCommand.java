package io.sandrift.volume.cli.access;

import io.sandrift.volume.api.users.UserTokenRequest;
import io.sandrift.volume.api.users.UserTokenView;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift user rotate}, which gives a user of the admin API a new token and
 * prints it. The old token stops working.
 */
@Command(
    name = "rotate",
    description = "Give a user a new token, and print it; the old one stops working.",
    exitCodeList = "3:there is no such user",
    footer = "  sandrift user rotate ann")
final class UserRotateCommand implements Runnable {

  @Parameters(index = "0", paramLabel = "NAME", description = "Name of the user.")
  private String name = "";

  @Option(
      names = "--expires",
      paramLabel = "TIME",
      description =
          "How long the token works, such as 90d, or never (default: as long as the old one).")
  private @Nullable String expires;

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    Answer<UserTokenView> user =
        shared
            .connect()
            .post(
                UserCommand.path(name) + "/token",
                new UserTokenRequest(UserCommand.lifetime(expires)),
                UserTokenView.class);
    shared.print(user, UserCommand::withToken);
  }
}
