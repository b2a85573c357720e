package io.sandrift.server.replication;

import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.server.block.ExclusivePartitionAccess;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.NexusGate;
import io.sandrift.server.block.RetryToken;
import io.sandrift.server.block.Stage;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.protocol.Answer;
import io.sandrift.server.replication.protocol.PrimaryRole;
import io.sandrift.server.replication.protocol.Range;
import io.sandrift.server.replication.protocol.Replica;
import io.sandrift.server.replication.protocol.Reply;
import io.sandrift.server.replication.protocol.RequestId;
import io.sandrift.server.replication.protocol.RequestOutcome;
import io.sandrift.server.replication.protocol.SecondaryReads;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Translates block requests for one replicated partition into calls of its {@link Replica}. Reads
 * run on the calling thread while the lease holds; writes run on the {@link ReplicaLoop}.
 */
final class ReplicatedPartition implements Stage {
  private final Replica replica;
  private final DiskReplicaStorage copy;
  private final ExclusivePartitionAccess exclusive;
  private final LineageStorage store;
  private final ReplicaLoop loop;
  private final IntSupplier minInSync;

  /** The number of changes in flight at the replica. Used on the loop. */
  private int inFlight;

  private boolean isDraining;
  private @Nullable Runnable whenDrained;

  ReplicatedPartition(
      Replica replica,
      DiskReplicaStorage copy,
      ExclusivePartitionAccess exclusive,
      LineageStorage store,
      ReplicaLoop loop,
      IntSupplier minInSync) {
    this.replica = replica;
    this.copy = copy;
    this.exclusive = exclusive;
    this.store = store;
    this.loop = loop;
    this.minInSync = minInSync;
  }

  Replica replica() {
    return replica;
  }

  DiskReplicaStorage copy() {
    return copy;
  }

  /** See {@link Replica#compare}. On any thread; never completes if the server stops meanwhile. */
  CompletableFuture<Answer> compare(long unit, boolean keepsPrimary) {
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    loop.soon(
        () ->
            replica.compare(
                copy.rangeOf(unit, 0, store.layout().unitBytes()), keepsPrimary, answer::complete));
    return answer;
  }

  /**
   * Takes no more changes.
   *
   * @param then run when those in flight have ended
   */
  void drain(Runnable then) {
    isDraining = true;
    if (inFlight == 0) {
      loop.soon(then);
    } else {
      whenDrained = then;
    }
  }

  @Override
  public void submit(BlockRequest request) {
    PrimaryRole primaryRole = replica.leading();
    if (primaryRole == null && request.isAtSecondary()) {
      readAsSecondary(request);
    } else if (primaryRole == null || !primaryRole.covers(request.epoch())) {
      request.end(IoStatus.MOVED);
    } else if (request.operation() == Operation.READ) {
      read(primaryRole, request, false);
    } else if (request.operation() == Operation.ZERO
        && !store.extents().isAllocated(request.unit())) {
      // The primary writes last, so all members have zeros there.
      answerRead(primaryRole, request, IoStatus.OK);
    } else if (request.offset() + request.length() > store.layout().unitBytes()) {
      request.end(IoStatus.SPLIT);
    } else {
      onLoop(request, () -> verifyAndChange(primaryRole, request));
    }
  }

  /** See {@link PrimaryRole#verify}. A replica that counts as in sync may have just failed. */
  private void verifyAndChange(PrimaryRole primaryRole, BlockRequest request) {
    Range range = copy.rangeOf(request);
    if (range.isWholeBlocks()
        || (replica.entry().inSync().size() == replica.entry().replicas().size()
            && !copy.mayHaveUnverified())) {
      change(primaryRole, request);
      return;
    }
    request.leaveThread();
    primaryRole.verify(
        range.partialBlocks(),
        request.viewNumber(),
        outcome -> {
          if (outcome == RequestOutcome.DONE) {
            change(primaryRole, request);
          } else {
            endAfterTurn(request, status(outcome));
          }
        });
  }

  /**
   * Any failure sends the read to the primary. Snapshots are read only there, since this server may
   * not know yet that one was deleted, and is being overwritten. A disk whose queue is full gets no
   * more reads, or it would do most of its sessions' work.
   */
  private void readAsSecondary(BlockRequest request) {
    Disk disk = store.location().disk();
    SecondaryReads.Read read =
        request.view().isWritable() && !disk.isSlow() && !disk.store().isBusyReading()
            ? replica.beginRead(request.epoch(), copy.rangeOf(request))
            : null;
    if (read == null) {
      request.end(IoStatus.MOVED);
      return;
    }
    request.onEnd(
        (same, status) -> {
          read.close();
          same.setReportsUnverified(false);
          same.end(status);
        });
    request.onEnd(
        (same, status) -> {
          if (status != IoStatus.OK || read.mayAnswer()) {
            same.end(status);
          } else {
            onLoop(
                same,
                () -> read.confirm(outcome -> loop.afterTurn(() -> same.end(status(outcome)))));
          }
        });
    request.setReportsUnverified(true);
    disk.read(store.extents(), request);
  }

  private void read(PrimaryRole primaryRole, BlockRequest request, boolean isRepaired) {
    request.onEnd(
        (same, status) -> {
          same.setReportsUnverified(false);
          if (status == IoStatus.MEDIUM_ERROR && !isRepaired) {
            onLoop(same, () -> repairAndRead(primaryRole, same));
          } else {
            answerRead(primaryRole, same, status);
          }
        });
    request.setReportsUnverified(true);
    store.location().disk().read(store.extents(), request);
  }

  private void repairAndRead(PrimaryRole primaryRole, BlockRequest request) {
    request.leaveThread();
    primaryRole.repair(
        copy.rangeOf(request),
        request.viewNumber(),
        outcome -> {
          if (outcome == RequestOutcome.DONE) {
            loop.afterTurn(() -> read(primaryRole, request, true));
          } else {
            endAfterTurn(request, status(outcome));
          }
        });
  }

  private void answerRead(PrimaryRole primaryRole, BlockRequest request, IoStatus status) {
    if (status == IoStatus.MEDIUM_ERROR) {
      onLoop(request, () -> readFailed(primaryRole, request));
    } else if (status != IoStatus.OK || primaryRole.mayAnswer()) {
      end(request, status);
    } else {
      onLoop(request, () -> primaryRole.confirm(outcome -> endAfterTurn(request, status(outcome))));
    }
  }

  /**
   * Handles a read that still fails after a repair. It marks the range, so that the next resync
   * rewrites it.
   */
  private void readFailed(PrimaryRole primaryRole, BlockRequest request) {
    copy.mark(copy.rangeOf(request));
    primaryRole.readFailed(outcome -> endAfterTurn(request, status(outcome)));
  }

  private void change(PrimaryRole primaryRole, BlockRequest request) {
    NexusGate nexus = Objects.requireNonNull(request.nexus());
    if (isDraining || nexus.isShut() || !primaryRole.admits(request.epoch())) {
      loop.afterTurn(() -> request.end(IoStatus.MOVED));
      return;
    }
    if (!hasEnoughCopies(primaryRole, request)) {
      IoStatus refusal =
          hasEnoughButForSpace(primaryRole) && !isInDoubt(request)
              ? IoStatus.NO_SPACE
              : IoStatus.MOVED;
      loop.afterTurn(() -> request.end(refusal));
      return;
    }
    inFlight++;
    Reply reply = outcome -> changed(primaryRole, request, outcome);
    long epoch = request.epoch();
    Range range = copy.rangeOf(request);
    switch (request.operation()) {
      case ZERO ->
          primaryRole.write(
              epoch, range, Payload.zeros(request.view()), minInSync.getAsInt(), reply);
      case OR ->
          primaryRole.change(
              epoch, epoch, range, new AtomicChange(request, minInSync.getAsInt()), null, reply);
      case COMPARE_AND_WRITE -> {
        RetryToken ticket = request.retryToken();
        long first = ticket != null && ticket.isInDoubt() ? ticket.inDoubtSince() : epoch;
        RequestId id =
            ticket == null ? null : new RequestId(nexus.nexus(), nexus.epoch(), ticket.number());
        primaryRole.change(
            epoch, first, range, new AtomicChange(request, minInSync.getAsInt()), id, reply);
      }
      default -> {
        if (request.wantsDurability()) {
          primaryRole.writeDurably(epoch, range, data(request), minInSync.getAsInt(), reply);
        } else {
          primaryRole.write(epoch, range, data(request), minInSync.getAsInt(), reply);
        }
      }
    }
  }

  private void changed(PrimaryRole primaryRole, BlockRequest request, RequestOutcome outcome) {
    boolean isInDoubt =
        outcome == RequestOutcome.MOVED
            || (status(outcome) == IoStatus.OK && !hasEnoughCopies(primaryRole, request));
    request.setDurable(outcome == RequestOutcome.DURABLE);
    endAfterTurn(request, isInDoubt ? IoStatus.CUT_OFF : status(outcome));
    inFlight--;
    if (inFlight == 0 && whenDrained != null) {
      loop.soon(whenDrained);
      whenDrained = null;
    }
  }

  /**
   * Checks min-in-sync. Replicas that wait for space still get ZERO requests, so they count for
   * those.
   */
  private boolean hasEnoughCopies(PrimaryRole primaryRole, BlockRequest request) {
    return replica.entry().inSync().size() >= minInSync.getAsInt()
        || (request.operation() == Operation.ZERO && hasEnoughButForSpace(primaryRole));
  }

  private boolean hasEnoughButForSpace(PrimaryRole primaryRole) {
    return replica.entry().inSync().size() + primaryRole.withoutSpace().size()
        >= minInSync.getAsInt();
  }

  /**
   * An earlier attempt may have been carried out, so the request must not be said to have failed.
   */
  private static boolean isInDoubt(BlockRequest request) {
    RetryToken ticket = request.retryToken();
    return ticket != null && ticket.isInDoubt();
  }

  private static Payload data(BlockRequest request) {
    return new Payload(request.view(), request.buffer(), request.index(), request.length());
  }

  private void onLoop(BlockRequest request, Runnable work) {
    if (!loop.run(work)) {
      request.end(IoStatus.UNAVAILABLE);
    }
  }

  /** Ends a request after the turn, since the replica may use its buffer until then. */
  private void endAfterTurn(BlockRequest request, IoStatus status) {
    loop.afterTurn(() -> end(request, status));
  }

  private void end(BlockRequest request, IoStatus status) {
    exclusive.count(request);
    request.end(status);
  }

  static IoStatus status(RequestOutcome outcome) {
    return switch (outcome) {
      case DONE, DURABLE -> IoStatus.OK;
      case MOVED -> IoStatus.MOVED;
      case MISCOMPARE -> IoStatus.MISCOMPARE;
      case UNKNOWN -> IoStatus.IN_DOUBT;
      case BUSY -> IoStatus.UNAVAILABLE;
      case NO_SPACE -> IoStatus.NO_SPACE;
      case FAILED -> IoStatus.MEDIUM_ERROR;
    };
  }
}
