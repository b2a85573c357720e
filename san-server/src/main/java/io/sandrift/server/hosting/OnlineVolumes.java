package io.sandrift.server.hosting;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.HostedLineages;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.KnownLineages;
import io.sandrift.server.block.SpaceReclaimer;
import io.sandrift.server.hosting.trash.TrashSpace;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.lineage.SnapshotName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * This server's registry of its open lineages (a lineage is a volume with its snapshots and
 * clones), and of all volumes and snapshots that initiators can log in to, open or not. Changed by
 * {@link CatalogFollower}, and queried on any thread.
 */
public final class OnlineVolumes implements HostedLineages {

  /** Guarded by this, like the others. */
  private final Map<VolumeId, OpenLineage> lineages = new HashMap<>();

  private final Map<VolumeId, PublishedLun> volumes = new HashMap<>();

  private final Map<VolumeName, PublishedLun> named = new HashMap<>();
  private final Map<VolumeName, PublishedLun> byKey = new HashMap<>();
  private final Map<String, PublishedLun> byTarget = new HashMap<>();

  /** The published snapshots, by their volumes' ids. */
  private final Map<VolumeId, List<PublishedLun>> snapshots = new HashMap<>();

  private final Set<PublishedLun> openDisks = new HashSet<>();
  private final Set<VolumeId> unusable = new HashSet<>();
  private final KnownLineages known;
  private final TrashSpace trash;
  private final SpaceReclaimer space;
  private final Supplier<Optional<? extends Opener>> opener;

  /** Opens a lineage at all servers that hold it. */
  public interface Opener {
    CompletableFuture<HostedLineage> open(VolumeId id);
  }

  private final Set<VolumeId> unopened = new HashSet<>();

  /**
   * @param space asked to free space when a write finds a disk full
   * @param opener while it is empty, {@link #open} finds only the lineages that are open already
   */
  public OnlineVolumes(
      CatalogCache catalogCache,
      Disks disks,
      SpaceReclaimer space,
      Supplier<Optional<? extends Opener>> opener) {
    this.opener = opener;
    this.space = space;
    this.known = new CachedLineages(catalogCache, disks);
    this.trash = new TrashSpace(catalogCache, disks::allocatedBytes, System::nanoTime);
  }

  /** The workers and the clock for everything that works on these volumes. */
  SpaceReclaimer space() {
    return space;
  }

  public TrashSpace trash() {
    return trash;
  }

  @Override
  public void askForSpace(Collection<ServerId> servers) {
    trash.askForCopies(servers);
  }

  @Override
  public long trashBytes() {
    return trash.bytes();
  }

  @Override
  public KnownLineages known() {
    return known;
  }

  @Override
  public CompletableFuture<HostedLineage> open(VolumeId id) {
    return opener
        .get()
        .map(everywhere -> everywhere.open(id))
        .orElseGet(
            () -> CompletableFuture.completedFuture(hosted(id)).thenApply(Optional::orElseThrow));
  }

  public Optional<ClosableLineage> closable(VolumeId id) {
    return lineage(id).map(ClosableLineage.class::cast);
  }

  public synchronized List<ClosableLineage> allClosable() {
    return List.copyOf(lineages.values());
  }

  @Override
  public Optional<HostedLineage> hosted(VolumeId id) {
    return lineage(id).map(HostedLineage.class::cast);
  }

  @Override
  public synchronized List<HostedLineage> allHosted() {
    return List.copyOf(lineages.values());
  }

  /** Whether none of the lineages has partitions at that server. */
  public boolean areAllAwayFrom(ServerId server) {
    return !known.holders().contains(server)
        && allHosted().stream().noneMatch(volume -> volume.map().servers().contains(server));
  }

  /** The names of all targets of these lineages. */
  public synchronized Set<String> targetsOf(Set<VolumeId> ids) {
    return disks().stream()
        .filter(open -> ids.contains(open.volume().lineage()))
        .map(open -> open.disk().targetName())
        .collect(Collectors.toSet());
  }

  /**
   * Makes a lineage durable at all its servers, through this server's route to one of its open
   * volumes.
   */
  public CompletableFuture<IoStatus> flush(VolumeId lineage) {
    CompletableFuture<IoStatus> flushed = new CompletableFuture<>();
    openDisks().stream()
        .filter(disk -> !disk.disk().isSnapshot() && disk.volume().lineage().equals(lineage))
        .flatMap(disk -> disk.opened().stream())
        .filter(OpenLun::use)
        .findAny()
        .ifPresentOrElse(
            open -> open.device().flush(flushed::complete),
            () -> flushed.complete(IoStatus.UNAVAILABLE));
    return flushed;
  }

  private synchronized List<PublishedLun> disks() {
    List<PublishedLun> all = new ArrayList<>(volumes.values());
    snapshots.values().forEach(all::addAll);
    return all;
  }

  synchronized List<PublishedLun> openDisks() {
    return List.copyOf(openDisks);
  }

  /**
   * @param opened null when it is closed
   */
  synchronized void setOpen(PublishedLun disk, @Nullable OpenLun opened) {
    disk.setOpen(opened);
    if (opened == null) {
      openDisks.remove(disk);
    } else {
      openDisks.add(disk);
    }
  }

  synchronized Optional<OpenLineage> lineage(VolumeId id) {
    return Optional.ofNullable(lineages.get(id));
  }

  synchronized Optional<PublishedLun> find(VolumeId id) {
    return Optional.ofNullable(volumes.get(id));
  }

  synchronized Optional<PublishedLun> find(VolumeName name) {
    return Optional.ofNullable(named.get(name));
  }

  /** The other volumes that have this volume's key or target here. */
  synchronized List<Volume> conflictingWith(Volume volume) {
    return Stream.of(byKey.get(volume.key()), byTarget.get(volume.targetName()))
        .filter(Objects::nonNull)
        .map(PublishedLun::volume)
        .filter(other -> !other.id().equals(volume.id()))
        .distinct()
        .toList();
  }

  synchronized Optional<PublishedLun> find(SnapshotName name) {
    return find(name.volume()).stream()
        .flatMap(volume -> snapshotsOf(volume.volume().id()).stream())
        .filter(snapshot -> snapshot.disk().name().equals(name.toString()))
        .findAny();
  }

  synchronized List<PublishedLun> snapshotsOf(VolumeId volume) {
    return List.copyOf(snapshots.getOrDefault(volume, List.of()));
  }

  synchronized boolean contains(PublishedLun disk) {
    VolumeId id = disk.volume().id();
    return disk.equals(volumes.get(id)) || snapshotsOf(id).contains(disk);
  }

  /**
   * The lineages that could not be opened when that was last tried, and closed ones whose copies
   * here can't be used.
   */
  public synchronized Set<VolumeId> unopened() {
    return Stream.concat(
            unopened.stream(), unusable.stream().filter(id -> !lineages.containsKey(id)))
        .collect(Collectors.toUnmodifiableSet());
  }

  synchronized boolean hasFailedToOpen(VolumeId lineage) {
    return unopened.contains(lineage);
  }

  /**
   * Records whether this server has the replicas that a closed lineage's partition map expects
   * here.
   */
  public synchronized void setUsable(VolumeId lineage, boolean isUsable) {
    if (isUsable) {
      unusable.remove(lineage);
    } else {
      unusable.add(lineage);
    }
  }

  synchronized void putUnopened(VolumeId lineage) {
    unopened.add(lineage);
  }

  /** All volumes, clones too. */
  public synchronized List<Volume> all() {
    return volumes.values().stream().map(PublishedLun::volume).toList();
  }

  synchronized void put(OpenLineage lineage) {
    lineages.put(lineage.spec().id(), lineage);
    unopened.remove(lineage.spec().id());
  }

  /** Applies a change that keeps the volume's key and target. */
  synchronized void change(PublishedLun disk, LunSpec now) {
    named.remove(disk.volume().name(), disk);
    disk.become(now);
    put(disk);
  }

  /** Records that a volume or a snapshot is online. */
  synchronized void put(PublishedLun disk) {
    Volume volume = disk.volume();
    if (!disk.disk().isSnapshot()) {
      named.put(volume.name(), disk);
      byKey.put(volume.key(), disk);
      byTarget.put(volume.targetName(), disk);
      volumes.put(volume.id(), disk);

    } else if (!contains(disk)) {
      snapshots.computeIfAbsent(volume.id(), id -> new ArrayList<>()).add(disk);
    }
    notifyAll();
  }

  synchronized void removeLineage(VolumeId id) {
    lineages.remove(id);
    unopened.remove(id);
  }

  synchronized void remove(PublishedLun disk) {
    Volume volume = disk.volume();
    named.remove(volume.name(), disk);
    byKey.remove(volume.key(), disk);
    byTarget.remove(volume.targetName(), disk);
    volumes.remove(volume.id(), disk);
    snapshots.getOrDefault(volume.id(), new ArrayList<>()).remove(disk);
    snapshots.remove(volume.id(), List.of());
    notifyAll();
  }

  /** Waits until the snapshot is presented or withdrawn; returns false on timeout. */
  boolean awaitPublished(SnapshotName name, boolean isPublished, Duration timeout) {
    return await(() -> find(name).isPresent() == isPublished, timeout);
  }

  /**
   * Waits until this version of the volume, or a newer one, is online; returns false on timeout.
   */
  boolean awaitOnline(Volume volume, Duration timeout) {
    return await(
        () -> {
          PublishedLun found = volumes.get(volume.id());
          return found != null && found.volume().version() >= volume.version();
        },
        timeout);
  }

  /** Waits until the volume is removed; returns false on timeout. */
  boolean awaitGone(VolumeId id, Duration timeout) {
    return await(() -> !volumes.containsKey(id), timeout);
  }

  private synchronized boolean await(BooleanSupplier condition, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      while (!condition.getAsBoolean()) {
        long left = deadline - System.nanoTime();
        if (left <= 0) {
          return false;
        }
        TimeUnit.NANOSECONDS.timedWait(this, left);
      }
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
