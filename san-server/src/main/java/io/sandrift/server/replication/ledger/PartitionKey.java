package io.sandrift.server.replication.ledger;

import io.sandrift.volume.catalog.VolumeId;
import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * The key at the start of a metadata row: the volume's id (16 bytes), and the partition's number
 * plus one (4).
 */
record PartitionKey(VolumeId volume, int partition) {

  static PartitionKey read(ByteBuffer row) {
    return new PartitionKey(new VolumeId(new UUID(row.getLong(), row.getLong())), row.getInt() - 1);
  }

  /** A row's content that begins with this key, and so is never all zeros. */
  ByteBuffer newRow() {
    return MirroredTable.content()
        .putLong(volume.value().getMostSignificantBits())
        .putLong(volume.value().getLeastSignificantBits())
        .putInt(partition + 1);
  }
}
