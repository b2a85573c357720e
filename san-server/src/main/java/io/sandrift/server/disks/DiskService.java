package io.sandrift.server.disks;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.block.KnownLineage;
import io.sandrift.server.disks.DiskStatus.State;
import io.sandrift.server.disks.drive.Drive;
import io.sandrift.server.disks.drive.Drives;
import io.sandrift.server.disks.drive.SmartWarning;
import io.sandrift.server.hosting.Hosting;
import io.sandrift.server.hosting.OnlineVolumes;
import io.sandrift.server.replication.FaultPoint;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.replication.disks.Locations;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.volume.balance.BalanceState;
import io.sandrift.volume.balance.Mode;
import io.sandrift.volume.balance.ServerReport.Activity;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.DiskClass;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.redundancy.PartitionCopies;
import io.sandrift.volume.space.Fullness;
import io.sandrift.volume.text.Words;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This server's disks, from start to stop, and the commands that change them. A command is recorded
 * first and carried out in the background, so it goes on after a restart. Safe for all threads.
 */
public final class DiskService implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(DiskService.class);
  private static final Duration OPEN_LIMIT = Duration.ofSeconds(15);
  private static final Duration PAUSE = Duration.ofMillis(500);
  private static final Duration BUSY_PAUSE = Duration.ofMillis(50);
  private static final Duration DRIVE_PAUSE = Duration.ofSeconds(10);
  private static final Duration STOP_LIMIT = Duration.ofSeconds(3);

  private final DiskSetup setup;
  private final Disks disks;
  private final DiskRegistry registry;
  private final DiskCounters counters;
  private final DiskArrivals arrivals;
  private final OnlineVolumes volumes;

  private final Runnable beforeFirstDisk;
  private final NewDisks newDisks;
  private final DiskWatcher watcher;
  private final SpareCatalogs spares;
  private final DiskMover mover;
  private final DriveWatcher drives;
  private final Worker driveLooks = new Worker("disk-drives");
  private final Worker moves = new Worker("disk-moves");
  private final Worker placing = new Worker("disk-homes");
  private final Set<VolumeId> unplaced = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean isMoving = new AtomicBoolean();

  /** The erasures that have begun, by disk. Guarded by this. */
  private final Map<Integer, CompletableFuture<?>> erasures = new HashMap<>();

  private final AtomicReference<CompletableFuture<Boolean>> makingRoom =
      new AtomicReference<>(CompletableFuture.completedFuture(false));

  /** Null until this server is a member. */
  private volatile @Nullable Function<VolumeId, List<PartitionCopies>> survey;

  /** The disks from this number on are being added: listed, but perhaps not open yet. */
  private volatile int firstArriving = Integer.MAX_VALUE;

  private volatile BooleanSupplier isInMaintenance = () -> false;
  private volatile IntFunction<Activity> activity = disk -> Activity.NONE;
  private volatile Supplier<BalanceState> balance = () -> BalanceState.EMPTY;

  /** As of the last look at the drives. */
  private volatile boolean encrypts;

  /** Until the mode is known, only full disks shed. */
  private volatile Supplier<Mode> mode = () -> Mode.FULL;

  /**
   * @param beforeFirstDisk shuts out the versions that would take the data directory for all there
   *     is
   */
  public DiskService(
      DiskSetup setup,
      Disks disks,
      DiskRegistry registry,
      DiskCounters counters,
      DiskArrivals arrivals,
      Hosting hosting,
      OnlineVolumes volumes,
      Runnable beforeFirstDisk) {
    this.setup = setup;
    this.disks = disks;
    this.registry = registry;
    this.counters = counters;
    this.arrivals = arrivals;
    this.volumes = volumes;

    this.beforeFirstDisk = beforeFirstDisk;
    this.newDisks = new NewDisks(setup);
    this.watcher = new DiskWatcher(setup, disks, registry, counters, arrivals::prepare);
    this.spares = new SpareCatalogs(setup.server(), setup.catalogFile(), disks, watcher::mountOf);
    this.mover =
        new DiskMover(setup, disks, registry, hosting, volumes, spares::save, moves::isClosed);
    this.drives = new DriveWatcher(Drives.OF_THIS_MACHINE, disks, registry, this::devicesOf);
  }

  private List<Path> devicesOf(int disk) {
    return disk == Disk.FIRST
        ? Mount.devicesAt(setup.dataDirectory())
        : watcher.deviceOf(disk).map(BlockDevice::inSysfs).orElse(List.of());
  }

  /** Opens the disks that are there. Called before any volume is opened. */
  public void openDisks() {
    disks.first().setFoundClass(Mount.classAt(setup.dataDirectory()));
    disks.onUnplaced(this::placeSoon);
    disks.countTrashWith(disk -> volumes.trash().bytesOn(disk.store()::allocatedBytes));
    if (disks.hasAdded()) {
      beforeFirstDisk.run();
      watcher.lookNow(OPEN_LIMIT);
    }
  }

  /**
   * Begins the background work. Called once this server is a member.
   *
   * @param survey asks the servers about the copies of a lineage; blocks
   * @param isInMaintenance whether this server is; doesn't block
   */
  public void start(
      Function<VolumeId, List<PartitionCopies>> survey, BooleanSupplier isInMaintenance) {
    this.survey = survey;
    this.isInMaintenance = isInMaintenance;
    moves.execute(this::nameNvmeDisks);
    driveLooks.execute(() -> lookAtDrives(false));
    driveLooks.every(DRIVE_PAUSE, () -> lookAtDrives(!isInMaintenance()));
    startMoves(survey);
  }

  private void lookAtDrives(boolean mayDrain) {
    encrypts = setup.encrypts().getAsBoolean();
    drives.look(mayDrain);
  }

  /** Records the class of the NVMe disks that have none yet. Until then they count as SSDs. */
  private void nameNvmeDisks() {
    try {
      // Those with data come first, since the empty ones follow them.
      for (Disk disk :
          disks.takingCopies().stream()
              .filter(disks::isUnnamedNvme)
              .sorted(Comparator.comparing(each -> disks.isUnused(each.number())))
              .toList()) {
        volumes.known().catchUp();
        Set<String> inUse = new HashSet<>(registry.namedClasses());
        volumes.known().ids().stream()
            .flatMap(id -> volumes.known().find(id).stream())
            .forEach(known -> inUse.add(known.spec().diskClass()));
        registry.nameUnlessNamed(
            disk.number(), DiskClass.ofNvmeDisk(disks.isUnused(disk.number()), inUse));
      }
    } catch (CatalogException e) {
      LOG.debug("An NVMe disk gets its class later: {}", e.getMessage());
    }
  }

  private void startMoves(Function<VolumeId, List<PartitionCopies>> survey) {
    if (disks.hasAdded() && !isMoving.getAndSet(true)) {
      volumes.known().watch(this::placeSoon);
      disks.onChange(() -> volumes.allHosted().forEach(volume -> placeSoon(volume.spec().id())));
      spares.start();
      moves
          .whileNeeded(
              () -> mover.isBusy() ? BUSY_PAUSE : PAUSE,
              () -> {
                round(survey);
                return true;
              })
          .wake();
    }
  }

  /** Closes the added disks, after all that writes them has stopped. */
  public void closeDisks() {
    if (isMoving.get()) {
      spares.close();
    }
    counters.close();
    watcher.close();
  }

  /** Stops the background work. */
  @Override
  public void close() {
    moves.close();
    placing.close();
    driveLooks.close();
    moves.awaitEnd(STOP_LIMIT);
  }

  // ---- Commands.

  /**
   * Adds all of the paths, or refuses them all. Those that are disks already are skipped.
   *
   * @param mayShare whether plain directories are accepted
   * @param diskClass of the new ones; null to go by what Linux says
   * @param allowsPlain whether they may lack the cluster's encryption
   * @throws DiskRefusal if one can't become a disk
   */
  public synchronized void add(
      List<Path> paths, boolean mayShare, @Nullable String diskClass, boolean allowsPlain)
      throws IOException, StoreException {
    List<Path> mounts = paths.stream().map(Path::normalize).distinct().toList();
    List<Path> others = new ArrayList<>(mounts);
    disks.working().forEach(disk -> watcher.mountOf(disk.number()).ifPresent(others::add));
    List<Path> wanted = new ArrayList<>();
    for (Path mount : mounts) {
      if (newDisks.check(mount, registry.list(), others, mayShare)) {
        // A trial's directory has only the alert.
        if (!allowsPlain
            && !mayShare
            && setup.encrypts().getAsBoolean()
            && PlainDisks.hold(mount)) {
          throw PlainDisks.refusal(mount.toString());
        }
        wanted.add(mount);
      }
    }
    boolean hadOnlySystemDisk = !disks.hasAdded() && newDisks.isDataDirectoryOnSystemDisk();
    boolean sparesSystemDisk = hadOnlySystemDisk && disks.first().usage().allocated() == 0;
    firstArriving = registry.list().nextNumber();
    try {
      for (Path mount : wanted) {
        DiskLabel label = newDisks.label(mount);
        beforeFirstDisk.run();
        counters.begin(registry.list().nextNumber());
        registry.change(
            list ->
                (sparesSystemDisk ? list.with(Disk.FIRST, DiskList.Use.DRAINING) : list)
                    .with(label.id(), NewDisks.nameOf(mount), mount)
                    .withClass(list.nextNumber(), diskClass)
                    .allowingPlain(list.nextNumber(), allowsPlain));
        LOG.info("{} is added as a disk", mount);
      }
      watcher.lookNow(OPEN_LIMIT);
    } finally {
      firstArriving = Integer.MAX_VALUE;
    }
    nameNvmeDisks();
    Optional.ofNullable(survey).ifPresent(this::startMoves);
    // Copies are rebuilt on a replacement machine before it gets its disks.
    if (hadOnlySystemDisk && doOthersSpareSystemDisks() && drives.canSpare(Set.of(Disk.FIRST))) {
      drain(DiskList.DATA_DIRECTORY);
    }
    DiskWatcher.awaitAll(List.of(driveLooks.submit(() -> lookAtDrives(false))), STOP_LIMIT);
  }

  private boolean doOthersSpareSystemDisks() {
    Map<String, DiskList> others = new HashMap<>(registry.ofAllServers());
    others.remove(setup.server().value());
    return !others.isEmpty()
        && others.values().stream()
            .flatMap(list -> list.disks().stream())
            .noneMatch(each -> each.number() == Disk.FIRST && each.use() == DiskList.Use.ACTIVE);
  }

  public boolean has(String name) {
    return registry.list().find(entry -> entry.name().equals(name)).isPresent();
  }

  public synchronized void setClass(String name, String diskClass) {
    int number = entry(name).number();
    registry.change(list -> list.withClass(number, diskClass));
  }

  /** Moves a disk's copies to the server's other disks. */
  public synchronized void drain(String name) {
    DiskList.Entry entry = entry(name);
    if (entry.use() == DiskList.Use.ACTIVE) {
      requireOtherDisk(entry);
      use(entry, DiskList.Use.DRAINING);
    }
  }

  /**
   * Lets a disk take copies again.
   *
   * @param allowsPlain whether it may lack the cluster's encryption from now on
   */
  public synchronized void undrain(String name, boolean allowsPlain) {
    DiskList.Entry entry = entry(name);
    if (entry.use().isGivenUp()) {
      throw new DiskRefusal("disk " + name + " was given up, and can't be used again");
    }
    if (allowsPlain) {
      registry.change(list -> list.allowingPlain(entry.number(), true));
    } else if (entry.use() != DiskList.Use.ACTIVE
        && !entry.allowsPlain()
        && setup.encrypts().getAsBoolean()
        && !Drive.areEncrypted(drives.drivesOf(entry))) {
      throw PlainDisks.refusal("disk " + setup.server() + ":" + name);
    }
    if (entry.use() != DiskList.Use.ACTIVE) {
      use(entry, DiskList.Use.ACTIVE);
    }
  }

  /**
   * Drains and erases a working disk, or gives up one that doesn't work.
   *
   * @return the volumes that lose their only copy in sync
   */
  public synchronized List<VolumeName> remove(String name, boolean acceptsLoss) {
    DiskList.Entry entry = entry(name);
    if (entry.number() == Disk.FIRST) {
      throw new DiskRefusal(
          "the data directory can't be removed; 'sandrift disk drain' empties it");
    }
    if (entry.use().isGivenUp()) {
      return List.of();
    }
    if (!status(entry).lacksCopies()) {
      if (!mover.lineagesOn(entry.number()).isEmpty()) {
        requireOtherDisk(entry);
      }
      use(entry, DiskList.Use.REMOVING);
      return List.of();
    }
    List<VolumeName> lost = onlyOn(entry.number());
    if (!lost.isEmpty() && !acceptsLoss) {
      throw new DiskRefusal(
          "disk %s doesn't work, and no other copy has taken over for parts of %s; bring it back, or repeat with --accept-loss"
              .formatted(name, Words.listed(lost)));
    }
    use(entry, DiskList.Use.ABANDONED);
    watcher.close(entry.number());
    return lost;
  }

  private List<VolumeName> onlyOn(int disk) {
    Function<VolumeId, List<PartitionCopies>> ask = survey;
    if (ask == null) {
      throw new DiskRefusal(setup.server() + " is still starting; try again in a moment");
    }
    volumes.known().catchUp();
    return mover.lineagesOn(disk).stream()
        .flatMap(id -> volumes.known().find(id).stream())
        .filter(known -> mayHaveLastCopy(disk, known, ask))
        .map(known -> known.spec().name())
        .sorted()
        .toList();
  }

  /** A copy counts as the last one unless the servers' reports rule that out. */
  private boolean mayHaveLastCopy(
      int disk, KnownLineage known, Function<VolumeId, List<PartitionCopies>> ask) {
    PartitionMap map = known.map().unpack();
    Locations locations = disks.locationsOf(known.id());
    int[] placed =
        IntStream.range(0, map.size())
            .filter(
                p ->
                    locations.diskOf(p) == disk && map.entry(p).replicas().contains(setup.server()))
            .toArray();
    // Where the map decides, the servers aren't asked: that opens the lineage.
    if (IntStream.of(placed).anyMatch(p -> map.entry(p).inSync().contains(setup.server()))) {
      return true;
    }
    List<PartitionCopies> reported = placed.length == 0 ? List.of() : ask.apply(known.id());
    return IntStream.of(placed)
        .anyMatch(p -> p >= reported.size() || !reported.get(p).survivesLossOf(setup.server()));
  }

  private void requireOtherDisk(DiskList.Entry entry) {
    if (disks.takingCopies().stream().allMatch(disk -> disk.number() == entry.number())) {
      throw new DiskRefusal(
          "no other disk of %s takes copies; add or undrain one, or use 'sandrift server remove'"
              .formatted(setup.server()));
    }
  }

  private DiskList.Entry entry(String name) {
    return registry
        .list()
        .find(entry -> entry.name().equals(name))
        .orElseThrow(() -> new DiskRefusal(setup.server() + " has no disk " + name));
  }

  private void use(DiskList.Entry entry, DiskList.Use use) {
    registry.change(list -> list.with(entry.number(), use));
    moves.execute(mover::hasten);
  }

  // ---- Background work.

  /** Moves partitions off full disks at once, and tells whether a refused write may fit soon. */
  public CompletableFuture<Boolean> makeRoom() {
    if (!isMoving.get()) {
      return CompletableFuture.completedFuture(false);
    }
    // All who ask share one task, since a long move may hold the thread.
    return makingRoom.updateAndGet(last -> last.isDone() ? moves.submit(mover::makeRoom) : last);
  }

  private void round(Function<VolumeId, List<PartitionCopies>> survey) {
    try {
      registry.settle();
      nameNvmeDisks();
      for (DiskList.Entry entry : registry.list().disks()) {
        if (entry.use() == DiskList.Use.ABANDONED && !countedOn(entry.number()).isEmpty()) {
          arrivals.withdraw(entry.number());
        }
      }
      mover.round(survey, isInMaintenance.getAsBoolean(), mode.get());
      forgetEmptied();
      List.copyOf(unplaced).forEach(id -> placing.execute(() -> place(id)));
    } catch (CatalogException e) {
      LOG.debug("The disks wait for ZooKeeper: {}", e.getMessage());
    }
  }

  /** The lineages whose sets count on a disk. */
  private List<VolumeId> countedOn(int disk) {
    return mover.lineagesOn(disk).stream()
        .filter(
            id ->
                volumes
                    .mapOf(id)
                    .filter(
                        map ->
                            IntStream.range(0, map.size())
                                .anyMatch(
                                    p ->
                                        disks.locationsOf(id).diskOf(p) == disk
                                            && map.entry(p).inSync().contains(setup.server())))
                    .isPresent())
        .toList();
  }

  private synchronized void forgetEmptied() {
    for (DiskList.Entry entry : registry.list().disks()) {
      int number = entry.number();
      boolean isLeaving = entry.use() == DiskList.Use.REMOVING || entry.use().isGivenUp();
      if (!isLeaving || !disks.isUnused(number)) {
        continue;
      }
      if (entry.use() == DiskList.Use.REMOVING) {
        if (mover.isSwept(number)) {
          beginErasing(number);
        }
      } else if (entry.use() == DiskList.Use.ABANDONED
          || erasures.computeIfAbsent(number, first -> erase(entry)).isDone()) {
        FaultPoint.reach(setup.server(), "disk-erased");
        registry.change(list -> list.without(number));
        erasures.remove(number);
        LOG.info("Disk {} is removed", entry.name());
      }
    }
  }

  /** Waits for a disk that doesn't work, which may be about to be opened after a restart. */
  private void beginErasing(int disk) {
    Path mount = watcher.mountOf(disk).filter(path -> disks.isWorking(disk)).orElse(null);
    if (mount != null) {
      registry.change(list -> list.erasing(disk, mount));
      FaultPoint.reach(setup.server(), "disk-given-up");
    }
  }

  /** The disk stays listed until this ends, so that it can't be added again meanwhile. */
  private CompletableFuture<?> erase(DiskList.Entry entry) {
    CompletableFuture<?> closed = watcher.close(entry.number());
    return DiskWatcher.onOwnThread(
        () -> {
          closed.join();
          try {
            NewDisks.erase(Path.of(entry.path()), entry.id());
          } catch (IOException | UncheckedIOException e) {
            LOG.warn(
                "{} can't be erased; make a new file system on it: {}", entry.path(), e.toString());
          }
          return true;
        });
  }

  private void placeSoon(VolumeId id) {
    if (unplaced.add(id)) {
      placing.execute(() -> place(id));
    }
  }

  private void place(VolumeId id) {
    if (!unplaced.remove(id)) {
      return;
    }
    try {
      KnownLineage known = volumes.known().find(id).orElse(null);
      if (known != null) {
        disks.place(known.spec(), known.map().unpack());
      } else if (disks.opened(id).isPresent()) {
        unplaced.add(id);
      }
    } catch (StoreException | RuntimeException e) {
      LOG.debug("Volume {} gets its disks later: {}", id, e.toString());
      unplaced.add(id);
    }
  }

  // ---- Reports.

  /** Whether this server is in maintenance, during which its disks may be away. */
  public boolean isInMaintenance() {
    return isInMaintenance.getAsBoolean();
  }

  /** Never empty. Doesn't block. */
  public String classOf(int disk) {
    return disks.classOf(disk);
  }

  /** Tells the planner's mode, which must not block. */
  public void followMode(Supplier<Mode> mode) {
    this.mode = mode;
  }

  /** Adds what the planner knows to the disks' statuses. Neither may block. */
  public void reportWith(IntFunction<Activity> activity, Supplier<BalanceState> balance) {
    this.activity = activity;
    this.balance = balance;
  }

  /** The disks that are or may again be in use. */
  public List<DiskList.Entry> entries() {
    return registry.list().disks().stream().filter(entry -> !entry.use().isGivenUp()).toList();
  }

  /** Counters of a disk's work by all processes; none unless it is a block device of its own. */
  public List<Long> deviceAccesses(int disk) {
    return watcher.deviceOf(disk).map(BlockDevice::accesses).orElse(List.of());
  }

  /** Whether a partition is moving to the disk that the planner wants. */
  public boolean isFollowingPlan() {
    return mover.isFollowingPlan();
  }

  /** Doesn't wait for added disks. */
  public List<DiskStatus> statuses() {
    return registry.list().disks().stream().map(this::status).toList();
  }

  /** The same without the disks that are being added, which would look missing. */
  List<DiskStatus> settledStatuses() {
    return registry.list().disks().stream()
        .filter(entry -> entry.number() < firstArriving)
        .map(this::status)
        .toList();
  }

  /** The names of the disks that are missing, hung or failed. Doesn't wait for added disks. */
  public List<String> deadDisks() {
    return settledStatuses().stream()
        .filter(DiskStatus::lacksCopies)
        .map(DiskStatus::name)
        .toList();
  }

  /** Whether the drive beneath a disk is about to fail. Doesn't block. */
  public boolean isFailing(int disk) {
    return drives.warningOf(disk).filter(SmartWarning::isFailing).isPresent();
  }

  /** The disks here that have copies of a lineage. Doesn't block. */
  public List<DiskShare> sharesOf(VolumeId id) {
    PartitionMap map = volumes.mapOf(id).orElse(null);
    if (map == null) {
      return List.of();
    }
    Locations locations = disks.locationsOf(id);
    List<DiskShare> shares = new ArrayList<>();
    for (DiskList.Entry entry : registry.list().disks()) {
      List<Integer> partitions =
          IntStream.range(0, map.size())
              .filter(p -> locations.diskOf(p) == entry.number())
              .filter(p -> map.entry(p).replicas().contains(setup.server()))
              .boxed()
              .toList();
      Optional<Disk> disk = disks.find(entry.number());
      if (!partitions.isEmpty()) {
        shares.add(
            new DiskShare(
                entry.name(),
                disk.isEmpty() ? entry.diskClass() : classOf(entry.number()),
                disk.map(its -> its.store().allocatedBytes(id)).orElse(0L),
                partitions));
      }
    }
    return shares;
  }

  /** The lists of the servers that have added disks, whether they run or not. */
  public Map<String, DiskList> ofAllServers() {
    return registry.ofAllServers();
  }

  /** What the catalog expects of any server's disks. Blocks. */
  public DiskNeed.OfServer needsOf(ServerId server, boolean isRunning, boolean isRemoved) {
    volumes.known().catchUp();
    List<KnownLineage> lineages =
        volumes.known().ids().stream().flatMap(id -> volumes.known().find(id).stream()).toList();
    Map<VolumeId, Locations> locations = registry.locationsOf(server);
    return new DiskNeed.OfServer(
        setup.cluster(),
        isRunning,
        isRemoved,
        registry.listOf(server).disks().stream()
            .filter(disk -> !disk.use().isGivenUp())
            .map(disk -> DiskNeed.of(server, disk, locations, lineages))
            .toList());
  }

  /** The disks that were found old since that time, in words. */
  public List<String> restoredSince(Instant time) {
    return arrivals.restoredSince(time);
  }

  /** The disks that keep copies which a recovery hasn't seen, in words. */
  List<String> preserved() {
    return entries().stream()
        .flatMap(
            entry ->
                mover
                    .preserved(entry.number())
                    .map(
                        words ->
                            "disk %s:%s came late: %s"
                                .formatted(setup.server(), entry.name(), words))
                    .stream())
        .toList();
  }

  private DiskStatus status(DiskList.Entry entry) {
    int number = entry.number();
    Disk disk = disks.find(number).orElse(null);
    String path =
        number == Disk.FIRST
            ? setup.dataDirectory().toString()
            : watcher.mountOf(number).map(Path::toString).orElse(entry.path());
    int lineages = mover.lineagesOn(number).size();
    State state;
    String advice = mover.problem(number).orElse("");
    if (entry.use().isGivenUp()) {
      state = State.REMOVING;
    } else if (watcher.isClosing(number) || (disk != null && disk.state() == Disk.State.GONE)) {
      state = State.MISSING;
      advice = "its files are being closed; if that doesn't end, restart the server";
    } else if (disk == null) {
      state = State.MISSING;
      advice =
          watcher
              .refusal(number)
              .orElse(
                  "is "
                      + path
                      + " mounted?"
                      + (Drive.areEncrypted(entry.drives())
                          ? " 'sandrift disk mount' unlocks and mounts it"
                          : ""));
    } else if (disk.state() == Disk.State.HUNG
        || (disk.isFirst() && disk.store().health().isHung())) {
      state = State.HUNG;
      advice = "it doesn't answer; check it, and see dmesg";
    } else if (disk.store().health().hasFailed()) {
      state = State.FAILED;
      advice =
          disk.isFirst()
              ? "see dmesg; mend it, and restart the server"
              : "see dmesg; if it was pulled and put back, run 'sandrift disk mount'. Or else remove it, or run 'umount -l "
                  + path
                  + "', mend it, and mount it";
    } else {
      state =
          switch (entry.use()) {
            case ACTIVE -> State.OK;
            case DRAINING ->
                lineages == 0 && (mover.isSwept(number) || disk.usage().allocated() == 0)
                    ? State.DRAINED
                    : State.DRAINING;
            default -> State.REMOVING;
          };
    }
    String why = advice;
    advice += mover.problem(number).filter(its -> !its.equals(why)).map("; "::concat).orElse("");
    Fullness fullness = disk == null ? Fullness.NONE : disks.fullness(disk);
    DiskStatus.Plain consent =
        entry.allowsPlain() ? DiskStatus.Plain.ALLOWED : DiskStatus.Plain.UNWANTED;
    Optional<SmartWarning> warning = drives.warningOf(number);
    return new DiskStatus(
        setup.server().value(),
        entry.name(),
        path,
        state,
        advice,
        fullness.capacityBytes(),
        fullness.storedBytes(),
        fullness.trashBytes(),
        lineages,
        disk == null ? entry.diskClass() : classOf(number),
        Math.round(10 * activity.apply(number).waitMillis()) / 10.0,
        balance.get().slow().stream()
            .filter(
                slow -> slow.part().server().equals(setup.server()) && slow.part().disk() == number)
            .map(BalanceState.SlowPart::inWords)
            .findAny()
            .orElse(null),
        drives.drivesOf(entry),
        warning.filter(SmartWarning::isFailing).map(SmartWarning::reason).orElse(null),
        warning.filter(its -> !its.isFailing()).map(SmartWarning::reason).orElse(null),
        drives.heatOf(number).orElse(null),
        drives
            .reportedAt(number)
            .map(time -> Math.max(0, Duration.between(time, Instant.now()).toSeconds()))
            .orElse(null),
        encrypts && drives.isPlain(number) ? consent : null);
  }
}
