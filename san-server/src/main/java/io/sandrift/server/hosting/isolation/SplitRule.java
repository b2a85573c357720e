package io.sandrift.server.hosting.isolation;

import io.sandrift.load.membership.ServerId;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Decides which of two split servers steps aside. Both get each other's {@link Standing} through a
 * third server or ZooKeeper, and so reach the same answer. In this order, the one steps aside that
 *
 * <ol>
 *   <li>is losing its partitions to the other already, if the cluster has only these two;
 *   <li>doesn't reach ZooKeeper, as it couldn't take over;
 *   <li>stands aside already;
 *   <li>is split from more servers, so that one bad network card costs one server;
 *   <li>has the greater id.
 * </ol>
 *
 * <p>Time is counted in rounds, as in {@link Isolation}. Pure; for one thread.
 */
final class SplitRule {

  /** A split has ended after so many rounds without a report. */
  static final int ENDING_ROUNDS = 5;

  /**
   * What a server says of itself.
   *
   * @param splits how many servers it is split from
   * @param lead in a pair: 1 if it has begun to go on alone, -1 if its copies are behind; else 0
   */
  record Standing(boolean hasZooKeeper, boolean isAside, int splits, int lead) {}

  private static final class Split {
    Standing other;
    boolean isConfirmed;
    int quietRounds;

    Split(Standing other) {
      this.other = other;
    }
  }

  private final ServerId self;
  private final Map<ServerId, Split> splits = new TreeMap<>();
  private boolean hasZooKeeper = true;
  private boolean isAside;
  private int lead;
  private int otherFaults;

  SplitRule(ServerId self) {
    this.self = self;
  }

  /** This server's standing, counting its split from that server. */
  Standing standingAgainst(ServerId server) {
    return new Standing(
        hasZooKeeper,
        isAside,
        splits.size() + (splits.containsKey(server) ? 0 : 1) + otherFaults,
        lead);
  }

  /**
   * Notes a message that a third server has relayed between this server and one that it can't
   * reach.
   *
   * @param isConfirmed whether the split has lasted; a server that starts or wakes has brief ones
   */
  void report(ServerId server, Standing standing, boolean isConfirmed) {
    Split split = splits.computeIfAbsent(server, first -> new Split(standing));
    split.other = standing;
    split.isConfirmed |= isConfirmed;
    split.quietRounds = 0;
  }

  /**
   * Notes what tells the two of a pair apart.
   *
   * @param otherFaults its faulty paths to hosts, which count like splits
   */
  void standInPair(int lead, int otherFaults) {
    this.lead = lead;
    this.otherFaults = otherFaults;
  }

  void endRound(boolean reachesZooKeeper) {
    hasZooKeeper = reachesZooKeeper;
    splits.values().forEach(split -> split.quietRounds++);
    splits.values().removeIf(split -> split.quietRounds > ENDING_ROUNDS);
    isAside = confirmed().stream().anyMatch(this::yieldsTo);
  }

  boolean isAside() {
    return isAside;
  }

  /** The servers that this one is surely split from. */
  Set<ServerId> confirmed() {
    return splits.entrySet().stream()
        .filter(split -> split.getValue().isConfirmed)
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  /** Whether this server steps aside for that one, if their split lasts. */
  boolean yieldsTo(ServerId server) {
    Split split = splits.get(server);
    if (split != null && lead != split.other.lead()) {
      return lead < split.other.lead();
    }
    if (split == null || !split.other.hasZooKeeper()) {
      return false;
    }
    if (!hasZooKeeper) {
      return true;
    }
    if (isAside != split.other.isAside()) {
      return isAside;
    }
    int more = splits.size() + otherFaults - split.other.splits();
    return more != 0 ? more > 0 : self.compareTo(server) > 0;
  }
}
