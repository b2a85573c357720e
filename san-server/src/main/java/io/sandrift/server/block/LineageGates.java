package io.sandrift.server.block;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.DeadlineClock;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.stripe.StripeLayout;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Admits or refuses the I/O to this server's partitions of one lineage (a volume with its snapshots
 * and clones). Every request, from a local session or from another server, comes in through a
 * {@link NexusGate}. Thread-safe.
 *
 * <p>A request passes two admission checks, called gates. The nexus gate is shut once the nexus (an
 * iSCSI session's identity) logs in again at any server, so a delayed write of an earlier login
 * can't overwrite data of the later one. The partition gate is open only while this server is the
 * primary. For an unreplicated partition it always knows that, since the primary changes only by a
 * move in which it takes part. So a server that has lost ZooKeeper continues to serve those
 * partitions.
 *
 * <p>A replica gets {@linkplain #acquireForReplica exclusive access} to its partition, and takes
 * that partition's requests {@linkplain #interpose between the two gates}.
 */
public final class LineageGates {

  private final ServerId self;
  private final StripeLayout layout;
  private final PartitionGates partitions;
  private final NexusGates nexuses;
  private final DeadlineGate deadlines;
  private final SnapshotGate lineage;
  private volatile Stage afterNexusGates;

  /** Guarded by this. */
  private PartitionMap newest;

  private int replicaReleases;
  private int acquiredOrphans;
  private boolean isRetired;
  private boolean hasSuspended;

  /**
   * Reads the lineage's records in ZooKeeper, as of each call or later. Neither function blocks.
   *
   * @param logins reads the valid logins, with a deadline. The gates do that occasionally, so that
   *     they can forget nexuses that have left
   * @param lineage reads the branches and snapshot points
   */
  public record Records(
      Supplier<CompletableFuture<ValidLogins>> logins,
      Supplier<CompletableFuture<Lineage>> lineage) {}

  /**
   * @param store holds the data; it gets requests only for partitions that are served here
   * @param map the current map; see {@link #follow}
   */
  public LineageGates(
      ServerId self, StripeLayout layout, Stage store, PartitionMap map, Records records) {
    this.self = self;
    this.layout = layout;
    this.partitions = new PartitionGates(layout, map.version(), store);
    this.afterNexusGates = partitions;
    this.newest = map;
    this.lineage =
        new SnapshotGate(
            map.volume(), request -> afterNexusGates.submit(request), records.lineage());
    this.deadlines = new DeadlineGate(layout, DeadlineClock.SYSTEM, lineage);
    this.nexuses = new NexusGates(deadlines, records.logins());
    follow(map);
  }

  /**
   * Applies a newer map. A partition that is held exclusively follows the map once it is released.
   */
  public synchronized void follow(PartitionMap map) {
    if (map.version() >= newest.version()) {
      newest = map;
    }
    for (int i = 0; i < partitions.count(); i++) {
      follow(map, i);
    }
  }

  private void follow(PartitionMap map, int partition) {
    PartitionState entry = map.entry(partition);
    PartitionGate gate = partitions.get(partition);
    if (entry.epoch() <= gate.epoch() || gate.isHeldExclusively()) {
      return;
    }
    if (entry.primary().equals(self) && !entry.isReplicated()) {
      gate.openAsSoleOwner(entry.epoch());
    } else {
      gate.shut(entry.epoch(), map.version());
    }
  }

  /**
   * Puts a stage behind the gates of the nexuses.
   *
   * @param stage gets the stage that follows it
   */
  public synchronized void interpose(UnaryOperator<Stage> stage) {
    afterNexusGates = stage.apply(afterNexusGates);
  }

  /** The stage that gives requests their view, right behind the nexus gates. */
  public SnapshotGate snapshotGate() {
    return lineage;
  }

  /**
   * Gives a replica exclusive access to its partition; null while the partition's gate is open, or
   * I/O is still in flight.
   */
  public synchronized @Nullable ExclusivePartitionAccess acquireForReplica(int partition) {
    follow(newest, partition);
    PartitionGate gate = partitions.get(partition);
    return gate.tryAcquire()
        ? new ExclusivePartitionAccess(gate, () -> releaseFromReplica(partition))
        : null;
  }

  private synchronized void releaseFromReplica(int partition) {
    release(partition);
    replicaReleases++;
  }

  private synchronized void release(int partition) {
    partitions.get(partition).release();
    follow(newest, partition);
  }

  /** How often a replica has released a partition; it may have left extents to be freed. */
  public synchronized int replicaReleases() {
    return replicaReleases;
  }

  /** Whether the newest map has a copy of the partition at this server. */
  public synchronized boolean isPlacedHere(int partition) {
    return newest.entry(partition).replicas().contains(self);
  }

  /**
   * Gives exclusive access to a partition so that its orphaned extents can be freed; null if the
   * map places it here or it is still in use.
   */
  public synchronized @Nullable ExclusivePartitionAccess acquireOrphaned(int partition) {
    PartitionGate gate = partitions.get(partition);
    if (isRetired || isPlacedHere(partition) || !gate.tryAcquire()) {
      return null;
    }
    acquiredOrphans++;
    return new ExclusivePartitionAccess(gate, () -> releaseOrphaned(partition));
  }

  private synchronized void releaseOrphaned(int partition) {
    release(partition);
    acquiredOrphans--;
  }

  /** Whether a write whose login or deadline has ended is in flight, so that reads are refused. */
  public boolean hasAbandonedWrites(int partition) {
    return nexuses.hasAbandonedChanges() || deadlines.hasOverdue(partition);
  }

  /** Whether a nexus is open, of this server or another, or still has I/O in flight. */
  public boolean hasNexuses() {
    return !nexuses.isEmpty();
  }

  /**
   * Shuts the gates permanently, so that the lineage can be closed. Returns false if it is in use.
   */
  public synchronized boolean retire() {
    isRetired = acquiredOrphans == 0 && !hasSuspended && nexuses.retire();
    return isRetired;
  }

  public synchronized boolean isRetired() {
    return isRetired;
  }

  /**
   * Fences all logins except the given ones and later ones.
   *
   * @return completes when the fenced logins have no request in flight
   */
  public CompletableFuture<Void> admitOnly(ValidLogins valid) {
    return nexuses.admitOnly(valid);
  }

  /**
   * Whether the valid logins must be reread to decide on this login. If so, the read is started,
   * and the caller should retry soon.
   */
  public boolean isUndecided(String nexus, long epoch) {
    return nexuses.isUndecided(nexus, epoch);
  }

  /** Lets a nexus in; see {@link NexusGates#open}. */
  public void open(
      String nexus,
      long epoch,
      int opening,
      @Nullable Runnable onFenced,
      Consumer<@Nullable NexusGate> answer) {
    nexuses.open(nexus, epoch, opening, onFenced, answer);
  }

  /**
   * Suspends or resumes unreplicated partitions while their disks change. Meanwhile their requests
   * are retried later, and the lineage stays open.
   */
  public synchronized void setSuspended(Collection<Integer> some, boolean isSuspended) {
    some.forEach(partition -> partitions.get(partition).setSuspended(isSuspended));
    hasSuspended = isSuspended;
  }

  /** Whether no request to an unreplicated partition is in flight. */
  public boolean isIdle(int partition) {
    return partitions.get(partition).inFlight() == 0;
  }

  /** Whether requests to the partition are carried out here. */
  public boolean owns(int partition) {
    PartitionGate gate = partitions.get(partition);
    return gate.isOpen() || gate.isPrimary;
  }

  /** A partition's traffic since this server's start. */
  public PartitionTraffic traffic(int partition) {
    PartitionGate gate = partitions.get(partition);
    return new PartitionTraffic(
        gate.reads.sum(), gate.writes.sum(), gate.bytesRead.sum(), gate.bytesWritten.sum());
  }

  /** Closes the gate of a nexus that has left. */
  public void close(NexusGate gate) {
    nexuses.close(gate);
  }

  /** The activity of the partitions that are served here, without those that had no request. */
  public List<PartitionActivity> activity() {
    List<PartitionActivity> activity = new ArrayList<>();
    for (int i = 0; i < partitions.count(); i++) {
      PartitionGate gate = partitions.get(i);
      long operations = gate.reads.sum() + gate.writes.sum();
      if (operations > 0 && (gate.isOpen() || gate.isPrimary)) {
        activity.add(
            new PartitionActivity(
                i, operations, gate.bytesRead.sum() + gate.bytesWritten.sum(), gate.inFlight()));
      }
    }
    return activity;
  }

  /** Whether a peer's request is within the limits of {@link BlockRequest}. */
  public boolean allows(BlockRequest.Operation operation, int offset, int length) {
    return !operation.concernsBytes() || (long) offset + length <= layout.unitBytes();
  }
}
