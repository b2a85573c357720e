package io.sandrift.server.replication.protocol;

/** A contiguous range of a partition's bytes. */
public record Range(long offset, long length) {

  public Range {
    if (offset < 0 || length < 1) {
      throw new IllegalArgumentException("a range of " + length + " bytes at " + offset);
    }
  }

  public long end() {
    return offset + length;
  }

  boolean overlaps(Range other) {
    return offset < other.end() && other.offset < end();
  }
}
