package io.sandrift.volume.cli.session;

import static io.sandrift.volume.cli.Cells.size;

import io.sandrift.volume.api.sessions.AssignmentView;
import io.sandrift.volume.api.sessions.SessionView;
import io.sandrift.volume.cli.TextTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;

/** Formats the admin API's sessions as tables. */
final class SessionViews {

  /** The numbers of a decision that its expected and measured gain already show. */
  private static final Pattern SHOWN_IN_WORDS =
      Pattern.compile("(before|after)\\..*|link\\.(before|after)|share\\.toCopy");

  private SessionViews() {}

  static TextTable list(List<SessionView> sessions) {
    TextTable table =
        TextTable.headed("SESSION", "VOLUME", "SERVER", "POLICY", "COMMANDS", "SINCE", "CLIENT")
            .onlyIfWide("POLICY", "SINCE");
    for (SessionView session : sessions) {
      table.row(
          session.id(),
          session.volume(),
          server(session),
          session.why() == null ? "-" : session.why().policy(),
          Long.toString(session.commands()),
          session.since().toString(),
          session.client());
    }
    return table;
  }

  static TextTable one(SessionView session) {
    TextTable table =
        TextTable.ofPairs()
            .row("Session", session.id())
            .row("Client", session.client())
            .row("Volume", session.volume())
            .row("Service class", session.serviceClass())
            .row("Server", server(session))
            .row("Since", session.since().toString())
            .row("Connection from", session.address())
            .row("Commands", Long.toString(session.commands()))
            .row("Read", size(session.bytesRead()))
            .row("Written", size(session.bytesWritten()));
    if (session.loginRefusal() != null) {
      table.row("Can't be moved", session.loginRefusal());
    }
    if (session.data() != null) {
      table.row("Data here", data(session.data()));
    }
    SessionView.Zones zones = session.zones();
    if (zones != null) {
      table
          .row("Host's zone", zone(zones.host()))
          .row("Server's zone", zone(zones.server()))
          .row("Crossing zones", percent(zones.crossingShare()) + " of the bytes read");
    }
    AssignmentView why = session.why();
    table.row(
        "Why here",
        why != null ? why.policy() + ": " + why.reason() : "it was taken in without a decision");
    if (why != null) {
      trace(table, why);
      numbers(table, why);
    }
    for (AssignmentView decision :
        Objects.requireNonNullElse(session.decisions(), List.<AssignmentView>of())) {
      String from = decision.from();
      table.row(
          decision.at().toString(),
          decision.kind()
              + (from.isEmpty() ? "" : " from " + from)
              + " to "
              + decision.to()
              + " by "
              + decision.by()
              + ", "
              + decision.policy()
              + ": "
              + decision.reason());
      if (decision.expected() != null) {
        table.row("", expected(decision.expected()));
      }
      if (decision.gain() != null) {
        table.row("", gain(decision.gain()));
      }
      trace(table, decision);
      numbers(table, decision);
    }
    return table;
  }

  private static String zone(String name) {
    return name.isEmpty() ? "none" : name;
  }

  private static String data(SessionView.Data data) {
    double lacking = data.lackingShare();
    return "the server "
        + (lacking > 0 ? "lacks " + percent(lacking) + " of" : "has all of")
        + " the volume, and is the primary of "
        + percent(data.primaryShare());
  }

  private static String expected(AssignmentView.Expected expected) {
    double toCopy = expected.shareToCopy();
    return "expected: demand on the busiest link falls from %s to %s of its speed, %s"
        .formatted(
            percent(expected.linkBefore()),
            percent(expected.linkAfter()),
            toCopy > 0 ? "after copying " + percent(toCopy) + " of the volume" : "without copying");
  }

  private static String percent(double share) {
    return Math.round(100 * share) + " %";
  }

  private static String gain(AssignmentView.Gain gain) {
    return (gain.hurt() ? "hurt: " : "gain: ")
        + "from "
        + service(gain.before())
        + " to "
        + service(gain.after());
  }

  private static String service(AssignmentView.Service got) {
    long failed = Math.round(100 * got.failedShare());
    return String.format(
        Locale.ROOT,
        "%.1f MB/s (%d IOPS, %.2f ms%s)",
        got.bytesPerSecond() / 1e6,
        got.operationsPerSecond(),
        got.latencyMillis(),
        failed == 0 ? "" : ", " + failed + " % errors");
  }

  private static void trace(TextTable table, AssignmentView decision) {
    String trace = decision.trace();
    if (!trace.isEmpty()) {
      table.row("", "trace " + trace + " in the servers' logs");
    }
  }

  private static void numbers(TextTable table, AssignmentView decision) {
    List<String> numbers = new ArrayList<>();
    for (var number : decision.numbers().entrySet()) {
      if (!SHOWN_IN_WORDS.matcher(number.getKey()).matches()) {
        numbers.add("%s=%.3f".formatted(number.getKey(), number.getValue()));
      }
    }
    if (!numbers.isEmpty()) {
      table.row("", String.join(" ", numbers));
    }
  }

  private static String server(SessionView session) {
    return session.server() + (session.movingTo() == null ? "" : " -> " + session.movingTo());
  }
}
