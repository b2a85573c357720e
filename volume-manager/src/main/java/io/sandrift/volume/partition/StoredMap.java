package io.sandrift.volume.partition;

import java.util.List;

/**
 * A partition map together with its location in ZooKeeper. The package's documentation describes
 * the two locations.
 *
 * @param isById whether the map has a znode of its own; otherwise it lies beneath its volume's name
 * @param firstVersion the map's version when that znode was made, whose own version began at 0
 */
record StoredMap(PartitionMap map, boolean isById, int firstVersion) {

  static StoredMap beneathName(PartitionMap map) {
    return new StoredMap(map, false, 0);
  }

  /** A map in a znode of its own that is about to be created. */
  static StoredMap byId(PartitionMap map) {
    return new StoredMap(map, true, map.version());
  }

  int znodeVersion() {
    return map.version() - firstVersion;
  }

  /** The same map, of the same version, in a znode of its own. */
  StoredMap migrated() {
    return byId(map);
  }

  /**
   * Returns the next version. A map migrates when it gets its first replica, because older servers
   * can't use it any more.
   */
  StoredMap next(List<PartitionState> entries) {
    PartitionMap changed = new PartitionMap(map.volume(), map.version() + 1, entries);
    StoredMap next = new StoredMap(changed, isById, firstVersion);
    return !isById && changed.isReplicated() ? next.migrated() : next;
  }
}
