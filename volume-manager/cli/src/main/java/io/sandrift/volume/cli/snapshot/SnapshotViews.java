package io.sandrift.volume.cli.snapshot;

import static io.sandrift.volume.cli.Cells.size;

import io.sandrift.volume.api.snapshots.SnapshotList;
import io.sandrift.volume.api.snapshots.SnapshotView;
import io.sandrift.volume.cli.LabelArguments;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.text.Words;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;

/** Formats the admin API's snapshots as tables and messages. */
public final class SnapshotViews {

  private static final String DAMAGED = "damaged: may have lost data";

  private SnapshotViews() {}

  static TextTable list(SnapshotList list) {
    TextTable table = TextTable.headed("NAME", "TAKEN", "SIZE", "DATA", "FREES", "SHARED", "NOTES");
    for (SnapshotView snapshot : list.snapshots()) {
      SnapshotView.Space space = snapshot.space();
      table.row(
          snapshot.name(),
          taken(snapshot),
          size(snapshot.sizeBytes()),
          space == null ? "-" : size(space.readBytes()),
          space == null ? "-" : size(space.ownBytes()),
          space == null ? "-" : size(space.sharedBytes()),
          notes(snapshot));
    }
    return table;
  }

  /** Returns the table for snapshots whose space wasn't counted. */
  static TextTable brief(SnapshotList list) {
    TextTable table = TextTable.headed("NAME", "TAKEN", "SIZE", "NOTES");
    for (SnapshotView snapshot : list.snapshots()) {
      table.row(snapshot.name(), taken(snapshot), size(snapshot.sizeBytes()), notes(snapshot));
    }
    return table;
  }

  static TextTable one(SnapshotView snapshot) {
    TextTable table =
        TextTable.ofPairs()
            .row("Name", snapshot.name())
            .row("Taken", taken(snapshot))
            .row("Size", size(snapshot.sizeBytes()));
    if (snapshot.damaged()) {
      table.row("Content", DAMAGED);
    }
    if (!snapshot.labels().isEmpty()) {
      table.row("Labels", LabelArguments.shown(snapshot.labels()));
    }
    if (snapshot.deletedVolume() != null) {
      table.row("Volume", "deleted").row("Also named", snapshot.deletedVolume().reservedName());
    }
    SnapshotView.Space space = snapshot.space();
    if (space != null) {
      table
          .row("Data", size(space.readBytes()))
          .row("Deleting it alone frees", size(space.ownBytes()))
          .row("Shared", size(space.sharedBytes()));
    } else if (snapshot.missing() != null) {
      table.row("Sizes are missing", snapshot.missing());
    }
    holds(snapshot).forEach(hold -> table.row("Held by", hold));
    if (isScheduled(snapshot)) {
      table.row("Schedule", "every " + snapshot.schedule() + ", which will delete it");
    }
    if (!snapshot.clones().isEmpty()) {
      table.row("Clones", Words.listed(snapshot.clones()));
    }
    SnapshotView.Publication publication = snapshot.publication();
    if (!publication.published()) {
      return table.row("Published", "no");
    }
    table.row("Published", "yes, read-only");
    if (publication.sessions() != null) {
      table.row("Sessions", publication.sessions().toString());
    }
    table.row("Target", Objects.toString(publication.target(), ""));
    publication.urls().forEach(url -> table.row("URL", url));
    return table;
  }

  /** Describes the effect of deleting the snapshot. */
  static String deletion(SnapshotView snapshot) {
    SnapshotView.Space space = snapshot.space();
    String freed =
        space != null
            ? "Deleting '%s' would free %s in each copy; %s is shared, and stays."
                .formatted(snapshot.name(), size(space.ownBytes()), size(space.sharedBytes()))
            : "What deleting '%s' would free isn't known: %s."
                .formatted(snapshot.name(), Objects.toString(snapshot.missing(), ""));
    List<String> holds = holds(snapshot);
    return holds.isEmpty() ? freed : freed + " It is held by " + String.join("; ", holds) + ".";
  }

  private static List<String> holds(SnapshotView snapshot) {
    return snapshot.holds().stream().map(SnapshotView.Hold::description).toList();
  }

  private static boolean isScheduled(SnapshotView snapshot) {
    return snapshot.schedule() != null && !snapshot.schedule().matches("backup|mirror");
  }

  private static String notes(SnapshotView snapshot) {
    StringJoiner notes = new StringJoiner("; ");
    if (snapshot.damaged()) {
      notes.add(DAMAGED);
    }
    if (snapshot.deletedVolume() != null) {
      notes.add("its volume is deleted");
    }
    if (snapshot.publication().published()) {
      notes.add("published");
    }
    holds(snapshot).forEach(hold -> notes.add("held by " + hold));
    if (isScheduled(snapshot)) {
      notes.add("every " + snapshot.schedule());
    }
    if (!snapshot.clones().isEmpty()) {
      notes.add("origin of " + Words.listed(snapshot.clones()));
    }
    if (!snapshot.labels().isEmpty()) {
      notes.add(LabelArguments.shown(snapshot.labels()));
    }
    return notes.toString();
  }

  private static String taken(SnapshotView snapshot) {
    return snapshot.taken().truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
