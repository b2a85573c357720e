package io.sandrift.server.net;

import io.netty.util.internal.PlatformDependent;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The memory budget for all connections' data in flight: data being read, unsent, or waiting for
 * the store or another server. Safe for all threads.
 *
 * <p>A connection may hold as much as is still free, see {@link DataShare}. So one greedy
 * connection gets half of the budget, two get a third each, and some always stays free.
 *
 * <p>Data that are read and sent within one iteration of an event loop aren't counted. The limit
 * leaves part of Java's direct memory for such data, for receive buffers and for the pools.
 */
public final class DataInFlight {

  private static final Logger LOG = LoggerFactory.getLogger(DataInFlight.class);

  /** Minimum limit, enough for a few requests. */
  private static final long MIN_LIMIT = 1 << 20;

  private final long limit;
  private final AtomicLong bytes = new AtomicLong();
  private final LongAdder waits = new LongAdder();

  /**
   * @param limit in bytes, 1 or more
   */
  public DataInFlight(long limit) {
    this.limit = limit;
  }

  /**
   * Computes a server's limit.
   *
   * @param wanted in bytes; 0 for half of Java's direct memory
   */
  public static long limit(long wanted) {
    long memory = PlatformDependent.maxDirectMemory();
    if (wanted == 0) {
      return Math.max(MIN_LIMIT, memory / 2);
    }
    long most = Math.max(MIN_LIMIT, memory / 4 * 3);
    if (wanted > most) {
      LOG.warn(
          "limits.bytes-in-flight is {} MiB, of which {} are used: Java has {} MiB of direct"
              + " memory; raise -XX:MaxDirectMemorySize",
          wanted >> 20,
          most >> 20,
          memory >> 20);
    }
    return Math.max(MIN_LIMIT, Math.min(wanted, most));
  }

  /** Creates the share of a new connection, which must return all bytes that it takes. */
  public DataShare share() {
    return new DataShare(this);
  }

  /** How many bytes are in flight. */
  public long bytes() {
    return bytes.get();
  }

  /** How many bytes may be in flight. */
  public long limit() {
    return limit;
  }

  /** How often data have had to wait for memory. */
  public long waits() {
    return waits.sum();
  }

  long left() {
    return limit - bytes.get();
  }

  void add(long more) {
    bytes.addAndGet(more);
  }

  void countWait() {
    waits.increment();
  }
}
