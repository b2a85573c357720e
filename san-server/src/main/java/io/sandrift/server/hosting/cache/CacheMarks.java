package io.sandrift.server.hosting.cache;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The cluster-wide store of cache marks: dirty flags that say which servers may have acknowledged
 * writes to a volume without making them durable. Nothing here blocks, and any call may fail.
 */
public interface CacheMarks {

  /**
   * Says that a server may have answered writes of a volume from the cache.
   *
   * @param id never used again, so that a late removal can't hit a newer mark
   */
  record Mark(ServerId server, String id) {}

  /** Makes later reads see everything that was recorded before this call. */
  CompletableFuture<?> catchUp();

  CompletableFuture<List<Mark>> of(Volume volume);

  /** May be repeated. */
  CompletableFuture<Void> add(Volume volume, Mark mark);

  CompletableFuture<?> remove(Volume volume, Mark mark);

  /**
   * Whether the lineage has been flushed since its marks are complete. They aren't after a recovery
   * of the catalog, which drops them, or after an upgrade from a release that set none.
   */
  CompletableFuture<Boolean> wasFlushed(VolumeId lineage);

  CompletableFuture<Void> noteFlush(VolumeId lineage);

  CompletableFuture<Boolean> isBeingRestored(Volume volume);

  CompletableFuture<Boolean> isOpenAt(ServerId server, Volume volume);
}
