package io.sandrift.client;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * A run of a thin device's bytes that are all mapped or all unmapped (SBC-3, GET LBA STATUS).
 *
 * @param isMapped false if the device holds no data there
 */
public record Allocation(long offset, long length, boolean isMapped) {

  private static final int HEADER_BYTES = 8;
  private static final int DESCRIPTOR_BYTES = 16;
  private static final int DEALLOCATED = 1;

  static final int ANSWER_BYTES = HEADER_BYTES + 256 * DESCRIPTOR_BYTES;

  /** Parses the runs of a response from {@code offset} on, up to the first gap. */
  static List<Allocation> parse(ByteBuffer answer, long offset, int blockBytes) throws IOException {
    long answered =
        Math.min(answer.capacity(), Integer.BYTES + Integer.toUnsignedLong(answer.getInt(0)));
    List<Allocation> runs = new ArrayList<>();
    long next = offset;
    for (int at = HEADER_BYTES; at + DESCRIPTOR_BYTES <= answered; at += DESCRIPTOR_BYTES) {
      long begin = answer.getLong(at) * blockBytes;
      long end = begin + Integer.toUnsignedLong(answer.getInt(at + 8)) * blockBytes;
      if (begin > next || end <= next) {
        break;
      }
      runs.add(new Allocation(next, end - next, (answer.get(at + 12) & 0x0f) != DEALLOCATED));
      next = end;
    }
    if (runs.isEmpty()) {
      throw new IOException("the device's answer to GET LBA STATUS leaves out byte " + offset);
    }
    return runs;
  }
}
