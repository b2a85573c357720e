package io.sandrift.server.disks;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.hosting.ClosableLineage;
import io.sandrift.server.replication.FaultPoint;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.DiskRouter;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.replication.disks.Location;
import io.sandrift.server.replication.disks.Locations;
import io.sandrift.server.replication.protocol.ChangedBlocks;
import io.sandrift.server.replication.protocol.LocationChoice;
import io.sandrift.server.replication.protocol.Range;
import io.sandrift.server.store.LineageStore;
import io.sandrift.server.store.checksum.Recency;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.scrub.StoreDamage;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves some partitions of one open lineage (a volume with its snapshots and clones) to other disks
 * of the same server, while hosts keep using them. Used by one thread; blocks.
 *
 * <pre>
 * copy all ─▶ compare ─▶ copy what was written ─▶ suspend ─▶ copy the rest ─▶ flush ─▶ ledgers ─▶ record ─▶ resume
 * </pre>
 *
 * <p>The step "ledgers" copies the replicas' metadata: their records, and their resync marks, which
 * say what must be resynchronized. To a replica, the suspension looks like a restart of its server:
 * it returns with the same data and metadata, and catches up. Requests for a partition with a
 * single copy wait.
 *
 * <p>Until the new locations are recorded, the target disks hold only orphaned data, so an
 * interrupted move starts over. After that, each target gets a move number, a counter that shows
 * which disk has the partition's newest data. Only then does it get requests.
 */
final class Relocation {
  private static final Logger LOG = LoggerFactory.getLogger(Relocation.class);
  private static final int MAX_PASSES = 6;
  private static final int SMALL_BACKLOG = 64;
  private static final Duration PASS = Duration.ofMinutes(1);
  private static final Duration FIRST_SUSPENSION = Duration.ofSeconds(1);
  private static final Duration LONGEST_SUSPENSION = Duration.ofSeconds(8);
  private static final Duration QUIET_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
  private static final Duration RETRY = Duration.ofMillis(600);

  /**
   * Records what is written at a move's targets, and so which blocks of the source stay current.
   */
  static final class TargetWrites implements AutoCloseable {
    private final Map<Integer, LineageStore> targets = new HashMap<>();
    private final ChangedBlocks written = new ChangedBlocks();

    /** To be called while the partitions are suspended, and their targets have everything. */
    private void begin(Map<Integer, Location> locations, int unitBytes) {
      locations.forEach(
          (partition, location) -> {
            targets.put(partition, location.extents());
            location
                .extents()
                .watchWrites(
                    (unit, offset, length) ->
                        written.add(new Range(unit * unitBytes + offset, Math.max(1, length))));
          });
    }

    /** How up to date the source's block is at an offset in the volume. */
    Recency recency(int partition, long offset) {
      return targets.containsKey(partition) && !written.mayContain(offset)
          ? Recency.SAME
          : Recency.UNKNOWN;
    }

    @Override
    public void close() {
      targets.values().forEach(target -> target.watchWrites(null));
    }
  }

  private final ServerId self;
  private final Disks disks;
  private final ClosableLineage volume;
  private final DiskRouter extents;
  private final BooleanSupplier isStopping;

  Relocation(
      ServerId self,
      Disks disks,
      ClosableLineage volume,
      DiskRouter extents,
      BooleanSupplier isStopping) {
    this.self = self;
    this.disks = disks;
    this.volume = volume;
    this.extents = extents;
    this.isStopping = isStopping;
  }

  /**
   * Moves partitions that are on one disk.
   *
   * @param checkStop runs often, and throws to stop the move
   * @throws StoreException if they stay where they are
   */
  void move(Map<Integer, Disk> destinations, TargetWrites arrival, PartitionCopier.Step checkStop)
      throws StoreException {
    Location source = extents.location(destinations.keySet().iterator().next());
    if (source == null) {
      throw new StoreException("the disk doesn't answer");
    }
    markSealedAsDamaged(source);
    Map<Integer, Location> targets = new TreeMap<>();
    for (Map.Entry<Integer, Disk> each : destinations.entrySet()) {
      repairFrom(each.getValue(), each.getKey(), arrival, checkStop);
      targets.put(each.getKey(), disks.prepare(extents, each.getValue(), List.of(each.getKey())));
    }
    FaultPoint.reach(self, "home-prepared");
    try (PartitionCopier copier = new PartitionCopier(extents.stripes(), source, targets)) {
      copier.copyAll(checkStop);
      copier.flush();
      copier.compareAll(() -> volume.gates().snapshotGate().lineage().views(), checkStop);
      FaultPoint.reach(self, "home-copied");
      for (Duration timeout = FIRST_SUSPENSION;
          timeout.compareTo(LONGEST_SUSPENSION) <= 0;
          timeout = timeout.multipliedBy(2)) {
        // Saving the unchanged locations shows that the suspension won't wait for ZooKeeper.
        do {
          catchUp(copier, checkStop);
        } while (!tryRecording(Map.of()));
        if (finish(copier, source, targets, arrival, timeout)) {
          return;
        }
        LockSupport.parkNanos(RETRY.toNanos());
      }
      throw new StoreException("hosts write faster than it can be copied");
    }
  }

  /** Only the source knows which of its unverified blocks can't have been written. */
  private void markSealedAsDamaged(Location source) throws StoreException {
    StoreDamage damage = source.disk().store().damage();
    VolumeId id = extents.spec().id();
    for (long unit : source.disk().call(() -> damage.unverifiedUnits(id))) {
      source
          .disk()
          .call(
              () ->
                  damage.unverifiedRanges(
                      id, unit, volume.gates().snapshotGate().lineage().views()));
    }
  }

  private void catchUp(PartitionCopier copier, PartitionCopier.Step checkStop)
      throws StoreException {
    copier.flush();
    for (int pass = 0; pass < MAX_PASSES && copier.backlog() > SMALL_BACKLOG; pass++) {
      checkStop.run();
      copier.copyWritten(PASS);
    }
    checkStop.run();
    copier.flush();
  }

  private boolean finish(
      PartitionCopier copier,
      Location source,
      Map<Integer, Location> targets,
      TargetWrites arrival,
      Duration timeout)
      throws StoreException {
    Set<Integer> partitions = targets.keySet();
    try {
      suspend(partitions);
      awaitQuiet(partitions);
      FaultPoint.reach(self, "home-suspended");
      if (!copier.copyWritten(timeout) || copier.backlog() > 0) {
        return false;
      }
      copier.flush();
      FaultPoint.reach(self, "home-flushed");
      copier.copyLedgers();
      FaultPoint.reach(self, "home-ledgers-copied");
      // A failed sync is recorded only on the source disk, so the move would lose that record.
      if (!Stream.concat(Stream.of(source), targets.values().stream())
          .allMatch(
              location -> location.disk().isWorking() && location.disk().store().isHealthy())) {
        throw new StoreException("a disk has stopped working");
      }
      Map<Integer, Integer> locations = new HashMap<>();
      targets.forEach((partition, location) -> locations.put(partition, location.disk().number()));
      arrival.begin(targets, extents.stripes().unitBytes());
      record(locations);
      FaultPoint.reach(self, "home-recorded");
      return true;
    } finally {
      resume(partitions);
    }
  }

  /**
   * Leaves partitions without a location, so that their copies count as empty.
   *
   * @param isDispensable judges each by an entry that was read while it had no replica here
   */
  void release(Collection<Integer> partitions, Predicate<PartitionState> isDispensable)
      throws StoreException {
    try {
      suspend(partitions);
      volume
          .refreshBeforeFreeing()
          .orTimeout(QUIET_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
          .join();
      PartitionMap map = volume.map();
      Map<Integer, Integer> locations =
          partitions.stream()
              .filter(partition -> isDispensable.test(map.entry(partition)))
              .collect(Collectors.toMap(partition -> partition, partition -> Locations.NONE));
      if (!locations.isEmpty()) {
        record(locations);
      }
    } finally {
      resume(partitions);
    }
    disks.place(extents.spec(), volume.map());
  }

  /**
   * Gives partitions the locations that {@link Disks#chooseLocation} names once nothing uses them.
   */
  void correct(Set<Integer> partitions) throws StoreException {
    try {
      suspend(partitions);
      awaitQuiet(partitions);
      volume
          .refreshBeforeFreeing()
          .orTimeout(QUIET_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
          .join();
      Map<Integer, Integer> locations = disks.foundElsewhere(extents.spec(), volume.map());
      locations.keySet().retainAll(partitions);
      if (!locations.isEmpty()) {
        record(locations);
      }
    } finally {
      resume(partitions);
    }
  }

  /**
   * Repairs a partition at its location from its orphaned copy on a disk, which may be erased
   * afterwards.
   *
   * @param checkStop runs often, and throws to stop
   */
  void repairFrom(Disk old, int partition, TargetWrites arrival, PartitionCopier.Step checkStop)
      throws StoreException {
    LineageStore orphan = old.store().find(extents.spec().id()).orElse(null);
    boolean isCopy =
        old.ledger().find(extents.spec().id()).stream()
            .noneMatch(ledger -> ledger.move(partition) == LocationChoice.NO_COPY);
    if (orphan != null && isCopy) {
      Location location = extents.location(partition);
      if (location == null) {
        throw new StoreException("the disk doesn't answer");
      }
      new OrphanedCopyRepair(
              location,
              old,
              orphan,
              () -> volume.gates().snapshotGate().lineage().views(),
              offset -> arrival.recency(partition, offset))
          .run(extents.stripes(), partition, checkStop);
    }
  }

  private void suspend(Collection<Integer> partitions) throws StoreException {
    volume.gates().setSuspended(partitions, true);
    extents.setSuspended(partitions, true);
    if (volume.gates().isRetired()) {
      throw new StoreException("the volume was closed");
    }
  }

  private void awaitQuiet(Collection<Integer> partitions) throws StoreException {
    long end = System.nanoTime() + QUIET_TIMEOUT.toNanos();
    while (!partitions.stream().allMatch(volume.gates()::isIdle)
        || !volume
            .replicas()
            .areStopped(partitions)
            .completeOnTimeout(false, 1, TimeUnit.SECONDS)
            .join()) {
      if (System.nanoTime() - end > 0) {
        throw new StoreException("its requests don't end");
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  /**
   * Saves the new locations, and retries until that succeeds: after a failure ZooKeeper may have
   * either record, so neither disk may be written.
   */
  private void record(Map<Integer, Integer> locations) throws StoreException {
    while (!isStopping.getAsBoolean()) {
      if (tryRecording(locations)) {
        return;
      }
    }
    throw new StoreException("the server stops");
  }

  /** Pauses after a failure. */
  private boolean tryRecording(Map<Integer, Integer> locations) {
    try {
      disks.changeLocations(extents, locations);
      return true;
    } catch (CatalogException e) {
      LOG.warn(
          "A move in volume '{}' waits for ZooKeeper: {}", extents.spec().name(), e.getMessage());
    } catch (RuntimeException e) {
      FaultHandler.reportIfBug("Recording a move", e);
      // The record may be saved nevertheless, so not even a bug may end the suspension.
      LOG.error("A move in volume '{}' can't be recorded", extents.spec().name(), e);
    }
    LockSupport.parkNanos(RETRY.toNanos());
    return false;
  }

  private void resume(Collection<Integer> partitions) {
    if (!isStopping.getAsBoolean()) {
      volume.gates().setSuspended(partitions, false);
      extents.setSuspended(partitions, false);
    }
  }
}
