package io.sandrift.server.replication.disks;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.ExtentUsage;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.replication.ledger.LineageMetadata;
import io.sandrift.server.replication.protocol.LocationChoice;
import io.sandrift.server.replication.protocol.LocationChoice.Verdict;
import io.sandrift.server.replication.protocol.ReplicaRecord;
import io.sandrift.server.store.LineageStore;
import io.sandrift.server.store.StoreActivity;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.index.Savings;
import io.sandrift.server.store.logged.WritePath;
import io.sandrift.server.store.space.StoreUsage;
import io.sandrift.volume.catalog.DiskClass;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.space.Fullness;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.ToLongFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The registry of this server's open disks. It assigns each local partition to a disk (its
 * location), opens lineages (volumes with their snapshots and clones) on those disks, and erases
 * orphaned data. Thread-safe.
 *
 * <p>Methods that open lineages or change locations block, and exclude each other. The others take
 * no lock.
 */
public final class Disks {
  private static final Logger LOG = LoggerFactory.getLogger(Disks.class);

  /** Says which of some disks suit a lineage's new copies; at least one. Must not block. */
  public interface Suitable {
    List<Disk> among(LineageSpec spec, PartitionMap map, List<Disk> candidates);
  }

  private final ServerId self;
  private final Disk first;
  private final LocationRecords records;
  private final Map<Integer, Disk> open = new ConcurrentSkipListMap<>();
  private final Map<VolumeId, DiskRouter> lineages = new ConcurrentHashMap<>();
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private final RandomGenerator random = new SplittableRandom();
  private volatile Map<VolumeId, Map<Integer, Integer>> planned = Map.of();
  private final List<Consumer<VolumeId>> unplacedListeners = new CopyOnWriteArrayList<>();
  private final Suitable suitable;
  private final ToLongFunction<Disk> trashBytes;

  /** The lineages of which ZooKeeper may have a correction that has failed. Guarded by this. */
  private final Set<VolumeId> inDoubt = new HashSet<>();

  /**
   * @param trashBytes how much of a disk the trash takes; must not block
   */
  public Disks(
      ServerId self,
      Disk first,
      LocationRecords records,
      Suitable suitable,
      ToLongFunction<Disk> trashBytes) {
    this.suitable = suitable;
    this.trashBytes = trashBytes;
    this.self = self;
    this.first = first;
    this.records = records;
    open.put(Disk.FIRST, first);
  }

  public Disk first() {
    return first;
  }

  public Collection<Disk> all() {
    return Collections.unmodifiableCollection(open.values());
  }

  public List<Disk> working() {
    return open.values().stream().filter(Disk::isWorking).toList();
  }

  /** Empty if the disk is missing. */
  public Optional<Disk> find(int number) {
    return Optional.ofNullable(open.get(number));
  }

  public boolean hasAdded() {
    return records.hasAddedDisks();
  }

  /** Whether no disk is missing, hung or failed. */
  public boolean areAllWorking() {
    return records.disks().stream().allMatch(this::isWorking);
  }

  /** The names of the disks that don't work, and may come back. */
  public List<String> awaited() {
    return records.disks().stream()
        .filter(disk -> !isWorking(disk) && !records.isAbandoned(disk))
        .sorted()
        .map(records::nameOf)
        .toList();
  }

  public boolean isWorking(int number) {
    return find(number).filter(Disk::isWorking).isPresent();
  }

  /** The disks that may get new copies. */
  public List<Disk> takingCopies() {
    return working().stream().filter(disk -> records.takesCopies(disk.number())).toList();
  }

  /** The disks for new replicas that aren't slow; all of them if each is slow. */
  private List<Disk> preferred() {
    List<Disk> all = takingCopies();
    List<Disk> fast = all.stream().filter(disk -> !disk.isSlow()).toList();
    return fast.isEmpty() ? all : fast;
  }

  /** A disk is of the class {@code nvme} only once that is recorded. */
  public String classOf(int disk) {
    return records
        .classOf(disk)
        .or(() -> find(disk).map(Disk::foundClass).filter(found -> !found.equals(DiskClass.NVME)))
        .orElse(DiskClass.SSD);
  }

  public boolean isUnnamedNvme(Disk disk) {
    return disk.foundClass().equals(DiskClass.NVME) && records.classOf(disk.number()).isEmpty();
  }

  /** The one answer to how much of a disk is free. Asks the file system only of the first disk. */
  public Fullness fullness(Disk disk) {
    StoreUsage usage = disk.usage();
    return new Fullness(usage.capacity(), usage.allocated(), trashBytes(disk));
  }

  /** Doesn't block. */
  public long trashBytes(Disk disk) {
    return trashBytes.applyAsLong(disk);
  }

  /** Sets the disks that the planner wants for partitions, by lineage. Replaces the last call's. */
  public void setPlanned(Map<VolumeId, Map<Integer, Integer>> locations) {
    planned = locations;
  }

  public Map<VolumeId, Map<Integer, Integer>> planned() {
    return planned;
  }

  /** Tells a listener when a disk comes, goes or changes its state. It must not block. */
  public void onChange(Runnable listener) {
    listeners.add(listener);
  }

  /** Tells a listener of open lineages that may need {@link #place}. It must not block. */
  public void onUnplaced(Consumer<VolumeId> listener) {
    unplacedListeners.add(listener);
  }

  private void reportUnplaced(VolumeId id) {
    unplacedListeners.forEach(listener -> listener.accept(id));
  }

  // ---- Disks that come and go.

  /**
   * Adds a disk whose copies are current, or have been removed from their in-sync sets. Call {@link
   * #reopenLocations} next.
   */
  public void add(Disk disk) {
    disk.store().countWritesWith(first.store());
    open.put(disk.number(), disk);
    listeners.forEach(Runnable::run);
  }

  /** Doesn't block. After a disk works again, call {@link #reopenLocations}. */
  public void setState(Disk disk, Disk.State state) {
    disk.setState(state);
    lineages.values().forEach(DiskRouter::changed);
    listeners.forEach(Runnable::run);
  }

  public void remove(Disk disk) {
    open.remove(disk.number(), disk);
    setState(disk, Disk.State.GONE);
  }

  /** Opens the locations of open lineages that couldn't be reached before. */
  public synchronized void reopenLocations() {
    lineages.values().forEach(lineage -> openLocationsOrWarn(lineage, Set.of()));
  }

  // ---- Lineages.

  /** A lineage's locations. Without a record, it is on the first disk or nowhere. */
  public Locations locationsOf(VolumeId id) {
    return records
        .find(id)
        .orElseGet(
            () ->
                !records.hasAddedDisks() || first.store().find(id).isPresent()
                    ? Locations.FIRST_DISK
                    : Locations.NOWHERE);
  }

  /**
   * Returns a lineage, and opens it if necessary. Partitions that are placed on this server get
   * locations.
   */
  public synchronized DiskRouter open(LineageSpec spec, PartitionMap map) throws StoreException {
    DiskRouter lineage = lineages.get(spec.id());
    if (lineage == null) {
      lineage = new DiskRouter(self, spec, map, this::reportUnplaced);
      correctLocations(spec, map, any -> true);
    }
    giveLocations(spec, map);
    openLocations(lineage, Set.of());
    lineages.put(spec.id(), lineage);
    return lineage;
  }

  public Optional<DiskRouter> opened(VolumeId id) {
    return Optional.ofNullable(lineages.get(id));
  }

  /** Closes a lineage whose replicas write nothing any more. */
  public synchronized void close(VolumeId id) {
    lineages.remove(id);
    for (Disk disk : working()) {
      try {
        disk.use(
            () -> {
              disk.ledger().pack(id);
              return true;
            });
      } catch (StoreException e) {
        LOG.debug("The ledger of volume {} stays unpacked: {}", id, e.getMessage());
      }
    }
  }

  /** Stops serving a lineage that was deleted. */
  public void forget(VolumeId id) {
    lineages.remove(id);
  }

  /** The space of a lineage, open or closed; empty if no open disk has anything of it. */
  public Optional<ExtentUsage> extents(LineageSpec spec) {
    Locations locations = locationsOf(spec.id());
    if (locations.equals(Locations.FIRST_DISK)) {
      return first.store().find(spec.id()).map(ExtentUsage.class::cast);
    }
    Map<Integer, LineageStore> stores = new HashMap<>();
    working()
        .forEach(
            disk -> disk.store().find(spec.id()).ifPresent(its -> stores.put(disk.number(), its)));
    return stores.isEmpty()
        ? Optional.empty()
        : Optional.of(new StoredExtents(spec, locations, stores));
  }

  /** A lineage's stores on the working disks, whether they are locations or not. */
  public List<LineageStore> storesOf(VolumeId id) {
    return working().stream().flatMap(disk -> disk.store().find(id).stream()).toList();
  }

  /** Whether a disk that has a lineage, or may have it, can't be asked. */
  public boolean lacksStoreOf(VolumeId id) {
    return records.disks().stream()
        .anyMatch(
            number ->
                find(number)
                    .map(disk -> !disk.isWorking() && disk.store().find(id).isPresent())
                    .orElse(true));
  }

  /** The ledger at a partition's location; empty if there is none, or its disk doesn't work. */
  public Optional<LineageMetadata> ledgerOf(VolumeId id, int partition) {
    return find(locationsOf(id).diskOf(partition))
        .filter(Disk::isWorking)
        .flatMap(disk -> disk.ledger().find(id));
  }

  /** Whether a partition has a location whose disk is missing or doesn't work. */
  public boolean isLost(VolumeId id, int partition) {
    int disk = locationsOf(id).diskOf(partition);
    return disk != Locations.NONE && !isWorking(disk);
  }

  /** The lineages that a disk or a record knows. */
  public Set<VolumeId> volumes() {
    Set<VolumeId> ids = new HashSet<>(records.lineages());
    all().forEach(disk -> ids.addAll(disk.store().volumes()));
    return ids;
  }

  public long extentBytes(VolumeId id) {
    return all().stream().mapToLong(disk -> disk.store().extentBytes(id)).sum();
  }

  public Savings savings(VolumeId id) {
    return all().stream()
        .map(disk -> disk.store().compression().savings(id))
        .reduce(Savings.NONE, Savings::plus);
  }

  public long allocatedBytes(VolumeId id) {
    return all().stream().mapToLong(disk -> disk.store().allocatedBytes(id)).sum();
  }

  /** Frees a deleted lineage on the working disks. The others keep it until they return. */
  public synchronized void delete(VolumeId id) throws StoreException {
    for (Disk disk : working()) {
      disk.use(
          () -> {
            disk.store().delete(id);
            try {
              disk.ledger().delete(id);
            } catch (UncheckedIOException e) {
              LOG.warn(
                  "The marks of volume {} are freed at the next start: {}", id, e.getMessage());
            }
            return true;
          });
    }
    if (records.find(id).isPresent()) {
      records.delete(id);
    }
  }

  // ---- Locations.

  /**
   * See {@link LocationChoice#location}. Whatever opens or recovers a partition asks this. Doesn't
   * block.
   */
  public int chooseLocation(LineageSpec spec, int partition, PartitionState entry) {
    LocationChoice.Catalog catalog = catalog(spec, partition, entry);
    return hasAdded()
        ? LocationChoice.RULES.location(catalog, copies(spec, partition))
        : catalog.location();
  }

  /** See {@link LocationChoice#mayBeOnAbsentDisk}. Doesn't block. */
  public boolean mayBeOnAbsentDisk(LineageSpec spec, int partition, PartitionState entry) {
    return hasAdded()
        && LocationChoice.RULES.mayBeOnAbsentDisk(
            catalog(spec, partition, entry), copies(spec, partition));
  }

  /** What becomes of a disk's data of a partition. A verdict to preserve them is made durable. */
  public synchronized Verdict judge(
      LineageSpec spec, int partition, PartitionState entry, Disk disk) throws StoreException {
    Verdict verdict =
        LocationChoice.RULES.judge(
            catalog(spec, partition, entry), copies(spec, partition), disk.number(), false);
    if (verdict == Verdict.PRESERVE && !isPreserved(disk, spec, partition)) {
      disk.call(
          () ->
              disk.ledger()
                  .volume(spec.id(), spec.partitions())
                  .saveMove(partition, LocationChoice.PRESERVED)
                  .thenApply(saved -> true)
                  .get(1, TimeUnit.MINUTES));
      LOG.warn(
          "Disk {} has a copy of partition {} of volume '{}' that a recovery hasn't seen; it is kept",
          records.nameOf(disk.number()),
          partition,
          spec.name());
    }
    return verdict;
  }

  public boolean isPreserved(Disk disk, LineageSpec spec, int partition) {
    return copies(spec, partition).moveOn(disk) == LocationChoice.PRESERVED;
  }

  private LocationChoice.Catalog catalog(LineageSpec spec, int partition, PartitionState entry) {
    Locations locations = locationsOf(spec.id());
    return new LocationChoice.Catalog(
        entry,
        self,
        locations.diskOf(partition),
        records.find(spec.id()).isPresent(),
        locations.lastMove());
  }

  private StoredCopies copies(LineageSpec spec, int partition) {
    return new StoredCopies(this, records, spec, partition);
  }

  /** Whether a partition's data may be on another disk than its record says. Doesn't block. */
  public boolean mayBeElsewhere(LineageSpec spec, int partition, PartitionState entry) {
    return chooseLocation(spec, partition, entry) != locationsOf(spec.id()).diskOf(partition);
  }

  /** The partitions whose data are on another disk than their record says, with that disk. */
  public Map<Integer, Integer> foundElsewhere(LineageSpec spec, PartitionMap map) {
    Locations recorded = locationsOf(spec.id());
    Map<Integer, Integer> found = new HashMap<>();
    for (int partition = 0; partition < map.size(); partition++) {
      int disk = chooseLocation(spec, partition, map.entry(partition));
      if (disk != LocationChoice.WAIT && disk != recorded.diskOf(partition)) {
        found.put(partition, disk);
      }
    }
    return found;
  }

  /** Gives locations to the partitions that are placed here and have none. */
  public synchronized void place(LineageSpec spec, PartitionMap map) throws StoreException {
    DiskRouter lineage = lineages.get(spec.id());
    boolean isNewer = lineage != null && lineage.map().version() > map.version();
    giveLocations(spec, lineage != null && isNewer ? lineage.map() : map);
    if (lineage != null && !isComplete(lineage)) {
      openLocations(lineage, Set.of());
    }
  }

  private boolean isComplete(DiskRouter lineage) {
    Locations locations = locationsOf(lineage.spec().id());
    return lineage.locations().equals(locations)
        && working().stream()
            .allMatch(
                disk ->
                    !locations.uses(disk.number())
                        || lineage.openLocations().containsKey(disk.number()));
  }

  /**
   * Changes the locations of partitions that nothing uses.
   *
   * @throws CatalogException if the outcome is unknown; the partitions must stay unused until a
   *     repetition succeeds
   */
  public synchronized void changeLocations(DiskRouter lineage, Map<Integer, Integer> disks) {
    VolumeId id = lineage.spec().id();
    // A lineage that was deleted must not get a record again.
    if (lineage.equals(lineages.get(id))) {
      recordMove(lineage.spec(), disks);
      openLocationsOrWarn(lineage, disks.keySet());
    }
  }

  /** Records locations under a move number above any that the record or a disk knows. */
  private void recordMove(LineageSpec spec, Map<Integer, Integer> changes) {
    Locations locations = locationsOf(spec.id());
    long last = locations.lastMove();
    for (int partition = 0; partition < spec.partitions(); partition++) {
      last = Math.max(last, copies(spec, partition).highestMove(Locations.NONE));
    }
    records.save(spec.id(), locations.with(spec.partitions(), changes, last + 1));
  }

  /**
   * Prepares a disk as the target of a move: opens the lineage there, erases what it has of the
   * given partitions, and notes that what it gets is no copy yet.
   */
  public Location prepare(DiskRouter lineage, Disk disk, Collection<Integer> partitions)
      throws StoreException {
    LineageSpec spec = lineage.spec();
    Location location;
    synchronized (this) {
      if (!lineage.equals(lineages.get(spec.id()))) {
        throw new StoreException("the volume was closed or deleted");
      }
      PartitionMap map = lineage.map();
      if (partitions.stream().anyMatch(p -> mayBeElsewhere(spec, p, map.entry(p)))) {
        throw new StoreException(
            "its data may be on another disk, which becomes their location first");
      }
      // Without a record, a store on the first disk would claim all partitions.
      if (records.find(spec.id()).isEmpty()) {
        changeLocations(lineage, Map.of());
      }
      location = openLocation(spec, disk);
    }
    for (int partition : partitions) {
      Orphan orphan = new Orphan(spec, partition, lineage.map().entry(partition), disk, true);
      orphan.disown();
      orphan.erase();
    }
    return location;
  }

  /** Whether a disk that takes no new replicas holds no partition, and isn't about to get one. */
  public synchronized boolean isUnused(int disk) {
    return volumes().stream().noneMatch(id -> mayBeLocation(disk, id));
  }

  /**
   * Whether the disk may hold a partition of the lineage. Without a readable record, any data on it
   * may be the only replica.
   */
  public boolean mayBeLocation(int disk, VolumeId id) {
    Locations locations = locationsOf(id);
    boolean isUnknown = records.find(id).isEmpty() || locations.uses(Locations.UNKNOWN);
    return locations.uses(disk)
        || (isUnknown && find(disk).filter(its -> its.store().allocatedBytes(id) > 0).isPresent());
  }

  /** Whether a disk has data, a record or a move number of a partition. */
  public boolean hasAnything(Disk disk, LineageSpec spec, int partition) {
    return copies(spec, partition).hasAnything(disk);
  }

  /**
   * Erases a partition's orphaned data from a disk, as long as the verdict is {@link
   * Verdict#ERASE}.
   */
  public void eraseOrphan(LineageSpec spec, int partition, PartitionState entry, Disk disk)
      throws StoreException {
    new Orphan(spec, partition, entry, disk, false).erase();
  }

  /** The only way to erase what a disk has of a partition whose location it isn't. */
  private final class Orphan {
    private final LineageSpec spec;
    private final int partition;
    private final PartitionState entry;
    private final Disk disk;
    private final boolean isWanted;

    /**
     * @param isWanted whether the disk is to become the partition's location
     */
    Orphan(LineageSpec spec, int partition, PartitionState entry, Disk disk, boolean isWanted) {
      this.spec = spec;
      this.partition = partition;
      this.entry = entry;
      this.disk = disk;
      this.isWanted = isWanted;
    }

    void erase() throws StoreException {
      LineageStore extents = disk.store().find(spec.id()).orElse(null);
      if (extents == null || !hasAnything(disk, spec, partition)) {
        return;
      }
      disown();
      for (long unit : copies(spec, partition).unitsOn(disk).toArray()) {
        ifAllowed(() -> extents.erase(unit));
      }
      // A power cut must not bring the units back once the disk is the partition's location.
      require(disk.call(extents::flushAndWait));
    }

    /** Comes before any change of the data: a record that outlived them would shorten a resync. */
    void disown() throws StoreException {
      ifAllowed(
          () -> {
            LineageMetadata ledger = disk.ledger().volume(spec.id(), spec.partitions());
            ledger.partition(partition).save(ReplicaRecord.NONE, () -> {});
            ledger.saveMove(partition, LocationChoice.NO_COPY).get(1, TimeUnit.MINUTES);
            return IoStatus.OK;
          });
    }

    private void ifAllowed(Callable<IoStatus> step) throws StoreException {
      synchronized (Disks.this) {
        if (LocationChoice.RULES.judge(
                catalog(spec, partition, entry), copies(spec, partition), disk.number(), isWanted)
            != Verdict.ERASE) {
          throw new StoreException(
              "disk %s has a copy of partition %d that may be needed"
                  .formatted(records.nameOf(disk.number()), partition));
        }
        require(disk.call(step));
      }
    }
  }

  private static void require(IoStatus status) throws StoreException {
    if (status != IoStatus.OK) {
      throw new StoreException("orphaned data on a disk can't be freed: " + status);
    }
  }

  /** Corrects the recorded locations of unused partitions whose data are found on another disk. */
  private void correctLocations(LineageSpec spec, PartitionMap map, IntPredicate isUnused) {
    Map<Integer, Integer> found = foundElsewhere(spec, map);
    found.keySet().removeIf(partition -> !isUnused.test(partition));
    if (!found.isEmpty() || inDoubt.contains(spec.id())) {
      inDoubt.add(spec.id());
      recordMove(spec, found);
      inDoubt.remove(spec.id());
      LOG.warn("{} partitions of volume '{}' are found on other disks", found.size(), spec.name());
    }
  }

  private void giveLocations(LineageSpec spec, PartitionMap map) throws StoreException {
    Locations recorded = locationsOf(spec.id());
    if (!recorded.uses(Locations.NONE)) {
      return;
    }
    // A disk that comes after the search for moved copies must not be chosen, and erased.
    List<Disk> candidates = preferred();
    correctLocations(spec, map, partition -> recorded.diskOf(partition) == Locations.NONE);
    Locations locations = locationsOf(spec.id());
    List<Integer> unlocated =
        IntStream.range(0, map.size())
            .filter(
                p ->
                    locations.diskOf(p) == Locations.NONE && map.entry(p).replicas().contains(self))
            .filter(p -> !mayBeElsewhere(spec, p, map.entry(p)))
            .boxed()
            // Disks take turns, so in this order each gets its share of the primaries, too.
            .sorted(Comparator.comparing(p -> !map.entry(p).primary().equals(self)))
            .toList();
    if (unlocated.isEmpty()) {
      return;
    }
    if (records.find(spec.id()).isEmpty() && allocatedBytes(spec.id()) > 0) {
      throw new StoreException(
          "disks have data of volume '"
              + spec.name()
              + "', but ZooKeeper doesn't say which of them count; nothing was changed");
    }
    List<Integer> unplaced = unlocated;
    candidates =
        candidates.stream()
            .filter(disk -> unplaced.stream().noneMatch(p -> isPreserved(disk, spec, p)))
            .toList();
    if (candidates.isEmpty()) {
      // Only in-sync replicas need a location at once; the others can wait for a disk.
      unlocated = unlocated.stream().filter(p -> map.entry(p).inSync().contains(self)).toList();
      candidates = List.of(first);
    }
    Map<Integer, Integer> chosen =
        DiskChoice.choose(
            unlocated,
            suitable.among(spec, map, candidates).stream()
                .collect(Collectors.toMap(Disk::number, disk -> disk.usage().free())),
            random);
    for (Disk disk : candidates) {
      planned
          .getOrDefault(spec.id(), Map.of())
          .forEach(
              (partition, wanted) -> {
                if (wanted == disk.number()) {
                  chosen.replace(partition, wanted);
                }
              });
    }
    for (Disk disk : candidates) {
      for (int partition : unlocated) {
        if (Objects.equals(chosen.get(partition), disk.number())) {
          new Orphan(spec, partition, map.entry(partition), disk, true).erase();
        }
      }
    }
    if (!chosen.isEmpty()) {
      records.save(spec.id(), locations.with(map.size(), chosen, locations.lastMove()));
    }
  }

  private void openLocationsOrWarn(DiskRouter lineage, Set<Integer> moved) {
    try {
      openLocations(lineage, moved);
    } catch (StoreException | UncheckedIOException e) {
      LOG.warn(
          "Volume '{}' can't use the data directory: {}", lineage.spec().name(), e.getMessage());
    }
  }

  /** A failure of an added disk costs only its own partitions. */
  private void openLocations(DiskRouter lineage, Set<Integer> moved) throws StoreException {
    Locations locations = locationsOf(lineage.spec().id());
    Map<Integer, Location> found = new HashMap<>();
    try {
      for (Disk disk : all()) {
        if (!locations.uses(disk.number())) {
          continue;
        }
        Location known = lineage.openLocations().get(disk.number());
        try {
          if (known != null && known.disk().equals(disk)) {
            found.put(disk.number(), numbered(known, lineage, moved));
          } else if (disk.answers()) {
            found.put(disk.number(), numbered(openLocation(lineage.spec(), disk), lineage, moved));
          }
        } catch (StoreException e) {
          if (disk.isFirst()) {
            throw e;
          }
          LOG.warn(
              "Volume '{}' can't use one of its disks now: {}",
              lineage.spec().name(),
              e.getMessage());
          reportUnplaced(lineage.spec().id());
        }
      }
    } finally {
      lineage.set(locations, found);
    }
  }

  /**
   * Gives a location the move numbers that it lacks, also after a crash at the end of a move. A
   * record that may be out of date gives none.
   */
  private Location numbered(Location location, DiskRouter lineage, Set<Integer> moved)
      throws StoreException {
    Locations locations = locationsOf(lineage.spec().id());
    if (!hasAdded() || !location.disk().isWorking()) {
      return location;
    }
    List<CompletableFuture<?>> arrivals = new ArrayList<>();
    PartitionMap map = lineage.map();
    for (int p = 0; p < map.size(); p++) {
      if (locations.diskOf(p) != location.disk().number()) {
        continue;
      }
      long own = location.ledger().move(p);
      long elsewhere = copies(lineage.spec(), p).highestMove(location.disk().number());
      long wanted = LocationChoice.numberOfLocation(own, elsewhere, locations.lastMove());
      if (wanted != own
          && (moved.contains(p)
              || LocationChoice.RULES.mayNumber(
                  catalog(lineage.spec(), p, map.entry(p)), copies(lineage.spec(), p)))) {
        // The new number hides that a recovery has passed another copy over.
        for (Disk other : elsewhere > LocationChoice.UNNUMBERED ? working() : List.<Disk>of()) {
          judge(lineage.spec(), p, map.entry(p), other);
        }
        CompletableFuture<?> saved = location.ledger().saveMove(p, wanted);
        // A location that would be chosen without its number needn't wait for the disk.
        if (own == LocationChoice.NO_COPY || elsewhere > LocationChoice.UNNUMBERED) {
          arrivals.add(saved);
        }
      }
    }
    if (!arrivals.isEmpty()) {
      CompletableFuture<?> all =
          CompletableFuture.allOf(arrivals.toArray(CompletableFuture<?>[]::new));
      location.disk().call(() -> all.thenApply(done -> true).get(1, TimeUnit.MINUTES));
    }
    return location;
  }

  private static Location openLocation(LineageSpec spec, Disk disk) throws StoreException {
    return disk.use(
        () ->
            new Location(
                disk,
                disk.store().replica(spec.id(), spec.stripeUnitBytes()),
                disk.ledger().volume(spec.id(), spec.partitions())));
  }

  // ---- Totals.

  /** The space of all working disks. A disk that is being emptied offers none. */
  public StoreUsage usage() {
    long capacity = 0;
    long allocated = 0;
    long reclaiming = 0;
    for (Disk disk : working()) {
      StoreUsage its = disk.usage();
      capacity += records.takesCopies(disk.number()) ? its.capacity() : its.allocated();
      allocated += its.allocated();
      reclaiming += its.reclaiming();
    }
    return new StoreUsage(capacity, allocated, reclaiming);
  }

  /** How many writes have taken a write path since the server's start. */
  public long writes(WritePath way) {
    return first.store().writes(way).sum();
  }

  /** The flushes of all disks. The server counts as stalled only if all that take copies are. */
  public StoreActivity activity() {
    long dirty = 0;
    long flushes = 0;
    long nanos = 0;
    boolean isStalled = true;
    for (Disk disk : all()) {
      StoreActivity its = disk.store().activity();
      dirty += its.dirtyBytes();
      flushes += its.flushes();
      nanos += its.flushNanos();
      isStalled &= its.isStalled() || !disk.isWorking() || !records.takesCopies(disk.number());
    }
    return new StoreActivity(dirty, flushes, nanos, isStalled);
  }
}
