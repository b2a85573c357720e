package io.sandrift.server.replication;

import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.Stage;
import io.sandrift.server.replication.protocol.PrimaryRole;
import io.sandrift.server.replication.protocol.Reply;
import io.sandrift.server.replication.protocol.RequestOutcome;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.stripe.StripeLayout;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A step in the pipeline of a volume's block requests. It passes requests for replicated partitions
 * to their local replicas, and all others to the next step, which leads to the store. Thread-safe.
 */
final class ReplicaStage implements Stage {
  private final LineageReplicas volume;
  private final StripeLayout layout;
  private final ReplicationContext context;
  private final Stage next;

  ReplicaStage(LineageReplicas volume, ReplicationContext context, Stage next) {
    this.volume = volume;
    this.layout = volume.extents().stripes();
    this.context = context;
    this.next = next;
  }

  @Override
  public void submit(BlockRequest request) {
    List<ReplicaLifecycle> all = volume.lifecycles();
    if (all.isEmpty()) {
      toSingleCopy(request);
    } else if (request.operation().concernsBytes()) {
      ReplicatedPartition partition = all.get(layout.partitionOf(request.unit())).partition();
      if (partition == null) {
        toSingleCopy(request);
      } else if (volume.isClosed()) {
        request.end(IoStatus.UNAVAILABLE);
      } else {
        partition.submit(request);
      }
    } else if (!context.loop().run(() -> toRange(request))) {
      request.end(IoStatus.UNAVAILABLE);
    }
  }

  private void toSingleCopy(BlockRequest request) {
    if ((volume.minInSync() > 1 && request.operation().isChange()) || missesALoss(request)) {
      request.end(IoStatus.MOVED);
    } else {
      next.submit(request);
    }
  }

  /** Whether the sender must read a newer map, to learn that writes may be lost. */
  private boolean missesALoss(BlockRequest request) {
    PartitionMap withLosses = volume.withLosses();
    if (withLosses == null) {
      return false;
    }
    return request.operation().concernsBytes()
        ? withLosses.entry(layout.partitionOf(request.unit())).hasGapSince(request.epoch())
        : request.epoch() < withLosses.version();
  }

  /**
   * Handles a FLUSH or an ALLOCATION, which carries the version of the sender's map. The request
   * proceeds only if that map has the same entries for its range as this server's.
   */
  private void toRange(BlockRequest request) {
    PartitionMap map = volume.map();
    if (volume.isClosed()) {
      endAfterTurn(request, IoStatus.UNAVAILABLE);
      return;
    }
    if (request.epoch() > map.version()) {
      volume.refresh();
      endAfterTurn(request, IoStatus.MOVED);
      return;
    }
    boolean isFlush = request.operation() == BlockRequest.Operation.FLUSH;
    boolean needsStore = !isFlush;
    List<Consumer<Reply>> replicaCalls = new ArrayList<>();
    for (ReplicaLifecycle lifecycle : inRange(request)) {
      PartitionState entry = lifecycle.entry();
      if (request.epoch() < lifecycle.changedBy()) {
        endAfterTurn(request, IoStatus.MOVED);
        return;
      }
      if (isFlush
          ? entry.inSync().contains(context.self())
          : entry.primary().equals(context.self())) {
        if (entry.isReplicated()) {
          replicaCalls.add(replicaCall(lifecycle, isFlush));
        } else {
          needsStore = true;
        }
      }
    }
    if (needsStore) {
      request.onEnd((same, status) -> afterStore(same, status, replicaCalls));
      context.loop().afterTurn(() -> next.submit(request));
    } else {
      askAll(request, replicaCalls);
    }
  }

  /** A FLUSH without a length means all partitions. */
  private List<ReplicaLifecycle> inRange(BlockRequest request) {
    List<ReplicaLifecycle> all = volume.lifecycles();
    if (request.length() <= 0 || request.length() >= all.size()) {
      return all;
    }
    List<ReplicaLifecycle> some = new ArrayList<>(request.length());
    for (int i = 0; i < request.length(); i++) {
      some.add(all.get(Math.floorMod(request.unit() + i, all.size())));
    }
    return some;
  }

  private static Consumer<Reply> replicaCall(ReplicaLifecycle lifecycle, boolean isFlush) {
    ReplicatedPartition partition = lifecycle.partition();
    long epoch = lifecycle.entry().epoch();
    if (partition != null && isFlush) {
      return reply -> partition.replica().flush(epoch, reply);
    }
    PrimaryRole primaryRole = partition == null ? null : partition.replica().leading();
    return primaryRole == null ? reply -> reply.end(RequestOutcome.MOVED) : primaryRole::confirm;
  }

  private void afterStore(
      BlockRequest request, IoStatus status, List<Consumer<Reply>> replicaCalls) {
    if (status != IoStatus.OK) {
      request.end(status);
    } else if (!context.loop().run(() -> askAll(request, replicaCalls))) {
      request.end(IoStatus.UNAVAILABLE);
    }
  }

  private void askAll(BlockRequest request, List<Consumer<Reply>> replicaCalls) {
    Reply all = new AllReplies(request, replicaCalls.size() + 1);
    volume.awaited().add(all);
    replicaCalls.forEach(replicaCall -> replicaCall.accept(all));
    all.end(RequestOutcome.DONE);
  }

  private void endAfterTurn(BlockRequest request, IoStatus status) {
    context.loop().afterTurn(() -> request.end(status));
  }

  /** Ends a request with the first failure, or when all have replied. */
  private final class AllReplies implements Reply {
    private final BlockRequest request;
    private int awaited;

    AllReplies(BlockRequest request, int awaited) {
      this.request = request;
      this.awaited = awaited;
    }

    @Override
    public void end(RequestOutcome outcome) {
      if (awaited > 0) {
        awaited = outcome == RequestOutcome.DONE ? awaited - 1 : 0;
        if (awaited == 0) {
          volume.awaited().remove(this);
          endAfterTurn(request, ReplicatedPartition.status(outcome));
        }
      }
    }
  }
}
