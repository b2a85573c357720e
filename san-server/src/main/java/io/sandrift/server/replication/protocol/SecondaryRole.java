package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.protocol.ReplicaStorage.Durability;
import io.sandrift.volume.partition.PartitionState;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The secondary's side of the replication protocol for one partition. It accepts one link
 * (replication session) from a primary at a time, and carries out that primary's writes, syncs and
 * other requests. The link itself is part of the replica's {@link RoleState}.
 */
final class SecondaryRole {

  private final Replica replica;
  private final TrackedStorage copy;

  /**
   * The newest link that was accepted, or is about to be; or this server's own later term as
   * primary.
   */
  private LinkId newest = LinkId.NONE;

  SecondaryRole(Replica replica, TrackedStorage copy) {
    this.replica = replica;
    this.copy = copy;
  }

  /** Where this copy may differ from other members'; null if that isn't known. */
  @Nullable List<Range> unfinished() {
    FollowedPrimary following = replica.following();

    return following != null
            && (following.isWhole || !replica.rules().has(SafetyRule.ONLY_WHOLE_COPIES_SETTLE))
        ? following.unfinished.ranges()
        : null;
  }

  void handle(ServerId from, Message.OfPartition message, Consumer<Answer> reply) {
    if (message instanceof Message.Open open) {
      open(from, open, reply);
    } else if (message instanceof Message.Write write) {
      write(write, reply);
    } else if (message instanceof Message.Skip skip) {
      skip(skip, reply);
    } else if (message instanceof Message.Sync sync) {
      sync(sync, reply);
    } else if (message instanceof Message.Complete complete) {
      complete(complete, reply);
    } else if (message instanceof Message.AskSalvage ask) {
      salvage(ask, reply);
    } else if (message instanceof Message.AskHistoryDigest ask) {
      digestHistory(ask, reply);
    } else if (message instanceof Message.AskViewDigest ask) {
      replica
          .store()
          .digestViews(ask.range(), ask.views(), ask.readsData(), digested(ask.link(), reply));
    } else if (message instanceof Message.Clear clear) {
      clear(clear, reply);
    } else if (message instanceof Message.Release release) {
      release(from, release);
      reply.accept(replica.isTakingOver() ? Answer.Plain.DONE : Answer.Plain.REFUSED);
    } else if (message instanceof Message.Settle settle) {
      settle(settle, reply);
    } else if (message instanceof Message.AskStanding ask) {
      replica.learn(ask.entry());
      replica.tellStanding(ask.entry().epoch(), reply);
    } else {
      reply.accept(Answer.Plain.REFUSED);
    }
  }

  private void open(ServerId from, Message.Open open, Consumer<Answer> reply) {
    boolean isReplaced =
        open.entry().epoch() < replica.entry().epoch() && !replica.entry().primary().equals(from);
    if (isReplaced || open.link().compareTo(newest) <= 0) {
      reply.accept(Answer.Plain.REFUSED);
      return;
    }
    replica.learn(open.entry());
    if (!replica.mayFollow()) {
      reply.accept(Answer.Plain.REFUSED);
      return;
    }
    replica.leave("has a new link");
    newest = open.link();
    // An earlier write records its request id when it is reported, and this link may undo it.
    copy.whenAllReported(
        () -> {
          if (!newest.equals(open.link()) || !replica.mayFollow()) {
            reply.accept(Answer.Plain.REFUSED);
            return;
          }

          replica.ids().beginAt(0);
          replica.ids().add(open.ids());
          replica.follow(new ServerRun(from, open.process()), open.link(), open.cleared());
          GrainSet grains = replica.store().marks();
          if (!copy.record().isCoveredBy(open.cleared())) {
            grains.addAll(replica.store().allocated());
          }
          reply.accept(new Answer.Opened(replica.process(), copy.record(), grains));
        });
  }

  private void skip(Message.Skip skip, Consumer<Answer> reply) {
    ReplicaStorage store = replica.store();
    if (!follows(skip.link())) {
      reply.accept(Answer.Plain.REFUSED);
      return;
    }
    store.markAll(
        replica.rules().has(SafetyRule.RESYNCS_MARK_WHAT_THEY_SKIP)
            ? skip.grains()
            : new GrainSet(),
        isDurable ->
            reply.accept(
                isDurable && follows(skip.link())
                    ? new Answer.Held(store.allocatedAmong(skip.grains()))
                    : Answer.Plain.REFUSED));
  }

  private void write(Message.Write write, Consumer<Answer> reply) {
    if (!takes(write.link())) {
      reply.accept(Answer.Plain.REFUSED);
      return;
    }
    FollowedPrimary from = replica.following();
    UnfinishedWrites.Received received = from == null ? null : from.unfinished.add(write);
    Durability durability = write.wantsDurability() ? Durability.BY_LOG : Durability.BY_LATER_FLUSH;
    Content content = replica.store().prepare(write.range(), write.content(), durability);
    copy.write(
        write.range(),
        content,
        written -> {
          if (from != null && received != null) {
            from.stored(received, written);
          }
          if (written == ReplicaStorage.Written.DONE) {
            if (write.id() != null) {
              replica.ids().add(write.id());
            }
            boolean isDurable =
                write.wantsDurability() && content.isDurable() && follows(write.link());
            reply.accept(isDurable ? Answer.Plain.DURABLE : Answer.Plain.DONE);
          } else {
            reply.accept(
                written == ReplicaStorage.Written.FULL ? Answer.Plain.FULL : Answer.Plain.FAILED);
          }
        });
  }

  private void sync(Message.Sync sync, Consumer<Answer> reply) {
    FollowedPrimary following = replica.following();

    if (following == null || !follows(sync.link())) {
      reply.accept(Answer.Plain.REFUSED);
    } else if (replica.rules().has(SafetyRule.SYNCS_FOLLOW_THEIR_WRITES)) {
      following.unfinished.whenStored(sync.number(), isDone -> sync(sync.link(), isDone, reply));
    } else {
      sync(sync.link(), true, reply);
    }
  }

  private void sync(LinkId link, boolean isStored, Consumer<Answer> reply) {
    if (isStored && follows(link)) {
      flush(
          link.since(),
          outcome ->
              reply.accept(
                  outcome == RequestOutcome.DONE ? Answer.Plain.DONE : Answer.Plain.REFUSED));
    } else {
      reply.accept(Answer.Plain.REFUSED);
    }
  }

  /**
   * Refuses after a failed sync: data that are only in the cache must be written again, even if
   * they are equal.
   */
  private void digestHistory(Message.AskHistoryDigest ask, Consumer<Answer> reply) {
    if (replica.store().isCacheTrusted()) {
      replica.store().digestHistory(ask.grain(), digested(ask.link(), reply));
    } else {
      reply.accept(Answer.Plain.REFUSED);
    }
  }

  private Consumer<@Nullable Digest> digested(LinkId link, Consumer<Answer> reply) {
    return digest ->
        reply.accept(
            digest != null && follows(link) ? new Answer.Digested(digest) : Answer.Plain.REFUSED);
  }

  /**
   * Checks the link after the read, because the range is locked only as long as the sender is
   * primary.
   */
  private void salvage(Message.AskSalvage ask, Consumer<Answer> reply) {
    replica
        .store()
        .salvage(
            ask.range(),
            ask.view(),
            found ->
                reply.accept(
                    found != null && (!ask.needsLink() || follows(ask.link()))
                        ? new Answer.Salvaged(
                            found,
                            copy.record(),
                            replica.store().isMarked(replica.store().grainAt(ask.range().offset())))
                        : Answer.Plain.REFUSED));
  }

  private void complete(Message.Complete complete, Consumer<Answer> reply) {
    FollowedPrimary following = replica.following();

    if (following == null || !follows(complete.link())) {
      reply.accept(Answer.Plain.REFUSED);
      return;
    }
    following.isWhole = true;
    replica.ids().add(complete.ids());
    if (replica.rules().has(SafetyRule.RESYNCS_END_WITH_A_FLUSH)) {
      copy.sync(isDone -> completed(complete, isDone, reply));
    } else {
      completed(complete, true, reply);
    }
  }

  private void completed(Message.Complete complete, boolean isDone, Consumer<Answer> reply) {
    FollowedPrimary following = replica.following();

    if (!isDone) {
      reply.accept(Answer.Plain.FAILED);
    } else if (following == null || !follows(complete.link())) {
      reply.accept(Answer.Plain.REFUSED);
    } else {
      copy.inSync(
          complete.entry().epoch(), following.cleared, () -> reply.accept(Answer.Plain.DONE));
    }
  }

  private void clear(Message.Clear clear, Consumer<Answer> reply) {
    if (!follows(clear.link())) {
      reply.accept(Answer.Plain.REFUSED);
      return;
    }
    FollowedPrimary following = replica.following();
    boolean isResyncing = following != null && !following.isWhole;
    copy.clear(
        clear.step(),
        clear.epoch(),
        isDone -> {
          FollowedPrimary now = replica.following();
          if (!isDone && now != null) {
            now.reads.returnLease();
          }
          if (isDone
              && clear.step() == Message.Clear.Step.SYNC
              && replica.rules().has(SafetyRule.CLEARINGS_RAISE_THE_COUNTER)) {
            // A resync drops no marks, so it continues even if the counter can't be raised.
            replica
                .environment()
                .raiseCounter(
                    isRaised ->
                        reply.accept(
                            isRaised || isResyncing
                                ? Answer.Plain.DONE
                                : ResyncMarkClearer.KEEP_MARKS));
          } else {
            reply.accept(isDone ? Answer.Plain.DONE : Answer.Plain.FAILED);
          }
        });
  }

  /**
   * Handles a release from a primary that has lost its replica, and so doesn't know its link. The
   * epoch shows whether the release is outdated: if this replica follows a later term of the same
   * server, it has a newer entry.
   */
  private void releaseAnyLink(ServerId from, PartitionState entry, boolean hasReaders) {
    replica.learn(entry);
    FollowedPrimary following = replica.following();

    if (following == null
        || !following.primary.server().equals(from)
        || entry.epoch() != replica.entry().epoch()) {
      return;
    }
    if (copy.record().isUnsure() || copy.record().isNone()) {
      replica.leave(from + " has lost its disk");
    } else {
      replica.takeOver(null, hasReaders, from + " has lost its disk");
    }
  }

  private void release(ServerId from, Message.Release release) {
    if (release.link().equals(LinkId.NONE)) {
      releaseAnyLink(from, release.entry(), release.hasReaders());
    } else if (follows(release.link())) {
      replica.learn(release.entry());
      boolean isLate =
          release.entry().epoch() < replica.entry().epoch()
              && replica.rules().has(SafetyRule.LATE_RELEASES_ARE_VOID);
      if (follows(release.link()) && !isLate && !copy.record().isUnsure()) {
        replica.takeOver(
            release.isWhole() ? from : null,
            release.hasReaders(),
            from + " has given the lead away");
      }
    }
  }

  private void settle(Message.Settle settle, Consumer<Answer> reply) {
    replica.learn(settle.entry());
    List<Range> unfinished = unfinished();
    if (unfinished == null || settle.entry().epoch() != replica.entry().epoch()) {
      reply.accept(Answer.Plain.REFUSED);
      return;
    }
    replica.leave("settles for a takeover");
    replica.promise();
    copy.whenQuiet(() -> reply.accept(new Answer.Settled(unfinished)));
  }

  /**
   * Makes writes durable, for a flush sent to all members. A flush sent before this term may have
   * missed the current primary.
   */
  void flush(long epoch, Reply reply) {
    FollowedPrimary following = replica.following();

    if (following == null
        || (epoch < following.link.since()
            && replica.rules().has(SafetyRule.FLUSHES_ARE_CONFIRMED))) {
      reply.end(RequestOutcome.MOVED);
      return;
    }
    LinkId link = following.link;
    copy.sync(
        isDone -> {
          if (!isDone) {
            replica.leave("a sync has failed");
          }
          reply.end(isDone && follows(link) ? RequestOutcome.DONE : RequestOutcome.MOVED);
        });
  }

  /**
   * Notes that this server has become primary, so later messages of other primaries are outdated.
   */
  void becamePrimary(long since) {
    newest = new LinkId(since, 0);
  }

  private boolean follows(LinkId link) {
    FollowedPrimary following = replica.following();

    return following != null && following.link.equals(link);
  }

  private boolean takes(LinkId link) {
    return follows(link)
        || !replica
            .rules()
            .has(
                link.since() == newest.since()
                    ? SafetyRule.OLDER_LINKS_ARE_REFUSED
                    : SafetyRule.OLDER_TERMS_ARE_REFUSED);
  }
}
