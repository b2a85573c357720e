package io.sandrift.volume.cli.sso;

import io.sandrift.volume.api.sso.SignInList;
import io.sandrift.volume.api.sso.SignInView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.TextTable;
import java.time.temporal.ChronoUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** The command {@code sandrift sso list}, which lists people's sign-ins. */
@Command(
    name = "list",
    aliases = "ls",
    description = "List the sign-ins that are valid now.",
    footer = {"  sandrift sso list", "  sandrift sso list -o wide"})
final class SsoListCommand implements Runnable {

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    shared.print(fetch(shared.connect()), SsoListCommand::table);
  }

  static Answer<SignInList> fetch(AdminClient server) {
    return server.list(SsoCommand.SIGN_INS, "signIns", SignInList.class);
  }

  static TextTable table(SignInList list) {
    TextTable table =
        TextTable.headed("ID", "NAME", "ROLE", "FROM", "EXPIRES", "FLOW", "SINCE", "SUBJECT")
            .onlyIfWide("FLOW", "SINCE", "SUBJECT");
    for (SignInView each : list.signIns()) {
      table.row(
          each.id(),
          each.name(),
          each.role(),
          each.from(),
          each.expires().truncatedTo(ChronoUnit.SECONDS).toString(),
          each.flow(),
          each.created().truncatedTo(ChronoUnit.SECONDS).toString(),
          each.subject());
    }
    return table;
  }
}
