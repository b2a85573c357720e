package io.sandrift.volume.cli.session;

import io.sandrift.volume.api.ApiRequest;
import io.sandrift.volume.api.sessions.EndedSessionView;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.ApiPaths;
import io.sandrift.volume.cli.TextTable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift session disconnect}, which ends an iSCSI session. It doesn't keep the
 * initiator from logging in again.
 */
@Command(
    name = "disconnect",
    description = {
      "End a session.",
      "Most initiators log in again at once. To keep one out, use 'access deny --disconnect'."
    },
    exitCodeList = {"3:there is no such session", "4:its server did not end it"},
    footer = {"  sandrift session list --volume db", "  sandrift session disconnect 4f0c7a91e2d3"})
final class SessionDisconnectCommand implements Runnable {

  @Parameters(index = "0", paramLabel = "SESSION", description = "The session's id.")
  private String session = "";

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    String path = SessionCommand.SESSIONS + "/" + ApiPaths.encoded(session) + "/disconnect";
    shared.print(
        shared.connect().post(path, ApiRequest.empty(), EndedSessionView.class),
        SessionDisconnectCommand::table);
  }

  private static TextTable table(EndedSessionView ended) {
    return TextTable.ofPairs()
        .row("Disconnected", ended.client())
        .row("Address", ended.address())
        .row("Volume", ended.volume())
        .row("Server", ended.server());
  }
}
