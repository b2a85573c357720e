package io.sandrift.volume.cli.access;

import io.sandrift.volume.api.users.UserTokenView;
import io.sandrift.volume.api.users.UserView;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.Durations;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;

/** {@code sandrift user}: the commands that manage the admin API's users and their tokens. */
@Command(
    name = "user",
    description = "Create, list and delete users of the admin API, and give them new tokens.",
    subcommands = {
      UserCreateCommand.class,
      UserListCommand.class,
      UserRotateCommand.class,
      UserQuotaCommand.class,
      UserDeleteCommand.class
    },
    footer = {
      "  sandrift user create ann --role operator",
      "  sandrift user rotate ann",
      "  sandrift user list"
    })
public final class UserCommand {

  /** Where the admin API keeps the users. */
  static final String USERS = "/v1/users";

  static String path(String name) {
    return USERS + "/" + ApiPaths.encoded(name);
  }

  /** The seconds that {@code --expires} names, if it is given. */
  static Optional<Long> lifetime(@Nullable String typed) {
    if (typed == null) {
      return Optional.empty();
    }
    try {
      Duration time = typed.equalsIgnoreCase("never") ? Duration.ZERO : Durations.parse(typed);
      // Rounded up, because 0 means never.
      return Optional.of(time.plusMillis(999).toSeconds());
    } catch (IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.USAGE, "--expires " + e.getMessage(), e);
    }
  }

  /** Says which volumes a user may use. */
  static String scope(UserView user) {
    long quota = Objects.requireNonNullElse(user.quotaBytes(), 0L);
    return user.prefix() == null
        ? "all"
        : user.prefix() + "*" + (quota > 0 ? ", up to " + new ByteSize(quota) : "");
  }

  static String expiry(UserView user) {
    return Objects.toString(user.expires(), "never");
  }

  /** Shows a user with its token, which is displayed only this once. */
  static TextTable withToken(UserTokenView answer) {
    UserView user = answer.user();
    return TextTable.ofPairs()
        .row("Name", user.name())
        .row("Role", user.role())
        .row("Volumes", scope(user))
        .row("Expires", expiry(user))
        .row("Token", answer.token());
  }
}
