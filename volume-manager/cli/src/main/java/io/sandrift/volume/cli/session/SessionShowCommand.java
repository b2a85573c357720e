package io.sandrift.volume.cli.session;

import io.sandrift.volume.api.sessions.SessionView;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ApiPaths;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/**
 * {@code sandrift session show}: shows a session, and the decisions that placed it on its server.
 */
@Command(
    name = "show",
    description = "Show one session: where it is, and every decision that led there.",
    exitCodeList = "3:there is no such session",
    footer = {"  sandrift session show 4f0c7a91e2d3"})
final class SessionShowCommand implements Runnable {

  @Parameters(index = "0", paramLabel = "SESSION", description = "The session's id.")
  private String session = "";

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    Answer<SessionView> answer =
        shared
            .connect()
            .get(SessionCommand.SESSIONS + "/" + ApiPaths.encoded(session), SessionView.class);
    shared.print(answer, SessionViews::one);
  }
}
