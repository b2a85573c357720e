package io.sandrift.server.replication.ledger;

import java.nio.ByteBuffer;
import java.util.stream.IntStream;

/**
 * One 4 KiB page of the {@link GrainFile}, which stores the resync bitmap for 1 GiB of a partition
 * (a {@link ResyncBitmapSegment}). It has one bit for each 64 KiB, in words of 32 bits. Each word
 * shares eight aligned bytes with its checksum, so damage is detected.
 */
final class GrainPage {

  static final int BYTES = 4096;
  static final int WORDS = BYTES / Long.BYTES;

  private final ByteBuffer bytes;
  private final int number;

  GrainPage(ByteBuffer bytes, int number) {
    this.bytes = bytes;
    this.number = number;
  }

  int get(int word) {
    return (int) bytes.getLong(word * Long.BYTES);
  }

  void set(int word, int marks) {
    bytes.putLong(word * Long.BYTES, checked(marks));
  }

  boolean isIntact() {
    return IntStream.range(0, WORDS).allMatch(this::isIntact);
  }

  boolean isIntact(int word) {
    return bytes.getLong(word * Long.BYTES) == checked(get(word));
  }

  /**
   * Adds a check to a word of marks. The factor is odd, so different words have different checks.
   * Zeroed bytes, and words from another page, fail the check.
   */
  private long checked(int marks) {
    int check = marks * 0x9e3779b1 + number;
    return ((long) check << Integer.SIZE) | Integer.toUnsignedLong(marks);
  }
}
