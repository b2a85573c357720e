package io.sandrift.server.replication.ledger;

import io.sandrift.server.replication.protocol.GrainSet;
import io.sandrift.server.replication.protocol.ReplicaRecord;
import java.util.function.Consumer;

/**
 * Implements the durable metadata of one replica ({@link ReplicaMetadata}) from three parts: the
 * replica's record, which says how recent its data are, its resync bitmap, and its volume's clean
 * flag, which says whether all writes are synced. Each is saved separately.
 */
record StoredPartition(PartitionRecord saved, ResyncBitmap marked, CleanFlag flag)
    implements ReplicaMetadata {

  @Override
  public ReplicaRecord record() {
    return saved.get();
  }

  @Override
  public void save(ReplicaRecord record, Runnable then) {
    saved.save(record, then);
  }

  @Override
  public boolean isRecordSaved() {
    return saved.isDurable();
  }

  @Override
  public void whenSaveFails(Runnable then) {
    saved.whenSaveFails(then);
  }

  @Override
  public boolean mark(int first, int count, Allocation allocation, Writer writer) {
    // A power cut takes no logged write, so that leaves a replica clean.
    boolean isDirty = writer != Writer.LOGGED && flag.setDirty();
    return marked.mark(first, count, allocation, writer) && isDirty;
  }

  @Override
  public void whenDurable(Consumer<Boolean> then) {
    marked.countWait();
    flag.whenDirty(
        isDirty -> {
          if (isDirty) {
            marked.whenDurable(then);
          } else {
            then.accept(false);
          }
        });
  }

  @Override
  public GrainSet marks() {
    return marked.marks();
  }

  @Override
  public boolean isMarked(int grain) {
    return marked.isMarked(grain);
  }

  @Override
  public long grainsMarkedOnDisk() {
    return marked.grainsMarkedOnDisk();
  }

  @Override
  public void rotateMarks() {
    marked.rotate();
  }

  @Override
  public void dropMarks() {
    marked.drop();
  }
}
