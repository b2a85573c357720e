package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.store.checksum.ReadableSectors;
import io.sandrift.volume.lineage.View;
import io.sandrift.volume.partition.PartitionState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The primary's side of the replication protocol for one partition: it serves writes and flushes,
 * confirms reads, and drives resyncs and repairs. An instance lasts for one term, from the takeover
 * until the primary is replaced or hands over.
 */
public final class PrimaryRole {

  /** Requests in flight beyond this number are answered with BUSY. */
  static final int MAX_IN_FLIGHT = 4096;

  /** Computes the data that COMPARE AND WRITE or an OR write stores, from the existing data. */
  public interface Change {
    /** Returns the new data, or null on a miscompare. */
    @Nullable Content of(Content there);

    /** The data that {@link #of} has accepted, valid until the change ends; null if unknown. */
    default @Nullable Content expected() {
      return null;
    }

    /**
     * The write ends with NO_SPACE if removing a full replica would leave fewer than this many in
     * sync.
     */
    default int minInSync() {
      return 1;
    }

    /** The view in which the existing data are read. */
    default View view() {
      return View.PLAIN;
    }
  }

  /** An admitted request that has not been answered yet. */
  private final class Request {
    private final Reply reply;
    private boolean isFlush;
    private @Nullable DurableWrite syncs;

    /** How many replicas must stay in sync, even if that leaves no space for this request. */
    private int minInSync = 1;

    private Request(Reply reply) {
      this.reply = reply;
      requests.add(this);
      replica.wake();
    }

    private void end(RequestOutcome outcome) {
      if (requests.remove(this)) {
        reply.end(outcome);
        finishHandOverIfIdle();
      }
    }
  }

  private final Replica replica;
  private final long since;
  private final Queue<Request> requests = new ArrayDeque<>(2);
  private final RangeLocks ranges = new RangeLocks();
  private final ReplicaSet membership;
  private final ReplicatedWrites writes;
  private final GrainCopier copier;
  private final ReplicaResync resyncing;
  private final LeaseCheck leaseCheck;
  private final ResyncMarkClearer clearing;
  private final StaleReplicaReader oldCopies;
  private final MissedWrites missed;
  private final AwaitedReplicas awaited;
  private final ReplicaRemovalCheck dropCheck;
  private List<Runnable> flushes = new ArrayList<>();

  /** The last epoch at which a server was added to the in-sync set. */
  private long grownAt;

  private boolean isOver;
  private @Nullable ServerId successor;

  /** Until when the leases allow reads to be answered. Reading threads access it. */
  private volatile long leaseValidUntil;

  /**
   * @param settled the other in-sync members, each with the ranges in which it may differ
   * @param isResumed see {@link Replica#resume}
   */
  PrimaryRole(
      Replica replica, Map<ServerId, List<Range>> settled, boolean isResumed, MissedWrites missed) {
    this.replica = replica;
    this.missed = missed;
    this.awaited = new AwaitedReplicas(replica);
    this.since = replica.entry().epoch();
    this.grownAt = since;
    this.leaseValidUntil = replica.now();
    this.membership = new ReplicaSet(replica, this);
    this.writes = new ReplicatedWrites(replica, membership.members(), this::lost);
    this.copier = new GrainCopier(replica, this, ranges, writes);
    this.resyncing = new ReplicaResync(replica, this, ranges, writes, copier, isResumed);
    this.leaseCheck = new LeaseCheck(replica, membership.members());
    this.clearing = new ResyncMarkClearer(replica, this, membership, writes);
    this.oldCopies = new StaleReplicaReader(replica);
    this.dropCheck = new ReplicaRemovalCheck(replica, this, ranges, copier);
    settled.forEach(
        (server, unfinished) -> resyncing.begin(membership.open(server, true), unfinished));
  }

  /**
   * The epoch at which this server became primary. Requests routed by an older epoch are refused.
   */
  long since() {
    return since;
  }

  boolean isOver() {
    return isOver;
  }

  /** Whether nothing is in progress, except attempts to reach out-of-sync replicas. */
  boolean isIdle() {
    return requests.isEmpty()
        && writes.size() == 0
        && successor == null
        && !membership.isChanging()
        && !clearing.isInProgress()
        && !dropCheck.isReading()
        && membership.members().stream().allMatch(PrimaryRole::isMemberIdle);
  }

  private static boolean isMemberIdle(SecondaryLink member) {
    if (member.isCounted()) {
      return member.isUpToDate();
    }
    return member.step() == ResyncStep.OPENING
        || (member.backlog.isStalled() && member.backlog.inFlight() == 0);
  }

  /** See {@link Replica#waitsForNothingUntil}. */
  boolean waitsForNothingUntil(long time) {
    return requests.isEmpty()
        && writes.size() == 0
        && successor == null
        && clearing.isIdleUntil(time)
        && !oldCopies.isAsking()
        && membership.isSteady();
  }

  void clearMarks() {
    replica.wake();
    clearing.expedite();
  }

  ReplicaSet membership() {
    return membership;
  }

  /**
   * Whether a request that was routed by this epoch is meant for this primary's term. On any
   * thread.
   */
  public boolean covers(long epoch) {
    return epoch >= since || !replica.rules().has(SafetyRule.REQUESTS_BELONG_TO_A_TERM);
  }

  /**
   * Whether data read from the local replica during this term may be answered now; else see {@link
   * #confirm}. On any thread.
   */
  public boolean mayAnswer() {
    return leaseValidUntil - replica.now() > 0
        || !replica.rules().has(SafetyRule.READS_NEED_THE_LEASE);
  }

  /** Replies DONE once data read from the local replica during this term may be answered. */
  public void confirm(Reply reply) {
    if (isOver && !replica.rules().has(SafetyRule.READS_END_WITH_THEIR_TERM)) {
      reply.end(RequestOutcome.DONE);
      return;
    }
    Request request = admit(since, reply);
    if (request != null) {
      publishLease(); // Renewals skip a sleeping replica.
      leaseCheck.whenConfirmed(() -> request.end(RequestOutcome.DONE));
    }
  }

  /**
   * Tells a secondary that it has every acknowledged write. It knows itself that it hasn't taken
   * over, so a confirmation is needed only if there are other members.
   */
  void answerReadLeaseRequest(ServerId reader, Message.AskReadLease ask, Consumer<Answer> reply) {
    Reply answer =
        outcome ->
            reply.accept(
                outcome == RequestOutcome.DONE ? readLease(reader, ask) : Answer.Plain.REFUSED);
    if (membership.members().size() == 1
        || !replica.rules().has(SafetyRule.READ_LEASES_NEED_THE_OTHER_MEMBERS)) {
      answer.end(RequestOutcome.DONE);
    } else {
      confirm(answer);
    }
  }

  private Answer readLease(ServerId reader, Message.AskReadLease ask) {
    SecondaryLink member = membership.member(reader);
    if (member == null
        || !member.link.equals(ask.link())
        || !mayLead(reader)
        || replica.environment().hasAbandonedWrites(replica.partition())) {
      return Answer.Plain.REFUSED;
    }
    long now = replica.now();
    long nanos = 0;
    if (ask.wantsLease() && replica.hasLeases() && membership.mayGiveReadLeases()) {
      nanos =
          replica.rules().has(SafetyRule.READ_LEASES_END_WITH_THE_PRIMARYS)
              ? leaseCheck.validUntil(now) - now
              : Leases.LEASE_DURATION;
      replica.host().readPromises().promise(replica.partition(), reader, member.link, now, nanos);
    }
    return new Answer.ReadLease(nanos, writes.finished());
  }

  /** See {@link RangeRepair}. */
  public void repair(Range range, long view, Reply reply) {
    Request request = admit(since, reply);
    if (request != null) {
      repair(request, range, view, () -> request.end(RequestOutcome.DONE));
    }
  }

  /**
   * Locks whole blocks, since a checksum covers one. Ends the request if no replica has the data.
   */
  private void repair(Request request, Range range, long view, Runnable onRepaired) {
    ranges.take(
        range.inWholeBlocks(),
        hold -> {
          Reply reply =
              outcome -> {
                ranges.release(hold);
                if (outcome == RequestOutcome.DONE) {
                  onRepaired.run();
                } else {
                  request.end(outcome);
                }
              };
          if (!isOver) {
            new RangeRepair(replica, this, writes, oldCopies, hold.range).inAllCopies(view, reply);
          }
        });
  }

  /**
   * Repairs what this replica has lost of a range, snapshots included. The caller has locked it.
   */
  void repairAllViews(Range range, Consumer<Set<ServerId>> then) {
    new RangeRepair(replica, this, writes, oldCopies, range).inAllViews(then);
  }

  /**
   * Repairs those blocks that are unverified or damaged, before a write changes a part of them.
   * After that write, a replica that is out of sync could no longer supply the rest.
   *
   * @param reply as for {@link #repair}
   */
  public void verify(List<Range> blocks, long view, Reply reply) {
    if (blocks.isEmpty()) {
      reply.end(RequestOutcome.DONE);
      return;
    }
    Reply next =
        outcome -> {
          if (outcome == RequestOutcome.DONE) {
            verify(blocks.subList(1, blocks.size()), view, reply);
          } else {
            reply.end(outcome);
          }
        };
    replica
        .store()
        .salvage(
            blocks.get(0),
            view,
            own -> {
              if (own != null && own.unverifiedSectors() > 0) {
                repair(blocks.get(0), view, next);
              } else if (isLostWhole(own)) {
                repairLost(blocks.get(0), view, next);
              } else {
                next.end(RequestOutcome.DONE);
              }
            });
  }

  /** A block that has lost only some sectors has already lost its original checksum too. */
  private static boolean isLostWhole(@Nullable SalvagedRange block) {
    return block != null && block.lostSectors() == Range.BLOCK_BYTES / ReadableSectors.BYTES;
  }

  /** Also replies DONE if no replica has the block, so that hosts can overwrite it in parts. */
  private void repairLost(Range block, long view, Reply reply) {
    Request request = admit(since, reply);
    if (request == null) {
      return;
    }
    ranges.take(
        block,
        hold -> {
          Reply release =
              outcome -> {
                ranges.release(hold);
                request.end(outcome);
              };
          if (!isOver) {
            repairAllViews(block, unread -> judgeRepair(block, view, unread, release));
          }
        });
  }

  private void judgeRepair(Range block, long view, Set<ServerId> unread, Reply reply) {
    replica
        .store()
        .salvage(
            block,
            view,
            own ->
                reply.end(isLostWhole(own) ? waitFor(unread, block, view) : RequestOutcome.DONE));
  }

  /**
   * Decides about a write to a part of a block that is still lost.
   *
   * @param unread as {@link RangeRepair#inAllViews} gives them
   */
  private RequestOutcome waitFor(Set<ServerId> unread, Range block, long view) {
    if (unread.contains(replica.self()) && replica.entry().inSync().size() == 1) {
      return RequestOutcome.FAILED; // the block was found, but no replica in sync has taken it
    }
    List<ServerId> others =
        unread.stream().filter(its -> !its.equals(replica.self()) && mayHaveOwnData(its)).toList();
    if (others.isEmpty()) {
      return RequestOutcome.DONE;
    }
    List<ServerId> expected =
        others.stream()
            .filter(
                its -> awaited.hasReadError(its, view, block.offset()) || awaited.noteSilent(its))
            .toList();
    return expected.isEmpty() ? RequestOutcome.FAILED : RequestOutcome.BUSY;
  }

  MissedWrites missedWrites() {
    return missed;
  }

  AwaitedReplicas awaited() {
    return awaited;
  }

  /**
   * Whether a server may have blocks that the in-sync replicas lack. A replica that has never been
   * in sync has only data that it got from them.
   */
  boolean mayHaveOwnData(ServerId server) {
    SecondaryLink link = membership.member(server);
    return !replica.environment().hasLeft(server)
        && (link == null || !link.isNew() || link.isCounted());
  }

  /**
   * Makes the running resyncs copy a range again, since a repair replaces the primary's version of
   * it.
   */
  void copyAgain(Range range) {
    membership.closeResyncing(
        member -> member.step() == ResyncStep.OPENING || resyncing.rollBack(member, range));
  }

  /** See {@link RangeComparison}. */
  void compare(Range range, boolean readsData, boolean keepsPrimary, Consumer<Answer> reply) {
    if (admits(since)) {
      new RangeComparison(replica, this, copier, range, readsData, keepsPrimary, reply)
          .begin(ranges, writes);
    } else {
      reply.accept(Answer.Plain.REFUSED);
    }
  }

  /**
   * Handles a failed read of the local replica: another member becomes primary, if there is one.
   */
  public void readFailed(Reply reply) {
    Request request = admit(since, reply);
    if (request != null) {
      fail(request, RequestOutcome.FAILED);
    }
  }

  /** Updates the deadline that {@link #mayAnswer} checks, from the current members and leases. */
  void publishLease() {
    long now = replica.now();
    leaseValidUntil = isOver ? now : leaseCheck.validUntil(now);
  }

  /** Whether a request would be admitted now. */
  public boolean admits(long epoch) {
    return !isOver && successor == null && covers(epoch);
  }

  public void write(long epoch, Range range, Content content, Reply reply) {
    write(epoch, range, content, 1, reply);
  }

  /**
   * @param minInSync the write ends with NO_SPACE if removing a full replica would leave fewer than
   *     this many in sync
   */
  public void write(long epoch, Range range, Content content, int minInSync, Reply reply) {
    Request request = admit(epoch, reply);
    if (request == null) {
      return;
    }
    request.minInSync = minInSync;
    if (replica.rules().has(SafetyRule.OVERLAPPING_WRITES_WAIT)) {
      ranges.take(range, hold -> write(request, hold, content, null));
    } else {
      write(request, new RangeLocks.Hold(range, hold -> {}), content, null);
    }
  }

  /** As {@link #write}, but replies DURABLE if no flush is needed; see {@link DurableWrite}. */
  public void writeDurably(long epoch, Range range, Content content, int minInSync, Reply reply) {
    Request request = admit(epoch, reply);
    if (request != null) {
      request.minInSync = minInSync;
      ranges.take(range, hold -> writeDurably(request, hold, content));
    }
  }

  private void writeDurably(Request request, RangeLocks.Hold hold, Content content) {
    DurableWrite syncs = new DurableWrite(replica, membership, hold.range);
    request.syncs = syncs;
    long number = writes.next();
    write(
        request,
        hold,
        content,
        null,
        () -> {
          ranges.release(hold);
          syncs.syncHere(
              outcome -> acknowledge(request, outcome), () -> fail(request, RequestOutcome.FAILED));
        });
    syncs.syncMembers(number);
  }

  /**
   * Executes a read-modify-write at most once, however often it is sent with the same id.
   *
   * @param first the epoch at which it was first sent
   * @param id null if it may be executed twice
   */
  public void change(
      long epoch, long first, Range range, Change change, @Nullable RequestId id, Reply reply) {
    Request request = admit(epoch, reply);
    if (request == null) {
      return;
    }
    request.minInSync = change.minInSync();
    attempt(request, first, range, change, id, false);
  }

  private void attempt(
      Request request,
      long first,
      Range range,
      Change change,
      @Nullable RequestId id,
      boolean isRepaired) {
    ranges.take(
        range,
        hold -> {
          if (isOver) {
            return;
          }
          boolean isDone = id != null && replica.ids().contains(id);
          if (isDone || !replica.ids().reachesBackTo(first)) {
            ranges.release(hold);
            leaseCheck.whenConfirmed(
                () -> request.end(isDone ? RequestOutcome.DONE : RequestOutcome.UNKNOWN));
            return;
          }
          replica
              .store()
              .read(
                  range,
                  change.view(),
                  there -> {
                    if (there != null || isRepaired) {
                      change(request, hold, change, there, id);
                    } else {
                      ranges.release(hold);
                      repair(
                          request,
                          range,
                          change.view().branch(),
                          () -> attempt(request, first, range, change, id, true));
                    }
                  });
        });
  }

  private void change(
      Request request,
      RangeLocks.Hold hold,
      Change change,
      @Nullable Content there,
      @Nullable RequestId id) {
    Content content = there == null || isOver ? null : change.of(there);
    if (content != null) {
      Content expected = change.expected();
      if (id != null && expected != null && new NoSpacePolicy(request, hold).refuses(false)) {
        // A write with an id can't be rolled back if a replica is full. So rewrite the existing
        // data first: that write may be refused, and it allocates the space.
        write(request, hold, expected, null, () -> write(request, hold, content, id));
      } else {
        write(request, hold, content, id);
      }
      return;
    }
    ranges.release(hold);
    if (there == null) {
      fail(request, RequestOutcome.FAILED);
    } else {
      leaseCheck.whenConfirmed(() -> request.end(RequestOutcome.MISCOMPARE));
    }
  }

  private void write(
      Request request, RangeLocks.Hold hold, Content content, @Nullable RequestId id) {
    write(
        request,
        hold,
        content,
        id,
        () -> {
          if (id != null) {
            replica.ids().add(id);
          }
          ranges.release(hold);
          if (replica.rules().has(SafetyRule.ACKNOWLEDGEMENTS_NEED_THE_LEASE)) {
            acknowledge(request, RequestOutcome.DONE);
          } else {
            request.end(RequestOutcome.DONE);
          }
        });
  }

  /** If the write fails, releases the range and ends the request. */
  private void write(
      Request request,
      RangeLocks.Hold hold,
      Content content,
      @Nullable RequestId id,
      Runnable onWritten) {
    if (isOver) {
      return;
    }
    NoSpacePolicy refusal = new NoSpacePolicy(request, hold);
    // A member records the id as executed, so a write with an id can't be rolled back.
    writes.write(
        hold.range,
        content,
        id,
        id == null ? refusal : ReplicatedWrites.WhenFull.DROP_THE_COPY,
        request.syncs,
        written -> {
          missed.add(hold.range);
          if (refusal.isRolledBack) {
            request.end(RequestOutcome.NO_SPACE);
          } else if (written == ReplicaStorage.Written.DONE) {
            onWritten.run();
          } else {
            // This comes first: the next write would tell the members that this one has finished.
            stepDown();
            ranges.release(hold);
            boolean canRollBack = written == ReplicaStorage.Written.FULL && id == null;
            membership.closeResyncing(
                member -> canRollBack && resyncing.rollBack(member, hold.range));
            request.end(outcome(written));
          }
        });
  }

  /**
   * Refuses a write that lacks space if too few replicas would remain without the full one, or if
   * only the primary would remain and it is full too.
   */
  private final class NoSpacePolicy implements ReplicatedWrites.WhenFull {
    private final Request request;
    private final RangeLocks.Hold hold;
    private boolean isRolledBack;

    NoSpacePolicy(Request request, RangeLocks.Hold hold) {
      this.request = request;
      this.hold = hold;
    }

    @Override
    public boolean refuses(boolean isFullHere) {
      long others =
          membership.members().stream()
              .filter(member -> member.membership() == LinkMembership.COUNTED)
              .count();
      return others > 0
          && (others < request.minInSync
              || (!isFullHere && others == 1 && replica.store().isFull()));
    }

    @Override
    public void rollBack(List<SecondaryLink> members, Runnable then) {
      isRolledBack = true;
      missed.add(hold.range);
      ranges.release(hold);
      membership.closeResyncing(member -> resyncing.rollBack(member, hold.range));
      Map<SecondaryLink, List<Range>> grains = new LinkedHashMap<>();
      if (replica.rules().has(SafetyRule.REFUSED_WRITES_ARE_TAKEN_BACK)) {
        members.forEach(member -> grains.put(member, copier.grainsOf(hold.range)));
      }
      copier.copyAll(grains, then);
    }
  }

  private static RequestOutcome outcome(ReplicaStorage.Written written) {
    return switch (written) {
      case DONE -> RequestOutcome.DONE;
      case FULL -> RequestOutcome.NO_SPACE;
      case BUSY -> RequestOutcome.BUSY;
      case FAILED -> RequestOutcome.FAILED;
    };
  }

  /**
   * Acknowledges a write. Without leases, the members' answers to it already prove that this server
   * is still primary.
   */
  private void acknowledge(Request request, RequestOutcome outcome) {
    if (replica.hasLeases()) {
      leaseCheck.whenConfirmed(() -> request.end(outcome));
    } else {
      request.end(outcome);
    }
  }

  /**
   * Makes all acknowledged writes durable on this replica. The sender flushes the other members
   * itself.
   */
  void flush(long epoch, Reply reply) {
    Request request = admit(epoch, reply);
    if (request != null) {
      request.isFlush = true;
      flush(request, epoch);
    }
  }

  /**
   * Syncs the local replica. A resync that completes later ends with its own sync, which covers
   * this flush.
   */
  private void flush(Request request, long epoch) {
    if (epoch < grownAt) {
      request.end(RequestOutcome.MOVED);
    } else if (membership.isGrowing()
        && replica.rules().has(SafetyRule.FLUSHES_WAIT_FOR_ADDITIONS)) {
      flushes.add(() -> flush(request, epoch));
    } else {
      long renewal = leaseCheck.askFromNow();
      replica.copy().sync(isDone -> flushed(request, renewal, isDone));
    }
  }

  private void flushed(Request request, long renewal, boolean isDone) {
    if (!isDone) {
      fail(request, RequestOutcome.FAILED);
    } else if (replica.rules().has(SafetyRule.FLUSHES_ARE_CONFIRMED)) {
      leaseCheck.whenConfirmed(renewal, () -> request.end(RequestOutcome.DONE));
    } else {
      request.end(RequestOutcome.DONE);
    }
  }

  private @Nullable Request admit(long epoch, Reply reply) {
    if (!admits(epoch)) {
      reply.end(RequestOutcome.MOVED);
      return null;
    }
    if (requests.size() >= MAX_IN_FLIGHT) {
      reply.end(RequestOutcome.BUSY);
      return null;
    }
    return new Request(reply);
  }

  /**
   * Steps down, which answers the request with MOVED. Only a primary without other members reports
   * the failure itself.
   */
  private void fail(Request request, RequestOutcome outcome) {
    stepDown();
    request.end(outcome);
  }

  /**
   * Gives up the primary role because the local replica has failed or is full. Other members may
   * have writes that it lacks, so it can't continue with them: one of them takes over, or this
   * server takes over again alone. A primary without other members keeps its role.
   */
  void stepDown() {
    if (isOver) {
      return;
    }
    ServerId whole = next();
    ServerId next = whole != null ? whole : stillSettling();
    if (next != null) {
      release(next, false);
    } else if (membership.members().stream().anyMatch(SecondaryLink::isCounted)) {
      replica.stopLeading("its own copy has failed");
    }
  }

  /** Gives up the primary role rather than remove a member that may be healthy. */
  void stepDownFor(ServerId silent) {
    ServerId whole = next();
    release(whole != null && replica.renewals().delays().mayLead(whole) ? whole : silent, false);
  }

  /**
   * Hands the primary role to another member once the writes in flight have ended. Returns false if
   * no member can take it.
   */
  boolean handOver() {
    successor = next();
    replica.wake();
    finishHandOverIfIdle();
    return successor != null || isOver;
  }

  /** A change of the entry would hold the handover up, and may be waiting for ZooKeeper itself. */
  void handOverToAny(Predicate<ServerId> isWanted) {
    replica.entry().inSync().stream()
        .filter(isWanted.and(this::mayLead))
        .findFirst()
        .ifPresent(
            next -> {
              if (membership.isChanging()) {
                release(next, false);
              } else {
                handOver(next);
              }
            });
  }

  /** Hands the primary role to the given member, if it is in sync. */
  public void handOver(ServerId to) {
    if (mayLead(to)) {
      successor = to;
      replica.wake();
      finishHandOverIfIdle();
    }
  }

  /**
   * Changes which servers hold the partition, unless the entry has changed since that epoch. A call
   * that removes a replica must be repeated until the {@link ReplicaRemovalCheck} has passed.
   */
  public void place(long epoch, List<ServerId> servers) {
    if (epoch == replica.entry().epoch() && successor == null && dropCheck.allows(servers)) {
      membership.place(servers);
    }
  }

  /** The servers whose replicas a repair must read before a replica is dropped, and can't. */
  public Set<ServerId> awaitedForRepair() {
    return dropCheck.awaited();
  }

  /** Whether a replica isn't dropped because intact copies differ. */
  public boolean keepsDifferingCopy() {
    return dropCheck.hasDifferences();
  }

  /** If false, {@link #grainsToCopy} and {@link #grainsWithoutSpace} are empty. */
  public boolean hasResyncs() {
    for (SecondaryLink member : membership.members()) {
      if (!member.isCounted() || member.backlog.isStalled()) {
        return true;
      }
    }
    return false;
  }

  /** How many grains each resyncing replica still lacks. Stalled resyncs are left out. */
  public Map<ServerId, Integer> grainsToCopy() {
    Map<ServerId, Integer> grains = new HashMap<>();
    for (SecondaryLink member : membership.members()) {
      if (!member.isCounted()
          && member.step() != ResyncStep.OPENING
          && !member.backlog.isStalled()) {
        grains.put(member.server, member.backlog.size());
      }
    }
    return grains;
  }

  /** How many grains each replica lacks whose resync has stalled. */
  public Map<ServerId, Integer> grainsWithoutSpace() {
    return membership.members().stream()
        .filter(member -> member.backlog.isStalled())
        .collect(Collectors.toMap(member -> member.server, member -> member.backlog.size()));
  }

  /** The servers whose resyncs have stalled for lack of space. */
  public Set<ServerId> withoutSpace() {
    return membership.members().stream()
        .filter(member -> member.backlog.isStalled())
        .map(member -> member.server)
        .collect(Collectors.toUnmodifiableSet());
  }

  private @Nullable ServerId next() {
    return replica.entry().inSync().stream().filter(this::mayLead).findFirst().orElse(null);
  }

  /**
   * An in-sync replica not yet resynchronized since the takeover. It can become primary, but only
   * alone.
   */
  private @Nullable ServerId stillSettling() {
    for (ServerId server : replica.entry().inSync()) {
      SecondaryLink member = membership.member(server);
      if (member != null && !member.isLost()) {
        return server;
      }
    }
    return null;
  }

  private boolean mayLead(ServerId server) {
    SecondaryLink member = membership.member(server);
    return member != null && member.isUpToDate() && replica.entry().inSync().contains(server);
  }

  /**
   * Completes a pending handover once nothing is in flight. It doesn't wait for flushes, which may
   * take long and are repeated at the successor. It does wait for a change of the entry, which
   * would make the successor's compare-and-set fail.
   */
  private void finishHandOverIfIdle() {
    if (successor != null
        && !isOver
        && mayLead(successor)
        && !membership.isChanging()
        && writes.size() == 0
        && requests.stream().allMatch(request -> request.isFlush)) {
      release(successor, true);
    }
  }

  private void release(ServerId next, boolean isWhole) {
    SecondaryLink member = membership.member(next);
    PartitionState entry = replica.entry();
    if (isWhole) {
      replica.handsOver(entry.inSync().stream().filter(this::mayLead).toList());
    }
    replica.stopLeading("gives the lead to " + next);
    boolean hasReaders = replica.host().hasReadersBesides(next, replica.partition(), entry);
    if (hasReaders) {
      replica.awaitSuccessor();
    }
    if (member != null) {
      Message release =
          new Message.Release(
              replica.partition(),
              member.link,
              entry,
              isWhole && entry.inSync().contains(next),
              hasReaders);
      replica.environment().send(next, release, answer -> {});
    }
  }

  void tick(long now) {
    if (successor != null && !mayLead(successor)) {
      successor = null;
    }
    membership.tick(now);
    if (isOver) {
      return;
    }
    if (successor == null) {
      oldCopies.tick(now);
    } else {
      oldCopies.abandonRequests(); // hosts wait until the handover has finished
    }
    resyncing.tick();
    clearing.tick(now);
    for (Request request : List.copyOf(requests)) {
      if (request.syncs != null) {
        request.syncs.tick(now);
      }
    }
    changed();
    finishHandOverIfIdle();
  }

  void resync(SecondaryLink member) {
    resyncing.begin(member, List.of());
  }

  void lost(SecondaryLink member) {
    membership.lost(member);
    changed();
  }

  /** Called when a replica has finished its resync. */
  void completed() {
    membership.change();
    changed();
  }

  /** Called when a link has been closed. */
  void closed(SecondaryLink member) {
    if (!isOver) {
      writes.closed(member);
      changed();
    }
  }

  /** Rechecks the waiting requests after a change of leases or members. */
  void changed() {
    if (isOver) {
      return;
    }
    publishLease();
    leaseCheck.check();
    if (!flushes.isEmpty()) {
      List<Runnable> waiting = flushes;
      flushes = new ArrayList<>();
      waiting.forEach(Runnable::run);
    }
  }

  /** This server has changed the entry. */
  void adopt(PartitionState before, PartitionState entry) {
    if (!before.inSync().containsAll(entry.inSync())) {
      grownAt = entry.epoch();
    }
    missed.follow(before.inSync(), entry);
    saveCutOff(before.inSync().stream().filter(entry::isBehind).toList());
    awaited.follow(entry);
    membership.adopt(entry);
    changed();
  }

  private void saveCutOff(List<ServerId> removed) {
    boolean haveAllWrites =
        writes.size() == 0 && requests.stream().allMatch(request -> request.syncs == null);
    ReplicaRecord record = replica.copy().record();
    CutOffReplicas cutOff = MissedWrites.cutOff(replica, removed, haveAllWrites);
    if (!cutOff.equals(record.cutOff())) {
      replica.copy().save(record.with(cutOff), () -> {});
    }
  }

  /** Another replica leads, or is about to. Unanswered requests must be retried elsewhere. */
  void end() {
    isOver = true;
    publishLease();
    membership.closeAll();
    writes.end();
    oldCopies.abandonRequests();
    ranges.releaseAll();
    for (Request request : new ArrayList<>(requests)) {
      request.end(RequestOutcome.MOVED);
    }
  }
}
