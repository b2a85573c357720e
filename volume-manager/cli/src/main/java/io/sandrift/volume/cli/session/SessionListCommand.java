package io.sandrift.volume.cli.session;

import io.sandrift.volume.api.sessions.SessionList;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.ListOptions;
import io.sandrift.volume.cli.MissingServersWarning;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code sandrift session list}: lists the iSCSI sessions of all servers, with filters, sorting and
 * paging.
 */
@Command(
    name = "list",
    aliases = "ls",
    description = "List the sessions of all servers.",
    footer = {
      "  sandrift session list",
      "  sandrift session list --server server-1 -o json",
      "  sandrift session list --search 10.0.3.",
      "  sandrift session list --sort written --reverse --limit 10"
    })
final class SessionListCommand implements Runnable {

  @Option(names = "--server", paramLabel = "ID", description = "Only those at this server.")
  private String server = "";

  @Option(names = "--volume", paramLabel = "NAME", description = "Only those of this volume.")
  private String volume = "";

  @Option(
      names = "--sort",
      paramLabel = "KEY",
      description =
          "id (default), client, address, volume, server, since, commands, read or written.")
  private String sort = "";

  @Mixin private ListOptions options = new ListOptions();
  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    Answer<SessionList> answer =
        options.fetch(
            shared.connect(),
            SessionCommand.SESSIONS,
            "sessions",
            sort,
            Map.of("server", server, "volume", volume),
            SessionList.class);
    shared.print(answer, list -> SessionViews.list(list.sessions()));
    SessionList page = answer.value();
    options.printPosition(
        page.sessions().size(), page.total(), page.next() != null, "sessions", shared);
    MissingServersWarning.print(page.missing(), shared.err());
  }
}
