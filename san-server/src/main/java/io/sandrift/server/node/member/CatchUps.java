package io.sandrift.server.node.member;

import io.sandrift.load.ensemble.roster.CatchUp;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;

/**
 * The transfers by which a ZooKeeper leader brings other members up to date. A transfer may last as
 * long as it makes progress. ZooKeeper itself allows a fixed {@code initLimit}, which a large
 * catalog on a slow link exceeds at every attempt. Safe for all threads; doesn't block.
 */
final class CatchUps {
  /** A transfer without progress ends after this time, since the leader queues changes for it. */
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Half of {@code initLimit}, so that an election without a long transfer lasts no longer. */
  static final Duration RECENT = Duration.ofSeconds(5);

  /** The time for a member to store the catalog and announce itself, or for a link to recover. */
  static final Duration GRACE = Duration.ofSeconds(15);

  /** The leader's connection to one member. */
  interface Connection {
    boolean isOpen();

    /** Changes while data leave. It is an estimate, and may fall below zero. */
    long remainingBytes();

    void close();
  }

  private static final class Transfer {
    final Connection connection;
    final long beganNanos;
    long progressNanos;
    long remainingBytes;
    long totalBytes;
    boolean isDone;

    Transfer(Connection connection, long nowNanos) {
      this.connection = connection;
      this.beganNanos = nowNanos;
      this.progressNanos = nowNanos;
    }
  }

  private final LongSupplier nanoTime;
  private final Map<Integer, Transfer> transfers = new HashMap<>();

  CatchUps(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Ends the member's earlier transfer, which it has evidently abandoned. */
  synchronized void begin(int member, Connection connection) {
    Transfer earlier = transfers.put(member, new Transfer(connection, nanoTime.getAsLong()));
    if (earlier != null && !earlier.isDone) {
      earlier.connection.close();
    }
  }

  /** The member has confirmed that it is up to date. ZooKeeper's own timeouts apply from now on. */
  synchronized void finish(int member) {
    Transfer transfer = transfers.get(member);
    if (transfer != null) {
      transfer.isDone = true;
      transfer.remainingBytes = 0;
      transfer.progressNanos = nanoTime.getAsLong();
    }
  }

  /** Measures the progress, and ends the transfers that have timed out. Call it every second. */
  synchronized void poll() {
    transfers
        .values()
        .removeIf(its -> !its.connection.isOpen() || (its.isDone && isIdle(its, GRACE)));
    for (Transfer transfer : transfers.values()) {
      if (transfer.isDone) {
        continue;
      }
      long remaining = transfer.connection.remainingBytes();
      if (remaining != transfer.remainingBytes) {
        transfer.remainingBytes = remaining;
        transfer.totalBytes = Math.max(transfer.totalBytes, remaining);
        transfer.progressNanos = nanoTime.getAsLong();
      } else if (isIdle(transfer, TIMEOUT)) {
        transfer.connection.close();
      }
    }
  }

  /** Whether data are flowing to one of these members. */
  synchronized boolean isProgressing(IntPredicate members) {
    return transfers.entrySet().stream()
        .filter(each -> members.test(each.getKey()))
        .map(Map.Entry::getValue)
        .anyMatch(its -> !its.isDone && its.connection.isOpen() && !isIdle(its, RECENT));
  }

  /** By member. Leaves out those that needed no measurable transfer. */
  synchronized Map<Integer, CatchUp> progress() {
    Map<Integer, CatchUp> all = new HashMap<>();
    transfers.forEach(
        (member, its) -> {
          if (its.totalBytes > 0) {
            all.put(
                member,
                new CatchUp(
                    its.totalBytes - Math.max(0, its.remainingBytes),
                    its.totalBytes,
                    Duration.ofNanos(its.progressNanos - its.beganNanos).toSeconds(),
                    !its.isDone && isIdle(its, GRACE)));
          }
        });
    return all;
  }

  private boolean isIdle(Transfer transfer, Duration time) {
    return nanoTime.getAsLong() - transfer.progressNanos > time.toNanos();
  }
}
