package io.sandrift.volume.cli.access;

import io.sandrift.volume.api.users.UserRequest;
import io.sandrift.volume.api.users.UserTokenView;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.SizeConverter;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift user create}, which creates a user of the admin API and prints its
 * token. The token is shown only this once, because the server keeps only its hash.
 */
@Command(
    name = "create",
    description = {
      "Make a user, and print its token: this once, as the server keeps only a hash of it.",
      "",
      "viewer looks at everything; operator also runs the cluster: moves, drains, repartitions,"
          + " new volumes; admin also deletes volumes and decides who may do what."
    },
    exitCodeList = "4:there is a user of that name",
    footer = {
      "  sandrift user create ann@example.com --role operator --expires 90d",
      "  sandrift user create k8s --role admin --prefix k8s- --quota 10TiB",
      "  sandrift user create prometheus --role viewer -o json | jq -r .token > token"
    })
final class UserCreateCommand implements Runnable {

  /** What a user may do. */
  enum Role {
    viewer,
    operator,
    admin
  }

  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description = "Name or email address of the user, in lower case.")
  private String name = "";

  @Option(
      names = "--role",
      required = true,
      paramLabel = "ROLE",
      description = "One of: ${COMPLETION-CANDIDATES}.")
  private Role role = Role.viewer;

  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      description =
          "Restrict the user to volumes whose names have this prefix. It can't see or change anything else.")
  private @Nullable String prefix;

  @Option(
      names = "--quota",
      paramLabel = "SIZE",
      converter = SizeConverter.class,
      description = "The most that the sizes of those volumes may add up to.")
  private @Nullable ByteSize quota;

  @Option(
      names = "--expires",
      paramLabel = "TIME",
      description = "How long the token works, such as 90d, or never (default: never).")
  private @Nullable String expires;

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    UserRequest body =
        new UserRequest(
            name,
            role.name(),
            prefix,
            Optional.ofNullable(quota).map(ByteSize::bytes),
            UserCommand.lifetime(expires));
    Answer<UserTokenView> user =
        shared.connect().post(UserCommand.USERS, body, UserTokenView.class);
    shared.print(user, UserCommand::withToken);
  }
}
