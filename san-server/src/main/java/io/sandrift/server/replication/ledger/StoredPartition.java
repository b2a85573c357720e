package io.sandrift.server.replication.ledger;

import io.sandrift.server.replication.protocol.ReplicaRecord;
import java.util.BitSet;
import java.util.function.Consumer;

/** A partition's ledger: a record and marks, each of which goes to the disk by itself. */
record StoredPartition(PartitionRecord saved, ResyncBitmap marked) implements PartitionLedger {

  @Override
  public ReplicaRecord record() {
    return saved.get();
  }

  @Override
  public void save(ReplicaRecord record, Runnable then) {
    saved.save(record, then);
  }

  @Override
  public boolean mark(int first, int count) {
    return marked.mark(first, count);
  }

  @Override
  public void whenDurable(Consumer<Boolean> then) {
    marked.whenDurable(then);
  }

  @Override
  public BitSet marks() {
    return marked.marks();
  }

  @Override
  public void turnMarks() {
    marked.turn();
  }

  @Override
  public void dropMarks() {
    marked.drop();
  }
}
