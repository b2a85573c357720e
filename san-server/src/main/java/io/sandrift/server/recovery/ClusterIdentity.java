package io.sandrift.server.recovery;

import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.DamagedCatalogException;
import io.sandrift.volume.catalog.Znodes;
import java.nio.ByteBuffer;
import java.util.UUID;
import org.apache.curator.framework.CuratorFramework;

/**
 * Identifies the cluster that a ZooKeeper or a disk belongs to, and the generation of its catalog.
 *
 * @param generation raised by each recovery; transaction ids compare only within one
 * @param recoveredMillis when the last recovery was; 0 if there was none
 */
public record ClusterIdentity(UUID id, long generation, long recoveredMillis) {
  /** The identity of a disk or a ZooKeeper that has none yet. */
  public static final ClusterIdentity NONE = new ClusterIdentity(new UUID(0, 0), 0, 0);

  static final int BYTES = 36;
  private static final int FORMAT = 1;

  public byte[] encode() {
    return ByteBuffer.allocate(BYTES)
        .putInt(FORMAT)
        .putLong(id.getMostSignificantBits())
        .putLong(id.getLeastSignificantBits())
        .putLong(generation)
        .putLong(recoveredMillis)
        .array();
  }

  /**
   * @throws CatalogException if the bytes are of another format
   */
  static ClusterIdentity decode(ByteBuffer bytes) {
    if (bytes.remaining() < BYTES || bytes.getInt() != FORMAT) {
      throw new DamagedCatalogException(
          "the cluster's identity has an unknown format; run the version that wrote it, or a newer one");
    }
    return new ClusterIdentity(
        new UUID(bytes.getLong(), bytes.getLong()), bytes.getLong(), bytes.getLong());
  }

  /** As ZooKeeper has it. Blocks. */
  public static ClusterIdentity read(CuratorFramework zookeeper) {
    return Znodes.find(zookeeper, CatalogPaths.IDENTITY)
        .map(znode -> decode(ByteBuffer.wrap(znode.getData())))
        .orElse(NONE);
  }
}
