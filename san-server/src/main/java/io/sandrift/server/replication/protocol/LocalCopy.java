package io.sandrift.server.replication.protocol;

import io.sandrift.volume.lineage.View;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of one partition in this server's store, their marks, and what its disk says of the
 * replica. What is handed in is called when the operation has ended, perhaps before the call
 * returns, on the thread that drives the replica.
 */
public interface LocalCopy {

  /** How a write ended. */
  enum Written {
    DONE,
    FULL,
    /** Too much waits for the disk. */
    BUSY,
    FAILED
  }

  /**
   * @param then gets null if the range can't be read
   */
  void read(Range range, View view, Consumer<@Nullable Content> then);

  /**
   * Reads a part of all that is kept of a {@link #piece}, its snapshots included. A copy that has
   * written all parts is equal there.
   *
   * @param after the part before; null for the first
   * @param then gets null if it can't be read
   */
  void readToCopy(Range piece, @Nullable Content after, Consumer<@Nullable Content> then);

  /**
   * Reads what isn't damaged of a range, in the view of that number.
   *
   * @param then gets null if the store has failed, or the view isn't known yet
   */
  void salvage(Range range, long view, Consumer<@Nullable SalvagedRange> then);

  /**
   * Digests what {@link #readToCopy} would give for a piece.
   *
   * @param then gets null if it can't be read, or has several parts
   */
  void digestHistory(Range piece, Consumer<@Nullable Digest> then);

  /**
   * Digests the checksums of what views show of a range, in one word for each piece. Equal data
   * give equal words, however they are stored.
   *
   * @param then gets null if the store has failed, or a view isn't known
   */
  void digestChecksums(Range range, List<Long> views, Consumer<@Nullable Digest> then);

  /** The numbers of all views: the volume, its snapshots and its clones. */
  List<Long> views();

  /** Whether a sync makes durable all that can be read. Not so after one has failed. */
  boolean isCacheTrusted();

  /** Whether the store has no space for another unit. */
  boolean isFull();

  /** Marks the pieces that the range touches; returns whether the marks are durable already. */
  boolean mark(Range range);

  /** Marks the pieces that the range touches, and writes it. */
  void write(Range range, Content content, Consumer<Written> then);

  /**
   * Makes durable what was written.
   *
   * @param then gets false if that failed; then all later ones fail until the process starts again,
   *     unless it only lacked space
   */
  void sync(Consumer<Boolean> then);

  /** The pieces that may hold anything but zeros; the caller's to change. */
  BitSet allocated();

  /** The number of the piece that holds a byte. */
  int pieceAt(long offset);

  /**
   * The range that is copied for a piece: that piece, and perhaps neighbours that are freed with
   * it.
   */
  Range piece(int number);

  /** The pieces that were changed since the marks were last cleared. */
  BitSet marks();

  /** From now on writes mark a second set of marks. */
  void turnMarks();

  /** Drops the marks from before {@link #turnMarks}. */
  void dropMarks();

  /** As last saved. */
  ReplicaRecord record();

  /** Durable when {@code then} is run. */
  void save(ReplicaRecord record, Runnable then);
}
