package io.sandrift.server.replication.ledger;

import io.sandrift.server.replication.protocol.GrainSet;
import io.sandrift.server.replication.protocol.ReplicaRecord;
import java.util.function.Consumer;

/**
 * What one disk keeps durably about its replica of a partition, besides the data. A resync needs
 * both parts of it:
 *
 * <ul>
 *   <li>The {@link ReplicaRecord} says when the replica was last in sync, and whether it may have
 *       lost writes. It decides which replica is copied to which.
 *   <li>The resync bitmap has a mark for each grain (64 KiB) in which the replicas may differ. It
 *       decides what is compared and copied.
 * </ul>
 *
 * <p>It is called by one event loop at a time, and never waits for the disk. Callbacks run on any
 * thread.
 */
public interface ReplicaMetadata {

  /** The size of the grain that one mark covers. */
  int GRAIN_BYTES = 64 * 1024;

  /** Tells where the replica has no data. A wrong answer costs only time. */
  interface Allocation {
    boolean isEmpty(int firstGrain, int count);
  }

  /**
   * Whether a write waits for its marks. A logged write doesn't, since a replay of its log record
   * restores them.
   */
  enum Writer {
    /** It waits, so they are saved at once. */
    UNLOGGED,
    /**
     * A cached write that is logged if it would wait. Only what spares later writes the log is
     * saved at once.
     */
    CACHED,
    /**
     * A durable write. Only its own grains are marked, and the log's next checkpoint saves them.
     */
    LOGGED
  }

  /** Returns the record that was saved last; {@link ReplicaRecord#NONE} if there is none. */
  ReplicaRecord record();

  /**
   * Replaces the record. Saves take effect in their order.
   *
   * @param then run once it is durable; not while the disk fails
   */
  void save(ReplicaRecord record, Runnable then);

  /** Whether every save of the record so far is durable. */
  boolean isRecordSaved();

  /**
   * Runs something once, if an attempt to store the record fails before all its saves are durable.
   * The saves keep waiting for a later attempt.
   */
  void whenSaveFails(Runnable then);

  /**
   * Marks grains before they are written.
   *
   * @param first counted within the partition
   * @return whether they may be written at once; else see {@link #whenDurable}
   */
  boolean mark(int first, int count, Allocation allocation, Writer writer);

  /** The same, for grains that no write waits for. */
  default boolean mark(int first, int count) {
    return mark(first, count, (grain, length) -> false, Writer.UNLOGGED);
  }

  /**
   * Waits until all marks that were made so far would be found after a kill or a power cut.
   *
   * @param then gets false if the disk has failed
   */
  void whenDurable(Consumer<Boolean> then);

  /** Returns the marked grains. The caller may change the result. */
  GrainSet marks();

  boolean isMarked(int grain);

  /** How many grains this run has marked on the whole disk. A whole region counts in full. */
  long grainsMarkedOnDisk();

  /** From now on grains are marked in a second set. */
  void rotateMarks();

  /** Drops the marks from before {@link #rotateMarks}. */
  void dropMarks();
}
