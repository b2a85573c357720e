package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Repairs a damaged range in all replicas, while the primary holds its lock. Grain by grain, it
 * combines the sectors that the replicas can still read, and sends the result to each. No replica
 * falls out of sync, so two replicas that are damaged in different places lose nothing. A sector
 * that all in-sync replicas have lost is taken from an out-of-sync replica, if that provably has
 * the same version.
 *
 * <p>An unverified block (one whose checksum is lost, or may have been outdated by a power cut) is
 * replaced by another replica's block that verifies and has all flushed writes. It is accepted as
 * it is only once every replica that may have such a block has been read; see {@link
 * AwaitedReplicas}. Either way this is decided before a host reads the block, so its data never
 * change afterwards. An instance is used once.
 */
final class RangeRepair {

  private static final int STEP_BYTES = 64 << 10;

  private final Replica replica;
  private final PrimaryRole primaryRole;
  private final ReplicatedWrites writes;
  private final StaleReplicaReader oldCopies;
  private final Range range;
  private final Set<ServerId> unread = new HashSet<>();
  private RequestOutcome outcome = RequestOutcome.DONE;
  private boolean hasFound;

  /** Whether the damage may be at a secondary, which then needs what the primary can read. */
  private boolean sendsAll;

  /** Whether this repair is only for the snapshots' blocks of another one. */
  private boolean skipsSharedFlaws;

  /** Whether a search has had to leave a block unverified. */
  private boolean hasLeftUnverified;

  RangeRepair(
      Replica replica,
      PrimaryRole primaryRole,
      ReplicatedWrites writes,
      StaleReplicaReader oldCopies,
      Range range) {
    this.replica = replica;
    this.primaryRole = primaryRole;
    this.writes = writes;
    this.oldCopies = oldCopies;
    this.range = range;
  }

  /**
   * Repairs one view, whichever replica is damaged.
   *
   * @param reply gets DONE if the read should be retried, BUSY if a replica that may have the data
   *     couldn't be read, and FAILED if some sector is lost, or the wait for that has timed out
   */
  void inAllCopies(long view, Reply reply) {
    sendsAll = true;
    step(range.offset(), view, () -> reply.end(outcome));
  }

  /**
   * Repairs what the primary has lost, in whichever view.
   *
   * @param then gets the servers that couldn't be asked for a sector that is still flawed; this
   *     one, if its replica can't be read or doesn't take the repair
   */
  void inAllViews(Consumer<Set<ServerId>> then) {
    next(
        replica.store().views().iterator(),
        () -> {
          if (hasFound) {
            confirm(then);
          } else {
            then.accept(unread);
          }
        });
  }

  /** Only a second pass that finds nothing more shows that the primary has taken what was found. */
  private void confirm(Consumer<Set<ServerId>> then) {
    hasFound = false;
    unread.clear();
    next(
        replica.store().views().iterator(),
        () -> then.accept(hasFound ? Set.of(replica.self()) : unread));
  }

  private void next(Iterator<Long> views, Runnable then) {
    if (views.hasNext() && !primaryRole.isOver()) {
      step(range.offset(), views.next(), () -> next(views, then));
    } else {
      then.run();
    }
  }

  private void step(long offset, long view, Runnable then) {
    if (offset == range.end()) {
      then.run();
      return;
    }
    Range part =
        new Range(offset, Math.min(range.end() - offset, STEP_BYTES - offset % STEP_BYTES));
    salvagePart(part, view, null, then);
  }

  /** Repairs a snapshot's blocks in its own view, since that is the same in all replicas. */
  private void repairSnapshots(Range part, Consumer<RangeRepair> then) {
    RangeRepair snapshots = new RangeRepair(replica, primaryRole, writes, oldCopies, part);
    snapshots.skipsSharedFlaws = true;
    snapshots.next(
        replica.store().views().iterator(),
        () -> {
          hasFound |= snapshots.hasFound;
          then.accept(snapshots);
        });
  }

  /**
   * @param snapshots the repair of the part in the snapshots' views, once that has been tried
   */
  private void salvagePart(Range part, long view, @Nullable RangeRepair snapshots, Runnable then) {
    replica
        .store()
        .salvage(
            part,
            view,
            own -> {
              if (own == null) {
                // The store is failing, which is not data damage. The next read will report it.
                outcome = RequestOutcome.DONE;
                unread.add(replica.self());
                then.run();
              } else if (!own.hasSharedFlaw() || snapshots != null) {
                new SectorSearch(part, view, own, snapshots, then).askMembers();
              } else if (skipsSharedFlaws) {
                step(part.end(), view, then);
              } else {
                repairSnapshots(part, tried -> salvagePart(part, view, tried, then));
              }
            });
  }

  /**
   * The search for the lost sectors of one part: first at the in-sync replicas, then at the others.
   */
  private final class SectorSearch {
    private final Range part;
    private final long view;
    private final SalvagedRange own;
    private final @Nullable RangeRepair snapshots;
    private final Runnable then;
    private final Iterator<SecondaryLink> members =
        List.copyOf(primaryRole.membership().members()).iterator();
    private final List<SecondaryLink> countedAtStart = countedMembers();
    private final Iterator<ServerId> replicas = replica.entry().replicas().iterator();
    private final Set<ServerId> unanswered = new HashSet<>(replica.entry().replicas());
    private final List<Answer.Salvaged> ofMembers = new ArrayList<>();
    private final Map<ServerId, SalvagedRange> answers = new HashMap<>();
    private SalvagedRange soFar;
    private boolean haveMembersAnswered = true;

    /** Whether an out-of-sync replica has supplied its version of an unverified block. */
    private boolean hasOtherVersion;

    /** What the search before this one has found. It fills the gaps that the members leave. */
    private @Nullable SalvagedRange earlier;

    SectorSearch(
        Range part, long view, SalvagedRange own, @Nullable RangeRepair snapshots, Runnable then) {
      this.part = part;
      this.view = view;
      this.own = own;
      this.snapshots = snapshots;
      this.then = then;
      this.soFar = own;
      unanswered.remove(replica.self());
      answers.put(replica.self(), own);
    }

    private boolean needsMoreSectors() {
      return !soFar.isWhole() && !primaryRole.isOver();
    }

    void askMembers() {
      while (needsMoreSectors() && members.hasNext()) {
        SecondaryLink member = members.next();
        if (member.isUpToDate()) {
          ask(member, answer -> memberAnswered(member.server, answer));
          return;
        }
        haveMembersAnswered &= !member.isCounted();
      }
      if (earlier != null && haveMembersAnswered) {
        soFar = soFar.with(earlier);
        hasOtherVersion = true;
      }
      askOldCopies();
    }

    private void memberAnswered(ServerId server, Answer answer) {
      if (answer instanceof Answer.Salvaged other) {
        soFar = soFar.with(other.salvage());
        ofMembers.add(other);
        answers.put(server, other.salvage());
        unanswered.remove(server);
      } else {
        haveMembersAnswered = false;
      }
      askMembers();
    }

    private void askOldCopies() {
      // A silent member would keep its own version of an unverified block.
      while (needsMoreSectors()
          && (haveMembersAnswered || soFar.unverifiedSectors() == 0)
          && replicas.hasNext()) {
        ServerId server = replicas.next();
        if (unanswered.contains(server)
            && !replica.entry().inSync().contains(server)
            && !replica.environment().hasLeft(server)) {
          askOldCopy(server, answer -> oldCopyAnswered(server, answer));
          return;
        }
      }
      send();
    }

    /** A resyncing replica is asked over its link. */
    private void askOldCopy(ServerId server, Consumer<Answer> reply) {
      SecondaryLink member = primaryRole.membership().member(server);
      if (member != null && member.isCatchingUp()) {
        ask(member, reply);
      } else {
        oldCopies.salvage(server, part, view, reply);
      }
    }

    private void ask(SecondaryLink member, Consumer<Answer> reply) {
      member.ask(
          new Message.AskSalvage(replica.partition(), member.link, part, view),
          SecondaryLink.WRITE_TIMEOUT,
          reply);
    }

    private void oldCopyAnswered(ServerId server, Answer answer) {
      if (answer instanceof Answer.Salvaged old) {
        int doubted = soFar.unverifiedSectors();
        soFar =
            soFar.withOutdated(
                old.salvage(),
                offset ->
                    primaryRole.missedWrites().recency(server, old, block(offset), ofMembers));
        answers.put(server, old.salvage());
        hasOtherVersion |= soFar.unverifiedSectors() < doubted;
        unanswered.remove(server);
      }
      askOldCopies();
    }

    private MissedWrites.Block block(int offset) {
      return new MissedWrites.Block(part.offset() + offset, own.unchangedAt(offset));
    }

    private void send() {
      if (primaryRole.isOver()) {
        outcome = RequestOutcome.MOVED;
        then.run();
        return;
      }
      if (!soFar.isWhole() && haveMembersAnswered && hasNewMember()) {
        searchAgain();
        return;
      }
      answers.forEach((server, its) -> primaryRole.awaited().noteAnswer(server, view, part, its));
      // A resync or a move must not erase a lost block's copy for a read error that may pass.
      answers.keySet().stream()
          .filter(server -> !server.equals(replica.self()) && primaryRole.mayHaveOwnData(server))
          .filter(server -> mayReadLater(server).anyMatch(soFar::isLostAt))
          .forEach(unread::add);
      boolean isWorthRetrying = !haveMembersAnswered || acceptUnlessAwaiting();
      hasLeftUnverified |= soFar.unverifiedSectors() > 0;
      if (!soFar.isWhole()) {
        unread.addAll(unanswered);
        if (outcome != RequestOutcome.FAILED) {
          outcome = isWorthRetrying ? RequestOutcome.BUSY : RequestOutcome.FAILED;
        }
      }
      boolean isBetter = soFar.flawedSectors() < own.flawedSectors();
      hasFound |= isBetter;
      if (hasOtherVersion && replica.entry().replicas().size() > 2) {
        markAndWrite();
      } else if (isBetter || sendsAll || withholdsMore()) {
        write();
      } else {
        step(part.end(), view, then);
      }
    }

    /**
     * Accepts the unverified blocks, unless a replica that may have the right version hasn't been
     * read. Returns whether hosts are to wait for such a replica.
     */
    private boolean acceptUnlessAwaiting() {
      List<ServerId> silent = unanswered.stream().filter(this::mayVerify).toList();
      List<ServerId> failing = answers.keySet().stream().filter(this::mayVerifyLater).toList();
      unread.addAll(failing);
      if (snapshots != null && snapshots.hasLeftUnverified && silent.isEmpty()) {
        // A replica has answered only now, and this view can't prove that its block is current.
        unread.addAll(snapshots.unread);
        return snapshots.outcome == RequestOutcome.BUSY;
      }
      if (silent.isEmpty()
          && failing.isEmpty()
          && (sendsAll || unanswered.stream().noneMatch(this::isCatchingUp))) {
        soFar = soFar.acceptUnverified();
      } else {
        soFar = soFar.withhold(own.unverifiedBlocks().filter(this::isCurrentEverywhere));
      }
      List<ServerId> expected = silent.stream().filter(primaryRole.awaited()::noteSilent).toList();
      return !failing.isEmpty() || !expected.isEmpty();
    }

    /** A resync passes that on, so that its receiver waits too if it becomes the primary. */
    private boolean withholdsMore() {
      return soFar.unverifiedBlocks().anyMatch(at -> soFar.unchangedAt(at) != own.unchangedAt(at));
    }

    private boolean isCurrentEverywhere(int offset) {
      return replica.entry().replicas().stream()
          .filter(server -> replica.entry().isBehind(server) && primaryRole.mayHaveOwnData(server))
          .allMatch(server -> primaryRole.missedWrites().isCurrent(server, block(offset)));
    }

    private boolean mayVerify(ServerId server) {
      return blocksWantedFrom(server).findAny().isPresent();
    }

    private boolean mayVerifyLater(ServerId server) {
      return mayReadLater(server)
          .anyMatch(at -> blocksWantedFrom(server).anyMatch(its -> its == at));
    }

    /** The blocks for which a server has answered with a read error that may yet pass. */
    private IntStream mayReadLater(ServerId server) {
      return Objects.requireNonNull(answers.get(server))
          .unreadableBlocks()
          .filter(at -> primaryRole.awaited().mayBecomeReadable(server, view, part.offset() + at));
    }

    /** The unverified blocks that a server's replica may be able to replace. */
    private IntStream blocksWantedFrom(ServerId server) {
      if (replica.entry().inSync().contains(server)) {
        return soFar.unverifiedBlocks();
      }
      return primaryRole.mayHaveOwnData(server)
          ? soFar
              .unverifiedBlocks()
              .filter(at -> primaryRole.missedWrites().mayBeCurrent(server, block(at), ofMembers))
          : IntStream.empty();
    }

    /**
     * Marks the grain first, since a third replica may hold the replaced version as a verified
     * block.
     */
    private void markAndWrite() {
      int first = replica.store().grainAt(part.offset());
      GrainSet grain = new GrainSet();
      grain.add(first, first + 1);
      replica
          .store()
          .markAll(
              grain,
              isDurable -> {
                if (!isDurable || primaryRole.isOver()) {
                  outcome = RequestOutcome.BUSY;
                  unread.add(replica.self());
                  then.run();
                } else if (!hasNewMember()) {
                  primaryRole.copyAgain(part);
                  write();
                } else {
                  searchAgain();
                }
              });
    }

    /**
     * A replica has become in sync during this search. No resync would replace its verified blocks
     * any more, so those must win.
     */
    private void searchAgain() {
      SectorSearch next = new SectorSearch(part, view, own, snapshots, then);
      next.earlier = hasOtherVersion || soFar.lostSectors() < own.lostSectors() ? soFar : null;
      next.askMembers();
    }

    private boolean hasNewMember() {
      return !countedAtStart.containsAll(countedMembers());
    }

    private List<SecondaryLink> countedMembers() {
      return primaryRole.membership().members().stream().filter(SecondaryLink::isCounted).toList();
    }

    private void write() {
      // If this fails locally, the replicas still agree on all readable data.
      writes.write(part, soFar, null, written -> step(part.end(), view, then));
    }

    private boolean isCatchingUp(ServerId server) {
      SecondaryLink member = primaryRole.membership().member(server);
      return member != null && member.isCatchingUp();
    }
  }
}
