package io.sandrift.server.replication.reconcile;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.placement.PlacementTopology;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tracks the progress of a partition whose replicas aren't yet where they belong, at its primary:
 * how long its entry has been unchanged, and how long each replica has been out of sync without
 * catching up. Used by one thread.
 */
final class UnsettledPartition {

  /** How long an entry must stay unchanged before the primary role is handed back. */
  static final long STEADY_NANOS = Duration.ofSeconds(5).toNanos();

  /**
   * The minimum time that a running server gets to show progress; longer than a pause of the copy
   * throttle.
   */
  static final long STALL_NANOS = Duration.ofSeconds(15).toNanos();

  /** Retry interval for a request that had no effect. */
  private static final long REPEAT_NANOS = Duration.ofMillis(500).toNanos();

  /** Delay before an aborted move is retried. By then its plan has been told the reason. */
  private static final long ABORT_BACKOFF_NANOS = Duration.ofSeconds(3).toNanos();

  /** A replica that is out of sync. */
  private static final class Straggler {
    long idleNanos;

    /** The part of that time in which the replica's server was running. */
    long stalledNanos;

    /** Only a new low is progress: a full disk takes the same bytes again and again. */
    long leastToCopy = Long.MAX_VALUE;
  }

  private final Map<ServerId, Straggler> stragglers = new HashMap<>();
  private Map<ServerId, Long> toCopy = Map.of();
  private PartitionState entry;
  private long changedAt;
  private long seenAt;
  private long repeatAt;
  private String abortReason = "";
  private long abortedAt;

  UnsettledPartition(PartitionState entry, long now) {
    this.entry = entry;
    this.changedAt = now;
    this.seenAt = now;
    this.repeatAt = now;
  }

  /**
   * Records the current state.
   *
   * @param bytesToCopy the bytes that each resyncing replica lacks
   * @param isCopying whether some resync of this server is progressing, so that others may be
   *     awaiting their turn
   * @return whether a resync of this partition has progressed
   */
  boolean observe(
      PartitionState current,
      Map<ServerId, Long> bytesToCopy,
      PlacementTopology servers,
      boolean isCopying,
      long now) {
    if (current.epoch() != entry.epoch()) {
      entry = current;
      changedAt = now;
      repeatAt = now;
    }
    toCopy = bytesToCopy;
    long passed = now - seenAt;
    seenAt = now;
    List<ServerId> out = new ArrayList<>(entry.replicas());
    out.removeAll(entry.inSync());
    stragglers.keySet().retainAll(out);
    boolean hasProgressed = false;
    for (ServerId server : out) {
      Straggler straggler = stragglers.computeIfAbsent(server, id -> new Straggler());
      Long left = toCopy.get(server);
      if (!servers.isPresent(server)) {
        straggler.idleNanos += passed;
        straggler.stalledNanos = 0;
        straggler.leastToCopy = Long.MAX_VALUE;
      } else if (left != null && left > 0 && left < straggler.leastToCopy) {
        straggler.idleNanos = 0;
        straggler.stalledNanos = 0;
        straggler.leastToCopy = left;
        hasProgressed = true;
      } else if (left == null || (left > 0 && !isCopying)) {
        // With nothing left to copy, the replica is being flushed, which may take long.
        straggler.idleNanos += passed;
        straggler.stalledNanos += passed;
      }
    }
    return hasProgressed;
  }

  PartitionState entry() {
    return entry;
  }

  /** The replicas that aren't waited for any more. */
  Set<ServerId> overdue(Duration rebuildAfter, PlacementTopology servers) {
    return stragglers.entrySet().stream()
        .filter(straggler -> straggler.getValue().idleNanos >= rebuildAfter.toNanos())
        .map(Map.Entry::getKey)
        .filter(server -> isStuck(server, servers))
        .collect(Collectors.toSet());
  }

  /** Whether a replica is out of sync, and isn't catching up. */
  boolean isStuck(ServerId server, PlacementTopology servers) {
    Straggler straggler = stragglers.get(server);
    return straggler != null
        && (!servers.isPresent(server) || straggler.stalledNanos >= STALL_NANOS);
  }

  /** Whether some replica is out of sync, and is catching up. */
  boolean isResyncing(PlacementTopology servers) {
    return stragglers.keySet().stream().anyMatch(server -> !isStuck(server, servers));
  }

  /** The bytes that a resyncing replica lacks; empty if it isn't resyncing. */
  Optional<Long> bytesToCopy(ServerId server) {
    return Optional.ofNullable(toCopy.get(server));
  }

  boolean isSteady() {
    return seenAt - changedAt >= STEADY_NANOS;
  }

  /** A change of the entry was asked for. */
  void asked(long now, int stretch) {
    repeatAt = now + REPEAT_NANOS * stretch;
  }

  /** Whether that change may still come. */
  boolean isChanging() {
    return seenAt - repeatAt < 0;
  }

  /** Aborts the partition's move, for this reason. */
  void abortMove(String reason) {
    abortReason = reason;
    abortedAt = seenAt;
  }

  /** Why the partition's move was aborted; empty once it may be retried. */
  Optional<String> abortReason() {
    return abortReason.isEmpty() || seenAt - abortedAt >= ABORT_BACKOFF_NANOS
        ? Optional.empty()
        : Optional.of(abortReason);
  }
}
