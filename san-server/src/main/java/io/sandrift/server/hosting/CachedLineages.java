package io.sandrift.server.hosting;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.KnownLineage;
import io.sandrift.server.block.KnownLineages;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeListener;
import io.sandrift.volume.lineage.Lineage;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Looks up what this server knows about a lineage (a volume with its snapshots and clones) without
 * opening it. It answers from this server's cached copy of the catalog and from its stores, and has
 * no state of its own.
 */
record CachedLineages(CatalogCache catalogCache, Disks disks) implements KnownLineages {

  @Override
  public Optional<KnownLineage> find(VolumeId id) {
    List<Volume> members = catalogCache.volumesOf(id);
    return catalogCache
        .map(id)
        .filter(map -> !members.isEmpty())
        .map(
            map ->
                new KnownLineage(
                    LineageSpec.of(members),
                    map,
                    lineageOrPlain(id),
                    disks.extents(LineageSpec.of(members))));
  }

  /**
   * Treats an unreadable lineage as one without snapshots or clones, which background work leaves
   * alone.
   */
  private Lineage lineageOrPlain(VolumeId id) {
    try {
      return lineage(id);
    } catch (CatalogException unreadable) {
      return Lineage.plain(id);
    }
  }

  @Override
  public boolean contains(VolumeId id) {
    return catalogCache.map(id).isPresent();
  }

  @Override
  public Lineage lineage(VolumeId id) {
    return catalogCache.lineage(id);
  }

  @Override
  public List<VolumeId> ids() {
    return catalogCache.volumes().stream().map(Volume::lineage).distinct().toList();
  }

  @Override
  public Set<ServerId> holders() {
    return catalogCache.holders();
  }

  @Override
  public Set<ServerId> replicaHolders() {
    return catalogCache.replicaHolders();
  }

  @Override
  public void watch(Consumer<VolumeId> listener) {
    catalogCache.watchMaps(map -> listener.accept(map.volume()));
    catalogCache.watchLineages(lineage -> listener.accept(lineage.id()));
    catalogCache.watch(
        new VolumeListener() {
          @Override
          public void added(Volume volume) {
            listener.accept(volume.lineage());
          }

          @Override
          public void changed(Volume before, Volume now) {
            listener.accept(now.lineage());
          }

          @Override
          public void removed(Volume volume) {
            listener.accept(volume.lineage());
          }
        });
  }

  @Override
  public void catchUp() {
    catalogCache.catchUp();
  }
}
