package io.sandrift.server.admin.snapshots;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sandrift.server.admin.query.Snapshot;
import io.sandrift.server.admin.query.Views;
import io.sandrift.server.hosting.ServedVolumes;
import io.sandrift.server.hosting.snapshot.Hold;
import io.sandrift.server.hosting.snapshot.Holds;
import io.sandrift.server.hosting.snapshot.Snapshots;
import io.sandrift.server.store.ViewUsage;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.DamageMarks;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.lineage.SnapshotPoint;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Builds the JSON for the snapshots in one admin API response. Used by one thread. */
final class SnapshotResponseViews {

  private final ServedVolumes served;
  private final Holds.Holders holders;
  private final DamageMarks damage;
  private final @Nullable Function<Volume, SnapshotSizes.Counted> sizes;
  private final Map<VolumeId, Map<Long, List<VolumeName>>> clones = new HashMap<>();

  /**
   * @param sizes null to leave them out
   */
  SnapshotResponseViews(
      ServedVolumes served,
      Snapshots snapshots,
      @Nullable Function<Volume, SnapshotSizes.Counted> sizes) {
    this.served = served;
    this.holders = snapshots.holds().holders();
    this.damage = snapshots.lineages().damage();
    this.sizes = sizes;
  }

  ObjectNode of(Snapshot snapshot, SnapshotName shown, Labels labels) {
    Volume volume = snapshot.volume();
    SnapshotPoint point = snapshot.point();
    ObjectNode view =
        JsonNodeFactory.instance
            .objectNode()
            .put("name", shown.toString())
            .put("volume", shown.volume().value())
            .put("lineage", volume.lineage().toString())
            .put("number", point.number())
            .put("taken", point.taken().toString())
            .put("sizeBytes", point.sizeBytes())
            .put("blockBytes", volume.fixed().blockBytes());
    view.set(Labels.FIELD, labels.json());
    if (damage.cached(volume.lineage()).affects(snapshot.family().lineage(), point)) {
      view.put("damaged", true);
    }
    if (volume.isDeleted()) {
      view.put("volumeDeleted", volume.deletion().at().toString())
          .put("reservedName", snapshot.name().toString());
    }
    if (sizes != null) {
      addSizes(view, point, sizes.apply(volume));
    }
    if (!point.schedule().isEmpty()) {
      view.put("schedule", point.schedule());
    }
    view.set(
        "clones",
        Views.names(
            clones
                .computeIfAbsent(volume.lineage(), id -> snapshot.family().clones())
                .getOrDefault(point.number(), List.of())));
    ArrayNode holds = view.putArray("holds");
    for (Hold hold : holders.of(volume, point, false)) {
      holds
          .addObject()
          .put("kind", hold.kind().name().toLowerCase(Locale.ROOT))
          .put("holder", hold.holder())
          .put("description", hold.description())
          .put("refusesDeletion", hold.refusesDeletion());
    }
    view.put("published", point.isPublished());
    ArrayNode urls = view.putArray("urls");
    if (point.isPublished()) {
      view.put("target", volume.targetName(point.name()));
      served.served(snapshot.name()).urls().forEach(urls::add);
    }
    return view;
  }

  private static void addSizes(
      ObjectNode view, SnapshotPoint point, SnapshotSizes.Counted counted) {
    ViewUsage usage = counted.byNumber().get(point.number());
    if (usage == null) {
      view.put("missing", counted.missing());
    } else {
      view.put("readBytes", usage.readBytes())
          .put("ownBytes", usage.ownBytes())
          .put("sharedBytes", Math.max(0, usage.readBytes() - usage.ownBytes()));
    }
  }
}
