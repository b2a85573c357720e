package io.sandrift.volume.cli.session;

import io.sandrift.volume.api.sessions.MoveRequest;
import io.sandrift.volume.api.sessions.SessionView;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ApiPaths;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command {@code sandrift session move}, which moves an iSCSI session to another server while
 * its I/O continues, and waits until it has arrived.
 */
@Command(
    name = "move",
    description =
        "Move a session to another server, and wait until it has arrived; its I/O continues.",
    exitCodeList = {
      "3:there is no such session",
      "4:it is there already, on its way, the server can't take it, or its login would be refused"
    },
    footer = {"  sandrift session move 4f0c7a91e2d3 --to server-2"})
final class SessionMoveCommand implements Runnable {

  @Parameters(index = "0", paramLabel = "SESSION", description = "The session's id.")
  private String session = "";

  @Option(
      names = "--to",
      required = true,
      paramLabel = "ID",
      description = "The server to move it to.")
  private String to = "";

  @Option(names = "--reason", paramLabel = "TEXT", description = "Why; kept with the decision.")
  private String reason = "asked for at the command line";

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    Answer<SessionView> answer =
        shared
            .connect()
            .post(
                SessionCommand.SESSIONS + "/" + ApiPaths.encoded(session) + "/move",
                new MoveRequest(to, reason),
                SessionView.class);
    shared.print(answer, SessionViews::one);
  }
}
