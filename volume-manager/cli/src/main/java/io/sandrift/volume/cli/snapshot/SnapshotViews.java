package io.sandrift.volume.cli.snapshot;

import static io.sandrift.volume.cli.Cells.listed;
import static io.sandrift.volume.cli.Cells.sizeIfKnown;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.cli.LabelArguments;
import io.sandrift.volume.cli.TextTable;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.StringJoiner;

/** Formats the admin API's snapshots as tables and messages. */
public final class SnapshotViews {

  private static final String DAMAGED = "damaged: may have lost data";

  private SnapshotViews() {}

  static TextTable list(JsonNode snapshots) {
    TextTable table = TextTable.headed("NAME", "TAKEN", "SIZE", "DATA", "FREES", "SHARED", "NOTES");
    for (JsonNode snapshot : snapshots) {
      table.row(
          snapshot.path("name").asText(),
          taken(snapshot),
          sizeIfKnown(snapshot, "sizeBytes"),
          sizeIfKnown(snapshot, "readBytes"),
          sizeIfKnown(snapshot, "ownBytes"),
          sizeIfKnown(snapshot, "sharedBytes"),
          notes(snapshot));
    }
    return table;
  }

  /** Returns the table for snapshots whose space wasn't counted. */
  static TextTable brief(JsonNode snapshots) {
    TextTable table = TextTable.headed("NAME", "TAKEN", "SIZE", "NOTES");
    for (JsonNode snapshot : snapshots) {
      table.row(
          snapshot.path("name").asText(),
          taken(snapshot),
          sizeIfKnown(snapshot, "sizeBytes"),
          notes(snapshot));
    }
    return table;
  }

  static TextTable one(JsonNode snapshot) {
    TextTable table =
        TextTable.ofPairs()
            .row("Name", snapshot.path("name").asText())
            .row("Taken", taken(snapshot))
            .row("Size", sizeIfKnown(snapshot, "sizeBytes"));
    if (snapshot.has("damaged")) {
      table.row("Content", DAMAGED);
    }
    if (!snapshot.path(Labels.FIELD).isEmpty()) {
      table.row("Labels", LabelArguments.shown(snapshot));
    }
    if (snapshot.has("volumeDeleted")) {
      table.row("Volume", "deleted").row("Also named", snapshot.path("reservedName").asText());
    }
    if (snapshot.has("readBytes")) {
      table
          .row("Data", sizeIfKnown(snapshot, "readBytes"))
          .row("Deleting it alone frees", sizeIfKnown(snapshot, "ownBytes"))
          .row("Shared", sizeIfKnown(snapshot, "sharedBytes"));
    } else if (snapshot.has("missing")) {
      table.row("Sizes are missing", snapshot.path("missing").asText());
    }
    holds(snapshot).forEach(hold -> table.row("Held by", hold));
    if (isScheduled(snapshot)) {
      table.row(
          "Schedule", "every " + snapshot.path("schedule").asText() + ", which will delete it");
    }
    if (!snapshot.path("clones").isEmpty()) {
      table.row("Clones", listed(snapshot.path("clones")));
    }
    if (!snapshot.path("published").asBoolean()) {
      return table.row("Published", "no");
    }
    table.row("Published", "yes, read-only");
    if (snapshot.has("sessions")) {
      table.row("Sessions", snapshot.path("sessions").asText());
    }
    table.row("Target", snapshot.path("target").asText());
    snapshot.path("urls").forEach(url -> table.row("URL", url.asText()));
    return table;
  }

  /** Describes the effect of deleting the snapshot. */
  static String deletion(JsonNode snapshot) {
    String name = snapshot.path("name").asText();
    String freed =
        snapshot.has("ownBytes")
            ? "Deleting '%s' would free %s in each copy; %s is shared, and stays."
                .formatted(
                    name, sizeIfKnown(snapshot, "ownBytes"), sizeIfKnown(snapshot, "sharedBytes"))
            : "What deleting '%s' would free isn't known: %s."
                .formatted(name, snapshot.path("missing").asText());
    List<String> holds = holds(snapshot);
    return holds.isEmpty() ? freed : freed + " It is held by " + String.join("; ", holds) + ".";
  }

  private static List<String> holds(JsonNode snapshot) {
    return snapshot.path("holds").findValuesAsText("description");
  }

  private static boolean isScheduled(JsonNode snapshot) {
    return snapshot.has("schedule") && !snapshot.path("schedule").asText().matches("backup|mirror");
  }

  private static String notes(JsonNode snapshot) {
    StringJoiner notes = new StringJoiner("; ");
    if (snapshot.has("damaged")) {
      notes.add(DAMAGED);
    }
    if (snapshot.has("volumeDeleted")) {
      notes.add("its volume is deleted");
    }
    if (snapshot.path("published").asBoolean()) {
      notes.add("published");
    }
    holds(snapshot).forEach(hold -> notes.add("held by " + hold));
    if (isScheduled(snapshot)) {
      notes.add("every " + snapshot.path("schedule").asText());
    }
    if (!snapshot.path("clones").isEmpty()) {
      notes.add("origin of " + listed(snapshot.path("clones")));
    }
    if (!snapshot.path(Labels.FIELD).isEmpty()) {
      notes.add(LabelArguments.shown(snapshot));
    }
    return notes.toString();
  }

  private static String taken(JsonNode snapshot) {
    return Instant.parse(snapshot.path("taken").asText())
        .truncatedTo(ChronoUnit.SECONDS)
        .toString();
  }
}
