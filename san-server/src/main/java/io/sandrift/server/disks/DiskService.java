package io.sandrift.server.disks;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.block.KnownLineage;
import io.sandrift.server.disks.drive.Drives;
import io.sandrift.server.disks.drive.SmartWarning;
import io.sandrift.server.hosting.Hosting;
import io.sandrift.server.hosting.OnlineVolumes;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.replication.disks.Locations;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.volume.api.disks.DiskNeedsView;
import io.sandrift.volume.api.disks.DiskView;
import io.sandrift.volume.api.disks.Drive;
import io.sandrift.volume.balance.BalanceMode;
import io.sandrift.volume.balance.BalanceState;
import io.sandrift.volume.balance.ServerReport.Activity;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.redundancy.PartitionHealth;
import io.sandrift.volume.text.Words;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entry point for commands and queries about this server's disks: add, drain, remove and
 * status. A command is validated and recorded here. {@link DiskUpkeep} carries it out in the
 * background, so it continues after a restart. Safe for all threads.
 */
public final class DiskService implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(DiskService.class);
  private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration DRIVE_PAUSE = Duration.ofSeconds(10);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(3);

  private final DiskSetup setup;
  private final Disks disks;
  private final DiskRegistry registry;
  private final DiskCounters counters;
  private final DiskAdmissionCheck arrivals;
  private final OnlineVolumes volumes;
  private final ClusterState cluster;
  private final NewDisks newDisks;
  private final DiskWatcher watcher;
  private final DiskUpkeep upkeep;
  private final MovableCopies copies;
  private final DriveWatcher drives;
  private final DiskStatusReporter reports;
  private final Worker driveChecks;

  /** Whether this server is a member. */
  private volatile boolean isStarted;

  /** The disks from this number on are being added: listed, but perhaps not open yet. */
  private volatile int firstArriving = Integer.MAX_VALUE;

  /**
   * What the disks' background work and reports need to know of the cluster. Only {@code copies}
   * may block.
   *
   * @param mode the planner's mode
   * @param copies asks the servers about the copies of a lineage; called only after {@link #start}
   * @param isInMaintenance whether this server is; called only after {@link #start}
   * @param activity what the planner has measured of a disk
   */
  public record ClusterState(
      Supplier<BalanceMode> mode,
      Function<VolumeId, List<PartitionHealth>> copies,
      BooleanSupplier isInMaintenance,
      IntFunction<Activity> activity,
      Supplier<BalanceState> balance) {}

  public DiskService(
      DiskSetup setup,
      Disks disks,
      DiskRegistry registry,
      DiskCounters counters,
      DiskAdmissionCheck arrivals,
      Hosting hosting,
      OnlineVolumes volumes,
      ClusterState cluster) {
    this.driveChecks = Worker.deferrable("disk-drives");
    this.setup = setup;
    this.disks = disks;
    this.registry = registry;
    this.counters = counters;
    this.arrivals = arrivals;
    this.volumes = volumes;
    this.cluster = cluster;
    this.newDisks = new NewDisks(setup);
    this.watcher = new DiskWatcher(setup, disks, registry, counters, arrivals::prepare);
    this.upkeep = new DiskUpkeep(setup, disks, registry, arrivals, hosting, volumes, watcher, this);
    this.copies = upkeep.copies;
    this.drives = new DriveWatcher(Drives.OF_THIS_MACHINE, disks, registry, this::devicesOf);
    this.reports =
        new DiskStatusReporter(setup, copies, registry, watcher, drives, upkeep.mover, cluster);
  }

  private List<Path> devicesOf(int disk) {
    return disk == Disk.FIRST
        ? Mount.devicesAt(setup.dataDirectory())
        : watcher.deviceOf(disk).map(BlockDevice::inSysfs).orElse(List.of());
  }

  /** Opens the disks that are there. Called before any volume is opened. */
  public void openDisks() {
    disks.first().setFoundClass(Mount.classAt(setup.dataDirectory()));
    disks.onUnplaced(upkeep::placeSoon);
    if (disks.hasAdded()) {
      setup.beforeFirstDisk().run();
      watcher.searchNow(OPEN_TIMEOUT);
    }
  }

  /** Begins the background work. Called once this server is a member. */
  public void start() {
    isStarted = true;
    driveChecks.execute(() -> checkDrives(false));
    driveChecks.every(DRIVE_PAUSE, () -> checkDrives(!isInMaintenance()));
    startMoves();
  }

  private void checkDrives(boolean mayDrain) {
    reports.encrypts = setup.encrypts().getAsBoolean();
    drives.poll(mayDrain);
    Map<Integer, Path> paths = new HashMap<>(Map.of(Disk.FIRST, setup.dataDirectory()));
    for (Disk disk : disks.working()) {
      watcher.mountOf(disk.number()).ifPresent(mount -> paths.putIfAbsent(disk.number(), mount));
    }
    reports.enlarged.poll(paths);
  }

  private void startMoves() {
    upkeep.start(cluster.copies(), this::isInMaintenance, cluster.mode());
  }

  /** Closes the added disks, after all that writes them has stopped. */
  public void closeDisks() {
    upkeep.closeSpares();
    counters.close();
    watcher.close();
  }

  /** Stops the background work. */
  @Override
  public void close() {
    driveChecks.close();
    upkeep.stop(STOP_TIMEOUT);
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
        // A plain directory for a trial isn't refused for lack of encryption; it only raises the
        // alert.
        if (!allowsPlain
            && !mayShare
            && setup.encrypts().getAsBoolean()
            && UnencryptedDisks.contains(mount)) {
          throw UnencryptedDisks.refusal(mount.toString());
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
        setup.beforeFirstDisk().run();
        counters.begin(registry.list().nextNumber());
        registry.change(
            list ->
                (sparesSystemDisk ? list.with(Disk.FIRST, DiskList.Use.DRAINING) : list)
                    .with(label.id(), NewDisks.nameOf(mount), mount)
                    .withClass(list.nextNumber(), diskClass)
                    .allowingPlain(list.nextNumber(), allowsPlain));
        LOG.info("{} is added as a disk", mount);
      }
      watcher.searchNow(OPEN_TIMEOUT);
    } finally {
      firstArriving = Integer.MAX_VALUE;
    }
    upkeep.classifyNvmeDisks();
    if (isStarted) {
      startMoves();
    }
    // Copies are rebuilt on a replacement machine before it gets its disks.
    if (hadOnlySystemDisk && doOthersSpareSystemDisks() && drives.canSpare(Set.of(Disk.FIRST))) {
      drain(DiskList.DATA_DIRECTORY);
    }
    DiskWatcher.awaitAll(List.of(driveChecks.submit(() -> checkDrives(false))), STOP_TIMEOUT);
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
      throw UnencryptedDisks.refusal("disk " + setup.server() + ":" + name);
    }
    if (entry.use() != DiskList.Use.ACTIVE) {
      use(entry, DiskList.Use.ACTIVE);
    }
  }

  /**
   * Drains and erases a working disk, or abandons one that doesn't work.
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
    if (!reports.status(entry).lacksCopies()) {
      if (!copies.lineagesOn(entry.number()).isEmpty()) {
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
    Function<VolumeId, List<PartitionHealth>> ask = cluster.copies();
    if (!isStarted) {
      throw new DiskRefusal(setup.server() + " is still starting; try again in a moment");
    }
    volumes.known().catchUp();
    return copies.lineagesOn(disk).stream()
        .flatMap(id -> volumes.known().find(id).stream())
        .filter(known -> mayHaveLastCopy(disk, known, ask))
        .map(known -> known.spec().name())
        .sorted()
        .toList();
  }

  /** A copy counts as the last one unless the servers' reports rule that out. */
  private boolean mayHaveLastCopy(
      int disk, KnownLineage known, Function<VolumeId, List<PartitionHealth>> ask) {
    PartitionMap map = known.map().unpack();
    // Where the map decides, the servers aren't asked: that opens the lineage.
    if (!copies.partitionsOn(disk, known.id(), map, copies::isInSync).isEmpty()) {
      return true;
    }
    List<Integer> placed = copies.partitionsOn(disk, known.id(), map, copies::isPlaced);
    List<PartitionHealth> reported = placed.isEmpty() ? List.of() : ask.apply(known.id());
    return placed.stream()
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
    upkeep.retryNow();
  }

  /** Moves partitions off full disks at once, and tells whether a refused write may fit soon. */
  public CompletableFuture<Boolean> freeUpSpace() {
    return upkeep.freeUpSpace();
  }

  // ---- Reports.

  /** Whether this server is in maintenance, during which its disks may be away. */
  public boolean isInMaintenance() {
    return isStarted && cluster.isInMaintenance().getAsBoolean();
  }

  /** Never empty. Doesn't block. */
  public String classOf(int disk) {
    return disks.classOf(disk);
  }

  /** The disks that are or may again be in use. */
  public List<DiskList.Entry> entries() {
    return registry.list().disks().stream().filter(entry -> !entry.use().isGivenUp()).toList();
  }

  /** Counters of a disk's work by all processes; none unless it is a block device of its own. */
  public List<Long> deviceAccesses(int disk) {
    return watcher.deviceOf(disk).map(BlockDevice::accesses).orElse(List.of());
  }

  /** The space that the copies of dead disks are about to take on this server's other disks. */
  public long rebuildingBytes() {
    return upkeep.mover.rebuildingBytes();
  }

  /** Whether a partition is moving to the disk that the planner wants. */
  public boolean isFollowingPlan() {
    return upkeep.mover.isFollowingPlan();
  }

  /** Doesn't wait for added disks. */
  public List<DiskView> statuses() {
    return registry.list().disks().stream().map(reports::status).toList();
  }

  /** The same without the disks that are being added, which would look missing. */
  public List<DiskView> settledStatuses() {
    return registry.list().disks().stream()
        .filter(entry -> entry.number() < firstArriving)
        .map(reports::status)
        .toList();
  }

  /** Whether the drive beneath a disk is about to fail. Doesn't block. */
  public boolean isFailing(int disk) {
    return drives.warningOf(disk).filter(SmartWarning::isFailing).isPresent();
  }

  /** The disks here that have copies of a lineage. Doesn't block. */
  public List<DiskShare> sharesOf(VolumeId id) {
    return volumes.mapOf(id).map(map -> reports.sharesOf(id, map)).orElse(List.of());
  }

  /** The lists of the servers that have added disks, whether they run or not. */
  public Map<String, DiskList> ofAllServers() {
    return registry.ofAllServers();
  }

  /** What the catalog expects of any server's disks. Blocks. */
  public DiskNeedsView needsOf(ServerId server, boolean isRunning, boolean isRemoved) {
    List<KnownLineage> lineages = copies.lineages();
    Map<VolumeId, Locations> locations = registry.locationsOf(server);
    return new DiskNeedsView(
        setup.cluster(),
        isRunning,
        isRemoved,
        registry.listOf(server).disks().stream()
            .filter(disk -> !disk.use().isGivenUp())
            .map(disk -> DiskDependents.of(server, disk, locations, lineages))
            .toList());
  }

  /**
   * Messages about the disks that were found to be restored or to have a damaged write log since
   * that time.
   */
  public List<String> restoredSince(Instant time) {
    return arrivals.restoredSince(time);
  }

  /** The disks that keep copies which a recovery hasn't seen, in words. */
  List<String> preserved() {
    List<String> found = new ArrayList<>();
    for (DiskList.Entry entry : entries()) {
      String late = "disk %s:%s came late: ".formatted(setup.server(), entry.name());
      reports.preserved(entry.number()).map(late::concat).ifPresent(found::add);
    }
    return found;
  }
}
