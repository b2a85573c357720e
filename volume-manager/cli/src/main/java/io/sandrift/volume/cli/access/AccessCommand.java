package io.sandrift.volume.cli.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.cli.CommandFailure;
import io.sandrift.volume.cli.ExitCode;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.cli.VolumeArgument;
import java.util.StringJoiner;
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
  static void requireChanged(JsonNode before, JsonNode after, String what) {
    if (before.equals(after)) {
      throw new CommandFailure(
          ExitCode.NOT_FOUND,
          "volume '"
              + after.path("volume").asText()
              + "' has no "
              + what
              + "; 'sandrift access list' shows what it has");
    }
  }

  private static String session(JsonNode session) {
    return session.path("client").asText()
        + " from "
        + session.path("address").asText()
        + " at "
        + session.path("server").asText();
  }

  static TextTable table(JsonNode access) {
    TextTable table =
        TextTable.ofPairs()
            .row("Volume", access.path("volume").asText())
            .row(
                "Open",
                access.path("open").asBoolean()
                    ? "yes, to all whom no rule denies"
                    : "no, only to whom a rule allows");
    access
        .path("attachedHosts")
        .forEach(
            host ->
                table.row(
                    "Attached", host.asText() + "; hosts without an attachment are kept out"));
    for (JsonNode rule : access.path("rules")) {
      StringJoiner who = new StringJoiner(" from ");
      who.add(
          rule.path("initiator").asText().isEmpty() ? "anyone" : rule.path("initiator").asText());
      if (!rule.path("network").asText().isEmpty()) {
        who.add(rule.path("network").asText());
      }
      table.row(rule.path("allow").asBoolean() ? "Allow" : "Deny", who.toString());
    }
    for (JsonNode user : access.path("chapUsers")) {
      StringJoiner only = new StringJoiner(", ", ", for ", " alone").setEmptyValue("");
      access.path("chapInitiators").path(user.asText()).forEach(name -> only.add(name.asText()));
      table.row("CHAP user", user.asText() + only);
    }
    if (access.has("mutualUser")) {
      table.row("Target's CHAP", access.path("mutualUser").asText());
    }
    access.path("sessions").forEach(session -> table.row("Still there", session(session)));
    access.path("disconnected").forEach(session -> table.row("Disconnected", session(session)));
    return table;
  }
}
