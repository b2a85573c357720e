package io.sandrift.server.store.index;

import io.sandrift.volume.catalog.VolumeId;
import java.util.List;
import java.util.Optional;

/**
 * The lineages of a store, as one part of the store sees them. Safe for all threads.
 *
 * @param <T> what that part uses of each lineage
 */
public interface Lineages<T> {

  Optional<T> find(VolumeId id);

  List<T> all();
}
