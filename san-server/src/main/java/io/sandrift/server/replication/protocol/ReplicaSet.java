package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Maintains a partition's in-sync set at the primary: it holds the links to the secondaries, and
 * updates ZooKeeper to remove those that fail and to add those that have resynced. One update runs
 * at a time, and is retried until ZooKeeper reports its outcome.
 *
 * <p>{@link LinkMembership} draws the states that a link passes through meanwhile.
 */
final class ReplicaSet {

  /** The pause between two attempts to change the entry. */
  private static final long RETRY_INTERVAL = Duration.ofMillis(100).toNanos();

  /** The pause between closing a link and opening the next to the same server. */
  private static final long REOPEN_DELAY = Duration.ofMillis(500).toNanos();

  /** The pause before the next link if the member's store was full, or has failed. */
  private static final long REOPEN_DELAY_AFTER_FAILURE = Duration.ofSeconds(5).toNanos();

  /** A primary that gets no prompt answer from anybody for so long hands over. */
  private static final long ISOLATION_TIMEOUT = Duration.ofSeconds(1).toNanos();

  private final Replica replica;
  private final PrimaryRole primaryRole;
  private final Map<ServerId, SecondaryLink> members = new TreeMap<>();
  private final Map<ServerId, Long> reopenAt = new HashMap<>();
  private long links;
  private boolean isChanging;
  private long changeFrom;

  /** Null until the entry is to be changed, since a server may have many thousands of sets. */
  private @Nullable SuccessorWait successorWait;

  /** The epoch of the last entry that was to be changed. ZooKeeper may do that at any time. */
  private long changeWantedAt = -1;

  /** Since when a silent member is to be removed; 0 if none is. */
  private long suspectSince;

  /** The requested entry with a new placement. It is ignored once another change has come first. */
  private @Nullable PartitionState placed;

  ReplicaSet(Replica replica, PrimaryRole primaryRole) {
    this.replica = replica;
    this.primaryRole = primaryRole;
    this.changeFrom = replica.now();
  }

  /** Returns a live view of the primary's links, including those still being opened. */
  Collection<SecondaryLink> members() {
    return members.values();
  }

  @Nullable SecondaryLink member(ServerId server) {
    return members.get(server);
  }

  /**
   * Whether a replica has finished copying, and is about to be added to the in-sync set or may be
   * in it already.
   */
  boolean isGrowing() {
    for (SecondaryLink member : members.values()) {
      if (member.step().hasReached(ResyncStep.COMPLETING)
          && !replica.entry().inSync().contains(member.server)) {
        return true;
      }
    }
    return false;
  }

  /** Whether ZooKeeper is being asked for a change. */
  boolean isChanging() {
    return isChanging;
  }

  /** Whether all replicas are in sync, and answer. */
  boolean isComplete() {
    for (SecondaryLink member : members.values()) {
      if (!member.isUpToDate()) {
        return false;
      }
    }
    return replica.entry().inSync().size() == replica.entry().replicas().size();
  }

  /**
   * Whether all replicas are in sync, no change is pending, and no request to a secondary is
   * unanswered.
   */
  boolean isSteady() {
    for (SecondaryLink member : members.values()) {
      if (member.awaitsAnswer() || !member.hadLeaseAtLastCheck()) {
        return false;
      }
    }
    return !isChanging && isComplete() && wanted(replica.entry()) == null;
  }

  /** The leases of the members that have accepted their links. */
  List<TickSchedule.Grant> leases() {
    List<TickSchedule.Grant> leases = new ArrayList<>(members.size());
    for (SecondaryLink member : members.values()) {
      LeaseTerm lease = member.lease();
      if (lease != null) {
        leases.add(new TickSchedule.Grant(member.run(), lease, true));
      }
    }
    return leases;
  }

  /** Read leases are given only while all replicas are in sync, and no change is pending. */
  boolean mayGiveReadLeases() {
    return isComplete()
        && (changeWantedAt != replica.entry().epoch()
            || !replica.rules().has(SafetyRule.READ_LEASES_STOP_BEFORE_A_CHANGE));
  }

  /** Creates a link to an in-sync member, or to a replica that is to resync. */
  SecondaryLink open(ServerId server, boolean isCounted) {
    SecondaryLink member =
        new SecondaryLink(server, new LinkId(primaryRole.since(), ++links), isCounted, replica);
    members.put(server, member);
    return member;
  }

  /** Drops a member that has timed out, refused a message, or failed. */
  void lost(SecondaryLink member) {
    if (member.isClosed()) {
      return;
    }
    if (member.isCounted() && replica.rules().has(SafetyRule.LOST_MEMBERS_ARE_TAKEN_OUT_FIRST)) {
      member.lose();
    } else {
      close(member);
    }
    change();
  }

  /**
   * Notes which process of a server has answered. A link that another of its processes accepted is
   * lost.
   */
  void heard(ServerId server, long process) {
    SecondaryLink member = members.get(server);
    if (member != null && member.isEstablished() && !member.wasAcceptedBy(process)) {
      lost(member);
    } else if (suspectSince != 0) {
      change();
    }
  }

  /** The other server says that it has left a link. */
  void left(ServerId server, LinkId link) {
    SecondaryLink member = members.get(server);
    if (member != null && member.link.equals(link)) {
      lost(member);
    }
  }

  void tick(long now) {
    for (SecondaryLink member : new ArrayList<>(members.values())) {
      if (member.isActive() && (member.isOverdue() || member.checkLeaseOverdue(now))) {
        member.noteSilence();
        lost(member);
      } else if (member.isActive() && !isChanging && isExcludedAsSlow(member.server)) {
        lost(member);
      }
    }
    beginResyncs();
    change();
  }

  /**
   * Opens links to the replicas that are out of sync, as far as {@link ResyncStartLimiter} allows.
   */
  void beginResyncs() {
    long now = replica.now();
    for (ServerId server : replica.entry().replicas()) {
      if (!server.equals(replica.self())
          && !primaryRole.isOver()
          && !members.containsKey(server)
          && !replica.entry().inSync().contains(server)
          && now - reopenAt.getOrDefault(server, now) >= 0
          && !isExcludedAsSlow(server)
          && replica.host().joins().mayBegin(server, replica)) {
        primaryRole.resync(open(server, false));
      }
    }
  }

  /**
   * Whether a slow replica is to be kept out of the in-sync set. None is after the primary's own
   * sync has failed.
   */
  private boolean isExcludedAsSlow(ServerId server) {
    int others = 1;
    for (SecondaryLink member : members.values()) {
      if (!member.isLost()
          && !member.server.equals(server)
          && replica.entry().inSync().contains(member.server)) {
        others++;
      }
    }
    return !replica.copy().hasFailed()
        && replica.environment().isExcludedAsSlow(replica.partition(), server, others);
  }

  /** Requests that these servers hold the partition. */
  void place(List<ServerId> servers) {
    placed = replica.entry().placedAt(servers);
    change();
  }

  /** Writes the next pending change of the entry: a removal, an addition, or a new placement. */
  void change() {
    replica.wake();
    if (isChanging || primaryRole.isOver() || replica.now() - changeFrom < 0) {
      return;
    }
    PartitionState to = wanted(replica.entry());
    if (to == null) {
      return;
    }
    changeWantedAt = replica.entry().epoch();
    if (isOwnLinkSuspect() || awaitSuccessor() || removesAReader(to)) {
      return;
    }
    isChanging = true;
    primaryRole.publishLease();
    replica
        .environment()
        .change(
            replica.partition(),
            replica.entry(),
            to,
            now -> {
              isChanging = false;
              changeFrom = replica.now() + RETRY_INTERVAL;
              now.ifPresent(replica::learn);
            });
  }

  /**
   * A silent member is removed only once another server has answered promptly. If most answer late,
   * or none does, this server hands the primary role over instead, and so falls out of sync itself.
   */
  private boolean isOwnLinkSuspect() {
    PeerDelays delays = replica.renewals().delays();
    ServerId silent =
        members.values().stream()
            .filter(member -> member.isLost() && member.isSilent() && !member.hasFailed())
            .map(member -> member.server)
            .filter(server -> replica.entry().inSync().contains(server) && delays.mayLead(server))
            .findFirst()
            .orElse(null);
    if (silent == null) {
      return false;
    }
    if (suspectSince == 0 && delays.hasNoPromptAnswerSince(replica.now())) {
      suspectSince = replica.now();
      delays.watched().forEach(server -> replica.renewals().renewSoon(server, replica));
    }
    boolean hearsNobody = delays.hasNoPromptAnswerSince(suspectSince);
    if (delays.areMostPeersLate()
        || (hearsNobody && replica.now() - suspectSince > ISOLATION_TIMEOUT * delays.stretch())) {
      primaryRole.stepDownFor(silent);
      return true;
    }
    return hearsNobody;
  }

  private boolean awaitSuccessor() {
    if (successorWait == null) {
      successorWait = new SuccessorWait(replica);
    }
    return successorWait.awaitBeforeRemoval(members.values());
  }

  private boolean removesAReader(PartitionState to) {
    return replica.rules().has(SafetyRule.READERS_STAY_IN_THE_SET)
        && replica.entry().inSync().stream()
            .anyMatch(
                server ->
                    !to.inSync().contains(server)
                        && replica.host().hasPromisedReads(replica.partition(), server));
  }

  private @Nullable PartitionState wanted(PartitionState entry) {
    Set<ServerId> gone = new HashSet<>();
    for (SecondaryLink member : members.values()) {
      if (member.isLost()) {
        gone.add(member.server);
      }
    }
    for (ServerId server : entry.inSync()) {
      if (!server.equals(replica.self()) && !members.containsKey(server)) {
        gone.add(server);
      }
    }
    if (!gone.isEmpty()) {
      // Raise the epoch even if the member isn't in this entry: an addition that was sent earlier
      // could otherwise still succeed.
      return entry.without(gone);
    }
    ResyncStep whole =
        replica.rules().has(SafetyRule.MEMBERS_ARE_WHOLE)
            ? ResyncStep.COMPLETE
            : ResyncStep.COPYING;
    for (SecondaryLink member : members.values()) {
      if (member.step().hasReached(whole) && !entry.inSync().contains(member.server)) {
        if (replica.rules().has(SafetyRule.AN_ADDITION_COUNTS_ONCE_SENT) && !member.count()) {
          return null;
        }
        return entry.with(member.server);
      }
    }
    return placed != null && placed.epoch() == entry.epoch() + 1 ? placed : null;
  }

  /** ZooKeeper has a newer entry, which this server has made. */
  void adopt(PartitionState entry) {
    successorWait = null;
    suspectSince = 0;
    List<SecondaryLink> out = new ArrayList<>();
    for (SecondaryLink member : members.values()) {
      if (entry.inSync().contains(member.server)) {
        // A lost member stays lost, even if an addition that was sent earlier has succeeded.
        if (!member.isLost() && !member.count()) {
          return;
        }
      } else if (member.isCounted() || !entry.replicas().contains(member.server)) {
        out.add(member);
      }
    }
    for (ServerId server : entry.inSync()) {
      if (!server.equals(replica.self())
          && !members.containsKey(server)
          && replica.rules().has(SafetyRule.LOST_MEMBERS_ARE_TAKEN_OUT_FIRST)
          && replica.rules().has(SafetyRule.AN_ADDITION_COUNTS_ONCE_SENT)) {
        open(server, true).lose();
      }
    }
    out.forEach(this::close);
  }

  /** Returns what is wrong with the links, or null. */
  @Nullable String brokenInvariant() {
    PartitionState entry = replica.entry();
    int linked = 1;
    for (SecondaryLink member : members.values()) {
      if (member.isCounted() && !entry.replicas().contains(member.server)) {
        return "it counts " + member.server + ", which has no replica";
      }
      linked += member.isCounted() && entry.inSync().contains(member.server) ? 1 : 0;
    }
    return linked == entry.inSync().size()
        ? null
        : "it doesn't count every member of the in-sync set";
  }

  /** Ends all links. */
  void closeAll() {
    new ArrayList<>(members.values()).forEach(this::close);
  }

  /**
   * Restarts the resyncs of out-of-sync replicas, because this server's replica lacks data that
   * they have.
   */
  void closeResyncing(Predicate<SecondaryLink> mayProceed) {
    for (SecondaryLink member : new ArrayList<>(members.values())) {
      if (!member.isCounted() && !mayProceed.test(member)) {
        close(member);
      }
    }
  }

  private void close(SecondaryLink member) {
    members.remove(member.server, member);
    reopenAt.put(
        member.server,
        replica.now() + (member.hasFailed() ? REOPEN_DELAY_AFTER_FAILURE : REOPEN_DELAY));
    member.close();
    primaryRole.closed(member);
  }
}
