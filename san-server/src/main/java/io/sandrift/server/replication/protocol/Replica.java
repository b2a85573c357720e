package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.StretchLevels;
import io.sandrift.server.replication.protocol.RoleState.Following;
import io.sandrift.server.replication.protocol.RoleState.Idle;
import io.sandrift.server.replication.protocol.RoleState.Leading;
import io.sandrift.server.replication.protocol.RoleState.TakingOver;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of this server's replica of one partition. It switches between the roles of
 * secondary and primary, and decides when to take over.
 *
 * <pre>
 *   FOLLOWING ◀──link accepted── OUT ──promise over, or released──▶ TAKING_OVER ──entry written──▶ LEADING
 *       │                        ▲                                      │                            │
 *       └───────link left───────▶┴◀───────another leads, or failed──────┴────────────────────────────┘
 * </pre>
 *
 * <p>Any other transition, or a broken invariant, is a bug. The replica then goes out of service
 * until it is opened again, and the other replicas continue without it.
 *
 * <p>See docs/decisions/0011-replicated-partitions.md.
 */
public final class Replica {

  /** The name of this server's role in the set; {@link RoleState} adds the role's data. */
  public enum Role {
    /** The replica neither follows nor leads; see {@link Idle}. */
    OUT,
    /**
     * The replica carries out its primary's requests, as a member of the set or while joining it.
     */
    FOLLOWING,
    TAKING_OVER,
    LEADING;

    boolean mayBecome(Role next) {
      return switch (this) {
        case OUT -> next == FOLLOWING || next == TAKING_OVER;
        case TAKING_OVER -> next == OUT || next == LEADING;
        case FOLLOWING, LEADING -> next == OUT;
      };
    }
  }

  /**
   * How long a newly opened replica allows for the other members to open the volume, or for a
   * takeover.
   */
  private static final long STARTUP_GRACE = Duration.ofSeconds(5).toNanos();

  private static final long OFFER_INTERVAL = Duration.ofMillis(400).toNanos();

  private final long openedAt;
  private final PartitionId partition;
  private final SharedReplicaState host;
  private final ReplicaStorage store;
  private final TrackedStorage copy;
  private final SecondaryRole secondary;
  private final PrimaryEligibility candidacy;
  private final LinkWait linkWait;

  /** Null unless the entry was blank when this replica was opened. */
  private final @Nullable BlankReplicaRecorder blankCopy;

  private final RequestIds ids = new RequestIds();
  private volatile PartitionState entry;

  /** The epoch of the newest entry that is saved, or being saved. */
  private long savingEpoch;

  /** Until when this server has promised not to take over, whomever it follows now. */
  private long promisedUntil;

  /**
   * Whether the request ids match the data. They do if this process was in sync under the primary
   * that it replaces.
   */
  private boolean knowsIds;

  /** Reading threads access it. */
  private volatile RoleState state = Idle.WAITING;

  private long offerAt;

  /** The flushes that wait for this replica as a secondary, the oldest first. */
  private final Queue<Reply> flushes = new ArrayDeque<>(1);

  /**
   * The members whose copies equalled this one when it handed over; none once the entry changes.
   */
  private List<ServerId> leftEqual = List.of();

  private int offers;

  /**
   * @param entry as read after this process has started
   */
  Replica(
      PartitionId partition, SharedReplicaState host, ReplicaStorage store, PartitionState entry) {
    this.partition = partition;
    this.host = host;
    this.store = store;
    this.entry = entry;
    this.copy = new TrackedStorage(store, host.rules());
    this.secondary = new SecondaryRole(this, copy);
    this.candidacy = new PrimaryEligibility(this, host);
    this.blankCopy = entry.isBlank() ? new BlankReplicaRecorder(this) : null;
    this.linkWait = new LinkWait(host.environment());
    this.openedAt = now();
    promiseUntil(now());
    this.offerAt = now();

    renewals().share(entry, 1);
    if (rules().has(SafetyRule.A_NEW_PROCESS_PROMISES) && !entry.inSync().equals(List.of(self()))) {
      promise();
    }
    if (!rules().has(SafetyRule.A_RESTART_IS_A_TAKEOVER)) {
      continueAtOldEpoch();
    }
  }

  /**
   * Lets a restarted primary continue at its old epoch. Only a simulation without the safety rule
   * does this.
   */
  private void continueAtOldEpoch() {
    if (entry.primary().equals(self()) && candidacy.mayLead(now())) {
      Map<ServerId, List<Range>> others = new HashMap<>();
      entry.inSync().forEach(server -> others.put(server, List.of()));
      others.remove(self());
      lead(others, false, new MissedWrites(this, List.of()));
    }
  }

  /** Called several times a second, unless the replica sleeps; see {@link TickSchedule}. */
  public void tick() {
    long now = now();
    linkWait.expireIfDue(entry.primary());
    String brokenInvariant = rules() == SafetyRule.Book.ALL ? brokenInvariant() : null;
    if (brokenInvariant != null) {
      goOutOfService(brokenInvariant);
    } else if (state == Idle.OUT_OF_SERVICE) {
      offerLead(now);
    } else if (state instanceof Leading leading) {
      leading.primary().tick(now);
    } else if (state instanceof TakingOver taking) {
      taking.takeover().tick(now);
    } else if (!isClosed()) {
      takeOverIfDue(now);
    }
  }

  private void takeOverIfDue(long now) {
    if (blankCopy != null && entry.isBlank()) {
      leadFirst(blankCopy, now);
    } else if (isAwaitingLink() && renewals().delays().isResponsive(entry.primary())) {
      promise(); // Taking over would drop a primary that is only slow to begin.
    } else if (!hasPromised(now - headStartOfOthers())
        && !hasJustHeardPrimary()
        && !isPrimaryJustLate()
        && candidacy.mayLead(now)) {
      // Behind a slow link, resuming again and again would keep a healthy member from the lead.
      if (leftEqual.isEmpty()
          && StretchLevels.isLagging(stretch())
          && mayResume()
          && !renewals().delays().areMostPeersLate()) {
        resume(); // A plain takeover would drop members that are only late.
      } else if (leftEqual.isEmpty() || !isSureMember()) {
        takeOver(
            "the primary is silent", unfinished -> new Takeover(this, unfinished, null, false));
      } else {
        takeOver(
            "nobody has taken the lead",
            unfinished -> Takeover.afterFailedHandOver(this, leftEqual));
      }
    }
  }

  /**
   * Whether ticks have nothing to do before that time, while its {@link #grants} hold. Whatever
   * makes this false must {@link #wake} the replica.
   */
  boolean waitsForNothingUntil(long time) {
    if (entry.isBlank() || copy.isWriting()) {
      return false;
    }
    return state instanceof Leading leading
        ? leading.primary().waitsForNothingUntil(time)
        : state instanceof Following && !linkWait.isLinkExpected();
  }

  /** A primary's leases, or a secondary's promise. */
  List<TickSchedule.Grant> grants() {
    if (state instanceof Leading leading) {
      return leading.primary().membership().leases();
    }
    FollowedPrimary following = following();
    if (following == null) {
      return List.of();
    }
    LeaseTerm promise = host.leases().promiseTo(following.primary, now());
    return List.of(new TickSchedule.Grant(following.primary, promise, false));
  }

  /** Makes the next tick visit this replica. */
  void wake() {
    host.ticks().wake(this);
  }

  /**
   * Notes a hand-over with nothing in flight.
   *
   * @param equal the other members that have all writes
   */
  void handsOver(List<ServerId> equal) {
    leftEqual = equal;
  }

  private boolean isAwaitingLink() {
    return linkWait.isLinkExpected()
        || (following() == null && linkWait.isPrimaryLagging(entry.primary(), stretch()));
  }

  /**
   * Whether the primary may have failed to open a link only because it lacked CPU time, or was
   * paused together with this server.
   */
  private boolean isPrimaryJustLate() {
    return !entry.primary().equals(self())
        && following() == null
        && linkWait.isWithinStretchedPromise(entry.primary(), headStartOfOthers(), stretch());
  }

  /** The largest {@link ReplicaEnvironment#stretch} of the in-sync set. */
  int stretch() {
    int largest = 1;
    for (ServerId server : entry.inSync()) {
      largest = Math.max(largest, environment().stretch(server));
    }
    return largest;
  }

  /** Checks the invariants that cost little. Returns the first that is broken, or null. */
  private @Nullable String brokenInvariant() {
    if (!(state instanceof Leading leading)) {
      return null;
    }
    return entry.primary().equals(self())
        ? leading.primary().membership().brokenInvariant()
        : "it leads, but the entry names " + entry.primary();
  }

  /**
   * Ends this replica's role because of a bug. To the other replicas this is like a crash: no
   * further request is acknowledged here, and one of them takes over.
   */
  void goOutOfService(String brokenInvariant) {
    wake();
    endRole(Idle.OUT_OF_SERVICE, "is out of service");
    environment().wentOutOfService(partition, brokenInvariant + "; the entry is " + entry);
  }

  /**
   * Asks the other members in turn to take over, if the entry names this server as the primary.
   * They don't begin by themselves, since this server keeps renewing its leases.
   */
  void offerLead(long now) {
    List<ServerId> set = entry.inSync();
    if (entry.primary().equals(self()) && set.size() > 1 && now - offerAt >= 0) {
      offerLeadTo(set.get(1 + Math.floorMod(offers++, set.size() - 1)), now, answer -> {});
    }
  }

  /**
   * Asks one member to take over, unless one was asked a moment ago. It answers DONE if it does.
   */
  void offerLeadTo(ServerId member, long now, Consumer<Answer> then) {
    if (now - offerAt >= 0) {
      offerAt = now + OFFER_INTERVAL;
      host.release(partition, entry, member, then);
    }
  }

  /**
   * Elects the first primary of a new partition. The entry's primary begins at once: if its
   * compare-and-set succeeds, there was no primary before, so no lease exists. The other members
   * give it a head start.
   */
  private void leadFirst(BlankReplicaRecorder blank, long now) {
    if (!blank.isRecorded()) {
      blank.record();
      blank.tick(now);
    } else if (entry.primary().equals(self())
        || (entry.inSync().contains(self())
            && !hasPromised(now - headStartOfOthers())
            && !isPrimaryJustLate())) {
      takeOver("the partition is new", unfinished -> Takeover.first(this));
    }
  }

  /**
   * Returns this replica's takeover delay. Secondaries try in the order of the in-sync set: two
   * that tried at once would refuse each other, and one would drop out of the set.
   */
  private long headStartOfOthers() {
    return Math.max(0, entry.inSync().indexOf(self()) - 1) * Takeover.SETTLE_TIMEOUT;
  }

  /** After a pause of this server the promise has expired, but the primary may be well. */
  private boolean hasJustHeardPrimary() {
    FollowedPrimary following = following();
    return following != null
        && renewals().contacts().hasJustAsked(following.primary, headStartOfOthers());
  }

  boolean hasPromised(long now) {
    FollowedPrimary following = following();
    return promisedUntil - now > 0
        || (following != null && host.leases().promisedTo(following.primary, now) - now > 0);
  }

  /** Handles an entry that was read from ZooKeeper, or received from another server. */
  public void learn(PartitionState newer) {
    if (!mustSaveFirst(newer)) {
      adopt(newer);
    } else if (newer.epoch() > savingEpoch) {
      savingEpoch = newer.epoch();
      environment().saveEntry(partition, () -> adopt(newer));
    }
  }

  /** A primary saves its own changes before it acts on them. Adding a member needn't wait. */
  private boolean mustSaveFirst(PartitionState newer) {
    return state instanceof Leading
        && newer.epoch() > entry.epoch()
        && newer.primary().equals(self())
        && !(newer.inSync().size() > entry.inSync().size() && newer.epoch() == entry.epoch() + 1)
        && rules().has(SafetyRule.ENTRIES_ARE_SAVED_FIRST);
  }

  private void adopt(PartitionState newer) {
    if (newer.epoch() <= entry.epoch()) {
      return;
    }
    PartitionState before = entry;
    entry = newer;
    wake();
    if (!isClosed()) {
      renewals().share(before, -1);
      renewals().share(newer, 1);
    }
    leftEqual = List.of();
    if (!newer.primary().equals(before.primary())) {
      linkWait.expectLink();
    } else if (following() == null) {
      linkWait.restart(newer.primary());
    }
    if (before.isBlank() && !newer.primary().equals(self())) {
      // The first primary needs a moment to open its links. Taking over would drop its copy.
      promise();
    }
    FollowedPrimary following = following();
    if (state instanceof Leading leading) {
      if (newer.primary().equals(self())) {
        leading.primary().adopt(before, newer);
      } else {
        stopLeading(newer.primary() + " leads");
      }
    } else if (state instanceof TakingOver taking) {
      if (taking.takeover().hasWritten(newer)) {
        prepare(taking.takeover());
      } else {
        endRole(Idle.WAITING, "another change came first");
      }
    } else if (following != null && !newer.primary().equals(following.primary.server())) {
      leave(newer.primary() + " leads");
    }
  }

  /**
   * Begins to take over, because the primary has said so.
   *
   * @param released the old primary, if it has handed over cleanly
   * @param hasReaders see {@link Message.Release}
   */
  void takeOver(@Nullable ServerId released, boolean hasReaders, String reason) {
    takeOver(reason, unfinished -> Takeover.invited(this, unfinished, released, hasReaders));
  }

  private void takeOver(String reason, Function<@Nullable List<Range>, Takeover> begin) {
    List<Range> unfinished = secondary.unfinished();
    knowsIds = unfinished != null;
    leave(reason);
    if (checkTransition(Role.TAKING_OVER, reason)) {
      Takeover takeover = begin.apply(unfinished);
      enter(new TakingOver(takeover), reason);

      takeover.tick(now());
    }
  }

  /**
   * Becomes primary again at once with the same in-sync set, if the entry names this server as
   * primary and its replica has no marks. It needn't wait for a promise to expire: if the
   * compare-and-set succeeds, no other server has been primary since. Replicas without marks are
   * equal; a member that turns out to have marks is removed, and resyncs again.
   */
  public void resume() {
    if (mayResume()) {
      takeOver("resumes", unfinished -> Takeover.resuming(this));
    }
  }

  private boolean mayResume() {
    return state == Idle.WAITING
        && !entry.isBlank()
        && entry.primary().equals(self())
        && isSureMember()
        && store.marks().isEmpty();
  }

  /** Stops leading without a change of the set, so that the secondaries can be closed. */
  public void pause() {
    stopLeading("pauses");
  }

  public CloseReadiness readiness() {
    PrimaryRole primaryRole = leading();
    // A reopened replica would not know of a failed sync, and could record that it has all writes.
    if (copy.hasFailed() || isTakingOver() || (primaryRole != null && !primaryRole.isIdle())) {
      return CloseReadiness.BUSY;
    }
    if (blankCopy != null && blankCopy.isRecording()) {
      return CloseReadiness.BUSY;
    }
    if (store.marks().isEmpty()) {
      return CloseReadiness.READY;
    }
    boolean canBeCleared =
        entry.inSync().size() == entry.replicas().size()
            && (primaryRole != null || following() != null);
    if (canBeCleared) {
      return CloseReadiness.MARKED;
    }
    if (primaryRole != null
        && primaryRole.missedWrites().coversAnyReplica()
        && store.mayHaveUnverified()) {
      // Only this term knows that the missing replica's blocks are current.
      return CloseReadiness.BUSY;
    }
    // If the replica were closed with marks, the in-sync set would shrink to one at the next
    // opening.
    return entry.inSync().size() > 1 && isSureMember() ? CloseReadiness.BUSY : CloseReadiness.READY;
  }

  private boolean isSureMember() {
    return entry.inSync().contains(self()) && !copy.record().isNone() && !copy.record().isUnsure();
  }

  /** Whether it was opened a moment ago, and still waits for the links of its set. */
  public boolean isStarting() {
    FollowedPrimary following = following();
    boolean isLinked =
        state instanceof Leading leading
            ? leading.primary().membership().members().stream()
                .allMatch(member -> !member.isCounted() || member.step() == ResyncStep.COMPLETE)
            : following != null && following.isWhole;
    return !isLinked && isSureMember() && now() - openedAt < STARTUP_GRACE * stretch();
  }

  /** Starts clearing the resync marks of all replicas now, if this server leads. */
  public void clearMarks() {
    if (state instanceof Leading leading) {
      leading.primary().clearMarks();
    }
  }

  /**
   * Continues a takeover that ZooKeeper has accepted: waits for the old primary's writes to
   * complete, and then starts serving.
   */
  private void prepare(Takeover mine) {
    secondary.becamePrimary(entry.epoch());
    copy.whenAllReported(step(mine, () -> recordLead(mine)));
  }

  /**
   * Records that the new primary is in sync. Only an unsure replica waits until the record is
   * durable; for the others, a lost record at worst means a longer resync.
   */
  private void recordLead(Takeover mine) {
    Runnable open =
        step(mine, () -> environment().fence(partition, step(mine, () -> finish(mine))));
    if (copy.record().isUnsure()) {
      // The entry records the possible loss of writes, so it is saved before the record's unsure
      // flag is cleared.
      environment()
          .saveEntry(partition, step(mine, () -> copy.leads(entry.epoch(), mine.cutOff(), open)));
    } else {
      copy.leads(entry.epoch(), mine.cutOff(), () -> {});
      open.run();
    }
  }

  /** A step that is taken only if that takeover is still in progress. */
  private Runnable step(Takeover mine, Runnable step) {
    return () -> {
      if (state instanceof TakingOver taking && taking.takeover() == mine) {
        step.run();
      }
    };
  }

  private void finish(Takeover mine) {
    if (checkTransition(Role.LEADING, "has taken over")) {
      lead(mine.settled(), mine.isResumed(), mine.missedWrites());
    }
  }

  private void lead(Map<ServerId, List<Range>> settled, boolean isResumed, MissedWrites missed) {
    secondary.becamePrimary(entry.epoch());
    if (!knowsIds) {
      ids.beginAt(entry.epoch());
    }
    enter(new Leading(new PrimaryRole(this, settled, isResumed, missed)), "");
  }

  /** Another replica leads, or is about to. */
  void stopLeading(String reason) {
    if (state instanceof Leading) {
      endRole(Idle.WAITING, reason);
    }
  }

  /**
   * Hands the primary role to another member once the writes in flight have ended. Returns false if
   * no member can take it.
   */
  public boolean handOver() {
    return state instanceof Leading leading && leading.primary().handOver();
  }

  /**
   * Closes the replica.
   *
   * @param quiet runs once no write is in flight
   */
  void close(Runnable quiet) {
    if (!isClosed()) {
      renewals().share(entry, -1);
    }
    endRole(Idle.CLOSED, "is closed");
    copy.whenQuiet(quiet);
  }

  /**
   * Ends the current role. The state changes first, since the requests that end with the role may
   * call this replica again.
   */
  private void endRole(Idle next, String reason) {
    RoleState old = state;
    if (old == Idle.CLOSED) {
      return;
    }
    state = next;
    if (old instanceof Leading leading) {
      promise();
      announce(reason);
      leading.primary().end();
    } else if (old instanceof Following following) {
      left(following.primary(), reason);
    } else if (old instanceof TakingOver) {
      announce(reason);
    }
  }

  boolean isClosed() {
    return state == Idle.CLOSED;
  }

  boolean isTakingOver() {
    return state instanceof TakingOver;
  }

  boolean mayFollow() {
    return state == Idle.WAITING || state instanceof Following;
  }

  /**
   * Accepts a primary's link.
   *
   * @param cleared see {@link FollowedPrimary#cleared}
   */
  void follow(ServerRun primary, LinkId link, long cleared) {
    // This promise covers the time until the primary asks for its first lease.
    promise();
    linkWait.linkOpened();
    String reason = "accepts a link of " + primary.server();
    if (checkTransition(Role.FOLLOWING, reason)) {
      enter(new Following(new FollowedPrimary(this, primary, link, cleared)), reason);
    }
  }

  /**
   * Leaves the link, if there is one. Its later messages are refused, and the next lease answer
   * tells the primary.
   */
  void leave(String reason) {
    if (state instanceof Following) {
      endRole(Idle.WAITING, reason);
    }
  }

  /** Ends what depends on a link. The promise to its primary stays in force. */
  private void left(FollowedPrimary old, String reason) {
    old.reads.end();
    long until = host.leases().promisedTo(old.primary, now());
    if (until - promisedUntil > 0) {
      promiseUntil(until);
    }
    host.leases().left(old.primary.server(), partition, old.link);
    announce(reason);
    // Their senders must ask anew anyway, and needn't wait for a slow disk to learn that.
    List<Reply> waiting = List.copyOf(flushes);
    flushes.clear();
    waiting.forEach(flush -> flush.end(RequestOutcome.MOVED));
  }

  /** Promises not to take over, for as long as a lease may last. */
  void promise() {
    promiseUntil(now() + Leases.PROMISE_DURATION);
  }

  private void promiseUntil(long time) {
    promisedUntil = time;
    linkWait.promisedFor(time - now());
  }

  /** Leaves time to a successor that may have to wait for read leases before it takes over. */
  void awaitSuccessor() {
    promiseUntil(now() + 2 * Leases.PROMISE_DURATION);
  }

  /**
   * Returns whether the diagram has the transition, and goes out of service otherwise. It comes
   * before a role's data are created, since those begin to send messages.
   */
  private boolean checkTransition(Role next, String reason) {
    boolean hasEnded = state == Idle.OUT_OF_SERVICE || state == Idle.CLOSED;
    if (hasEnded || !state.role().mayBecome(next)) {
      Object current = hasEnded ? state : state.role();
      goOutOfService("it is " + current + ", and was to become " + next + " (" + reason + ")");
      return false;
    }
    return true;
  }

  private void enter(RoleState next, String reason) {
    state = next;
    announce(reason);
  }

  private void announce(String reason) {
    wake();
    environment().changed(partition, state.role(), entry.epoch(), reason);
  }

  /** Handles a message from another server. */
  void handle(ServerId from, Message.OfPartition message, Consumer<Answer> reply) {
    wake();
    PrimaryRole primaryRole = leading();
    if (primaryRole != null && message instanceof Message.AskReadLease ask) {
      primaryRole.answerReadLeaseRequest(from, ask, reply);
    } else if (primaryRole != null && message instanceof Message.AskComparison ask) {
      primaryRole.compare(ask.range(), false, ask.keepsPrimary(), reply);
    } else if (primaryRole != null && message instanceof Message.AskRepair ask) {
      primaryRole.repair(ask.range(), ask.view(), outcome -> reply.accept(Answer.Plain.DONE));
    } else {
      if (message instanceof Message.Settle) {
        linkWait.expectLink();
      }
      secondary.handle(from, message, reply);
    }
  }

  /**
   * Begins a read of this replica as a secondary. On any thread.
   *
   * @param epoch of the entry by which the request was routed
   * @return null if only the primary can answer
   */
  public SecondaryReads.@Nullable Read beginRead(long epoch, Range range) {
    FollowedPrimary following = following();
    return following != null
            && following.isWhole
            && epoch == entry.epoch()
            && renewals().isHealthy()
            && store.isCacheTrusted()
        ? following.reads.begin(range)
        : null;
  }

  /** Whether this replica may answer reads as a secondary, without asking. */
  boolean hasReadLease() {
    FollowedPrimary following = following();
    return following != null && following.reads.hasLease();
  }

  /**
   * Asks the primary to repair a range in all replicas.
   *
   * @param then run when that was tried
   */
  public void repair(Range range, long view, Runnable then) {
    FollowedPrimary following = following();
    if (state instanceof Leading leading) {
      leading.primary().repair(range, view, outcome -> then.run());
    } else if (following != null) {
      environment()
          .send(
              following.primary.server(),
              new Message.AskRepair(partition, range, view),
              answer -> then.run());
    } else {
      then.run();
    }
  }

  /**
   * Asks the primary to compare a range in all in-sync replicas, and repair what differs. Only a
   * call at the primary reads the data. Calls at secondaries compare checksums, so that not every
   * scrub reads every replica.
   *
   * @param keepsPrimary see {@link RangeComparison}
   * @param then gets {@link Answer.Compared}, or another answer if that can't be done now
   */
  public void compare(Range range, boolean keepsPrimary, Consumer<Answer> then) {
    FollowedPrimary following = following();
    if (state instanceof Leading leading) {
      leading.primary().compare(range, true, keepsPrimary, then);
    } else if (following != null && following.isWhole) {
      environment()
          .send(
              following.primary.server(),
              new Message.AskComparison(partition, range, keepsPrimary),
              then);
    } else {
      then.accept(Answer.Plain.REFUSED);
    }
  }

  /** Makes acknowledged writes durable on this replica. The sender asks every in-sync member. */
  public void flush(long epoch, Reply reply) {
    if (state instanceof Leading leading) {
      leading.primary().flush(epoch, reply);
      return;
    }
    flushes.add(reply);
    secondary.flush(
        epoch,
        outcome -> {
          if (flushes.remove(reply)) {
            reply.end(outcome);
          }
        });
  }

  /**
   * Returns the primary role, which serves requests; null if this server isn't primary. On any
   * thread.
   */
  public @Nullable PrimaryRole leading() {
    return state instanceof Leading leading ? leading.primary() : null;
  }

  /** Returns the primary whose link this replica has accepted, or null. On any thread. */
  @Nullable FollowedPrimary following() {
    return state instanceof Following following ? following.primary() : null;
  }

  /**
   * Answers a member that asks whether this replica has all acknowledged writes as of the given
   * epoch.
   */
  void tellStanding(long epoch, Consumer<Answer> reply) {
    if (state == Idle.OUT_OF_SERVICE) {
      reply.accept(Answer.Plain.FAILED);
    } else if (blankCopy != null && entry.isBlank() && epoch == entry.epoch()) {
      promise(); // The promise keeps this member from competing with the one that asks.
      blankCopy.answer(reply);
    } else {
      reply.accept(candidacy.standing(epoch));
    }
  }

  PartitionId partition() {
    return partition;
  }

  public PartitionState entry() {
    return entry;
  }

  TrackedStorage copy() {
    return copy;
  }

  ReplicaStorage store() {
    return store;
  }

  RequestIds ids() {
    return ids;
  }

  ServerId self() {
    return host.self();
  }

  long process() {
    return host.process();
  }

  ReplicaEnvironment environment() {
    return host.environment();
  }

  Leases leases() {
    return host.leases();
  }

  SharedReplicaState host() {
    return host;
  }

  LeaseRenewals renewals() {
    return host.renewals();
  }

  long clearEvery() {
    return host.clearEvery();
  }

  boolean hasLeases() {
    return host.hasLeases();
  }

  SafetyRule.Book rules() {
    return host.rules();
  }

  long now() {
    return host.environment().now();
  }
}
