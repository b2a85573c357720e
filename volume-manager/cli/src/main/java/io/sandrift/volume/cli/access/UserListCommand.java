package io.sandrift.volume.cli.access;

import io.sandrift.volume.api.users.UserList;
import io.sandrift.volume.api.users.UserView;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.TextTable;
import java.util.Objects;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code sandrift user list}, which lists the users of the admin API. */
@Command(
    name = "list",
    aliases = "ls",
    description = "List the users of the admin API, by name.",
    footer = "  sandrift user list")
final class UserListCommand implements Runnable {

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    shared.print(
        shared.connect().list(UserCommand.USERS, "users", UserList.class), UserListCommand::table);
  }

  private static TextTable table(UserList list) {
    TextTable table =
        TextTable.headed(
                "NAME",
                "ROLE",
                "CREATED",
                "TOKEN SINCE",
                "VOLUMES",
                "EXPIRES",
                "MADE BY",
                "SUBJECT")
            .onlyIfWide("SUBJECT");
    for (UserView user : list.users()) {
      table.row(
          user.name(),
          user.role(),
          user.created().toString(),
          user.rotated().toString(),
          UserCommand.scope(user),
          UserCommand.expiry(user),
          Objects.toString(user.madeBy(), "-"),
          Objects.toString(user.madeBySubject(), "-"));
    }
    return table;
  }
}
