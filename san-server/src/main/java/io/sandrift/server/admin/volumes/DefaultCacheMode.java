package io.sandrift.server.admin.volumes;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.volume.catalog.CacheMode;
import io.sandrift.volume.catalog.VolumeProperties;
import io.sandrift.volume.catalog.VolumeSpec;

/**
 * Chooses the cache mode of a new volume, such as write-through or write-back, when the request
 * doesn't specify one. This includes clones and volumes that are restored from a backup.
 *
 * @param setting the value of {@code volume.cache-mode}
 */
public record DefaultCacheMode(CacheMode setting) {

  /** A clone may get other hosts than its parent has. It is never less safe than its parent. */
  CacheMode ofClone(CacheMode parent) {
    return setting == CacheMode.WRITE_THROUGH ? CacheMode.WRITE_THROUGH : parent;
  }

  /**
   * A restored volume keeps an explicitly chosen mode. {@code auto} doesn't count as one, since it
   * was the default of earlier releases.
   */
  public VolumeSpec restored(VolumeSpec saved) {
    return CacheMode.of(saved.live()) == CacheMode.AUTO
        ? VolumeProperties.change(
            saved,
            JsonNodeFactory.instance
                .objectNode()
                .put(CacheMode.FIELD, ofClone(CacheMode.AUTO).word()))
        : saved;
  }
}
