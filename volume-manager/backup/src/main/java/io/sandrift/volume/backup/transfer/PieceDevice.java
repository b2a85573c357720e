package io.sandrift.volume.backup.transfer;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Reads and writes a volume or a snapshot in pieces of 1 MiB, the unit of a backup. Safe for all
 * threads; methods block.
 */
public interface PieceDevice {

  /** Reads a piece. Bytes beyond the volume's end are zeros. */
  byte[] read(long piece);

  /** Writes a piece, as far as the volume reaches. */
  void write(long piece, byte[] content);

  /** Makes a piece read as zeros, and frees its space. */
  void zero(long piece);

  /** Makes all completed writes durable, and throws if one was lost. */
  void flush();

  /** Lists some of a volume's pieces. */
  @FunctionalInterface
  interface Selection {

    /** Passes on ascending ranges that end after {@code from}. Neighbours may share a piece. */
    void forEach(long from, Consumer<PieceRanges.Range> each);

    /** How many different pieces there are. */
    default long count() {
      AtomicLong count = new AtomicLong();
      AtomicLong next = new AtomicLong();
      forEach(
          0,
          range ->
              count.addAndGet(range.end() - Math.max(range.first(), next.getAndSet(range.end()))));
      return count.get();
    }
  }
}
