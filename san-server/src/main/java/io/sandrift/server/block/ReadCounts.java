package io.sandrift.server.block;

import io.sandrift.load.membership.ServerId;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Counts how many reads a local replica answered, and how many were forwarded to other servers. It
 * covers the reads that began on this server, for one lineage (a volume with its snapshots and
 * clones). Thread-safe.
 */
public final class ReadCounts {

  private final LongAdder local = new LongAdder();
  private final LongAdder forwarded = new LongAdder();
  private final LongAdder localBytes = new LongAdder();
  private final Map<ServerId, LongAdder> forwardedBytes = new ConcurrentHashMap<>();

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
    return new Reads(local.sum(), forwarded.sum(), localBytes.sum(), forwardedBytes(any -> true));
  }

  /** The bytes that these other servers have answered. */
  public long forwardedBytes(Predicate<ServerId> servers) {
    return forwardedBytes.entrySet().stream()
        .filter(each -> servers.test(each.getKey()))
        .mapToLong(each -> each.getValue().sum())
        .sum();
  }

  /**
   * @param from null if a copy here has answered
   */
  void count(@Nullable ServerId from, int bytes) {
    (from == null ? local : forwarded).increment();
    (from == null ? localBytes : forwardedBytes.computeIfAbsent(from, first -> new LongAdder()))
        .add(bytes);
  }
}
