package io.sandrift.server.replication;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.ExclusivePartitionAccess;
import io.sandrift.server.block.SnapshotGate;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Location;
import io.sandrift.server.replication.ledger.LineageMetadata;
import io.sandrift.server.replication.ledger.ReplicaMetadata;
import io.sandrift.server.replication.protocol.CloseReadiness;
import io.sandrift.server.replication.protocol.PartitionId;
import io.sandrift.server.replication.protocol.PrimaryRole;
import io.sandrift.server.replication.protocol.Replica;
import io.sandrift.server.replication.protocol.ReplicaRecord;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Starts and stops this server's {@link Replica} of one partition, as the partition map and the
 * state of its disk change. An unreplicated partition has no {@code Replica}, and its gate (which
 * admits the partition's requests) passes requests straight to the store. This class hands
 * exclusive access to the partition's stored data (its extents) from the gate to the replica, and
 * back. The diagram shows who owns them. It runs on the {@link ReplicaLoop}.
 *
 * <pre>
 *  the gate's ──one of several replicas, gate quiet──▶ a replica's
 *      ▲                                                   │
 *      ├──── the only copy: writes ended, logins fenced ◀──┤
 *      └──── dropped: writes ended, record erased ◀────────┘
 * </pre>
 *
 * <p>The replica's record is erased before the extents may be freed; otherwise a later resync would
 * copy too little.
 *
 * <p>While the partition's disk can't be used, there is no replica, as if this server were down for
 * that one partition. A replica that is created afterwards behaves like one after a restart.
 */
final class ReplicaLifecycle {
  private static final Duration WAIT_FOR_QUIET = Duration.ofMillis(5);

  private static final Duration RELEASE_INTERVAL = Duration.ofMillis(400);

  private final LineageReplicas volume;
  private final ReplicationContext context;
  private final int number;

  /** The location in use; null while it can't be used. */
  private LineageReplicas.@Nullable OnDisk location;

  /** The locations at which a stopped replica still has writes in flight. */
  private final List<Location> stillWriting = new ArrayList<>();

  /** Whether a replica was stopped, so that ended logins must be fenced before the gate opens. */
  private boolean needsFence;

  private boolean isReleasing;

  private PartitionState entry;
  private int changedBy;
  private @Nullable ExclusivePartitionAccess exclusive;
  private volatile @Nullable ReplicatedPartition partition;

  /** Whether a step is in progress; {@link #resume} follows it. */
  private boolean isBusy;

  /** The epoch that {@link #grow} last asked for. */
  private long grownEpoch;

  ReplicaLifecycle(
      LineageReplicas volume, ReplicationContext context, int number, PartitionMap map) {
    this.volume = volume;
    this.context = context;
    this.number = number;

    this.entry = map.entry(number);
    this.changedBy = map.version();
    Location usable = usableLocation();
    if (usable != null) {
      this.location = volume.onDisk(usable);
      this.exclusive =
          usable.ledger().record(number).isNone() ? null : volume.owned().acquireForReplica(number);
    }
  }

  /** Null if there is no replica here. On any thread. */
  @Nullable ReplicatedPartition partition() {
    return partition;
  }

  /** As the map has it; the replica may know a newer one. */
  PartitionState entry() {
    return entry;
  }

  /** The first version of the map that is known to have this entry. */
  int changedBy() {
    return changedBy;
  }

  void follow(PartitionMap map) {
    if (map.entry(number).epoch() > entry.epoch()) {
      entry = map.entry(number);
      changedBy = map.version();
    }
    ReplicatedPartition kept = partition;
    if (kept != null) {
      kept.replica().learn(entry);
    }
    step();
  }

  private void resume() {
    context
        .loop()
        .soon(
            () -> {
              isBusy = false;
              step();
            });
  }

  private void step() {
    if (isBusy || volume.isClosed()) {
      return;
    }
    followLocation();
    LineageReplicas.OnDisk at = location;
    ReplicatedPartition kept = partition;
    if (at == null) {
      if (!isReleasing) {
        releaseLead(0);
      }
    } else if (entry.isReplicated() && entry.replicas().contains(context.self())) {
      if (kept == null) {
        startReplica(at);
      }
    } else if (kept == null && needsFence) {
      isBusy = true;
      retired();
    } else if (kept == null) {
      giveBack(at.storage().ledger());
    } else if (entry.epoch() >= kept.replica().entry().epoch()) {
      isBusy = true;
      kept.drain(() -> close(this::retired));
    }
  }

  /**
   * Returns the partition's location, or null if it can't be used. The only in-sync replica
   * continues as long as its disk allows, since no other can take over.
   */
  private @Nullable Location usableLocation() {
    Location found = volume.extents().location(number);
    if (found == null || volume.extents().isSuspended(number) || stillWriting.contains(found)) {
      return null;
    }
    Disk disk = found.disk();
    boolean isInUse = location != null && location.storage().location().equals(found);
    boolean mayProceed =
        isInUse ? disk.state() != Disk.State.GONE : disk.answers() && disk.store().isHealthy();
    return disk.isWorking() || (mayProceed && entry.inSync().equals(List.of(context.self())))
        ? found
        : null;
  }

  private void followLocation() {
    Location before = location == null ? null : location.storage().location();
    Location usable = usableLocation();
    if (Objects.equals(before, usable)) {
      return;
    }
    if (before != null && partition != null) {
      stop(before);
    }
    location = usable == null ? null : volume.onDisk(usable);
    if (usable != null
        && exclusive == null
        && !entry.replicas().contains(context.self())
        && !usable.ledger().record(number).isNone()) {
      exclusive = volume.owned().acquireForReplica(number);
    }
  }

  private void stop(Location at) {
    stillWriting.add(at);
    close(
        () ->
            context
                .loop()
                .soon(
                    () -> {
                      stillWriting.remove(at);
                      step();
                    }));
    partition = null;
    needsFence = true;
    setLed(false);
    volume.replicasChanged();
  }

  /**
   * Asks the other members in turn to take over, as long as the entry names this server as primary.
   * They can't notice the failure themselves, because this server keeps renewing its leases for its
   * other disks.
   */
  private void releaseLead(int attempt) {
    List<ServerId> others = entry.inSync().stream().skip(1).toList();
    isReleasing = location == null && isPrimary() && !others.isEmpty() && !volume.isClosed();
    if (isReleasing) {
      context
          .replicas()
          .release(
              new PartitionId(volume.id(), number), entry, others.get(attempt % others.size()));
      context.loop().after(RELEASE_INTERVAL, () -> releaseLead(attempt + 1));
    }
  }

  /** Whether no replica runs, and an earlier one has no operations in flight. */
  boolean isStopped() {
    return location == null && !isBusy && stillWriting.isEmpty();
  }

  private void startReplica(LineageReplicas.OnDisk at) {
    FaultPoint.reach(context.self(), "placed");
    if (exclusive == null) {
      exclusive = volume.owned().acquireForReplica(number);
      if (isPrimary()) {
        // While the partition was unreplicated, its writes bypassed the ledger.
        at.storage().ledger().setDirty();
      }
    }
    if (exclusive == null) {
      isBusy = true;
      context.loop().after(WAIT_FOR_QUIET, this::resume);
      return;
    }
    PartitionId id = new PartitionId(volume.id(), number);
    SnapshotGate snapshots = volume.owned().snapshotGate();
    DiskReplicaStorage copy =
        new DiskReplicaStorage(
            at.storage(),
            snapshots,
            number,
            context.loop(),
            this::isHeldBack,
            this::isInSync,
            new InSyncCopies(context, id, at.storage().layout(), snapshots, this::inSync));
    Replica replica = context.replicas().add(id, copy, entry, at.idleSync());
    partition =
        new ReplicatedPartition(
            replica, copy, exclusive, at.storage(), context.loop(), volume::minInSync);
    volume.replicasChanged();
    context.replicas().requestFromNewPeers(entry);
    replica.tick();
  }

  /** An in-sync replica is never held back, whatever an earlier decision says. */
  private boolean isHeldBack() {
    ReplicatedPartition kept = partition;
    return kept != null
        && !kept.replica().entry().inSync().contains(context.self())
        && context.isHeldBack().test(new PartitionId(volume.id(), number));
  }

  private boolean isInSync() {
    return inSync().contains(context.self());
  }

  private List<ServerId> inSync() {
    ReplicatedPartition kept = partition;
    return kept == null ? List.of() : kept.replica().entry().inSync();
  }

  private void retired() {
    FaultPoint.reach(context.self(), "retired");
    needsFence = false;
    partition = null;
    volume.replicasChanged();
    if (isPrimary()) {
      volume.fence(this::resume);
    } else {
      resume();
    }
  }

  private void giveBack(LineageMetadata ledger) {
    ReplicaRecord record = ledger.record(number);
    // A record with a newer epoch than the entry's was saved by grow(), whose change may still
    // succeed.
    boolean isOutdated = !record.isNone() && record.member() <= entry.epoch();
    if (exclusive != null && (!isOutdated || isPrimary())) {
      FaultPoint.reach(context.self(), "giving-back");
      exclusive.release();
      exclusive = null;
    }
    if (isOutdated) {
      isBusy = true;
      ledger.partition(number).save(ReplicaRecord.NONE, this::resume);
    }
  }

  /** See {@link ReplicaControl#place}. */
  void place(long epoch, List<ServerId> servers) {
    if (isBusy || epoch != entry.epoch() || !isPrimary() || servers.equals(entry.replicas())) {
      return;
    }
    PrimaryRole leading = leading();
    if (leading != null) {
      leading.place(epoch, servers);
    } else if (!entry.isReplicated() && exclusive == null && location != null) {
      grow(entry.placedAt(servers), location.storage());
    }
  }

  /**
   * Adds replicas to an unreplicated partition. Its earlier writes have no marks, so it first saves
   * a record that says so. Its writes bypass the clean flag until its replica runs, so the flag
   * stays dirty meanwhile.
   */
  private void grow(PartitionState grown, LineageStorage store) {
    ReplicaMetadata ledger = store.ledger().partition(number);
    isBusy = true;

    Runnable change =
        () -> {
          FaultPoint.reach(context.self(), "growing");
          volume.change(number, grown, found -> resume());
        };
    grownEpoch = grown.epoch();
    Runnable save =
        () -> {
          boolean isUnsure = !store.location().disk().store().isHealthy();
          ReplicaRecord record = new ReplicaRecord(grown.epoch(), grown.epoch(), isUnsure);
          ledger.save(record, () -> context.loop().soon(change));
        };
    Runnable sync = () -> store.syncs().ask(isDone -> save.run());
    store.ledger().whenDirty(isDirty -> context.loop().soon(isDirty ? sync : this::resume));
  }

  /** Whether ZooKeeper may call the partition replicated while its gate still takes writes. */
  boolean isGrowing() {
    return partition == null
        && (entry.epoch() < grownEpoch || (entry.epoch() == grownEpoch && entry.isReplicated()));
  }

  void handOver(ServerId to) {
    PrimaryRole leading = leading();
    if (leading != null) {
      FaultPoint.reach(context.self(), "handing-over");
      leading.handOver(to);
    }
  }

  private boolean isPrimary() {
    return entry.primary().equals(context.self());
  }

  /** Returns null unless the local replica is primary. */
  @Nullable PrimaryRole leading() {
    ReplicatedPartition kept = partition;
    return kept == null ? null : kept.replica().leading();
  }

  void setLed(boolean isLed) {
    if (exclusive != null) {
      exclusive.setPrimary(isLed);
    }
    if (isLed) {
      FaultPoint.reach(context.self(), "leading");
      context.loop().soon(this::beginResyncs);
    }
  }

  /** Starts a new primary's resyncs without waiting for the next tick. */
  private void beginResyncs() {
    ReplicatedPartition kept = partition;
    if (kept != null && kept.replica().leading() != null) {
      kept.replica().tick();
    }
  }

  CloseReadiness readiness() {
    ReplicatedPartition kept = partition;
    if (isBusy || !stillWriting.isEmpty() || isReleasing) {
      return CloseReadiness.BUSY;
    }
    return kept == null ? CloseReadiness.READY : kept.replica().readiness();
  }

  ReplicaStatus status() {
    PrimaryRole leading = leading();

    ReplicatedPartition kept = Objects.requireNonNull(partition);
    ReplicaRecord record = kept.copy().record();
    PrimaryRole resyncing = leading != null && leading.hasResyncs() ? leading : null;
    return new ReplicaStatus(
        number,
        leading != null,
        ReplicaStatus.lastInSync(record.member(), kept.replica().entry(), context.self()),
        record.isUnsure(),
        resyncing == null ? Map.of() : bytesOf(resyncing.grainsToCopy()),
        resyncing == null ? Map.of() : bytesOf(resyncing.grainsWithoutSpace()),
        leading == null ? Set.of() : leading.awaitedForRepair(),
        leading != null && leading.keepsDifferingCopy());
  }

  private static Map<ServerId, Long> bytesOf(Map<ServerId, Integer> grains) {
    Map<ServerId, Long> bytes = new HashMap<>();
    grains.forEach(
        (server, count) -> bytes.put(server, (long) count * ReplicaMetadata.GRAIN_BYTES));
    return Map.copyOf(bytes);
  }

  /**
   * Closes the replica, if there is one.
   *
   * @param quiet runs once it has no write in flight
   */
  void close(Runnable quiet) {
    ReplicatedPartition kept = partition;
    if (kept == null) {
      quiet.run();
    } else {
      kept.copy().close();
      context.replicas().remove(kept.replica(), quiet);
    }
  }
}
