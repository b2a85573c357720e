package io.sandrift.volume.cli.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.TextTable;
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
    JsonNode answer = shared.connect().list(UserCommand.USERS, "users");
    shared.print(
        answer,
        () -> {
          TextTable table =
              TextTable.headed("NAME", "ROLE", "CREATED", "TOKEN SINCE", "VOLUMES", "EXPIRES");
          for (JsonNode user : answer.path("users")) {
            table.row(
                user.path("name").asText(),
                user.path("role").asText(),
                user.path("created").asText(),
                user.path("rotated").asText(),
                UserCommand.scope(user),
                user.path("expires").asText("never"));
          }
          return table;
        });
  }
}
