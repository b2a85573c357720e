package io.sandrift.volume.cli.sso;

import io.sandrift.volume.api.AnswerJson;
import io.sandrift.volume.api.sso.EndSignInsRequest;
import io.sandrift.volume.api.sso.SignInList;
import io.sandrift.volume.api.sso.SignInView;
import io.sandrift.volume.cli.AdminClient;
import io.sandrift.volume.cli.AdminMixin;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.text.ControlCharacters;
import java.text.Normalizer;
import java.util.List;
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
    exitCodeList = {"3:there is no such sign-in", "4:several people have that name"},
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
    List<SignInView> chosen = choose(SsoListCommand.fetch(server).value().signIns(), who);
    // The caller's own sign-in must work until the others have ended, so one request ends all.
    server.post(
        SsoCommand.SIGN_INS + "/end",
        new EndSignInsRequest(chosen.stream().map(SignInView::id).toList()));
    SignInList ended = new SignInList(chosen, chosen.size(), null);
    shared.print(AnswerJson.write(ended), () -> SsoListCommand.table(ended));
    if (shared.isTable()) {
      shared.note(
          ControlCharacters.escapeLine(
              "Ended. Tokens that this person has made still work. Find them in 'sandrift user list -o wide', and other changes with 'sandrift audit --user SUBJECT'. The subject is "
                  + chosen.get(0).subject()));
    }
  }

  /** An id or a subject comes before a name, since people can choose their names. */
  static List<SignInView> choose(List<SignInView> all, String who) {
    List<SignInView> exact =
        all.stream().filter(each -> each.id().equals(who) || each.subject().equals(who)).toList();
    if (!exact.isEmpty()) {
      return exact;
    }
    String name =
        Normalizer.normalize(who.startsWith("sso:") ? who : "sso:" + who, Normalizer.Form.NFC);
    List<String> subjects =
        all.stream()
            .filter(each -> each.name().equalsIgnoreCase(name))
            .map(SignInView::subject)
            .distinct()
            .toList();
    if (subjects.isEmpty()) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND, "'" + who + "' has no sign-in; 'sandrift sso list' shows them");
    }
    if (subjects.size() > 1) {
      throw new CommandFailure(
          ExitCode.CONFLICT,
          "%d people are called %s, so nothing was ended; give one of their subjects: %s"
              .formatted(subjects.size(), name, String.join(", ", subjects)));
    }
    // A person may have had another name at an earlier sign-in.
    return all.stream().filter(each -> subjects.contains(each.subject())).toList();
  }
}
