package io.sandrift.server.replication.protocol;

import io.sandrift.volume.lineage.View;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The local storage of one replica, as the replication protocol sees it: the partition's data, its
 * resync bitmap (the marks), and its {@link ReplicaRecord}. A callback runs when its operation has
 * ended, perhaps before the call returns, on the thread that drives the replica.
 */
public interface ReplicaStorage {

  /** How a write ended. */
  enum Written {
    DONE,
    FULL,
    /** Too many requests are waiting for the disk. */
    BUSY,
    FAILED
  }

  /** A write on its way into the disk's log. It must be passed to {@link #write}, or abandoned. */
  interface Logged extends Content {

    /**
     * Revokes the log record. Runs {@code then} once no replay would apply the write, or once syncs
     * fail until that is so.
     */
    void abandon(Runnable then);
  }

  /**
   * @param then gets null if the range can't be read
   */
  void read(Range range, View view, Consumer<@Nullable Content> then);

  /**
   * Reads the next part of a {@link #run} for a resync, snapshots included. A replica that has
   * written all parts has identical grains.
   *
   * @param after the previous part; null for the first
   * @param then gets null if the part can't be read
   */
  void readToCopy(Range run, @Nullable Content after, Consumer<@Nullable Content> then);

  /**
   * Reads the undamaged sectors of a range, in the given view.
   *
   * @param then gets null if the store has failed, or the view isn't known yet
   */
  void salvage(Range range, long view, Consumer<@Nullable SalvagedRange> then);

  /**
   * Digests what {@link #readToCopy} would give, into equally many words for each grain.
   *
   * @param then gets null if it can't be read, or a grain has several parts
   */
  void digestHistory(Range grain, Consumer<@Nullable Digest> then);

  /**
   * Digests the data or the checksums of a range as the given views see it, into one word for each
   * grain. Equal data give equal words, however they are stored.
   *
   * @param then gets null if the store has failed, or a view isn't known
   */
  void digestViews(
      Range range, List<Long> views, boolean readsData, Consumer<@Nullable Digest> then);

  /** The numbers of all views: the volume, its snapshots and its clones. */
  List<Long> views();

  /** Whether a sync makes all readable data durable. This is false after a failed sync. */
  boolean isCacheTrusted();

  /** Whether the store knows of unverified blocks, in this replica or another. */
  boolean mayHaveUnverified();

  /** Whether the store has no space for another stripe unit. */
  boolean isFull();

  /** Marks the grains that the range touches; returns whether the marks are durable already. */
  boolean mark(Range range);

  /**
   * Returns whether a durable write is best synced in its place at once, instead of logged or
   * flushed. Begins its marks if the answer depends on them.
   */
  boolean prepareSync(Range range);

  /**
   * Starts the disk I/O that a following write would have to wait for. A small write that is to be
   * durable, or whose grains aren't marked yet, is appended to the write log. For any other write,
   * its resync marks are written.
   *
   * @return what to write: the same content, or a {@link Logged} one
   */
  Content prepare(Range range, Content content, Durability durability);

  /** How a write is meant to become durable. */
  enum Durability {
    BY_LATER_FLUSH,
    BY_LOG,
    /** As {@link #prepareSync} has advised. */
    BY_SYNC
  }

  /**
   * Marks grains that aren't written.
   *
   * @param then gets whether the marks have become durable
   */
  void markAll(GrainSet grains, Consumer<Boolean> then);

  /** Marks the grains that the range touches, and writes it. */
  void write(Range range, Content content, Consumer<Written> then);

  /**
   * Makes completed writes durable.
   *
   * @param then gets false if the sync failed. All later syncs then fail until the process
   *     restarts, unless the cause was lack of space.
   */
  void sync(Consumer<Boolean> then);

  /** Returns the grains that may hold nonzero data. The caller may change the result. */
  GrainSet allocated();

  /** Those of these grains that may hold nonzero data. Looks at no others. */
  GrainSet allocatedAmong(GrainSet grains);

  /** The number of the grain that holds a byte. */
  int grainAt(long offset);

  /**
   * The range that is copied for a grain: that grain, and perhaps neighbours that are freed with
   * it.
   */
  default Range grain(int number) {
    return run(number, 1);
  }

  /** The whole stripe unit that contains a grain. */
  Range unitOf(int grain);

  /**
   * The same as {@link #grain} for up to the given number of adjacent grains. A run doesn't cross
   * the end of its stripe unit.
   */
  Range run(int first, int most);

  /** The grains that were changed since the marks were last cleared. */
  GrainSet marks();

  default boolean isMarked(int grain) {
    return marks().contains(grain);
  }

  /** Grows by each grain that gets a durable mark, in any partition of this copy's disk. */
  long grainsMarkedOnDisk();

  /** Starts a second bitmap of marks for all later writes. */
  void rotateMarks();

  /** Drops the marks from before {@link #rotateMarks}. */
  void dropMarks();

  /** Returns the record that was saved last. */
  ReplicaRecord record();

  /** Saves the record, and runs {@code then} once it is durable. */
  void save(ReplicaRecord record, Runnable then);

  /** Whether every save of the record so far is durable. */
  boolean isRecordSaved();

  /**
   * Runs something once, if an attempt to store the record fails before all its saves are durable.
   * The saves keep waiting for a later attempt.
   */
  void whenSaveFails(Runnable then);
}
