package io.sandrift.server.replication.ledger;

import io.sandrift.server.replication.protocol.ReplicaRecord;
import java.nio.ByteBuffer;

/**
 * The table row that stores a {@link ReplicaRecord}, which says how recent a replica's data are.
 * Its fields are the partition's key, the last epoch at which the replica was in sync (8 bytes),
 * the epoch at which its resync bitmap was last cleared (8), whether it may have lost writes (1),
 * and the move number (8), which shows which of the server's disks has the newest data.
 */
record RecordRow(PartitionKey key, ReplicaRecord record, long move) {

  static RecordRow read(ByteBuffer row) {
    return new RecordRow(
        PartitionKey.read(row),
        new ReplicaRecord(row.getLong(), row.getLong(), row.get() != 0),
        row.getLong());
  }

  ByteBuffer content() {
    return key.newRow()
        .putLong(record.member())
        .putLong(record.cleared())
        .put((byte) (record.isUnsure() ? 1 : 0))
        .putLong(move);
  }
}
