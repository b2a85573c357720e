package io.sandrift.volume.cli.sso;

import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.sso.EndSignInsRequest;
import io.sandrift.volume.api.sso.SignInList;
import io.sandrift.volume.api.sso.SignInView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** The command {@code sandrift sso end}, which ends one sign-in, or all of a person's. */
@Command(
    name = "end",
    description = {
      "End one sign-in, or all of a person's, and list those.",
      "The person can sign in again, unless the provider or the roles prevent it."
    },
    exitCodeList = "3:there is no such sign-in",
    footer = {"  sandrift sso end ann@example.com", "  sandrift sso end 5f1c09a27be4d310"})
final class SsoEndCommand implements Runnable {

  @Parameters(
      index = "0",
      paramLabel = "WHO",
      description = "A person's name or subject, or the id of one sign-in.")
  private String who = "";

  @Mixin private AdminMixin shared = new AdminMixin();

  @Override
  public void run() {
    AdminClient server = shared.connect();
    List<SignInView> all = SsoListCommand.fetch(server).value().signIns();
    // A person may have had another name at an earlier sign-in.
    Set<String> subjects =
        all.stream().filter(this::namesPerson).map(SignInView::subject).collect(Collectors.toSet());
    List<SignInView> chosen =
        all.stream()
            .filter(each -> each.id().equals(who) || subjects.contains(each.subject()))
            .toList();
    if (chosen.isEmpty()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND, "'" + who + "' has no sign-in; 'sandrift sso list' shows them");
    }
    // The caller's own sign-in must work until the others have ended, so one request ends all.
    server.post(
        SsoCommand.SIGN_INS + "/end",
        new EndSignInsRequest(chosen.stream().map(SignInView::id).toList()));
    SignInList ended = new SignInList(chosen, chosen.size(), null);
    shared.print(AnswerJson.write(ended), () -> SsoListCommand.table(ended));
    if (shared.isTable()) {
      shared.note(
          "Ended. Tokens that this person has made still work; 'sandrift user list' shows them.");
    }
  }

  private boolean namesPerson(SignInView signIn) {
    return signIn.subject().equals(who)
        || signIn.name().equalsIgnoreCase(who)
        || signIn.name().equalsIgnoreCase("sso:" + who);
  }
}
