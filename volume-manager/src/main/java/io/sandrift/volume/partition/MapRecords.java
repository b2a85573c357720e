package io.sandrift.volume.partition;

import io.sandrift.volume.catalog.CatalogException;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Decodes and edits the raw bytes of a partition map's znode, without accessing ZooKeeper. */
public final class MapRecords {
  private MapRecords() {}

  /** The map; empty if the znode only points to one, or can't be read. */
  public static Optional<PartitionMap> decode(byte[] znode) {
    try {
      return PartitionMapJson.pointsTo(znode).isPresent()
          ? Optional.empty()
          : Optional.of(PartitionMapJson.decode(znode, 0).map());
    } catch (CatalogException e) {
      return Optional.empty();
    }
  }

  /** The contents of a map's znode with each entry replaced. */
  public static byte[] changed(byte[] znode, UnaryOperator<PartitionState> change) {
    StoredMap stored = PartitionMapJson.decode(znode, 0);
    PartitionMap map = stored.map();
    return PartitionMapJson.encode(
        new StoredMap(
            new PartitionMap(
                map.volume(), map.version(), map.entries().stream().map(change).toList()),
            stored.firstVersion()));
  }
}
