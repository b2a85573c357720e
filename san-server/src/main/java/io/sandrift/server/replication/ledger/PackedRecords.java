package io.sandrift.server.replication.ledger;

import io.sandrift.server.replication.protocol.ReplicaRecord;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Holds the metadata of a volume's unused partitions in little memory, by letting equal records
 * share one object. For each partition it has the replica's record (how recent its data are), and
 * its move number (which shows which of the server's disks has the newest data). Guarded by its
 * {@link LineageMetadata}.
 */
final class PackedRecords {

  /** Number of partitions searched for an equal record. */
  private static final int SEARCHED = 64;

  private int[] rows = {};
  private @Nullable ReplicaRecord[] records = {};

  /** Empty until a partition has a move number. */
  private long[] moves = {};

  void put(int partition, int row, ReplicaRecord record, long move) {
    if (partition >= rows.length) {
      rows = Arrays.copyOf(rows, Math.max(8, 2 * Integer.highestOneBit(partition)));
      records = Arrays.copyOf(records, rows.length);
    }
    rows[partition] = row;
    records[partition] = shared(record);
    if (move != move(partition)) {
      moves = moves.length < rows.length ? Arrays.copyOf(moves, rows.length) : moves;
      moves[partition] = move;
    }
  }

  void remove(int partition) {
    if (partition < rows.length) {
      rows[partition] = MirroredTable.NO_ROW;
      records[partition] = null;
    }
    if (partition < moves.length) {
      moves[partition] = 0;
    }
  }

  /** No partition from this one on has a record. */
  int limit() {
    return rows.length;
  }

  int row(int partition) {
    return partition < rows.length ? rows[partition] : MirroredTable.NO_ROW;
  }

  ReplicaRecord record(int partition) {
    ReplicaRecord record = partition < rows.length ? records[partition] : null;
    return record == null ? ReplicaRecord.NONE : record;
  }

  long move(int partition) {
    return partition < moves.length ? moves[partition] : 0;
  }

  private ReplicaRecord shared(ReplicaRecord record) {
    for (int partition = 0; partition < Math.min(SEARCHED, records.length); partition++) {
      ReplicaRecord other = records[partition];
      if (other != null && other.equals(record)) {
        return other;
      }
    }
    return record;
  }
}
