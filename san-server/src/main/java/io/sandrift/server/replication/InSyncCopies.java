package io.sandrift.server.replication;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.SnapshotGate;
import io.sandrift.server.replication.protocol.Answer;
import io.sandrift.server.replication.protocol.LinkId;
import io.sandrift.server.replication.protocol.Message;
import io.sandrift.server.replication.protocol.PartitionId;
import io.sandrift.server.replication.protocol.Range;
import io.sandrift.server.replication.protocol.ReplicaRecord;
import io.sandrift.server.store.checksum.ReadableSectors;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.unit.OtherCopies;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.stripe.StripeLayout;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads a partition's other in-sync replicas for this server's store. It needs no link and takes no
 * range lock, so a secondary can use it while the primary waits for its answer.
 */
final class InSyncCopies implements OtherCopies {
  /** Shorter than the time that a primary waits for a secondary's write. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final ReplicationContext context;
  private final PartitionId partition;
  private final StripeLayout layout;
  private final SnapshotGate snapshots;
  private final Supplier<List<ServerId>> inSync;

  /**
   * @param inSync the partition's in-sync set; asked on the {@link ReplicaLoop}
   */
  InSyncCopies(
      ReplicationContext context,
      PartitionId partition,
      StripeLayout layout,
      SnapshotGate snapshots,
      Supplier<List<ServerId>> inSync) {
    this.context = context;
    this.partition = partition;
    this.layout = layout;
    this.snapshots = snapshots;
    this.inSync = inSync;
  }

  @Override
  public Views views() {
    Lineage lineage = snapshots.lineage();
    return new Views(lineage.views(), lineage.number());
  }

  @Override
  public @Nullable ReadableSectors read(long view, long unit, int grain) {
    Range range =
        DiskReplicaStorage.rangeOf(
            layout, unit, grain * BlockMasks.GRAIN_BYTES, BlockMasks.GRAIN_BYTES);
    Message.AskSalvage request = new Message.AskSalvage(partition, LinkId.NONE, range, view);
    Read read =
        new Read(inSync, (server, reply) -> context.environment().send(server, request, reply));
    return context.loop().soon(() -> read.begin(context.self()))
        ? read.result.completeOnTimeout(null, TIMEOUT.toNanos(), TimeUnit.NANOSECONDS).join()
        : null;
  }

  /** Asks all replicas at once, and ends as soon as it has every sector. Runs on the loop. */
  static final class Read {
    final CompletableFuture<@Nullable ReadableSectors> result = new CompletableFuture<>();

    private final Supplier<List<ServerId>> inSync;
    private final BiConsumer<ServerId, Consumer<Answer>> ask;
    private final Set<ServerId> awaited = new HashSet<>();
    private ReadableSectors soFar = ReadableSectors.lost(BlockMasks.GRAIN_BYTES);

    Read(Supplier<List<ServerId>> inSync, BiConsumer<ServerId, Consumer<Answer>> ask) {
      this.inSync = inSync;
      this.ask = ask;
    }

    void begin(ServerId self) {
      awaited.addAll(inSync.get());
      awaited.remove(self);
      for (ServerId server : Set.copyOf(awaited)) {
        ask.accept(server, answer -> answered(server, answer));
      }
      endIfComplete();
    }

    private void answered(ServerId server, Answer answer) {
      awaited.remove(server);
      if (answer instanceof Answer.Salvaged other && isUpToDate(server, other.record())) {
        soFar = soFar.with(((SalvagedSectors) other.salvage()).sectors());
      }
      endIfComplete();
    }

    /**
     * A replica stays in the in-sync set for a while after its disk was replaced, or has lost
     * writes. Only its own record shows that, until its resync is complete.
     */
    private boolean isUpToDate(ServerId server, ReplicaRecord record) {
      return inSync.get().contains(server) && !record.isNone() && !record.isUnsure();
    }

    private void endIfComplete() {
      if (awaited.isEmpty() || soFar.lost().isEmpty()) {
        result.complete(soFar);
      }
    }
  }
}
