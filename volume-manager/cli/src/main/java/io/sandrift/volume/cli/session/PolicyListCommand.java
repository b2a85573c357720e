package io.sandrift.volume.cli.session;

import io.sandrift.volume.api.sessions.PolicyList;
import io.sandrift.volume.api.sessions.PolicyView;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.Cells;
import io.sandrift.volume.cli.TextTable;
import java.io.PrintWriter;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/**
 * The command {@code sandrift policy list}, which lists the available policies for distributing
 * iSCSI sessions over the servers, and the policy that each service class uses.
 */
@Command(
    name = "list",
    aliases = "ls",
    description = "List the policy of each service class, and the policies that there are.",
    footer = {"  sandrift policy list", "  sandrift policy list -o json | jq .kinds"})
final class PolicyListCommand implements Runnable {

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    Answer<PolicyList> answer = shared.connect().get(PolicyCommand.POLICIES, PolicyList.class);
    shared.print(answer, PolicyListCommand::table);
    if (shared.isTable()) {
      PrintWriter out = shared.out();
      out.println();
      TextTable kinds = TextTable.headed("AVAILABLE", "WHAT IT DOES");
      for (PolicyList.Kind kind : answer.value().kinds()) {
        kinds.row(kind.policy(), kind.sentence());
      }
      kinds.print(out);
    }
  }

  private static TextTable table(PolicyList answer) {
    TextTable table = TextTable.headed("SERVICE CLASS", "POLICY", "LINK", "INTAKE");
    for (PolicyView policy : answer.policies()) {
      table.row(
          policy.serviceClass(),
          policy.policy(),
          policy.link(),
          Cells.orDash(policy.intake() == null ? null : policy.intake().server()));
    }
    return table;
  }
}
