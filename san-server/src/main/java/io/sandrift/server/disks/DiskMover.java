package io.sandrift.server.disks;

import static java.util.Objects.requireNonNull;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.disks.DiskBalance.CandidateDisk;
import io.sandrift.server.disks.DiskBalance.TransferOption;
import io.sandrift.server.disks.MovePolicy.Duty;
import io.sandrift.server.disks.MovePolicy.Health;
import io.sandrift.server.disks.MovePolicy.State;
import io.sandrift.server.disks.MovePolicy.Step;
import io.sandrift.server.replication.FaultPoint;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.replication.disks.Locations;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.volume.balance.BalanceMode;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.redundancy.PartitionHealth;
import io.sandrift.volume.space.Fullness.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves replicas between the disks of this server, to drain a disk, to relieve a full one, or to
 * carry out the orders of the cluster's data planner. It also releases the replicas of a dead disk,
 * so that they are rebuilt. It visits the disks in rotation, and does what {@link MovePolicy}
 * chooses for each. One move at a time, on one thread.
 */
final class DiskMover {
  private static final Logger LOG = LoggerFactory.getLogger(DiskMover.class);
  private static final Duration REJOIN_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /** The time slice for one disk, after which the mover visits the others. */
  private static final Duration TIME_SLICE = Duration.ofSeconds(1);

  /** A disk that has refused a write within this time may have writes waiting for it. */
  private static final Duration RECENT_REFUSAL = Duration.ofSeconds(5);

  /** How long the space that a move has freed may take to become usable. */
  private static final Duration RECLAIMING = Duration.ofSeconds(2);

  private interface Task {
    void run() throws StoreException;
  }

  /**
   * Removes this server from the replica lists of some partitions, if they still have these
   * entries. Blocks.
   */
  interface ReplicaRemoval {
    void resign(VolumeId lineage, Map<Integer, PartitionState> partitions);
  }

  private final MovableCopies copies;
  private final ReplicaRemoval resignation;
  private final Disks disks;
  private final DiskRegistry registry;
  private final Duration rebuildAfter;
  private final LongSupplier clock;
  private final LongConsumer pause;
  private final OrphanedCopySweeper orphans;
  private final LocalRebuilds rebuilds;
  private final RandomGenerator random = new SplittableRandom();
  private final Map<Integer, DiskMoveProgress> byDisk = new ConcurrentHashMap<>();

  private volatile boolean isFollowingPlan;

  /**
   * @param saveSpares saves the catalog on the added disks
   * @param clock in nanoseconds
   * @param pause blocks for so many nanoseconds
   */
  DiskMover(
      MovableCopies copies,
      ReplicaRemoval resignation,
      DiskRegistry registry,
      Duration rebuildAfter,
      Runnable saveSpares,
      LongSupplier clock,
      LongConsumer pause) {
    this.copies = copies;
    this.resignation = resignation;
    this.disks = copies.disks();
    this.registry = registry;
    this.rebuildAfter = rebuildAfter;
    this.pause = pause;
    this.clock = clock;
    this.orphans = new OrphanedCopySweeper(copies, disks, registry, saveSpares, clock);
    this.rebuilds =
        new LocalRebuilds(
            copies.self(),
            copies.volumes()::mapOf,
            () -> disks.takingCopies().stream().map(disks::fullness).toList());
  }

  /** Whether a move of the planner is in progress. On any thread. */
  boolean isFollowingPlan() {
    return isFollowingPlan;
  }

  /** The space that the copies of dead disks are about to take on the others. On any thread. */
  long rebuildingBytes() {
    return rebuilds.arrivingBytes();
  }

  /** On any thread. */
  DiskMoveProgress work(int disk) {
    return byDisk.computeIfAbsent(disk, DiskMoveProgress::new);
  }

  /** Whether nothing is left on a disk that a repair may need. On any thread. */
  boolean isSwept(int disk) {
    return disks.find(disk).filter(its -> its.equals(work(disk).swept)).isPresent()
        && work(disk).preserved.stream().allMatch(id -> copies.spec(id).isEmpty());
  }

  /** Makes the next run retry failed moves at once. */
  void retryNow() {
    byDisk.values().forEach(DiskMoveProgress::retryNow);
  }

  /**
   * Returns whether work is left for the next run.
   *
   * @param queryCopies asks the servers about the copies of a lineage
   */
  boolean runOnce(
      Function<VolumeId, List<PartitionHealth>> queryCopies,
      boolean isInMaintenance,
      BalanceMode mode) {
    byDisk.keySet().retainAll(registry.disks());
    for (DiskList.Entry entry : registry.list().disks()) {
      DiskMoveProgress work = work(entry.number());
      Disk disk = disks.find(work.number).filter(Disk::isWorking).orElse(null);
      Health health = work.observe(disk, clock.getAsLong(), rebuildAfter);
      State state = MovePolicy.state(entry.use(), health, isInMaintenance);
      if (state != work.state) {
        LOG.debug("The copies on disk {} go from {} to {}", entry.name(), work.state, state);
        work.state = state;
        work.pass.clear();
      }
      serveDisk(work, disk, mode, queryCopies);
    }
    return byDisk.values().stream().anyMatch(work -> !work.pass.isEmpty());
  }

  private void serveDisk(
      DiskMoveProgress work,
      @Nullable Disk disk,
      BalanceMode mode,
      Function<VolumeId, List<PartitionHealth>> queryCopies) {
    if (disk != null) {
      followPlan(work, disk);
    }
    Duty duty =
        MovePolicy.duty(
            work.state, mode, work.isBackingOff(clock.getAsLong()), !work.pass.isEmpty());
    switch (duty) {
      case WAIT -> {}
      case PASS -> pass(work, disk, queryCopies);
      case SHED, SHED_IF_FULL -> {
        work.problem = null;
        boolean isFull = disks.fullness(requireNonNull(disk)).isAbove(Level.FULL);
        if (isFull || duty == Duty.SHED) {
          shed(work, disk, isFull);
        }
      }
    }
    if (duty != Duty.WAIT && disk != null && !disk.equals(work.swept)) {
      orphans.sweep(work, disk);
    }
  }

  /** Makes a lineage's failure the disk's problem. Not even a bug holds up the other lineages. */
  private void attempt(DiskMoveProgress work, VolumeId id, Task task) {
    try {
      task.run();
    } catch (StoreException | RuntimeException e) {
      String name = copies.spec(id).map(spec -> spec.name().toString()).orElse(id.toString());
      String why =
          FaultHandler.reportIfBug("A move", e) ? "see the server's log: " + e : e.getMessage();
      String problem = "volume '%s' can't move: %s".formatted(name, why);
      if (work.problem == null && !isStopping()) {
        LOG.warn("{}", problem);
      }
      LOG.debug("A move has failed", e);
      work.pass.remove(id);
      work.hasPassFailed = true;
      work.fail(problem, clock.getAsLong());
    }
  }

  private boolean isStopping() {
    return copies.isStopping().getAsBoolean();
  }

  /** Moves those partitions that the planner wants on another disk of this server. */
  private void followPlan(DiskMoveProgress work, Disk disk) {
    for (VolumeId id : disks.planned().keySet()) {
      Locations locations = disks.locationsOf(id);
      Map<Integer, Integer> targets = new TreeMap<>(disks.planned().getOrDefault(id, Map.of()));
      targets.keySet().removeIf(partition -> locations.diskOf(partition) != work.number);
      targets.values().removeIf(to -> to == work.number || !registry.takesCopies(to));
      if (!targets.isEmpty() && !work.isBackingOff(clock.getAsLong())) {
        isFollowingPlan = true;
        attempt(work, id, () -> followPlan(work, disk, id, targets));
        isFollowingPlan = false;
      }
    }
  }

  private void followPlan(
      DiskMoveProgress work, Disk disk, VolumeId id, Map<Integer, Integer> targets)
      throws StoreException {
    // A copy that is about to arrive would go to the location that an earlier one has left.
    release(work, id);
    targets
        .keySet()
        .retainAll(
            copies.partitionsOn(
                work.number, id, entry -> entry.inSync().size() == entry.replicas().size()));
    move(work, disk, id, targets, () -> disks.planned().containsKey(id));
  }

  /** Continues the pass over a disk's lineages for one time slice, or begins a new pass. */
  private void pass(
      DiskMoveProgress work,
      @Nullable Disk disk,
      Function<VolumeId, List<PartitionHealth>> queryCopies) {
    if (work.pass.isEmpty()) {
      work.pass.addAll(copies.lineagesOn(work.number));
      work.hasPassFailed = false;
    }
    long end = clock.getAsLong() + TIME_SLICE.toNanos();
    while (!work.pass.isEmpty() && clock.getAsLong() - end < 0 && !isStopping()) {
      VolumeId id = work.pass.getFirst();
      attempt(work, id, () -> takeSteps(work, disk, id, queryCopies));
    }
    if (work.pass.isEmpty() && !work.hasPassFailed) {
      work.problem = null;
    }
    if (work.state == State.DEAD) {
      work.backOff(clock.getAsLong());
    }
  }

  /** Takes the lineage out of the pass, unless a drain has more of it to move. */
  private void takeSteps(
      DiskMoveProgress work,
      @Nullable Disk disk,
      VolumeId id,
      Function<VolumeId, List<PartitionHealth>> queryCopies)
      throws StoreException {
    boolean isHere = disks.mayBeLocation(work.number, id);
    if (isHere && work.state == State.DRAINING) {
      if (drain(work, requireNonNull(disk), id)) {
        return;
      }
    } else if (isHere && work.state == State.DEAD) {
      releaseDeadCopies(work, id, queryCopies);
    } else if (isHere && work.state == State.GIVEN_UP) {
      replaceLost(work, id, queryCopies);
    } else if (isHere && disks.opened(id).isPresent()) {
      release(work, id);
    }
    work.pass.remove(id);
  }

  private Predicate<PartitionState> takes(DiskMoveProgress work, Step step) {
    return entry -> MovePolicy.step(work.state, entry, copies.self()) == step;
  }

  /** Releases the replicas on a disk that doesn't work, as far as they can be rebuilt. */
  private void releaseDeadCopies(
      DiskMoveProgress work, VolumeId id, Function<VolumeId, List<PartitionHealth>> queryCopies)
      throws StoreException {
    List<Integer> stale = copies.partitionsOn(work.number, id, takes(work, Step.RELEASE));
    if (stale.isEmpty() || disks.takingCopies().isEmpty()) {
      return;
    }
    List<PartitionHealth> reported = queryCopies.apply(id);
    Map<Integer, PartitionState> served =
        reported.stream()
            .filter(each -> stale.contains(each.number()) && each.survivesLossOf(copies.self()))
            .collect(Collectors.toMap(PartitionHealth::number, PartitionHealth::entry));
    long bytes = served.isEmpty() ? 0 : reported.get(0).meanBytes();
    if (!rebuilds.admits(id, served.keySet(), bytes)) {
      throw new StoreException(
          "the other disks lack free space for "
              + new ByteSize(served.size() * bytes)
              + "; replace this one, or add a disk");
    }
    release(work, id, served.keySet(), served::containsValue);
  }

  /**
   * A released copy is rebuilt on this server's other disks. Unless a volume's copies are known to
   * fit there, their primaries are to choose among all servers instead, as for any missing copy.
   */
  private void replaceLost(
      DiskMoveProgress work, VolumeId id, Function<VolumeId, List<PartitionHealth>> queryCopies)
      throws StoreException {
    PartitionMap map = copies.map(id);
    Set<Integer> lost =
        Set.copyOf(
            copies.partitionsOn(work.number, id, map, entry -> entry.isBehind(copies.self())));
    if (!lost.isEmpty()) {
      List<PartitionHealth> reported = queryCopies.apply(id);
      long bytes = meanBytesElsewhere(reported);
      if (bytes == 0 || !rebuilds.admits(id, lost, bytes)) {
        // A replica that is left alone serves whatever it has, so it must be known to work.
        resignation.resign(
            id,
            reported.stream()
                .filter(each -> lost.contains(each.number()) && each.survivesLossOf(copies.self()))
                .collect(Collectors.toMap(PartitionHealth::number, PartitionHealth::entry)));
      }
    }
    Predicate<PartitionState> isDispensable = takes(work, Step.RELEASE);
    release(work, id, copies.partitionsOn(work.number, id, map, isDispensable), isDispensable);
  }

  /** This server's own figure lacks the lost disk. Returns 0 if no other server tells the size. */
  private long meanBytesElsewhere(List<PartitionHealth> reported) {
    return reported.stream()
        .limit(1)
        .flatMap(partition -> partition.reports().entrySet().stream())
        .filter(report -> !report.getKey().equals(copies.self()))
        .mapToLong(report -> report.getValue().storedBytes())
        .max()
        .orElse(0);
  }

  private void release(DiskMoveProgress work, VolumeId id) throws StoreException {
    Predicate<PartitionState> isDispensable = takes(work, Step.RELEASE);
    release(work, id, copies.partitionsOn(work.number, id, isDispensable), isDispensable);
  }

  private void release(
      DiskMoveProgress work,
      VolumeId id,
      Collection<Integer> partitions,
      Predicate<PartitionState> isDispensable)
      throws StoreException {
    if (!partitions.isEmpty()) {
      work.swept = null;
      copies.open(id).release(partitions, isDispensable);
    }
  }

  /** Moves one batch of a lineage's partitions. Returns false if none was left. */
  private boolean drain(DiskMoveProgress work, Disk disk, VolumeId id) throws StoreException {
    if (!disks.locationsOf(id).uses(work.number)) {
      throw new StoreException(
          "ZooKeeper doesn't say whether its data on this disk are in use; to discard them, unmount the disk and remove it");
    }
    BooleanSupplier isWanted = () -> !registry.takesCopies(work.number);
    if (!isWanted.getAsBoolean()) {
      return false;
    }
    release(work, id);
    Map<Integer, Long> sizes = copies.sizes(disk, id, takes(work, Step.MOVE));
    if (sizes.isEmpty()) {
      return false;
    }
    String pin = pinOf(id);
    Map<Integer, CandidateDisk> sites = new HashMap<>(sites());
    sites.keySet().removeIf(other -> work(other).preserved.contains(id));
    Map<Integer, Integer> targets =
        DiskBalance.toDrain(sizes, sites, pin.isEmpty() ? disks.classOf(work.number) : pin, random);
    if (targets.isEmpty()) {
      throw new StoreException(
          "no other disk of this server has enough free space; add one, or free space");
    }
    move(work, disk, id, targets, isWanted);
    return true;
  }

  /**
   * Moves partitions off the disks that have refused writes. Tells whether such a write may fit
   * now.
   */
  boolean freeUpSpace() {
    List<Disk> full =
        disks.working().stream()
            .filter(disk -> disk.store().hasRefusedSpaceWithin(RECENT_REFUSAL))
            .toList();
    if (full.isEmpty() || disks.working().size() == 1) {
      return false;
    }
    try {
      measure(disks.takingCopies());
    } catch (StoreException e) {
      LOG.debug("A disk doesn't tell its space: {}", e.getMessage());
    }
    // A disk that is reclaiming space has free space again in a moment.
    full.forEach(disk -> shed(work(disk.number()), disk, disk.usage().reclaiming() == 0));
    long lately = clock.getAsLong() - RECLAIMING.toNanos();
    return full.stream().anyMatch(disk -> work(disk.number()).relievedAt > lately);
  }

  /**
   * Prefers partitions that even the disks out to one that overshoots.
   *
   * @param isUrgent whether writes are refused, or about to be
   */
  private void shed(DiskMoveProgress work, Disk disk, boolean isUrgent) {
    List<TransferOption> options = DiskBalance.transferOptions(work.number, sites(), isUrgent);
    Map<VolumeId, Map<Integer, Long>> known = new HashMap<>();
    for (TransferOption option : options) {
      if (shed(work, disk, option, known, sizes -> DiskBalance.toShed(sizes, option.bytes()))
          || shed(
              work,
              disk,
              option,
              known,
              sizes -> DiskBalance.smallest(sizes, option.mostBytes()))) {
        return;
      }
    }
    if (!options.isEmpty()) {
      work.backOff(clock.getAsLong());
    }
  }

  /**
   * Moves what is chosen of one lineage. Returns false if nothing is chosen of any.
   *
   * @param known keeps the sizes of partitions, which take a walk through the index
   */
  private boolean shed(
      DiskMoveProgress work,
      Disk disk,
      TransferOption option,
      Map<VolumeId, Map<Integer, Long>> known,
      Function<Map<Integer, Long>, List<Integer>> choice) {
    String from = disks.classOf(work.number);
    List<VolumeId> ids = new ArrayList<>(copies.lineagesOn(work.number));
    ids.removeIf(
        id ->
            copies.spec(id).filter(LineageSpec::isInTrash).isPresent()
                || !option.terms().allowsClass(pinOf(id), from, disks.classOf(option.to())));
    Collections.shuffle(ids);
    Map<Integer, Integer> targets = new TreeMap<>();
    for (int i = 0; i < ids.size() && targets.isEmpty(); i++) {
      VolumeId id = ids.get(i);
      attempt(
          work,
          id,
          () -> {
            if (!known.containsKey(id)) {
              known.put(id, copies.sizes(disk, id, copies::isPlaced));
            }
            choice
                .apply(requireNonNull(known.get(id)))
                .forEach(partition -> targets.put(partition, option.to()));
            move(work, disk, id, targets, () -> true);
          });
    }
    return !targets.isEmpty();
  }

  private Map<Integer, CandidateDisk> sites() {
    return disks.takingCopies().stream()
        .collect(
            Collectors.toMap(
                Disk::number,
                disk -> new CandidateDisk(disks.classOf(disk.number()), disks.fullness(disk))));
  }

  private String pinOf(VolumeId id) {
    return copies.spec(id).map(LineageSpec::diskClass).orElse("");
  }

  /** Relocates partitions. Their source is freed once their replicas have rejoined. */
  private void move(
      DiskMoveProgress work,
      Disk from,
      VolumeId id,
      Map<Integer, Integer> targets,
      BooleanSupplier isWanted)
      throws StoreException {
    if (targets.isEmpty()) {
      return;
    }
    Map<Integer, Disk> destinations = new TreeMap<>();
    for (Map.Entry<Integer, Integer> target : targets.entrySet()) {
      destinations.put(
          target.getKey(),
          disks.find(target.getValue()).orElseThrow(() -> new StoreException("a disk is gone")));
    }
    Relocation relocation = copies.open(id);
    PartitionMap before = copies.map(id);
    Disk swept = work.swept;
    work.swept = null;
    try (Relocation.TargetWrites arrival = new Relocation.TargetWrites()) {
      try {
        relocation.move(destinations, arrival, copies.keepOpenStep(id, isWanted));
      } catch (StoreException | RuntimeException e) {
        targets.values().forEach(to -> work(to).swept = null);
        throw e;
      }
      awaitRejoined(id, before, targets.keySet());
      FaultPoint.reach(copies.self(), "home-rejoined");
      work.swept = orphans.sweep(work, from, id, arrival) ? swept : null;
    }
    work.relievedAt = clock.getAsLong();
    measure(Stream.concat(Stream.of(from), destinations.values().stream()).distinct().toList());
  }

  /** Holds up further moves, so that only a few partitions lack a replica at any time. */
  private void awaitRejoined(VolumeId id, PartitionMap before, Set<Integer> partitions) {
    Predicate<PartitionMap> haveRejoined =
        now ->
            partitions.stream()
                .allMatch(
                    p -> MovePolicy.hasRejoined(before.entry(p), now.entry(p), copies.self()));
    long end = clock.getAsLong() + REJOIN_TIMEOUT.toNanos();
    while (!copies.volumes().mapOf(id).map(haveRejoined::test).orElse(true)
        && clock.getAsLong() - end < 0
        && !isStopping()) {
      pause.accept(POLL_INTERVAL.toNanos());
    }
  }

  private static void measure(List<Disk> changed) throws StoreException {
    for (Disk disk : changed) {
      disk.call(
          () -> {
            disk.measure();
            return true;
          });
    }
  }
}
