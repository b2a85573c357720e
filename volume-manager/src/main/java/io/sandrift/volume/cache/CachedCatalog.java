package io.sandrift.volume.cache;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.catalog.CompanionZnodes;
import io.sandrift.volume.catalog.DamagedCatalogException;
import io.sandrift.volume.catalog.TransactionalCatalog;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog.Creation;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeListener;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * A volume catalog that serves listings and watches from the in-memory {@link CatalogCache}, and
 * sends all other calls to ZooKeeper.
 */
public final class CachedCatalog implements TransactionalCatalog {
  private final TransactionalCatalog stored;
  private final CatalogCache catalogCache;

  public CachedCatalog(TransactionalCatalog stored, CatalogCache catalogCache) {
    this.stored = stored;
    this.catalogCache = catalogCache;
  }

  @Override
  public List<Volume> list() {
    catalogCache.catchUp();
    catalogCache
        .unreadable()
        .forEach(
            (name, reason) -> {
              throw new DamagedCatalogException("volume '" + name + "': " + reason);
            });
    return catalogCache.volumes();
  }

  @Override
  public void watch(VolumeListener listener) {
    catalogCache.watch(listener);
  }

  @Override
  public Creation create(VolumeSpec spec, CompanionZnodes records) {
    return stored.create(spec, records);
  }

  @Override
  public Optional<Volume> find(VolumeName name) {
    return stored.find(name);
  }

  @Override
  public Optional<Volume> findByTarget(VolumeName target) {
    return stored.findByTarget(target);
  }

  @Override
  public Optional<Volume> findByKey(VolumeName key) {
    return stored.findByKey(key);
  }

  @Override
  public Set<VolumeName> keys() {
    return stored.keys();
  }

  @Override
  public long listVersion() {
    return stored.listVersion();
  }

  @Override
  public Optional<Volume> change(VolumeName name, JsonNode changes) {
    return stored.change(name, changes);
  }

  @Override
  public Optional<Volume> change(Volume seen, JsonNode changes) {
    return stored.change(seen, changes);
  }

  @Override
  public Optional<Volume> changeIfUnchanged(Volume seen, JsonNode changes) {
    return stored.changeIfUnchanged(seen, changes);
  }

  @Override
  public Optional<Volume> delete(VolumeName name) {
    return stored.delete(name);
  }

  @Override
  public boolean isDeleted(VolumeId id) {
    return stored.isDeleted(id);
  }
}
