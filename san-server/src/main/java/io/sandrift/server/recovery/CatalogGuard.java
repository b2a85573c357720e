package io.sandrift.server.recovery;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.RestoreChecks;
import io.sandrift.server.replication.protocol.RestoreDetection;
import io.sandrift.server.store.StoreActivity;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.CatalogRefusedException;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.partition.MissingDisk;
import io.sandrift.volume.partition.PackedMap;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Protects a running server's data from a ZooKeeper that may have been restored from a backup, and
 * whose catalog (the record of volumes and where their data are) would then be outdated. It lets
 * the server open, change or free a lineage (a volume with its snapshots and clones) only once
 * enough servers have compared ZooKeeper with their disks. Safe for all threads.
 */
public final class CatalogGuard implements RestoreChecks, AutoCloseable {
  /** After a cold start, the other servers get this long before their absence raises an alert. */
  private static final Duration GRACE = Duration.ofSeconds(15);

  /** Stands for no lineage where only the rest of the catalog is to be saved. */
  private static final VolumeId NO_LINEAGE = new VolumeId(new UUID(0, 0));

  private final CatalogCheck check;
  private final CatalogCache catalogCache;
  private final LegacyLineageMigration legacyFiles;
  private final CounterSchedule counterSchedule;
  private final long startedAt = System.nanoTime();

  /**
   * @param check has begun
   * @param store shows whether the store is being written
   */
  public CatalogGuard(
      CatalogCheck check,
      CatalogCache catalogCache,
      LegacyLineageMigration legacyFiles,
      Supplier<StoreActivity> store) {
    this.check = check;
    this.catalogCache = catalogCache;
    this.legacyFiles = legacyFiles;
    this.counterSchedule =
        new CounterSchedule(check, () -> store.get().flushes() + store.get().dirtyBytes());
  }

  /**
   * Called once the catalog cache is loaded.
   *
   * @param beforeReturn see {@link LegacyLineageMigration#migrate}
   */
  public void start(Consumer<Volume> beforeReturn) {
    legacyFiles.migrate(
        beforeReturn,
        () -> {
          saveChanges();
          return check.saveFailure().isEmpty();
        });
    counterSchedule.start();
  }

  /**
   * Returns once the lineage is saved. A failure to write the saved catalog is no reason to refuse.
   *
   * @throws CatalogException if the lineage may not be served
   */
  public void beforeOpening(Lineage lineage) {
    await(save(lineage.id()));
    legacyFiles.requireNoObstacle(lineage.id());
    Set<ServerId> members = membersOf(lineage.id());
    if (!mayServe(members)) {
      throw new UnconfirmedCatalogException(waitingFor(members));
    }
  }

  /**
   * Returns once the lineage is saved.
   *
   * @throws CatalogException if none of the lineage's data may be freed now
   */
  public void beforeCollecting(Lineage lineage) {
    await(save(lineage.id()));
    requireMayFree(lineage.id(), membersOf(lineage.id()));
    if (catalogCache.map(lineage.id()).stream()
        .anyMatch(map -> map.servers().stream().anyMatch(MissingDisk::isPlaceholder))) {
      throw new CatalogRefusedException(
          "a restored data directory is kept as it is until 'sandrift volume recover'");
    }
    check
        .saveFailure()
        .ifPresent(
            failure -> {
              throw new UnavailableException(
                  "this server's copy of the catalog can't be written: " + failure, failure);
            });
  }

  /** Returns once all changes of the catalog so far are saved, apart from partition maps. */
  public void saveChanges() {
    await(save(NO_LINEAGE));
  }

  @Override
  public CompletableFuture<?> save(VolumeId lineage) {
    return check.save(lineage);
  }

  @Override
  public CompletableFuture<?> raiseCounter() {
    return counterSchedule.raise();
  }

  @Override
  public boolean mayChange(PartitionMap map) {
    return check.agrees() && mayServe(MissingDisk.without(map.servers()));
  }

  @Override
  public CompletableFuture<?> beforeFreeing(PartitionMap map) {
    return save(map.volume())
        .thenRun(() -> requireMayFree(map.volume(), MissingDisk.without(map.servers())));
  }

  /** The servers that hold data, and haven't checked this ZooKeeper. Doesn't block. */
  public Set<ServerId> unchecked() {
    return unchecked(holders());
  }

  /** Stops waiting for these servers to check ZooKeeper. Blocks. */
  public void waive(Set<ServerId> servers) {
    check.waive(servers);
  }

  /** The volumes that wait for unchecked servers. Doesn't block. */
  public List<VolumeName> waitingVolumes() {
    return unchecked().isEmpty()
        ? List.of()
        : catalogCache.volumes().stream()
            .filter(volume -> !mayServe(membersOf(volume.lineage())))
            .map(Volume::name)
            .toList();
  }

  /** What to do if a lineage waits for unchecked servers. Doesn't block. */
  public Optional<String> adviceFor(VolumeId lineage) {
    Set<ServerId> members = membersOf(lineage);
    return unchecked(members).isEmpty() || mayServe(members)
        ? Optional.empty()
        : Optional.of(waitingFor(members));
  }

  /** Why volumes can't be opened here, each with what to do. Doesn't block. */
  public List<String> obstacles() {
    List<String> obstacles = new ArrayList<>(legacyFiles.obstacles());
    if (System.nanoTime() - startedAt > GRACE.toNanos() && !waitingVolumes().isEmpty()) {
      obstacles.add(waitingFor(holders()));
    }
    return obstacles;
  }

  /** What was put back into ZooKeeper since that time, in words. Doesn't block. */
  public Optional<String> restoredSince(Instant time) {
    Instant recovered = Instant.ofEpochMilli(check.identity().recoveredMillis());
    return recovered.isAfter(time)
        ? Optional.of(
            "the catalog was rebuilt from the servers' disks at "
                + recovered
                + "; plans that were running are gone")
        : legacyFiles.restoredSince(time);
  }

  /** Raises the counter a last time. */
  @Override
  public void close() {
    counterSchedule.close();
  }

  /** Servers that were removed long ago keep their counters, so either majority is enough. */
  private boolean mayServe(Set<ServerId> members) {
    Set<ServerId> holders = holders();
    Set<ServerId> all = new HashSet<>(holders);
    all.addAll(check.counted());
    return RestoreDetection.RULES.mayServe(members, holders, check::isChecked)
        || RestoreDetection.RULES.mayServe(members, all, check::isChecked);
  }

  private void requireMayFree(VolumeId lineage, Set<ServerId> members) {
    legacyFiles.requireNoObstacle(lineage);
    if (!unchecked(members).isEmpty()) {
      throw new UnavailableException(waitingFor(members));
    }
  }

  private String waitingFor(Set<ServerId> members) {
    Set<ServerId> absent = unchecked(members);
    return ("only %s could tell whether ZooKeeper was restored from a backup; start what is missing, or if that can't be done,"
            + " run 'sandrift cluster recover --is-off %s'")
        .formatted(
            Words.listed(absent),
            absent.stream().map(ServerId::value).collect(Collectors.joining(",")));
  }

  private Set<ServerId> unchecked(Set<ServerId> servers) {
    return servers.stream()
        .filter(server -> !check.isChecked(server))
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private Set<ServerId> holders() {
    return MissingDisk.without(catalogCache.holders());
  }

  /** A map that the catalog cache lacks was placed a moment ago, on servers that run. */
  private Set<ServerId> membersOf(VolumeId lineage) {
    return MissingDisk.without(catalogCache.map(lineage).map(PackedMap::servers).orElse(List.of()));
  }

  private static void await(CompletableFuture<?> saved) {
    try {
      saved.join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof CatalogException explained
          ? explained
          : new UnavailableException(
              "the catalog can't be saved on this server's disk now (" + e.getCause() + ")", e);
    }
  }
}
