package io.sandrift.volume.cli.volume;

import static io.sandrift.volume.cli.Cells.size;

import io.sandrift.volume.api.operations.OperationView;
import io.sandrift.volume.api.volumes.ImportView;
import io.sandrift.volume.api.volumes.PropertiesView;
import io.sandrift.volume.api.volumes.RedundancyView;
import io.sandrift.volume.api.volumes.RelativesView;
import io.sandrift.volume.api.volumes.VolumeView;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.cli.LabelArguments;
import io.sandrift.volume.cli.TextTable;
import io.sandrift.volume.cli.VolumeImports;
import io.sandrift.volume.redundancy.Redundancy;
import io.sandrift.volume.text.ControlCharacters;
import io.sandrift.volume.text.Words;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Formats the admin API's volumes as tables. */
final class VolumeViews {

  private VolumeViews() {}

  static TextTable list(List<VolumeView> volumes) {
    // The last column is there only if a volume has labels.
    int columns = volumes.stream().allMatch(volume -> volume.labels().isEmpty()) ? 8 : 9;
    String[] headings = {
      "NAME", "SIZE", "USED", "ONLINE", "SESSIONS", "COPIES", "STATE", "URL", "LABELS"
    };
    TextTable table = TextTable.headed(Arrays.copyOf(headings, columns)).onlyIfWide("URL");
    for (VolumeView volume : volumes) {
      String[] cells = {
        volume.name(),
        size(volume.sizeBytes()),
        volume.family().countedAt() != null ? "shared" : used(volume, ""),
        volume.online() ? "yes" : "no",
        Integer.toString(volume.sessions()),
        copies(volume.redundancy()),
        listedState(volume),
        volume.urls().isEmpty() ? "-" : volume.urls().get(0),
        LabelArguments.shown(volume.labels())
      };
      table.row(Arrays.copyOf(cells, columns));
    }
    return table;
  }

  private static String listedState(VolumeView volume) {
    RedundancyView redundancy = volume.redundancy();
    String copies = redundancy == null ? "-" : redundancy.state().text();
    VolumeView.Features features = volume.features();
    if (isMirrorStandby(volume)) {
      return "standby," + copies;
    }
    if (features.importMark() != null || features.copy() != null) {
      return "incomplete";
    }
    return copies + (features.damaged() ? ",damaged" : "");
  }

  private static boolean isMirrorStandby(VolumeView volume) {
    ImportView mark = volume.features().importMark();
    return mark != null && VolumeImports.MIRROR_MARK.equals(mark.id());
  }

  /**
   * What the creator of a volume needs to know.
   *
   * @param access who may log in; empty if the user may not read that
   */
  static TextTable created(VolumeView volume, Optional<String> access) {
    TextTable table =
        TextTable.ofPairs().row("Name", volume.name()).row("Size", size(volume.sizeBytes()));
    lineage(table, volume);
    damage(table, volume);
    RedundancyView redundancy = volume.redundancy();
    // A new volume has no primary yet, which the API can't tell from a failover.
    boolean isStarting =
        redundancy == null
            || (redundancy.state().is(Redundancy.State.FAILING_OVER)
                && redundancy.away().isEmpty());
    if (isStarting) {
      table.row("Copies", copies(redundancy)).row("State", "starting");
    } else {
      redundancy(table, redundancy);
    }
    access.ifPresent(who -> table.row("Access", who));
    volume.urls().forEach(url -> table.row("URL", url));
    return table;
  }

  static TextTable one(VolumeView volume) {
    PropertiesView properties = volume.properties();
    TextTable table =
        TextTable.ofPairs().row("Name", volume.name()).row("Used", used(volume, "counted with "));
    if (properties.replicas() > 1 && volume.family().countedAt() == null) {
      table.row("Used by all copies", size(volume.allocatedBytes()));
    }
    VolumeView.Compressed compressed = volume.compressed();
    if (compressed != null) {
      String ending =
          "off".equals(properties.compression())
              ? "; they are decompressed where a disk is under 85 % full"
              : "";
      table.row(
          "Compressed",
          "%s are stored in %s, in all copies%s"
              .formatted(size(compressed.plainBytes()), size(compressed.storedBytes()), ending));
    }
    if (!volume.labels().isEmpty()) {
      table.row("Labels", LabelArguments.shown(volume.labels()));
    }
    OperationView copy = volume.features().copy();
    if (copy != null) {
      table.row("Content", "incomplete, and closed to hosts: " + copy.detail());
    }
    damage(table, volume);
    if (volume.deleted() != null) {
      table.row("Deleted", volume.deleted().toString());
    }
    if (volume.isProtected()) {
      table.row("Protected", "yes, from deletion and rollback");
    }
    incomplete(table, volume);
    lineage(table, volume);
    VolumeProperties.ALL.stream()
        .filter(property -> !property.isLimit() && !property.field().equals("replicas"))
        .forEach(
            property ->
                properties.shown(property).ifPresent(value -> table.row(property.title(), value)));
    PlacementViews.addTo(table, volume);
    LimitViews.addTo(table, volume);
    if (volume.redundancy() == null) {
      table.row("Copies", Integer.toString(properties.replicas()));
    }
    redundancy(table, volume.redundancy())
        .row("Created", volume.created().toString())
        .row("Id", volume.id())
        .row("Online", volume.online() ? "yes" : "no")
        .row("Sessions", Integer.toString(volume.sessions()))
        .row(
            "Local I/O",
            LimitViews.percent(Objects.requireNonNullElse(volume.localShare(), 1.0))
                + " served without forwarding to another server")
        .row("Target", volume.target());
    volume.urls().forEach(url -> table.row("URL", url));
    return table;
  }

  private static void damage(TextTable table, VolumeView volume) {
    if (volume.features().damaged()) {
      table.row(
          "Damaged",
          "it may have lost data; restore a backup, or check it and run 'sandrift backup accept-loss %s'"
              .formatted(volume.name()));
    }
  }

  private static void incomplete(TextTable pairs, VolumeView volume) {
    VolumeView.Membership mirror = volume.features().mirror();
    ImportView mark = volume.features().importMark();
    if (mirror != null) {
      pairs.row("Mirror", "%s, with %s".formatted(mirror.name(), mirror.pair()));
    }
    if (mirror != null && mirror.departed()) {
      pairs.row(
          "Content",
          "it has left its mirror, and is closed to hosts; 'sandrift mirror release %s %s' opens it"
              .formatted(mirror.name(), volume.name()));
    } else if (isMirrorStandby(volume)) {
      pairs.row("Content", "a mirror's standby, closed to hosts; see 'sandrift mirror status'");
    } else if (mark != null) {
      pairs
          .row(
              "Content",
              "incomplete, and closed to hosts: an import began at %s, and hasn't ended"
                  .formatted(mark.began()))
          .row(
              "Import from",
              ControlCharacters.escapeLine(Objects.requireNonNullElse(mark.source(), "")))
          .row(
              "If it was cut off",
              "repeat it, roll back to an earlier snapshot, or 'sandrift volume import %s --give-up'"
                  .formatted(volume.name()));
    }
  }

  private static void lineage(TextTable pairs, VolumeView volume) {
    VolumeView.Family family = volume.family();
    if (family.snapshots() > 0) {
      pairs.row("Snapshots", family.snapshots() + ", counted in what is used");
    }
    if (family.origin() != null) {
      pairs.row(
          "Clone of",
          Objects.requireNonNullElse(family.origin().name(), formerOrigin(volume.from())));
    } else if (volume.from() != null) {
      pairs.row("Copy of", volume.from());
    }
    if (family.relatives() != null) {
      pairs.row(
          "Relatives",
          relatives(family.relatives()) + "; they share their space and their servers");
    }
  }

  private static String formerOrigin(@Nullable String from) {
    if (from == null) {
      return "a snapshot that is deleted";
    }
    return from
        + (from.contains(":")
            ? ", a snapshot that is deleted"
            : ", as it was when this volume was created");
  }

  /** The server names the first few. */
  static String relatives(RelativesView relatives) {
    int more = relatives.count() - relatives.names().size();
    return Words.listed(relatives.names()) + (more > 0 ? " and " + more + " more" : "");
  }

  /** Adds the rows that say how safe a volume is, if the server tells. */
  static TextTable redundancy(TextTable pairs, @Nullable RedundancyView redundancy) {
    if (redundancy == null) {
      return pairs;
    }
    pairs
        .row("Copies", copies(redundancy))
        .row("State", redundancy.state() + ": " + redundancy.summary())
        .row("One more loss", redundancy.nextLoss().summary());
    long sharing = redundancy.partitions().sharingAZone();
    if (sharing > 0) {
      pairs.row("Zones", "copies share a zone in " + Words.counted(sharing, "partition"));
    }
    return redundancy.advice() == null ? pairs : pairs.row("What to do", redundancy.advice());
  }

  private static String copies(@Nullable RedundancyView redundancy) {
    return redundancy == null ? "-" : redundancy.copies() + "/" + redundancy.wanted();
  }

  /** What one copy takes, or with which relative that is counted. */
  static String used(VolumeView volume, String beforeRelative) {
    String countedAt = volume.family().countedAt();
    return countedAt != null
        ? beforeRelative + countedAt
        : size(Objects.requireNonNullElse(volume.dataBytes(), volume.allocatedBytes()));
  }
}
