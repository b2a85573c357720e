package io.sandrift.server.replication.protocol;

import java.util.List;
import java.util.stream.LongStream;

/** A contiguous range of a partition's bytes. */
public record Range(long offset, long length) {

  static final int BLOCK_BYTES = 4096;

  public Range {
    if (offset < 0 || length < 1) {
      throw new IllegalArgumentException("a range of " + length + " bytes at " + offset);
    }
  }

  public long end() {
    return offset + length;
  }

  /** The blocks that the range touches. A checksum covers a whole block. */
  Range inWholeBlocks() {
    long first = offset - offset % BLOCK_BYTES;
    return new Range(first, end() + Math.floorMod(-end(), BLOCK_BYTES) - first);
  }

  /** The blocks of which the range covers only a part: none, or those at its ends. */
  public List<Range> partialBlocks() {
    return LongStream.of(offset, end())
        .filter(at -> at % BLOCK_BYTES != 0)
        .mapToObj(at -> new Range(at - at % BLOCK_BYTES, BLOCK_BYTES))
        .distinct()
        .toList();
  }

  public boolean isWholeBlocks() {
    return (offset | length) % BLOCK_BYTES == 0;
  }

  boolean overlaps(Range other) {
    return offset < other.end() && other.offset < end();
  }
}
