package io.sandrift.server.hosting.cache;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The cluster's record of cached writes. Nothing here blocks, and any answer may be a failure. */
public interface CacheMarks {

  /**
   * Says that a server may have answered writes of a volume from the cache.
   *
   * @param id never used again, so that a late removal can't hit a newer mark
   */
  record Mark(ServerId server, String id) {}

  /** Lets later questions see all that was recorded before this call. */
  CompletableFuture<?> catchUp();

  CompletableFuture<List<Mark>> of(Volume volume);

  /** May be repeated. */
  CompletableFuture<Void> add(Volume volume, Mark mark);

  CompletableFuture<?> remove(Volume volume, Mark mark);

  /** Names a time in which all servers mark. Empty while one runs a release that doesn't. */
  CompletableFuture<Optional<String>> era();

  CompletableFuture<Boolean> wasFlushedIn(String era, VolumeId lineage);

  CompletableFuture<Void> noteFlushIn(String era, VolumeId lineage);

  CompletableFuture<Boolean> isBeingRestored(Volume volume);

  CompletableFuture<Boolean> isOpenAt(ServerId server, Volume volume);
}
