package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Promotes an in-sync replica to primary, in a failover or a handover. First it <em>settles</em>
 * with the secondaries that still follow the old primary: they leave it, and report their
 * unfinished writes. Then it writes the partition's new entry to ZooKeeper, with an in-sync set of
 * itself and those secondaries. The new primary serves only after that, and after the old primary's
 * writes to its replica have completed.
 */
final class Takeover {

  /**
   * Timeout for the other members to answer. A member that doesn't is removed from the set, and
   * rejoins.
   */
  static final long SETTLE_TIMEOUT = Duration.ofMillis(300).toNanos();

  /**
   * The timeout after a clean hand-over. Nothing has failed then, so a member gets as long as its
   * primary would have given it.
   */
  private static final long SETTLE_TIMEOUT_AFTER_RELEASE = Duration.ofMillis(1250).toNanos();

  /** The timeout for a new partition, whose members must first open the volume and sync it. */
  static final long FIRST_SETTLE_TIMEOUT = Duration.ofSeconds(5).toNanos();

  /** How long a new partition waits for a member that can't be reached at all. */
  private static final long UNREACHABLE_TIMEOUT = Duration.ofSeconds(1).toNanos();

  /** The pause between two attempts to write the entry. */
  private static final long RETRY_INTERVAL = Duration.ofMillis(100).toNanos();

  /** How long a server whose link is in doubt lets the others go first; see {@link PeerDelays}. */
  static final long HEAD_START = Duration.ofMillis(2500).toNanos();

  /** How long a primary behind a slow link waits for a late member to take the lead. */
  private static final long HEAD_START_OF_SUCCESSOR = Duration.ofSeconds(8).toNanos();

  private final Replica replica;
  private final Set<Range> unfinished = new LinkedHashSet<>();
  private final Map<ServerId, List<Range>> settled = new HashMap<>();
  private final Set<ServerId> asked = new LinkedHashSet<>();

  /** The members of a blank entry that weren't ready, and are asked again at the next tick. */
  private final List<ServerId> unready = new ArrayList<>(0);

  private final SuccessorWait successorWait;
  private final long began;
  private final List<ServerId> replaced;
  private final boolean isUnsure;
  private final boolean hasReaders;

  /** Whether the old primary has finished all its writes, so that the members' copies are equal. */
  private final boolean isCleanHandOver;

  /** The start of the timeout; a member that is still opening the volume restarts it. */
  private long beganRunning;

  private long settlingTimeout;
  private boolean isResumed;
  private boolean isInvited;
  private boolean isChanging;
  private boolean hasSavedCutOff;

  /** Whether the partition may have had writes that weren't durable; null until it is known. */
  private @Nullable Boolean hadCachedWrites;

  private long changeFrom;
  private @Nullable PartitionState wanted;

  /**
   * @param unfinished the ranges of writes that the old primary sent here, and perhaps not to the
   *     others; null if they are unknown, in which case no other member is asked
   * @param released the old primary, if it has handed over cleanly
   * @param hasReaders see {@link Message.Release}
   */
  Takeover(
      Replica replica,
      @Nullable List<Range> unfinished,
      @Nullable ServerId released,
      boolean hasReaders) {
    this.hasReaders = hasReaders;
    this.isCleanHandOver = released != null;
    this.replica = replica;
    this.successorWait = new SuccessorWait(replica);
    this.began = replica.now();
    this.replaced = replica.entry().inSync();
    this.isUnsure = replica.copy().record().isUnsure();
    this.beganRunning = replica.environment().runningTime();
    this.settlingTimeout = released == null ? SETTLE_TIMEOUT : SETTLE_TIMEOUT_AFTER_RELEASE;
    this.changeFrom = replica.now();
    if (released != null) {
      settled.put(released, List.of());
    }
    if (unfinished != null) {
      this.unfinished.addAll(unfinished);
      settle(released);
    }
  }

  /** The takeover of a member that the primary has told to; see {@link Message.Release}. */
  static Takeover invited(
      Replica replica,
      @Nullable List<Range> unfinished,
      @Nullable ServerId released,
      boolean hasReaders) {
    Takeover takeover = new Takeover(replica, unfinished, released, hasReaders);
    takeover.isInvited = true;
    return takeover;
  }

  /** The takeover of a primary that keeps its set; see {@link Replica#resume}. */
  static Takeover resuming(Replica replica) {
    Takeover takeover = new Takeover(replica, null, null, false);
    takeover.isResumed = true;
    replica.entry().inSync().stream()
        .skip(1)
        .forEach(server -> takeover.settled.put(server, List.of()));
    return takeover;
  }

  /**
   * The takeover of a primary whose handover has failed. If its compare-and-set succeeds, nobody
   * has led since, so the copies are still equal.
   */
  static Takeover afterFailedHandOver(Replica replica, List<ServerId> equal) {
    Takeover takeover = new Takeover(replica, null, null, false);
    equal.forEach(server -> takeover.settled.put(server, List.of()));
    return takeover;
  }

  /** The takeover of a blank entry. It keeps the members that have recorded their empty copies. */
  static Takeover first(Replica replica) {
    Takeover takeover = new Takeover(replica, null, null, false);
    takeover.isResumed = true;
    takeover.settlingTimeout = FIRST_SETTLE_TIMEOUT;
    if (replica.rules().has(SafetyRule.THE_FIRST_PRIMARY_WAITS_FOR_ALL_MEMBERS)) {
      takeover.asked.addAll(replica.entry().inSync());
      takeover.asked.remove(replica.self());
      takeover.unready.addAll(takeover.asked);
    }
    return takeover;
  }

  private void askForRecord(ServerId server) {
    replica
        .environment()
        .send(
            server,
            new Message.AskStanding(replica.partition(), replica.entry()),
            answer -> recordAnswered(server, answer));
  }

  private void recordAnswered(ServerId server, Answer answer) {
    if (answer == Answer.Plain.OPENING) {
      beganRunning = replica.environment().runningTime();
    }
    // A member refuses until it has heard of the volume.
    if (answer == Answer.Plain.REFUSED
        || answer == Answer.Plain.OPENING
        || (answer == Answer.Plain.LOST && replica.now() - began < UNREACHABLE_TIMEOUT)) {
      unready.add(server);
    } else if (asked.remove(server) && answer == Answer.Standing.SURE) {
      settled.put(server, List.of());
    }
  }

  /** The record for the term that follows, once the entry is written. */
  MissedWrites missedWrites() {
    return new MissedWrites(replica, replaced);
  }

  /** What the replica's record is to say, once the entry is written. */
  CutOffReplicas cutOff() {
    return cutOff(replica.entry().inSync(), true);
  }

  private CutOffReplicas cutOff(List<ServerId> set, boolean haveAllWrites) {
    List<ServerId> removed = replaced.stream().filter(server -> !set.contains(server)).toList();
    CutOffReplicas cutOff = MissedWrites.cutOff(replica, removed, haveAllWrites);
    return isUnsure ? cutOff.afterReportedLoss() : cutOff;
  }

  boolean isResumed() {
    return isResumed;
  }

  private void settle(@Nullable ServerId released) {
    PartitionState entry = replica.entry();
    for (ServerId server : entry.inSync()) {
      if (!server.equals(replica.self())
          && !server.equals(released)
          && !server.equals(entry.primary())) {
        asked.add(server);
      }
    }
    for (ServerId server : List.copyOf(asked)) {
      replica
          .environment()
          .send(
              server,
              new Message.Settle(replica.partition(), entry),
              answer -> {
                if (asked.remove(server) && answer instanceof Answer.Settled with) {
                  settled.put(server, with.unfinished());
                  unfinished.addAll(with.unfinished());
                }
              });
    }
  }

  void tick(long now) {
    if (awaitsAReader(now)) {
      return;
    }
    if (hasSettled() && !letsOthersGoFirst(now)) {
      asked.clear();
      change(now);
    } else {
      List<ServerId> again = List.copyOf(unready);
      unready.clear();
      again.forEach(this::askForRecord);
    }
  }

  private boolean hasSettled() {
    ReplicaEnvironment environment = replica.environment();
    return asked.stream()
        .allMatch(server -> environment.hasTimedOut(server, beganRunning, settlingTimeout));
  }

  /** Whether the takeover would remove members while this server's own link is in doubt. */
  private boolean letsOthersGoFirst(long now) {
    PartitionState entry = replica.entry();
    List<ServerId> removed =
        entry.inSync().stream()
            .skip(isInvited ? 1 : 0)
            .filter(server -> !server.equals(replica.self()) && !settled.containsKey(server))
            .toList();
    if (removed.isEmpty() || wanted != null) {
      return false;
    }
    PeerDelays delays = replica.renewals().delays();
    boolean isLinkSlow =
        delays.areMostPeersLate()
            && removed.stream().anyMatch(server -> delays.isLate(server) && delays.mayLead(server));
    if (entry.primary().equals(replica.self()) && !entry.isBlank()) {
      // The others have had the time of this server's promise already.
      if (isLinkSlow && now - began < HEAD_START_OF_SUCCESSOR) {
        replica.offerLead(now);
        return true;
      }
      return successorWait.awaitBeforeTakeover(removed, began);
    }
    return now - began < HEAD_START
        && (isLinkSlow
            || delays.hasNoPromptAnswerSince(now - Leases.LEASE_DURATION * replica.stretch()));
  }

  private void change(long now) {
    if (isChanging || replica.entry().equals(wanted) || now - changeFrom < 0) {
      return;
    }
    ReplicaRecord record = replica.copy().record();
    if (record.isUnsure() && hadCachedWrites == null) {
      askForCachedWrites();
      if (isChanging) {
        return;
      }
    }
    PartitionState entry = replica.entry();
    List<ServerId> set = new ArrayList<>(List.of(replica.self()));
    entry.inSync().stream().filter(settled::containsKey).forEach(set::add);
    if (!hasSavedCutOff
        && set.size() < replaced.size()
        && (isUnsure || replica.store().mayHaveUnverified())) {
      saveCutOff(set);
      if (isChanging) {
        return;
      }
    }

    wanted = nextEntry(record, set);
    if (entry.isBlank()
        && !replica.rules().has(SafetyRule.THE_FIRST_PRIMARY_CLEARS_THE_BLANK_FLAG)) {
      wanted = wanted.blank();
    }
    isChanging = true;
    replica
        .environment()
        .change(
            replica.partition(),
            entry,
            wanted,
            found -> {
              isChanging = false;
              changeFrom = replica.now() + RETRY_INTERVAL;
              found.ifPresent(replica::learn);
            });
  }

  /**
   * Stores who is in sync before the new entry hides that, in case this process ends in between.
   * Until the entry is written, the old primary may still complete its writes without them.
   */
  private void saveCutOff(List<ServerId> set) {
    hasSavedCutOff = true;
    isChanging = true;
    TrackedStorage copy = replica.copy();
    copy.save(copy.record().with(cutOff(set, unfinished.isEmpty())), () -> isChanging = false);
  }

  private PartitionState nextEntry(ReplicaRecord record, List<ServerId> set) {
    if (mayLackWrites(record) && replica.rules().has(SafetyRule.LOSSES_ARE_COUNTED)) {
      return replica.entry().afterLoss(set);
    }
    return record.isUnsure() && replica.rules().has(SafetyRule.UNSURE_COPIES_LEAVE_A_GAP)
        ? replica.entry().afterGap(set)
        : replica.entry().next(set);
  }

  private void askForCachedWrites() {
    isChanging = true;
    replica
        .environment()
        .mayHaveCachedWrites(
            replica.partition(),
            mayHave -> {
              hadCachedWrites = mayHave;
              isChanging = false;
            });
  }

  /**
   * A power cut takes only cached writes. A copy without any marks is from an old or damaged disk,
   * and may lack durable ones too.
   */
  private boolean mayLackWrites(ReplicaRecord record) {
    return record.isUnsure() && (!Boolean.FALSE.equals(hadCachedWrites) || record.isOfUnknownAge());
  }

  /**
   * A takeover after a release doesn't wait for the old primary's lease. But a secondary that
   * hasn't answered may have a read lease for just as long.
   */
  private boolean awaitsAReader(long now) {
    return hasReaders
        && replica.hasPromised(now)
        && replica.entry().inSync().stream()
            .skip(1)
            .anyMatch(server -> !server.equals(replica.self()) && !settled.containsKey(server))
        && replica.rules().has(SafetyRule.TAKEOVERS_WAIT_FOR_READERS);
  }

  /** Whether this takeover wrote the entry, and not another server. */
  boolean hasWritten(PartitionState entry) {
    return entry.equals(wanted);
  }

  /**
   * Returns the other members, each with the ranges in which it may differ. A secondary lists its
   * last writes as unfinished until further writes arrive, however long ago they have ended. After
   * a clean hand-over they aren't copied: the old primary may have handed over because its disk is
   * slow, and would fall out of sync over writes that it already has.
   */
  Map<ServerId, List<Range>> settled() {
    Map<ServerId, List<Range>> others = new HashMap<>();
    boolean sends =
        !isCleanHandOver && replica.rules().has(SafetyRule.UNFINISHED_WRITES_ARE_SETTLED);
    for (ServerId server : settled.keySet()) {
      others.put(server, sends ? List.copyOf(unfinished) : List.of());
    }
    return others;
  }
}
