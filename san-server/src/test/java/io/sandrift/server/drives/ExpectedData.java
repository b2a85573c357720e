package io.sandrift.server.drives;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * The test oracle: tracks which data a host may legally read from each sector, given the responses
 * that it has received. It knows nothing of the server's design. Each write has a number, which
 * fills its sectors; 0 stands for zeros. Each sector ends with its own CRC32C, as some of ext4 and
 * PostgreSQL do, so all written blocks have the same CRC32C.
 */
final class ExpectedData {
  static final int SECTOR = 512;
  private static final int GARBAGE = -1;
  private static final int CONTENT = SECTOR - Integer.BYTES;

  /** What a sector may hold besides the writes that are expected. */
  enum Excuse {
    NONE,
    /** Zeros, or what nobody has written there. */
    GARBAGE,
    /** Also an older write. */
    ANY_DATA;

    boolean covers(int write) {
      return this == ANY_DATA || (this == GARBAGE && write <= 0);
    }
  }

  /** By sector: the last acknowledged write, and those since whose outcome is unknown. */
  private final List<Set<Integer>> current;

  /** By sector: what the loss of unflushed writes would bring back. */
  private final List<Set<Integer>> beforeFlush;

  ExpectedData(int sectors) {
    current = new ArrayList<>(Collections.nCopies(sectors, Set.of(0)));
    beforeFlush = new ArrayList<>(Collections.nCopies(sectors, Set.of()));
  }

  /** What a snapshot of this moment may hold. */
  ExpectedData snapshot() {
    ExpectedData copy = new ExpectedData(current.size());
    for (int sector = 0; sector < current.size(); sector++) {
      copy.current.set(sector, possible(sector));
    }
    return copy;
  }

  static byte[] bytesOf(int write, int first, int sectors) {
    ByteBuffer bytes = ByteBuffer.allocate(sectors * SECTOR);
    for (int i = 0; write != 0 && i < sectors; i++) {
      for (int at = 0; at < SECTOR; at += Long.BYTES) {
        bytes.putInt(write).putInt(first + i);
      }
      CRC32C crc = new CRC32C();
      crc.update(bytes.array(), i * SECTOR, CONTENT);
      bytes.putInt(i * SECTOR + CONTENT, Integer.reverseBytes((int) crc.getValue()));
    }
    return bytes.array();
  }

  private static int writeIn(byte[] bytes, int index, int sector) {
    int from = index * SECTOR;
    int write = ByteBuffer.wrap(bytes).getInt(from);
    return Arrays.equals(bytes, from, from + SECTOR, bytesOf(write, sector, 1), 0, SECTOR)
        ? write
        : GARBAGE;
  }

  /** Whether the bytes in the middle of a page repeat as those of a write do. */
  static boolean hasWrite(byte[] page) {
    ByteBuffer bytes = ByteBuffer.wrap(page);
    return IntStream.of(page.length / 2, page.length / 2 + SECTOR / 2)
        .anyMatch(
            at ->
                bytes.getLong(at) == bytes.getLong(at + Long.BYTES)
                    && bytes.getInt(at) != bytes.getInt(at + Integer.BYTES));
  }

  Set<Integer> possible(int sector) {
    return union(current.get(sector), beforeFlush.get(sector));
  }

  void acknowledged(int write, int first, int sectors, boolean isDurable) {
    for (int sector = first; sector < first + sectors; sector++) {
      beforeFlush.set(sector, isDurable ? Set.of() : possible(sector));
      current.set(sector, Set.of(write));
    }
  }

  void failed(int write, int first, int sectors) {
    for (int sector = first; sector < first + sectors; sector++) {
      current.set(sector, union(current.get(sector), Set.of(write)));
    }
  }

  /** A flush has succeeded, and so says that nothing was lost. */
  void flushed() {
    Collections.fill(beforeFlush, Set.of());
  }

  /** The host was told that unflushed writes may be lost. */
  void lossReported() {
    for (int sector = 0; sector < current.size(); sector++) {
      current.set(sector, possible(sector));
    }
  }

  void check(String what, byte[] bytes, int first, Supplier<Excuse> excuse) {
    for (int i = 0; i < bytes.length / SECTOR; i++) {
      int sector = first + i;
      int found = writeIn(bytes, i, sector);
      if (!current.get(sector).contains(found)
          && !beforeFlush.get(sector).contains(found)
          && !excuse.get().covers(found)) {
        throw new AssertionError(
            "%s has write %d in sector %d, but must have one of %s"
                .formatted(what, found, sector, possible(sector)));
      }
    }
  }

  private static Set<Integer> union(Set<Integer> one, Set<Integer> other) {
    if (one.containsAll(other)) {
      return one;
    }
    Set<Integer> both = new HashSet<>(one);
    both.addAll(other);
    return both;
  }
}
