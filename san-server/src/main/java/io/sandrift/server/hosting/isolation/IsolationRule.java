package io.sandrift.server.hosting.isolation;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides whether this server is cut off from the cluster and should stop serving replicated
 * volumes, or whether its peers have died and it should keep serving. It can reach no peer in
 * either case, but a server that is cut off loses its partitions, whereas a survivor becomes their
 * only in-sync replica. A server whose disk hangs is judged in the same way.
 *
 * <p>Time is counted in probe rounds, so a pause of this server, however long, counts as one round.
 * Does no I/O; for one thread.
 */
final class IsolationRule {

  static final Duration ROUND = Duration.ofMillis(400);

  /** The number of silent rounds before a verdict. Together they last longer than a takeover. */
  static final int SILENT_ROUNDS = 5;

  /** Who answered the probes of a round. */
  enum ProbeResult {
    A_SERVER,
    ONLY_ZOOKEEPER,
    NOBODY
  }

  enum Verdict {
    SERVES,
    /** Other servers are running, and have removed this one from their in-sync sets. */
    LEFT_BEHIND,
    /** It can reach neither the other members of its in-sync sets, nor ZooKeeper to remove them. */
    REACHES_NOBODY,
    /** Its sessions' disk I/O doesn't complete, and the other servers keep serving without it. */
    DISK_HANGS,
    /** It is on the losing side of a network split; see {@link SplitRule}. */
    SPLIT,
    /** Its replicas have fallen out of sync, and stay out until its link stops flapping. */
    FLAPS,
    /** The same, until it has stopped pausing; see {@link PauseRule}. */
    PAUSES
  }

  private final ServerId self;
  private long roundsWithoutServers;
  private long roundsWithoutAnybody;
  private boolean hasHungForLong;

  IsolationRule(ServerId self) {
    this.self = self;
  }

  void endRound(ProbeResult heard, boolean hasHungForLong) {
    this.hasHungForLong = hasHungForLong;
    roundsWithoutServers = heard == ProbeResult.A_SERVER ? 0 : roundsWithoutServers + 1;
    roundsWithoutAnybody = heard == ProbeResult.NOBODY ? roundsWithoutAnybody + 1 : 0;
  }

  /**
   * Decides whether this server stops serving replicated volumes. It stops only if it has lost more
   * partitions than it serves alone. So a survivor stays even if it was still joining a few, and of
   * two servers that remove each other at least one stays.
   *
   * @param partitions the entries of all volumes; read only after a silence or a hang
   * @param registered the servers that ZooKeeper lists as running
   */
  Verdict judge(Stream<PartitionState> partitions, Set<ServerId> registered) {
    if (roundsWithoutServers < SILENT_ROUNDS && !hasHungForLong) {
      return Verdict.SERVES;
    }
    List<PartitionState> own = deciding(partitions.filter(PartitionState::isReplicated).toList());
    long kept = own.stream().filter(this::leadsAlone).count();
    if (roundsWithoutAnybody >= SILENT_ROUNDS) {
      return own.size() - kept > kept ? Verdict.REACHES_NOBODY : Verdict.SERVES;
    }
    Predicate<PartitionState> isServedElsewhere =
        entry -> !entry.inSync().contains(self) && registered.contains(entry.primary());
    if (own.stream().filter(isServedElsewhere).count() <= kept) {
      return Verdict.SERVES;
    }
    return hasHungForLong ? Verdict.DISK_HANGS : Verdict.LEFT_BEHIND;
  }

  /** Whether most of this server's replicas are out of sync. */
  boolean isBehind(Stream<PartitionState> partitions) {
    return partitions
            .filter(entry -> entry.replicas().contains(self))
            .mapToInt(entry -> entry.inSync().contains(self) ? -1 : 1)
            .sum()
        > 0;
  }

  /**
   * Whether a volume can do without this server: all its other replicas are in sync, and are enough
   * to accept writes.
   */
  boolean isSpare(List<PartitionState> volume, int copies, int minInSync) {
    return volume.stream()
        .filter(entry -> entry.replicas().contains(self))
        .allMatch(
            entry ->
                entry.inSync().stream().filter(server -> !server.equals(self)).count()
                    >= Math.max(copies - 1, minInSync));
  }

  /** Whether this server, when it is isolated, stops serving a volume with these partitions. */
  boolean stopsServing(List<PartitionState> volume) {
    return volume.stream().anyMatch(PartitionState::isReplicated)
        && !volume.stream().allMatch(this::leadsAlone);
  }

  /** Selects the partitions with a replica here; all partitions for a server that only forwards. */
  private List<PartitionState> deciding(List<PartitionState> replicated) {
    List<PartitionState> own =
        replicated.stream().filter(entry -> entry.replicas().contains(self)).toList();
    return own.isEmpty() ? replicated : own;
  }

  private boolean leadsAlone(PartitionState entry) {
    return entry.inSync().equals(List.of(self));
  }
}
