package io.sandrift.volume.cli.session;

import picocli.CommandLine.Command;

/** {@code sandrift session}: the commands that list, show, move and disconnect iSCSI sessions. */
@Command(
    name = "session",
    description = "List, show, move and disconnect sessions.",
    subcommands = {
      SessionListCommand.class,
      SessionShowCommand.class,
      SessionMoveCommand.class,
      SessionDisconnectCommand.class
    },
    footer = {
      "  sandrift session list",
      "  sandrift session show 4f0c7a91e2d3",
      "  sandrift session move 4f0c7a91e2d3 --to server-2"
    })
public final class SessionCommand {

  /** Where the admin API keeps the sessions. */
  static final String SESSIONS = "/v1/sessions";
}
