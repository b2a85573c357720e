package io.sandrift.server.hosting.idle;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.KnownLineage;
import io.sandrift.server.hosting.OnlineVolumes;
import io.sandrift.server.replication.reconcile.ReconcileInputs;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PackedMap;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.space.CopySize;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/**
 * The queue of volumes that need background work at this server, such as a rebuild, a resync or a
 * cleanup. A volume is checked only when something has changed. Used by one thread.
 */
final class WorkBacklog {

  private final ServerId self;
  private final OnlineVolumes volumes;
  private final LocalReplicaCheck copies;
  private final Set<VolumeId> due = new LinkedHashSet<>();

  /** The queued volumes that still have an in-sync replica on a lost disk here. */
  private final Set<VolumeId> onLostDisk = new LinkedHashSet<>();

  /** Blank volumes that this server is to reassign to running servers, instead of opening them. */
  private final Set<VolumeId> blank = new LinkedHashSet<>();

  /** Blank volumes for which that has failed. */
  private final Set<VolumeId> unplaced = new HashSet<>();

  private final Set<VolumeId> withOrphanedExtents = new HashSet<>();
  private ReconcileInputs inputs = ReconcileInputs.NONE;
  private PlacementNeeds placement = new PlacementNeeds(inputs);
  private boolean hasDiskFailed;

  WorkBacklog(ServerId self, OnlineVolumes volumes, LocalReplicaCheck copies) {
    this.self = self;
    this.volumes = volumes;
    this.copies = copies;
  }

  /**
   * Checks the volumes that have changed or are being worked on. Checks all volumes if the servers,
   * the planned moves or the disk's state have changed.
   */
  void follow(Set<VolumeId> changed, ReconcileInputs current, boolean isDiskFailed) {
    Set<VolumeId> concerned = new LinkedHashSet<>();
    if (!current.equals(inputs) || isDiskFailed != hasDiskFailed) {
      inputs = current;
      placement = new PlacementNeeds(current);
      hasDiskFailed = isDiskFailed;
      // After a server's loss, volumes with data must not wait behind empty ones.
      volumes.known().ids().stream().filter(this::hasData).forEach(concerned::add);
      concerned.addAll(volumes.known().ids());
    }
    concerned.addAll(changed);
    volumes.allHosted().stream()
        .map(open -> open.spec().id())
        .filter(due::contains)
        .forEach(concerned::add);
    concerned.forEach(id -> review(id, changed.contains(id)));
  }

  /** Checks a volume again, and returns whether it needs work. */
  boolean needsWork(VolumeId id) {
    review(id, true);
    return due.contains(id)
        || volumes.known().find(id).filter(copies::hasOrphanedExtents).isPresent();
  }

  /**
   * Returns up to this many closed volumes from the head of the queue. They move to the end of the
   * queue until their work is done.
   */
  List<VolumeId> next(int most) {
    return next(due, most);
  }

  /** The same among the volumes that still count on a lost disk. */
  List<VolumeId> nextOnLostDisk(int most) {
    return next(onLostDisk, most);
  }

  boolean reliesOnLostDisk(VolumeId id) {
    return onLostDisk.contains(id);
  }

  private List<VolumeId> next(Set<VolumeId> queue, int most) {
    List<VolumeId> next =
        queue.stream().filter(id -> volumes.hosted(id).isEmpty()).limit(Math.max(0, most)).toList();
    next.forEach(queue::remove);
    queue.addAll(next);
    return next;
  }

  /**
   * Reassigns up to this many blank volumes to running servers.
   *
   * @param place returns false if it can't; the volume is then opened like any other
   * @return whether more are waiting
   */
  boolean placeBlankVolumes(int most, Predicate<LineageSpec> place) {
    for (VolumeId id : blank.stream().limit(most).toList()) {
      blank.remove(id);
      if (volumes.known().find(id).filter(volume -> !place.test(volume.spec())).isPresent()) {
        unplaced.add(id);
        review(id, false);
      }
    }
    return !blank.isEmpty();
  }

  int size() {
    return due.size() + blank.size();
  }

  /**
   * A partition that isn't here counts as large as the largest that is; its servers know better.
   */
  private IntFunction<CopySize> sizesOf(KnownLineage volume) {
    PartitionMap map = volume.map().unpack();
    long[] bytes =
        volume
            .extents()
            .map(its -> its.bytesByPartition(volume.layout()))
            .orElse(new long[map.size()]);
    long largest = Arrays.stream(bytes).max().orElse(0);
    return p -> volume.spec().copyOf(map.entry(p).inSync().contains(self) ? bytes[p] : largest);
  }

  private boolean hasData(VolumeId id) {
    return volumes
        .known()
        .find(id)
        .flatMap(KnownLineage::extents)
        .filter(some -> some.unitLimit() > 0)
        .isPresent();
  }

  private void review(VolumeId id, boolean mayHaveOrphans) {
    KnownLineage volume = volumes.known().find(id).orElse(null);
    boolean isOpen = volumes.hosted(id).isPresent();
    if (mayHaveOrphans || isOpen) {
      // The reconciler sweeps open volumes by itself.
      keep(withOrphanedExtents, id, !isOpen && volume != null && copies.hasOrphanedExtents(volume));
    }
    if (volume == null) {
      due.remove(id);
      onLostDisk.remove(id);
      blank.remove(id);
      unplaced.remove(id);
      volumes.setUsable(id, true);
      return;
    }
    PackedMap map = volume.map();
    boolean isHolder = map.replicasAt(self) > 0;
    LocalReplicaCheck.Finding found =
        copies.examine(map, isOpen, inputs.servers()::isPresent, hasDiskFailed);
    volumes.setUsable(id, found.isUsable());
    keep(onLostDisk, id, found.mustLeaveASet());
    boolean isMisplaced =
        isHolder && placement.needsWork(map, volume.spec().replicas(), () -> sizesOf(volume));
    keep(unplaced, id, isMisplaced && unplaced.contains(id));
    boolean needsNoOpening =
        isMisplaced && !isOpen && !unplaced.contains(id) && isBlankWithAbsentServer(map);
    keep(blank, id, needsNoOpening && isResponsibleFor(map));
    keep(
        due,
        id,
        found.needsWork()
            || withOrphanedExtents.contains(id)
            || (isHolder && !volume.lineage().beingTaken().isEmpty())
            || (isMisplaced && !needsNoOpening));
  }

  private boolean isBlankWithAbsentServer(PackedMap map) {
    return !map.servers().stream().allMatch(inputs.servers()::isPresent)
        && map.distinctEntries().stream().allMatch(PartitionState::isBlank);
  }

  /**
   * Whether this server is responsible for the volume. Its holders divide the volumes among them,
   * so that they don't compete for a map.
   */
  private boolean isResponsibleFor(PackedMap map) {
    List<ServerId> present = map.servers().stream().filter(inputs.servers()::isPresent).toList();
    return !present.isEmpty()
        && present.get(Math.floorMod(map.volume().hashCode(), present.size())).equals(self);
  }

  private static void keep(Set<VolumeId> set, VolumeId id, boolean isIn) {
    if (isIn) {
      set.add(id);
    } else {
      set.remove(id);
    }
  }
}
