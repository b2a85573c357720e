package io.sandrift.volume.cli.session;

import static io.sandrift.volume.cli.Cells.size;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.cli.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Formats the admin API's sessions as tables. */
final class SessionViews {

  /** The numbers of a decision that its expected and measured gain already show. */
  private static final Pattern SHOWN_IN_WORDS =
      Pattern.compile("(before|after)\\..*|link\\.(before|after)|share\\.toCopy");

  private SessionViews() {}

  static TextTable list(JsonNode sessions) {
    TextTable table =
        TextTable.headed("SESSION", "VOLUME", "SERVER", "POLICY", "COMMANDS", "SINCE", "CLIENT")
            .onlyIfWide("POLICY", "SINCE");
    for (JsonNode session : sessions) {
      table.row(
          session.path("id").asText(),
          session.path("volume").asText(),
          server(session),
          session.path("why").path("policy").asText("-"),
          session.path("commands").asText(),
          session.path("since").asText(),
          session.path("client").asText());
    }
    return table;
  }

  static TextTable one(JsonNode session) {
    TextTable table =
        TextTable.ofPairs()
            .row("Session", session.path("id").asText())
            .row("Client", session.path("client").asText())
            .row("Volume", session.path("volume").asText())
            .row("Service class", session.path("serviceClass").asText())
            .row("Server", server(session))
            .row("Since", session.path("since").asText())
            .row("Connection from", session.path("address").asText())
            .row("Commands", session.path("commands").asText())
            .row("Read", size(session, "bytesRead"))
            .row("Written", size(session, "bytesWritten"));
    if (session.has("loginRefusal")) {
      table.row("Can't be moved", session.path("loginRefusal").asText());
    }
    if (session.has("data")) {
      table.row("Data here", data(session.path("data")));
    }
    JsonNode zones = session.path("zones");
    if (zones.isObject()) {
      table
          .row("Host's zone", zone(zones.path("host")))
          .row("Server's zone", zone(zones.path("server")))
          .row("Crossing zones", percent(zones.path("crossingShare")) + " of the bytes read");
    }
    JsonNode why = session.path("why");
    table.row(
        "Why here",
        why.isObject()
            ? why.path("policy").asText() + ": " + why.path("reason").asText()
            : "it was taken in without a decision");
    trace(table, why);
    numbers(table, why);
    for (JsonNode decision : session.path("decisions")) {
      String from = decision.path("from").asText();
      table.row(
          decision.path("at").asText(),
          decision.path("kind").asText()
              + (from.isEmpty() ? "" : " from " + from)
              + " to "
              + decision.path("to").asText()
              + " by "
              + decision.path("by").asText()
              + ", "
              + decision.path("policy").asText()
              + ": "
              + decision.path("reason").asText());
      if (decision.has("expected")) {
        table.row("", expected(decision.path("expected")));
      }
      if (decision.has("gain")) {
        table.row("", gain(decision.path("gain")));
      }
      trace(table, decision);
      numbers(table, decision);
    }
    return table;
  }

  private static String zone(JsonNode name) {
    return name.asText().isEmpty() ? "none" : name.asText();
  }

  private static String data(JsonNode data) {
    JsonNode lacking = data.path("lackingShare");
    return "the server "
        + (lacking.asDouble() > 0 ? "lacks " + percent(lacking) + " of" : "has all of")
        + " the volume, and is the primary of "
        + percent(data.path("primaryShare"));
  }

  private static String expected(JsonNode expected) {
    JsonNode toCopy = expected.path("shareToCopy");
    return "expected: demand on the busiest link falls from %s to %s of its speed, %s"
        .formatted(
            percent(expected.path("linkBefore")),
            percent(expected.path("linkAfter")),
            toCopy.asDouble() > 0
                ? "after copying " + percent(toCopy) + " of the volume"
                : "without copying");
  }

  private static String percent(JsonNode share) {
    return Math.round(100 * share.asDouble()) + " %";
  }

  private static String gain(JsonNode gain) {
    return (gain.path("hurt").asBoolean() ? "hurt: " : "gain: ")
        + "from "
        + service(gain.path("before"))
        + " to "
        + service(gain.path("after"));
  }

  private static String service(JsonNode got) {
    long failed = Math.round(100 * got.path("failedShare").asDouble());
    return String.format(
        Locale.ROOT,
        "%.1f MB/s (%d IOPS, %.2f ms%s)",
        got.path("bytesPerSecond").asDouble() / 1e6,
        got.path("operationsPerSecond").asLong(),
        got.path("latencyMillis").asDouble(),
        failed == 0 ? "" : ", " + failed + " % errors");
  }

  private static void trace(TextTable table, JsonNode decision) {
    String trace = decision.path("trace").asText();
    if (!trace.isEmpty()) {
      table.row("", "trace " + trace + " in the servers' logs");
    }
  }

  private static void numbers(TextTable table, JsonNode decision) {
    List<String> numbers = new ArrayList<>();
    for (var number : decision.path("numbers").properties()) {
      if (!SHOWN_IN_WORDS.matcher(number.getKey()).matches()) {
        numbers.add("%s=%.3f".formatted(number.getKey(), number.getValue().asDouble()));
      }
    }
    if (!numbers.isEmpty()) {
      table.row("", String.join(" ", numbers));
    }
  }

  private static String server(JsonNode session) {
    String to = session.path("movingTo").asText("");
    boolean isMoving = !to.isEmpty() && !to.equals("null");
    return session.path("server").asText() + (isMoving ? " -> " + to : "");
  }
}
