package io.sandrift.server.replication.repair;

import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.Branch;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.SnapshotPoint;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Translates the internal numbers of views (volumes, clones and snapshots) into the names that
 * users see, such as {@code db} or {@code db:monday}. Reads the catalog once, when first asked.
 * Used by one thread.
 */
final class ViewNames {

  private final VolumeCatalog catalog;
  private @Nullable List<Volume> volumes;

  ViewNames(VolumeCatalog catalog) {
    this.catalog = catalog;
  }

  List<String> of(Lineage lineage, List<Long> views) {
    List<String> names = new ArrayList<>();
    for (Branch branch : lineage.branches()) {
      if (branch.volume() != null && views.contains(branch.number())) {
        names.add(of(branch.volume()));
      }
    }
    for (SnapshotPoint point : lineage.points()) {
      if (views.contains(point.number())) {
        names.add(of(point.volume()) + ":" + point.name());
      }
    }
    return names;
  }

  /** Falls back to the id while ZooKeeper is unreachable. */
  private String of(VolumeId id) {
    if (volumes == null) {
      try {
        volumes = catalog.list();
      } catch (CatalogException e) {
        volumes = List.of();
      }
    }
    return volumes.stream()
        .filter(volume -> volume.id().equals(id))
        .map(volume -> volume.name().value())
        .findAny()
        .orElse(id.toString());
  }
}
