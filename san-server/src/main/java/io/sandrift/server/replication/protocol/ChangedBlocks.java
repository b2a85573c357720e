package io.sandrift.server.replication.protocol;

/**
 * A bounded set of the 4 KiB blocks that were written since some point in time. Once it overflows,
 * every block counts as written. Thread-safe.
 */
public final class ChangedBlocks {

  static final int MAX_CHANGES = 16_384;
  private static final int BLOCK_BYTES = 4096;

  /** Blocks that lie 4 TiB apart share a number. */
  private static final int NUMBERS = 1 << 30;

  private final GrainSet blocks = new GrainSet();
  private int changes;

  public synchronized void add(Range range) {
    long end = (range.end() - 1) / BLOCK_BYTES + 1;
    for (long block = range.offset() / BLOCK_BYTES; block < end && changes < MAX_CHANGES; ) {
      int first = (int) (block % NUMBERS);
      int count = (int) Math.min(end - block, NUMBERS - first);
      int before = blocks.size();
      blocks.add(first, first + count);
      changes += blocks.size() > before ? 1 : 0;
      block += count;
    }
  }

  public synchronized boolean mayContain(long offset) {
    return changes == MAX_CHANGES || blocks.contains((int) (offset / BLOCK_BYTES % NUMBERS));
  }
}
