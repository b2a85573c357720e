package io.sandrift.server.replication.ledger;

import io.sandrift.server.replication.protocol.ReplicaRecord;
import java.nio.ByteBuffer;

/**
 * The stored form of a replica's record: key, member (8 bytes), cleared (8), unsure (1), move
 * number (8).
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
