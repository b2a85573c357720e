package io.sandrift.volume.cli.volume;

import static io.sandrift.volume.cli.Cells.listed;
import static io.sandrift.volume.cli.Cells.size;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.cli.LabelArguments;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.cli.VolumeImports;
import io.sandrift.volume.mirroring.VolumeMirror;
import io.sandrift.volume.text.ControlCharacters;
import io.sandrift.volume.text.Words;
import java.util.Arrays;
import java.util.Set;

/** Formats the admin API's volumes as tables. */
final class VolumeViews {

  private VolumeViews() {}

  static TextTable list(JsonNode volumes) {
    // The last column is there only if a volume has labels.
    int columns = volumes.findValues(Labels.FIELD).stream().allMatch(JsonNode::isEmpty) ? 8 : 9;
    String[] headings = {
      "NAME", "SIZE", "USED", "ONLINE", "SESSIONS", "COPIES", "STATE", "URL", "LABELS"
    };
    TextTable table = TextTable.headed(Arrays.copyOf(headings, columns)).onlyIfWide("URL");
    for (JsonNode volume : volumes) {
      String[] cells = {
        volume.path("name").asText(),
        size(volume, "sizeBytes"),
        volume.has("countedAt") ? "shared" : used(volume, ""),
        volume.path("online").asBoolean() ? "yes" : "no",
        volume.path("sessions").asText(),
        copies(volume.path("redundancy")),
        listedState(volume),
        volume.path("urls").path(0).asText("-"),
        LabelArguments.shown(volume)
      };
      table.row(Arrays.copyOf(cells, columns));
    }
    return table;
  }

  private static String listedState(JsonNode volume) {
    String copies = volume.at("/redundancy/state").asText("-");
    if (isMirrorStandby(volume)) {
      return "standby," + copies;
    }
    if (volume.has("import") || volume.has("copy")) {
      return "incomplete";
    }
    return copies + (volume.has("damaged") ? ",damaged" : "");
  }

  private static boolean isMirrorStandby(JsonNode volume) {
    return volume.at("/import/id").asText().equals(VolumeImports.MIRROR_MARK);
  }

  /**
   * What the creator of a volume needs to know.
   *
   * @param access its access list; missing if the user may not read that
   */
  static TextTable created(JsonNode volume, JsonNode access) {
    TextTable table =
        TextTable.ofPairs()
            .row("Name", volume.path("name").asText())
            .row("Size", size(volume, "sizeBytes"));
    lineage(table, volume);
    damage(table, volume);
    JsonNode redundancy = volume.path("redundancy");
    // A new volume has no primary yet, which the API can't tell from a failover.
    boolean isStarting =
        redundancy.isMissingNode()
            || (redundancy.path("state").asText().equals("failing-over")
                && redundancy.path("away").isEmpty());
    if (isStarting) {
      table.row("Copies", copies(redundancy)).row("State", "starting");
    } else {
      redundancy(table, redundancy);
    }
    if (!access.isMissingNode()) {
      table.row("Access", whoMayLogIn(access));
    }
    volume.path("urls").forEach(url -> table.row("URL", url.asText()));
    return table;
  }

  private static String whoMayLogIn(JsonNode access) {
    if (access.path("open").asBoolean()) {
      return "open to all hosts";
    }
    return access.path("rules").isEmpty() && access.path("attachedHosts").isEmpty()
        ? "closed: no host may log in yet"
        : "only allowed or attached hosts may log in";
  }

  static TextTable one(JsonNode volume) {
    TextTable table =
        TextTable.ofPairs()
            .row("Name", volume.path("name").asText())
            .row("Used", used(volume, "counted with "));
    if (volume.path("replicas").asInt() > 1 && !volume.has("countedAt")) {
      table.row("Used by all copies", size(volume, "allocatedBytes"));
    }
    if (!volume.path(Labels.FIELD).isEmpty()) {
      table.row("Labels", LabelArguments.shown(volume));
    }
    if (volume.has("copy")) {
      table.row(
          "Content", "incomplete, and closed to hosts: " + volume.at("/copy/detail").asText());
    }
    damage(table, volume);
    if (volume.has("deleted")) {
      table.row("Deleted", volume.path("deleted").asText());
    }
    if (volume.path("protected").asBoolean()) {
      table.row("Protected", "yes, from deletion and rollback");
    }
    incomplete(table, volume);
    lineage(table, volume);
    VolumeProperties.ALL.stream()
        .filter(property -> volume.has(property.field()) && !property.isLimit())
        .filter(property -> !property.field().equals("replicas"))
        .forEach(
            property ->
                table.row(property.title(), property.format(volume.path(property.field()))));
    PlacementViews.addTo(table, volume);
    LimitViews.addTo(table, volume);
    if (!volume.has("redundancy")) {
      table.row("Copies", volume.path("replicas").asText());
    }
    redundancy(table, volume.path("redundancy"))
        .row("Created", volume.path("created").asText())
        .row("Id", volume.path("id").asText())
        .row("Online", volume.path("online").asBoolean() ? "yes" : "no")
        .row("Sessions", volume.path("sessions").asText())
        .row(
            "Local I/O",
            Math.round(100 * volume.path("localShare").asDouble(1))
                + " % served without forwarding to another server")
        .row("Target", volume.path("target").asText());
    volume.path("urls").forEach(url -> table.row("URL", url.asText()));
    return table;
  }

  private static void damage(TextTable table, JsonNode volume) {
    if (volume.has("damaged")) {
      table.row(
          "Damaged",
          "it may have lost data; restore a backup, or check it and run 'sandrift backup accept-loss %s'"
              .formatted(volume.path("name").asText()));
    }
  }

  private static void incomplete(TextTable pairs, JsonNode volume) {
    JsonNode mirror = volume.path(VolumeMirror.FIELD);
    if (!mirror.isMissingNode()) {
      pairs.row(
          "Mirror",
          "%s, with %s".formatted(mirror.path("name").asText(), mirror.path("pair").asText()));
    }
    if (mirror.path("departed").asBoolean()) {
      pairs.row(
          "Content",
          "it has left its mirror, and is closed to hosts; 'sandrift mirror release %s %s' opens it"
              .formatted(mirror.path("name").asText(), volume.path("name").asText()));
    } else if (isMirrorStandby(volume)) {
      pairs.row("Content", "a mirror's standby, closed to hosts; see 'sandrift mirror status'");
    } else if (volume.has("import")) {
      pairs
          .row(
              "Content",
              "incomplete, and closed to hosts: an import began at %s, and hasn't ended"
                  .formatted(volume.at("/import/began").asText()))
          .row("Import from", ControlCharacters.escapeLine(volume.at("/import/source").asText()))
          .row(
              "If it was cut off",
              "repeat it, roll back to an earlier snapshot, or 'sandrift volume import %s --give-up'"
                  .formatted(volume.path("name").asText()));
    }
  }

  private static void lineage(TextTable pairs, JsonNode volume) {
    if (volume.path("snapshots").asInt() > 0) {
      pairs.row("Snapshots", volume.path("snapshots").asText() + ", counted in what is used");
    }
    if (volume.has("origin")) {
      pairs.row("Clone of", volume.at("/origin/name").asText(formerOrigin(volume)));
    }
    if (volume.has("from") && !volume.has("origin")) {
      pairs.row("Copy of", volume.path("from").asText());
    }
    if (volume.has("relatives")) {
      pairs.row("Relatives", relatives(volume) + "; they share their space and their servers");
    }
  }

  private static String formerOrigin(JsonNode volume) {
    String from = volume.path("from").asText();
    if (from.isEmpty()) {
      return "a snapshot that is deleted";
    }
    return from
        + (from.contains(":")
            ? ", a snapshot that is deleted"
            : ", as it was when this volume was created");
  }

  /** The server names the first few. */
  static String relatives(JsonNode volume) {
    JsonNode names = volume.at("/relatives/names");
    int more = volume.at("/relatives/count").asInt() - names.size();
    return listed(names) + (more > 0 ? " and " + more + " more" : "");
  }

  /** Adds the rows that say how safe a volume is, if the server tells. */
  static TextTable redundancy(TextTable pairs, JsonNode redundancy) {
    if (redundancy.isMissingNode()) {
      return pairs;
    }
    pairs
        .row("Copies", copies(redundancy))
        .row("State", state(redundancy))
        .row("One more loss", redundancy.at("/nextLoss/summary").asText());
    int sharing = redundancy.at("/partitions/sharingAZone").asInt();
    if (sharing > 0) {
      pairs.row("Zones", "copies share a zone in " + Words.counted(sharing, "partition"));
    }
    return redundancy.has("advice")
        ? pairs.row("What to do", redundancy.path("advice").asText())
        : pairs;
  }

  static String state(JsonNode redundancy) {
    return redundancy.path("state").asText() + ": " + redundancy.path("summary").asText();
  }

  /** Whether it has all the copies that it should have. */
  static boolean isComplete(JsonNode redundancy) {
    return Set.of("whole", "single-copy").contains(redundancy.path("state").asText());
  }

  private static String copies(JsonNode redundancy) {
    return redundancy.isMissingNode()
        ? "-"
        : redundancy.path("copies").asText() + "/" + redundancy.path("wanted").asText();
  }

  /** What one copy takes, or with which relative that is counted. */
  static String used(JsonNode volume, String beforeRelative) {
    if (volume.has("countedAt")) {
      return beforeRelative + volume.path("countedAt").asText();
    }
    return size(volume, volume.has("dataBytes") ? "dataBytes" : "allocatedBytes");
  }
}
