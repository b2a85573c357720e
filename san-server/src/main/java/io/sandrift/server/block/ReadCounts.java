package io.sandrift.server.block;

import java.util.concurrent.atomic.LongAdder;

/** Counts the reads of a lineage that began at this server. Safe for all threads. */
public final class ReadCounts {

  private final LongAdder local = new LongAdder();
  private final LongAdder forwarded = new LongAdder();
  private final LongAdder localBytes = new LongAdder();
  private final LongAdder forwardedBytes = new LongAdder();

  /**
   * How many reads a copy at this server has answered, and how many another server. Versions before
   * 0.5 send no bytes.
   */
  public record Reads(long local, long forwarded, long localBytes, long forwardedBytes) {
    public long all() {
      return local + forwarded;
    }

    public Reads since(Reads before) {
      return new Reads(
          Math.max(0, local - before.local),
          Math.max(0, forwarded - before.forwarded),
          Math.max(0, localBytes - before.localBytes),
          Math.max(0, forwardedBytes - before.forwardedBytes));
    }
  }

  public Reads sum() {
    return new Reads(local.sum(), forwarded.sum(), localBytes.sum(), forwardedBytes.sum());
  }

  void count(boolean wasForwarded, int bytes) {
    (wasForwarded ? forwarded : local).increment();
    (wasForwarded ? forwardedBytes : localBytes).add(bytes);
  }
}
