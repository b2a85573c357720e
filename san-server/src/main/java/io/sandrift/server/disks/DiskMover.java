package io.sandrift.server.disks;

import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.KnownLineage;
import io.sandrift.server.disks.DiskBalance.Shedding;
import io.sandrift.server.disks.DiskBalance.Site;
import io.sandrift.server.disks.DiskPass.Outcome;
import io.sandrift.server.hosting.ClosableLineage;
import io.sandrift.server.hosting.Hosting;
import io.sandrift.server.hosting.OnlineVolumes;
import io.sandrift.server.replication.FaultPoint;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.replication.disks.Locations;
import io.sandrift.server.replication.protocol.LocationChoice.Verdict;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.volume.balance.Mode;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionEntry;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.redundancy.PartitionCopies;
import io.sandrift.volume.space.Admission;
import io.sandrift.volume.space.Fullness.Level;
import io.sandrift.volume.stripe.StripeLayout;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves copies off the disks that are drained or filling, gives up those on dead disks, and frees
 * what moves leave behind. One lineage at a time, on one thread; {@link #problem} on any.
 */
final class DiskMover {
  private static final Logger LOG = LoggerFactory.getLogger(DiskMover.class);
  private static final Duration KEEP_OPEN = Duration.ofSeconds(30);
  private static final Duration REST = Duration.ofSeconds(10);
  private static final Duration REJOIN_LIMIT = Duration.ofSeconds(10);
  private static final Duration LOOK = Duration.ofMillis(20);

  /** After this time, the work on one disk lets the others have a turn. */
  private static final Duration TURN = Duration.ofSeconds(1);

  /** A disk that has refused a write within this time may have writes waiting for it. */
  private static final Duration LATELY = Duration.ofSeconds(5);

  /** How long the space that a move has freed may take to become usable. */
  private static final Duration RECLAIMING = Duration.ofSeconds(2);

  private final DiskSetup setup;
  private final Disks disks;
  private final DiskRegistry registry;
  private final Hosting hosting;
  private final OnlineVolumes volumes;
  private final Runnable saveSpares;
  private final BooleanSupplier isStopping;
  private final LocalRebuilds rebuilds;
  private final RandomGenerator random = new SplittableRandom();
  private final Map<Integer, String> problems = new ConcurrentHashMap<>();
  private final Map<Integer, Long> restUntil = new HashMap<>();
  private final Map<Integer, Long> outSince = new HashMap<>();

  /** The passes that are under way, by disk. */
  private final Map<Integer, DiskPass> passes = new ConcurrentHashMap<>();

  /** When a move last took partitions off each disk. */
  private final Map<Integer, Long> relievedAt = new HashMap<>();

  /** The disks that are known to have no leftovers. */
  private final Set<Disk> swept = ConcurrentHashMap.newKeySet();

  /** The lineages of which a disk has copies that stay for good. */
  private final Map<Integer, Set<VolumeId>> preserved = new ConcurrentHashMap<>();

  private volatile boolean isFollowingPlan;

  /**
   * @param saveSpares saves the catalog on the added disks
   */
  DiskMover(
      DiskSetup setup,
      Disks disks,
      DiskRegistry registry,
      Hosting hosting,
      OnlineVolumes volumes,
      Runnable saveSpares,
      BooleanSupplier isStopping) {
    this.setup = setup;
    this.rebuilds =
        new LocalRebuilds(
            setup.server(),
            volumes::mapOf,
            () ->
                disks.takingCopies().stream()
                    .map(disks::fullness)
                    .mapToLong(Admission.REBUILD::room)
                    .sum());
    this.disks = disks;
    this.registry = registry;
    this.hosting = hosting;
    this.volumes = volumes;
    this.saveSpares = saveSpares;
    this.isStopping = isStopping;
  }

  /** Whether a move of the planner is under way. On any thread. */
  boolean isFollowingPlan() {
    return isFollowingPlan;
  }

  /** Why copies can't leave a disk. */
  Optional<String> problem(int disk) {
    return Optional.ofNullable(problems.get(disk))
        .or(() -> registry.takesCopies(disk) ? Optional.empty() : preserved(disk));
  }

  /** What a disk keeps for good, in words. On any thread. */
  Optional<String> preserved(int disk) {
    List<VolumeName> names =
        preserved.getOrDefault(disk, Set.of()).stream()
            .flatMap(id -> spec(id).stream())
            .map(LineageSpec::name)
            .toList();
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "it keeps copies of %s that 'sandrift volume recover' hasn't seen, and that may be newer than the data in use; to give them up, drain the disk, unmount it and remove it, or delete the volume"
                .formatted(Words.listed(names)));
  }

  List<VolumeId> lineagesOn(int disk) {
    return disks.volumes().stream().filter(id -> disks.mayBeLocation(disk, id)).sorted().toList();
  }

  /** Whether nothing is left on a disk that a repair may need. On any thread. */
  boolean isSwept(int disk) {
    return disks.find(disk).filter(swept::contains).isPresent() && preserved(disk).isEmpty();
  }

  /** Has the next round try again what has failed. */
  void hasten() {
    restUntil.clear();
    passes.clear();
  }

  /** Whether the last round has left work for the next. Safe for all threads. */
  boolean isBusy() {
    return !passes.isEmpty();
  }

  /**
   * @param survey asks the servers about the copies of a lineage
   * @param isInMaintenance whether disks that don't work are awaited without a limit
   * @param mode in {@code full} the planner evens the disks out, and only full ones shed here
   */
  void round(Function<VolumeId, List<PartitionCopies>> survey, boolean isInMaintenance, Mode mode) {
    swept.retainAll(disks.working());
    preserved.keySet().retainAll(registry.disks());
    passes.keySet().retainAll(registry.disks());
    disks.planned().keySet().forEach(this::followPlan);
    for (DiskList.Entry entry : registry.list().disks()) {
      int number = entry.number();
      Disk disk = disks.find(number).filter(Disk::isWorking).orElse(null);
      long now = System.nanoTime();
      if (disk == null) {
        outSince.putIfAbsent(number, now);
      } else {
        outSince.remove(number);
      }
      if (!passes.containsKey(number) && now - restUntil.getOrDefault(number, now) < 0) {
        continue;
      }
      if (entry.use().isGivenUp()) {
        advance(number, id -> release(id, number, this::isOutOfSet));
      } else if (disk == null
          && !isInMaintenance
          && now - outSince.getOrDefault(number, now) >= setup.rebuildAfter().toNanos()) {
        advance(number, id -> giveUp(id, number, survey));
        rest(number);
      } else if (disk != null && entry.use() != DiskList.Use.ACTIVE) {
        advance(number, id -> drain(id, disk));
      } else if (disk != null && disk.isSlow()) {
        // A copy that returns to this server must not find its old location on the slow disk.
        advance(
            number,
            id ->
                disks.opened(id).isEmpty() ? Outcome.DONE : release(id, number, this::isElsewhere));
      } else {
        passes.remove(number);
        if (disk != null) {
          problems.remove(number);
          boolean isFull = disks.fullness(disk).isAbove(Level.FULL);
          if (isFull || mode != Mode.FULL) {
            shed(disk, isFull);
          }
        }
      }
      if (disk != null && !swept.contains(disk)) {
        sweep(disk);
      }
    }
  }

  /** Moves those partitions of a lineage that the planner wants on another disk of this server. */
  private void followPlan(VolumeId id) {
    Map<Integer, Integer> wanted = disks.planned().getOrDefault(id, Map.of());
    for (Disk from : disks.working()) {
      Locations locations = disks.locationsOf(id);
      Map<Integer, Integer> targets = new TreeMap<>(wanted);
      targets
          .entrySet()
          .removeIf(
              to ->
                  locations.diskOf(to.getKey()) != from.number()
                      || to.getValue() == from.number()
                      || !registry.takesCopies(to.getValue()));
      long now = System.nanoTime();
      if (!targets.isEmpty() && now - restUntil.getOrDefault(from.number(), now) >= 0) {
        isFollowingPlan = true;
        attempt(from.number(), id, same -> followPlan(id, from, targets));
        isFollowingPlan = false;
      }
    }
  }

  private Outcome followPlan(VolumeId id, Disk from, Map<Integer, Integer> targets)
      throws StoreException {
    // A copy that is about to arrive would go to the location that an earlier one has left.
    release(id, from.number(), this::isElsewhere);
    targets
        .keySet()
        .retainAll(
            partitionsOn(
                id, from.number(), entry -> entry.inSync().size() == entry.replicas().size()));
    if (!targets.isEmpty()) {
      move(id, from, targets, () -> disks.planned().containsKey(id));
    }
    return Outcome.DONE;
  }

  private boolean isOutOfSet(PartitionEntry entry) {
    return !entry.inSync().contains(setup.server());
  }

  private boolean isElsewhere(PartitionEntry entry) {
    return !entry.replicas().contains(setup.server());
  }

  /** Gives up the copies on a disk that doesn't work, as far as they can be rebuilt. */
  private Outcome giveUp(VolumeId id, int disk, Function<VolumeId, List<PartitionCopies>> survey)
      throws StoreException {
    List<Integer> stale = partitionsOn(id, disk, this::isOutOfSet);
    if (stale.isEmpty() || disks.takingCopies().isEmpty()) {
      return Outcome.DONE;
    }
    List<PartitionCopies> copies = survey.apply(id);
    Map<Integer, PartitionEntry> served =
        copies.stream()
            .filter(each -> stale.contains(each.number()) && each.survivesLossOf(setup.server()))
            .collect(Collectors.toMap(PartitionCopies::number, PartitionCopies::entry));
    long bytes = served.isEmpty() ? 0 : copies.get(0).meanBytes();
    if (!rebuilds.admits(id, served.keySet(), bytes)) {
      throw new StoreException(
          "the other disks lack room for "
              + new ByteSize(served.size() * bytes)
              + "; replace this one, or add a disk");
    }
    release(id, disk, served.keySet(), served::containsValue);
    return Outcome.DONE;
  }

  private interface Work {
    Outcome on(VolumeId lineage) throws StoreException;
  }

  /** Gives a disk's pass one turn, and begins a pass if none is under way. */
  private void advance(int disk, Work work) {
    DiskPass pass = passes.computeIfAbsent(disk, first -> new DiskPass(lineagesOn(disk)));
    long end = System.nanoTime() + TURN.toNanos();
    if (pass.advance(
        id -> disks.mayBeLocation(disk, id) ? attempt(disk, id, work) : Outcome.DONE,
        () -> System.nanoTime() - end < 0 && !isStopping.getAsBoolean())) {
      passes.remove(disk);
      if (!pass.hasFailed()) {
        problems.remove(disk);
      }
    }
  }

  private Outcome attempt(int disk, VolumeId id, Work work) {
    try {
      return work.on(id);
    } catch (StoreException | RuntimeException e) {
      String name =
          volumes
              .known()
              .find(id)
              .map(known -> known.spec().name().toString())
              .orElse(id.toString());
      String problem = "volume '%s' can't move: %s".formatted(name, e.getMessage());
      if (problems.put(disk, problem) == null && !isStopping.getAsBoolean()) {
        LOG.warn("{}", problem);
      }
      LOG.debug("A move has failed", e);
      rest(disk);
      return Outcome.FAILED;
    }
  }

  private void rest(int disk) {
    restUntil.put(disk, System.nanoTime() + REST.toNanos());
  }

  private List<Integer> partitionsOn(VolumeId id, int disk, Predicate<PartitionEntry> test)
      throws StoreException {
    PartitionMap map =
        volumes.mapOf(id).orElseThrow(() -> new StoreException("the catalog doesn't list it"));
    Locations locations = disks.locationsOf(id);
    return IntStream.range(0, map.size())
        .filter(p -> locations.diskOf(p) == disk && test.test(map.entry(p)))
        .boxed()
        .toList();
  }

  private Outcome release(VolumeId id, int disk, Predicate<PartitionEntry> isDispensable)
      throws StoreException {
    release(id, disk, partitionsOn(id, disk, isDispensable), isDispensable);
    return Outcome.DONE;
  }

  private void release(
      VolumeId id,
      int disk,
      Collection<Integer> partitions,
      Predicate<PartitionEntry> isDispensable)
      throws StoreException {
    if (!partitions.isEmpty()) {
      disks.find(disk).ifPresent(swept::remove);
      open(id).release(partitions, isDispensable);
    }
  }

  /** Moves one batch of a lineage's partitions. */
  private Outcome drain(VolumeId id, Disk disk) throws StoreException {
    if (!disks.locationsOf(id).uses(disk.number()) && disks.mayBeLocation(disk.number(), id)) {
      throw new StoreException(
          "ZooKeeper doesn't say whether its data here count; to give them up, unmount the disk and remove it");
    }
    BooleanSupplier isWanted = () -> !registry.takesCopies(disk.number());
    if (!isWanted.getAsBoolean()) {
      return Outcome.DONE;
    }
    release(id, disk.number(), this::isElsewhere);
    Map<Integer, Long> sizes = sizes(id, disk);
    if (sizes.isEmpty()) {
      return Outcome.DONE;
    }
    String pin = pinOf(id);
    Map<Integer, Site> sites = new HashMap<>(sites());
    sites.keySet().removeIf(other -> preserved.getOrDefault(other, Set.of()).contains(id));
    Map<Integer, Integer> targets =
        DiskBalance.toDrain(
            sizes, sites, pin.isEmpty() ? disks.classOf(disk.number()) : pin, random);
    if (targets.isEmpty()) {
      throw new StoreException("no other disk of this server has room; add one, or free space");
    }
    move(id, disk, targets, isWanted);
    return Outcome.UNFINISHED;
  }

  /** Sheds from the disks that have refused writes. Returns whether such a write may fit now. */
  boolean makeRoom() {
    List<Disk> full =
        disks.working().stream()
            .filter(disk -> disk.store().hasRefusedSpaceWithin(LATELY))
            .toList();
    if (full.isEmpty() || disks.working().size() == 1) {
      return false;
    }
    try {
      measure(disks.takingCopies());
    } catch (StoreException e) {
      LOG.debug("A disk doesn't tell its space: {}", e.getMessage());
    }
    // A disk that is reclaiming space has room again in a moment.
    full.forEach(disk -> shed(disk, disk.usage().reclaiming() == 0));
    long now = System.nanoTime();
    return full.stream()
        .map(disk -> relievedAt.get(disk.number()))
        .anyMatch(at -> at != null && now - at < RECLAIMING.toNanos());
  }

  /**
   * Prefers partitions that even the disks out to one that overshoots.
   *
   * @param isUrgent whether writes are refused, or about to be
   */
  private void shed(Disk disk, boolean isUrgent) {
    List<Shedding> ways = DiskBalance.sheddings(disk.number(), sites(), isUrgent);
    Map<VolumeId, Map<Integer, Long>> known = new HashMap<>();
    for (Shedding way : ways) {
      if (shed(disk, way, known, sizes -> DiskBalance.toShed(sizes, way.bytes()))
          || shed(disk, way, known, sizes -> DiskBalance.smallest(sizes, way.mostBytes()))) {
        return;
      }
    }
    if (!ways.isEmpty()) {
      rest(disk.number());
    }
  }

  /**
   * Moves what is chosen of one lineage. Returns false if nothing is chosen of any.
   *
   * @param known keeps the sizes of partitions, which take a walk through the index
   */
  private boolean shed(
      Disk disk,
      Shedding way,
      Map<VolumeId, Map<Integer, Long>> known,
      Function<Map<Integer, Long>, List<Integer>> choice) {
    String from = disks.classOf(disk.number());
    List<VolumeId> ids = new ArrayList<>(lineagesOn(disk.number()));
    ids.removeIf(
        id ->
            spec(id).filter(LineageSpec::isInTrash).isPresent()
                || !way.terms().allowsClass(pinOf(id), from, disks.classOf(way.to())));
    Collections.shuffle(ids);
    for (VolumeId candidate : ids) {
      Map<Integer, Integer> targets = new TreeMap<>();
      attempt(
          disk.number(),
          candidate,
          id -> {
            Map<Integer, Long> sizes = known.get(id);
            if (sizes == null) {
              sizes = sizes(id, disk);
              known.put(id, sizes);
            }
            choice.apply(sizes).forEach(partition -> targets.put(partition, way.to()));
            if (!targets.isEmpty()) {
              move(id, disk, targets, () -> true);
            }
            return Outcome.DONE;
          });
      if (!targets.isEmpty()) {
        return true;
      }
    }
    return false;
  }

  private Map<Integer, Site> sites() {
    return disks.takingCopies().stream()
        .collect(
            Collectors.toMap(
                Disk::number,
                disk -> new Site(disks.classOf(disk.number()), disks.fullness(disk))));
  }

  private Optional<LineageSpec> spec(VolumeId id) {
    return volumes.known().find(id).map(KnownLineage::spec);
  }

  private String pinOf(VolumeId id) {
    return spec(id).map(LineageSpec::diskClass).orElse("");
  }

  /** The bytes of the partitions that are placed here and have their location on a disk. */
  private Map<Integer, Long> sizes(VolumeId id, Disk disk) throws StoreException {
    List<Integer> partitions = partitionsOn(id, disk.number(), entry -> !isElsewhere(entry));
    StripeLayout layout =
        volumes.known().find(id).orElseThrow(() -> new StoreException("it was deleted")).layout();
    long[] bytes =
        disk.call(
            () ->
                disk.store()
                    .find(id)
                    .map(its -> its.bytesByPartition(layout))
                    .orElse(new long[layout.partitions()]));
    Map<Integer, Long> sizes = new TreeMap<>();
    partitions.forEach(partition -> sizes.put(partition, bytes[partition]));
    return sizes;
  }

  private void move(VolumeId id, Disk from, Map<Integer, Integer> targets, BooleanSupplier isWanted)
      throws StoreException {
    Map<Integer, Disk> destinations = new TreeMap<>();
    for (Map.Entry<Integer, Integer> target : targets.entrySet()) {
      destinations.put(
          target.getKey(),
          disks.find(target.getValue()).orElseThrow(() -> new StoreException("a disk is gone")));
    }
    Relocation move = open(id);
    PartitionMap before = volumes.mapOf(id).orElseThrow(() -> new StoreException("it was deleted"));
    boolean wasSwept = swept.remove(from);
    try (Relocation.Arrival arrival = new Relocation.Arrival()) {
      try {
        move.move(destinations, arrival, () -> goOn(id, isWanted));
      } catch (StoreException | RuntimeException e) {
        destinations.values().forEach(swept::remove);
        throw e;
      }
      awaitRejoined(id, before, targets.keySet());
      FaultPoint.reach(setup.server(), "home-rejoined");
      if (sweep(from, id, arrival) && wasSwept) {
        swept.add(from);
      }
    }
    relievedAt.put(from.number(), System.nanoTime());
    measure(Stream.concat(Stream.of(from), destinations.values().stream()).distinct().toList());
  }

  /** Keeps the lineage open during long work, or throws to end that. */
  private void goOn(VolumeId id, BooleanSupplier isWanted) throws StoreException {
    if (isStopping.getAsBoolean() || !isWanted.getAsBoolean()) {
      throw new StoreException("the move was stopped");
    }
    hosting.open(id, KEEP_OPEN);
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

  /**
   * Waits for the moved replicas to rejoin, so that only a few partitions lack a replica at any
   * time.
   */
  private void awaitRejoined(VolumeId id, PartitionMap before, Set<Integer> partitions) {
    long end = System.nanoTime() + REJOIN_LIMIT.toNanos();
    Predicate<PartitionMap> isBack =
        now ->
            partitions.stream()
                .allMatch(
                    p -> {
                      PartitionEntry was = before.entry(p);
                      return was.inSync().size() == 1
                          || isOutOfSet(was)
                          || isElsewhere(now.entry(p))
                          || (now.entry(p).epoch() > was.epoch() && !isOutOfSet(now.entry(p)));
                    });
    while (volumes.mapOf(id).filter(isBack.negate()).isPresent()
        && System.nanoTime() - end < 0
        && !isStopping.getAsBoolean()) {
      LockSupport.parkNanos(LOOK.toNanos());
    }
  }

  private Relocation open(VolumeId id) throws StoreException {
    volumes.open(id).join();
    ClosableLineage volume = hosting.open(id, KEEP_OPEN).join();
    return new Relocation(
        setup.server(),
        disks,
        volume,
        disks.opened(id).orElseThrow(() -> new StoreException("it was deleted")),
        isStopping);
  }

  private void sweep(Disk disk) {
    boolean isDone = true;
    for (VolumeId id : disk.store().volumes()) {
      isDone &=
          !isStopping.getAsBoolean()
              && correctLocations(id)
              && sweep(disk, id, new Relocation.Arrival());
    }
    if (isDone) {
      swept.add(disk);
    }
  }

  /**
   * Corrects the locations of a lineage that was opened before one of its disks came. Returns true
   * if none was found.
   */
  private boolean correctLocations(VolumeId id) {
    KnownLineage known = volumes.known().find(id).orElse(null);
    if (known == null) {
      return true;
    }
    Set<Integer> found = disks.foundElsewhere(known.spec(), known.map().unpack()).keySet();
    try {
      if (!found.isEmpty()) {
        open(id).correct(found);
      }
    } catch (StoreException | RuntimeException e) {
      LOG.debug("Volume '{}' gets its locations later: {}", known.spec().name(), e.toString());
    }
    return found.isEmpty();
  }

  /** Carries out the verdict on each leftover. Returns whether none is left to look at again. */
  private boolean sweep(Disk disk, VolumeId id, Relocation.Arrival arrival) {
    LineageSpec spec = spec(id).orElse(null);
    Locations locations = registry.find(id).orElse(null);
    if (spec == null || locations == null || locations.uses(Locations.UNKNOWN)) {
      return true;
    }
    List<Integer> strays =
        IntStream.range(0, spec.partitions())
            .filter(p -> locations.diskOf(p) != disk.number() && disks.hasAnything(disk, spec, p))
            .boxed()
            .toList();
    if (strays.isEmpty()) {
      return true;
    }
    // A spare catalog must not name a location whose data are gone.
    saveSpares.run();
    try {
      HostedLineage volume = volumes.open(id).join();
      volume.refreshBeforeFreeing().orTimeout(REST.toMillis(), TimeUnit.MILLISECONDS).join();
      boolean isDone = true;
      for (int partition : strays) {
        if (isStopping.getAsBoolean() || !disk.answers()) {
          return false;
        }
        PartitionEntry entry = volume.map().entry(partition);
        Verdict verdict = disks.judge(spec, partition, entry, disk);
        if (verdict == Verdict.ERASE) {
          isDone &= free(disk, spec, partition, entry, arrival);
        } else if (verdict == Verdict.PRESERVE) {
          preserved.computeIfAbsent(disk.number(), first -> ConcurrentHashMap.newKeySet()).add(id);
        } else {
          isDone = false;
          if (!registry.takesCopies(disk.number())) {
            noteKept(disk, spec, "the copies that replace them aren't in sync yet");
          }
        }
      }
      return isDone;
    } catch (StoreException | RuntimeException e) {
      LOG.debug("Leftovers of volume '{}' are freed later: {}", spec.name(), e.toString());
      return false;
    }
  }

  /** Erases a leftover, once it has repaired the copy here. Returns false if it is kept. */
  private boolean free(
      Disk disk,
      LineageSpec spec,
      int partition,
      PartitionEntry entry,
      Relocation.Arrival arrival) {
    try {
      if (!isElsewhere(entry)) {
        open(spec.id()).repairFrom(disk, partition, arrival, () -> goOn(spec.id(), () -> true));
      }
      disks.eraseStray(spec, partition, entry, disk);
      FaultPoint.reach(setup.server(), "home-freed");
      return true;
    } catch (StoreException e) {
      noteKept(disk, spec, String.valueOf(e.getMessage()));
      rest(disk.number());
      return false;
    }
  }

  private void noteKept(Disk disk, LineageSpec spec, String why) {
    problems.put(
        disk.number(), "old copies of volume '%s' are kept: %s".formatted(spec.name(), why));
  }
}
