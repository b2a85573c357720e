package io.sandrift.server.replication.ledger;

import io.sandrift.server.replication.protocol.CutOffReplicas;
import io.sandrift.server.replication.protocol.ReplicaRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The table row that stores a {@link ReplicaRecord}, which says how recent a replica's data are.
 * Its fields are the partition's key, the last epoch at which the replica was in sync (8 bytes),
 * the epoch at which its resync bitmap was last cleared (8), whether it may have lost writes (1),
 * the move number (8), which shows which of the server's disks has the newest data, and the entries
 * of the {@link CutOffReplicas} (4 each, or zeros).
 */
record RecordRow(PartitionKey key, ReplicaRecord record, long move) {

  static RecordRow read(ByteBuffer row) {
    PartitionKey key = PartitionKey.read(row);
    ReplicaRecord record = new ReplicaRecord(row.getLong(), row.getLong(), row.get() != 0);
    long move = row.getLong();
    List<Integer> entries = new ArrayList<>();
    for (int i = 0; i < CutOffReplicas.MAX_SIZE; i++) {
      entries.add(row.getInt());
    }
    return new RecordRow(key, record.with(new CutOffReplicas(entries)), move);
  }

  ByteBuffer content() {
    ByteBuffer row =
        key.newRow()
            .putLong(record.member())
            .putLong(record.cleared())
            .put((byte) (record.isUnsure() ? 1 : 0))
            .putLong(move);
    record.cutOff().entries().forEach(row::putInt);
    return row;
  }
}
