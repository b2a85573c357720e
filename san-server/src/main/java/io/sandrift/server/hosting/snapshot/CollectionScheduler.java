package io.sandrift.server.hosting.snapshot;

import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.KnownLineage;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.store.LineageStore;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.Lineage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background pass: frees what no volume and no snapshot shows any more. One round at a time.
 */
final class CollectionScheduler {

  private static final Logger LOG = LoggerFactory.getLogger(CollectionScheduler.class);

  private final CutLineages lineages;
  private final Consumer<Lineage> guard;
  private final BooleanSupplier goOn;
  private final Set<VolumeId> changed = ConcurrentHashMap.newKeySet();
  private Map<VolumeId, CollectionTimes> times = Map.of();

  CollectionScheduler(CutLineages lineages, Consumer<Lineage> guard, BooleanSupplier goOn) {
    this.guard = guard;
    this.lineages = lineages;
    this.goOn = goOn;
  }

  /** Has a lineage looked at even if it is closed. On any thread. */
  void changed(VolumeId id) {
    changed.add(id);
  }

  /** Returns whether another round is needed. */
  boolean round() {
    Set<VolumeId> ids = new HashSet<>(changed);
    ids.forEach(changed::remove);
    ids.addAll(times.keySet());
    lineages.volumes().allHosted().forEach(volume -> ids.add(volume.spec().id()));
    Map<VolumeId, CollectionTimes> kept = new HashMap<>();
    for (VolumeId id : ids) {
      CollectionTimes its = Objects.requireNonNullElseGet(times.get(id), CollectionTimes::new);
      if (goOn.getAsBoolean() && look(id, its)) {
        kept.put(id, its);
      }
    }
    times = kept;
    return !kept.isEmpty();
  }

  /** Returns whether the next round has to look again. A closed lineage needs no routine passes. */
  private boolean look(VolumeId id, CollectionTimes its) {
    HostedLineage open = lineages.volumes().hosted(id).orElse(null);
    if (open != null) {
      Lineage lineage = open.owned().lineageGate().lineage();
      if (lineage.number() > 0 && its.isDue(lineage, open.map().version(), System.nanoTime())) {
        its.passed(pass(open.spec(), lineage), System.nanoTime());
      }
      return lineage.number() > 0;
    }

    KnownLineage closed = lineages.volumes().known().find(id).orElse(null);
    if (closed == null
        || closed.extents().isEmpty()
        || CollectionTimes.ended(closed.lineage()) == 0) {
      return false;
    }
    if (its.isDue(closed.lineage(), closed.map().version(), System.nanoTime())) {
      boolean isLast = !its.needsFollowUp();
      boolean isComplete = pass(closed.spec(), closed.lineage());
      its.passed(isComplete, System.nanoTime());
      return !(isLast && isComplete);
    }
    return true;
  }

  /** Answers {@link BranchFolding}, on the thread of the rounds. */
  boolean empty(Lineage lineage, BranchFolding.Question question) {
    Disks disks = lineages.disks();
    boolean wasLacking = disks.lacksStoreOf(lineage.id());
    List<LineageStore> stores = disks.storesOf(lineage.id());
    if (!question.isFinal() && !stores.isEmpty()) {
      guard.accept(lineage);
      collect(lineage, stores);
    }
    // A disk that is away may hold layers of these branches, like a server that is.
    return stores.stream()
            .allMatch(store -> store.isFreeOf(question.branches(), question.isFinal()))
        && !wasLacking
        && !disks.lacksStoreOf(lineage.id());
  }

  private boolean collect(Lineage lineage, List<LineageStore> stores) {
    boolean isComplete = true;
    for (LineageStore store : stores) {
      isComplete &= store.collect(lineage.views().values(), lineage.number(), goOn);
    }
    return isComplete;
  }

  private boolean pass(LineageSpec volume, Lineage lineage) {
    try {
      guard.accept(lineage);
      return collect(lineage, lineages.disks().storesOf(lineage.id()))
          && !lineages.disks().lacksStoreOf(lineage.id());
    } catch (RuntimeException e) {
      LOG.warn(
          "The space of deleted snapshots of volume '{}' will be freed later: {}",
          volume.name(),
          e.toString());
      return false;
    }
  }
}
