package io.sandrift.volume.cli.access;

import io.sandrift.volume.api.access.AccessView;
import io.sandrift.volume.cli.Answer;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.cli.VolumeArgument;
import java.util.List;
import java.util.StringJoiner;
import java.util.stream.Stream;
import picocli.CommandLine.Command;

/** {@code sandrift access}: the commands that control which initiators may log in to a volume. */
@Command(
    name = "access",
    description = {
      "Say who may log in to a volume, by initiator name, by network, and by CHAP.",
      "",
      "A volume admits the initiators that a rule allows, and an open volume admits all. A deny rule wins"
          + " in any case. A change that revokes the login of a current session"
          + " needs --disconnect or --keep-sessions."
    },
    subcommands = {
      AccessListCommand.class,
      AccessRuleCommand.Allow.class,
      AccessRuleCommand.Deny.class,
      AccessRuleCommand.Forget.class,
      AccessOpenCommand.Open.class,
      AccessOpenCommand.Close.class,
      AccessChapCommand.class
    },
    exitCodeList = ExitCode.NOT_FOUND_LINE,
    footer = {
      "  sandrift access allow db --initiator iqn.2026-11.com.example:host1",
      "  sandrift access allow db --network 10.1.0.0/16",
      "  sandrift access chap db --user host1 --secret-file host1.secret",
      "  sandrift access list db"
    })
public final class AccessCommand {

  static String path(VolumeArgument volume) {
    return volume.path() + "/access";
  }

  /**
   * Checks that a removal has changed the access list.
   *
   * @param what names the removed entry, for the message
   * @throws CommandFailure if there was no such entry, because the intended entry may exist under
   *     another name
   */
  static void requireChanged(Answer<AccessView> before, Answer<AccessView> after, String what) {
    if (before.equals(after)) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          "volume '"
              + after.value().volume()
              + "' has no "
              + what
              + "; 'sandrift access list' shows what it has");
    }
  }

  private static String session(AccessView.Session session) {
    return session.client() + " from " + session.address() + " at " + session.server();
  }

  static TextTable table(AccessView access) {
    TextTable table =
        TextTable.ofPairs()
            .row("Volume", access.volume())
            .row(
                "Open",
                access.open()
                    ? "yes, to all whom no rule denies"
                    : "no, only to whom a rule allows");
    access
        .attachedHosts()
        .forEach(
            host -> table.row("Attached", host + "; hosts without an attachment are kept out"));
    for (AccessView.Rule rule : access.rules()) {
      StringJoiner who = new StringJoiner(" from ");
      who.add(rule.initiator().isEmpty() ? "anyone" : rule.initiator());
      if (!rule.network().isEmpty()) {
        who.add(rule.network());
      }
      table.row(rule.allow() ? "Allow" : "Deny", who.toString());
    }
    for (String user : access.chapUsers()) {
      StringJoiner only = new StringJoiner(", ", ", for ", " alone").setEmptyValue("");
      access.chapInitiators().getOrDefault(user, List.of()).forEach(only::add);
      table.row("CHAP user", user + only);
    }
    if (access.mutualUser() != null) {
      table.row("Target's CHAP", access.mutualUser());
    }
    Stream.ofNullable(access.sessions())
        .flatMap(List::stream)
        .forEach(session -> table.row("Still there", session(session)));
    Stream.ofNullable(access.disconnected())
        .flatMap(List::stream)
        .forEach(session -> table.row("Disconnected", session(session)));
    return table;
  }
}
