package io.sandrift.volume.partition;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A partition map together with the version of its znode, which a compare-and-set needs.
 *
 * @param firstVersion the map's version when its znode was made, whose own version began at 0; null
 *     if the map wasn't read from that znode
 */
record StoredMap(PartitionMap map, @Nullable Integer firstVersion) {

  /** A map whose znode hasn't been read yet. */
  static StoredMap unread(PartitionMap map) {
    return new StoredMap(map, null);
  }

  /** A map whose znode is about to be created. */
  static StoredMap first(PartitionMap map) {
    return new StoredMap(map, map.version());
  }

  /** Whether the map may be the base of a compare-and-set. */
  boolean isRead() {
    return firstVersion != null;
  }

  int znodeVersion() {
    return firstVersion == null ? map.version() : map.version() - firstVersion;
  }

  StoredMap next(List<PartitionState> entries) {
    return new StoredMap(new PartitionMap(map.volume(), map.version() + 1, entries), firstVersion);
  }
}
