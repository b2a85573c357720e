package io.sandrift.volume.cache;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.volume.catalog.VolumeListener;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.partition.PackedMap;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies the listeners of the {@link CatalogCache} of its changes. A listener that throws doesn't
 * affect other listeners. Used on the thread {@code catalog}.
 */
final class CacheListeners {
  private static final Logger log = LoggerFactory.getLogger(CacheListeners.class);

  final Set<VolumeListener> ofVolumes = new LinkedHashSet<>();
  final List<Consumer<PackedMap>> ofMaps = new CopyOnWriteArrayList<>();
  final List<Consumer<Lineage>> ofLineages = new ArrayList<>();

  /** Lineages come first, so that a clone's branch is known before the clone. */
  void notifyOf(CacheContents.Differences differences) {
    ofLineages.forEach(listener -> notifyEach(differences.lineages(), listener));
    ofVolumes.forEach(
        listener -> notifyEach(differences.volumes(), change -> change.accept(listener)));
    ofMaps.forEach(listener -> notifyEach(differences.maps(), listener));
  }

  static <T> void notifyEach(List<T> changes, Consumer<T> listener) {
    for (T change : changes) {
      try {
        listener.accept(change);
      } catch (RuntimeException e) {
        FaultHandler.reportIfBug("Applying a change of the catalog", e);
        log.error("A change of the catalog could not be applied", e);
      }
    }
  }
}
