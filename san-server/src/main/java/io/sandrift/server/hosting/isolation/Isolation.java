package io.sandrift.server.hosting.isolation;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionEntry;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides whether this server is cut off, or its peers have died. It hears from nobody in either
 * case, but a server that is cut off loses its partitions, whereas a survivor becomes their only
 * replica. A server whose disk hangs is judged in the same way.
 *
 * <p>Time is counted in rounds of probes, so a pause of this server, however long, is one round.
 * Pure; for one thread.
 */
final class Isolation {

  static final Duration ROUND = Duration.ofMillis(400);

  /** The number of silent rounds before a verdict. Together they last longer than a takeover. */
  static final int SILENT_ROUNDS = 5;

  /** The best answer of a round. */
  enum Heard {
    A_SERVER,
    ONLY_ZOOKEEPER,
    NOBODY
  }

  enum Verdict {
    SERVES,
    /** Other servers run, and have taken this one out of their sets. */
    LEFT_BEHIND,
    /** It reaches neither the other members of its sets, nor ZooKeeper to take them out. */
    REACHES_NOBODY,
    /** The others go on without it, and what its sessions have begun at the disk doesn't end. */
    DISK_HANGS,
    /** It is on a side that doesn't go on; see {@link SplitRule}. */
    SPLIT,
    /** Its copies have left their sets, and stay out until its link is steady. */
    FLAPS,
    /** The same, until it has stopped pausing; see {@link PauseRule}. */
    PAUSES
  }

  private final ServerId self;
  private long roundsWithoutServers;
  private long roundsWithoutAnybody;
  private boolean hasHungForLong;

  Isolation(ServerId self) {
    this.self = self;
  }

  void endRound(Heard heard, boolean hasHungForLong) {
    this.hasHungForLong = hasHungForLong;
    roundsWithoutServers = heard == Heard.A_SERVER ? 0 : roundsWithoutServers + 1;
    roundsWithoutAnybody = heard == Heard.NOBODY ? roundsWithoutAnybody + 1 : 0;
  }

  /**
   * Decides whether this server steps aside. It does only if it has lost more partitions than it
   * serves alone. So a survivor stays even if it was still joining a few, and of two servers that
   * remove each other at least one stays.
   *
   * @param partitions the entries of all volumes; read only after a silence or a hang
   * @param registered the servers that ZooKeeper lists as running
   */
  Verdict judge(Stream<PartitionEntry> partitions, Set<ServerId> registered) {
    if (roundsWithoutServers < SILENT_ROUNDS && !hasHungForLong) {
      return Verdict.SERVES;
    }
    List<PartitionEntry> own = deciding(partitions.filter(PartitionEntry::isReplicated).toList());
    long kept = own.stream().filter(this::leadsAlone).count();
    if (roundsWithoutAnybody >= SILENT_ROUNDS) {
      return own.size() - kept > kept ? Verdict.REACHES_NOBODY : Verdict.SERVES;
    }
    Predicate<PartitionEntry> goesOnElsewhere =
        entry -> !entry.inSync().contains(self) && registered.contains(entry.primary());
    if (own.stream().filter(goesOnElsewhere).count() <= kept) {
      return Verdict.SERVES;
    }
    return hasHungForLong ? Verdict.DISK_HANGS : Verdict.LEFT_BEHIND;
  }

  /** Whether most of this server's copies are out of their sets. */
  boolean isBehind(Stream<PartitionEntry> partitions) {
    return partitions
            .filter(entry -> entry.replicas().contains(self))
            .mapToInt(entry -> entry.inSync().contains(self) ? -1 : 1)
            .sum()
        > 0;
  }

  /** Whether a volume lacks no other copy than this server's, and takes writes without that. */
  boolean isSpare(List<PartitionEntry> volume, int copies, int minInSync) {
    return volume.stream()
        .filter(entry -> entry.replicas().contains(self))
        .allMatch(
            entry ->
                entry.inSync().stream().filter(server -> !server.equals(self)).count()
                    >= Math.max(copies - 1, minInSync));
  }

  /** Whether it gives up a volume with these partitions when it steps aside. */
  boolean givesUp(List<PartitionEntry> volume) {
    return volume.stream().anyMatch(PartitionEntry::isReplicated)
        && !volume.stream().allMatch(this::leadsAlone);
  }

  /** Selects the partitions with a replica here; all partitions for a server that only forwards. */
  private List<PartitionEntry> deciding(List<PartitionEntry> replicated) {
    List<PartitionEntry> own =
        replicated.stream().filter(entry -> entry.replicas().contains(self)).toList();
    return own.isEmpty() ? replicated : own;
  }

  private boolean leadsAlone(PartitionEntry entry) {
    return entry.inSync().equals(List.of(self));
  }
}
