package io.sandrift.server.hosting.snapshot;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.task.Worker;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.KnownLineage;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.store.LineageStore;
import io.sandrift.server.store.space.StoreUsage;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.Lineage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Schedules the garbage collection that frees data which no volume or snapshot refers to any more.
 * One run is active at a time, and works on all disks in parallel.
 */
final class SnapshotGcScheduler {

  private static final Logger LOG = LoggerFactory.getLogger(SnapshotGcScheduler.class);

  /** One garbage collection pass over a lineage's stores. */
  private static final class Pass {
    final Lineage lineage;
    final String name;
    volatile boolean isComplete = true;

    Pass(Lineage lineage, String name) {
      this.lineage = lineage;
      this.name = name;
    }

    void failed(RuntimeException e) {
      FaultHandler.reportIfBug("Freeing deleted snapshots", e);
      isComplete = false;
      LOG.warn(
          "The space of deleted snapshots of volume '{}' will be freed later: {}",
          name,
          e.toString());
    }
  }

  /**
   * @param isLast whether the lineage needs no further check once this pass is complete
   */
  private record Due(Pass pass, SnapshotGcTimes times, boolean isLast) {}

  private final LocalLineageAccess lineages;
  private final Consumer<Lineage> guard;
  private final BooleanSupplier shouldContinue;
  private final Set<VolumeId> changed = ConcurrentHashMap.newKeySet();

  /**
   * The cluster's lineages that lack a copy. No merge waits while there are any, since a rebuild
   * that finds no space purges the trash.
   */
  private final Set<VolumeId> degraded = new HashSet<>();

  private Map<VolumeId, SnapshotGcTimes> times = Map.of();

  SnapshotGcScheduler(
      LocalLineageAccess lineages, Consumer<Lineage> guard, BooleanSupplier shouldContinue) {
    this.guard = guard;
    this.lineages = lineages;
    this.shouldContinue = shouldContinue;
  }

  /** Makes the next run check a lineage, even if it is closed. On any thread. */
  void changed(VolumeId id) {
    changed.add(id);
  }

  /** Returns whether another round is needed. */
  boolean runOnce() {
    Set<VolumeId> ids = new HashSet<>(changed);
    ids.forEach(changed::remove);
    ids.forEach(this::noteRedundancy);
    ids.addAll(times.keySet());
    lineages.volumes().allHosted().forEach(volume -> ids.add(volume.spec().id()));
    Map<VolumeId, SnapshotGcTimes> kept = new HashMap<>();
    List<Due> due = new ArrayList<>();
    for (VolumeId id : ids) {
      SnapshotGcTimes its = Objects.requireNonNullElseGet(times.get(id), SnapshotGcTimes::new);
      if (shouldContinue.getAsBoolean() && check(id, its, due)) {
        kept.put(id, its);
      }
    }
    collect(due.stream().map(Due::pass).filter(pass -> pass.isComplete).toList());
    for (Due each : due) {
      VolumeId id = each.pass().lineage.id();
      boolean isComplete = each.pass().isComplete && !lineages.disks().lacksStoreOf(id);
      each.times().passed(isComplete, System.nanoTime());
      each.times().delay().passed(System.nanoTime(), usedBytes(id));
      if (isComplete && each.isLast()) {
        kept.remove(id);
      }
    }
    times = kept;
    return !kept.isEmpty();
  }

  /**
   * Returns whether the next run must check the lineage again. A closed lineage needs no routine
   * passes.
   */
  private boolean check(VolumeId id, SnapshotGcTimes its, List<Due> due) {
    HostedLineage open = lineages.volumes().hosted(id).orElse(null);
    if (open != null) {
      Lineage lineage = open.gates().snapshotGate().lineage();
      if (lineage.number() > 0 && lineage.beingTaken().isEmpty()) {
        lineages.disks().storesOf(id).forEach(store -> store.seal(lineage.number()));
      }
      if (lineage.number() > 0 && mustCollect(lineage, open.map().version(), its)) {
        due.add(new Due(guarded(open.spec(), lineage), its, false));
      }
      return lineage.number() > 0;
    }

    KnownLineage closed = lineages.volumes().known().find(id).orElse(null);
    if (closed == null
        || closed.extents().isEmpty()
        || SnapshotGcTimes.ended(closed.lineage()) == 0) {
      return false;
    }
    if (its.isDue(closed.lineage(), closed.map().version(), System.nanoTime())) {
      due.add(new Due(guarded(closed.spec(), closed.lineage()), its, !its.needsFollowUp()));
    }
    return true;
  }

  private boolean mustCollect(Lineage lineage, int mapVersion, SnapshotGcTimes its) {
    long now = System.nanoTime();
    its.delay().observe(SnapshotGcTimes.live(lineage), usedBytes(lineage.id()));
    return its.isDue(lineage, mapVersion, now)
        && !(degraded.isEmpty() && its.delay().mayWait(now, () -> usages(lineage.id())));
  }

  private void noteRedundancy(VolumeId id) {
    if (lineages.volumes().known().find(id).filter(KnownLineage::lacksACopy).isPresent()) {
      degraded.add(id);
    } else {
      degraded.remove(id);
    }
  }

  private long usedBytes(VolumeId id) {
    return lineages.disks().working().stream()
        .mapToLong(disk -> disk.store().allocatedBytes(id))
        .sum();
  }

  private List<StoreUsage> usages(VolumeId id) {
    return lineages.disks().working().stream()
        .filter(disk -> disk.store().find(id).isPresent())
        .map(SnapshotGcScheduler::usage)
        .toList();
  }

  /** A disk that can't tell its free space counts as full. */
  private static StoreUsage usage(Disk disk) {
    try {
      return disk.store().usageOnDisk();
    } catch (IOException e) {
      return new StoreUsage(0, 0, 0);
    }
  }

  /** Answers {@link BranchFolding}, on the thread of the rounds. */
  boolean empty(Lineage lineage, BranchFolding.Question question) {
    Disks disks = lineages.disks();
    boolean wasLacking = disks.lacksStoreOf(lineage.id());
    List<LineageStore> stores = disks.storesOf(lineage.id());
    if (!question.isFinal() && !stores.isEmpty()) {
      guard.accept(lineage);
      collect(List.of(new Pass(lineage, lineage.id().toString())));
    }
    // An absent disk may hold layers of these branches, like an absent server.
    return stores.stream()
            .allMatch(store -> store.isFreeOf(question.branches(), question.isFinal()))
        && !wasLacking
        && !disks.lacksStoreOf(lineage.id());
  }

  /** A pass that the guard refuses has failed before it begins. */
  private Pass guarded(LineageSpec volume, Lineage lineage) {
    Pass pass = new Pass(lineage, volume.name().toString());
    try {
      guard.accept(lineage);
    } catch (RuntimeException e) {
      pass.failed(e);
    }
    return pass;
  }

  /** Each disk goes through the passes on a thread of its own. Returns when all have ended. */
  private void collect(List<Pass> passes) {
    List<Disk> disks = lineages.disks().working();
    if (passes.isEmpty() || disks.isEmpty()) {
      return;
    }
    try (Worker threads = new Worker("snapshots-free", disks.size())) {
      List<CompletableFuture<?>> ends = new ArrayList<>();
      for (Disk disk : disks) {
        ends.add(threads.submit(() -> passes.forEach(pass -> collect(pass, disk))));
      }
      CompletableFuture.allOf(ends.toArray(CompletableFuture<?>[]::new)).join();
    }
  }

  private void collect(Pass pass, Disk disk) {
    Lineage lineage = pass.lineage;
    try {
      LineageStore store = disk.store().find(lineage.id()).orElse(null);
      if (store != null
          && !(disk.isWorking()
              && store.collect(lineage.views().values(), lineage.number(), shouldContinue))) {
        pass.isComplete = false;
      }
    } catch (RuntimeException e) {
      pass.failed(e);
    }
  }
}
