package io.sandrift.server.hosting.standby;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.hosting.Disconnects;
import io.sandrift.server.hosting.FencedCopy;
import io.sandrift.server.hosting.InternalDisks;
import io.sandrift.server.hosting.VolumeIo;
import io.sandrift.server.hosting.snapshot.ChangedRanges;
import io.sandrift.server.hosting.snapshot.Snapshots;
import io.sandrift.volume.catalog.CompanionZnodes;
import io.sandrift.volume.catalog.Precondition;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.text.Words;
import java.time.InstantSource;
import java.util.Set;
import java.util.function.Function;
import org.apache.curator.framework.CuratorFramework;
import org.jspecify.annotations.Nullable;

/**
 * Creates, writes, fences and rolls back standby volumes. A standby is closed to hosts by an import
 * mark. A job applies changes to it, and takes a snapshot whenever it is complete. A promotion
 * returns it to that snapshot, and removes the mark. Safe for all threads; blocks.
 *
 * <p>Any server may pause at any step, and resume after another has promoted the volume. So each
 * step that could destroy data takes a {@link Precondition} on its owner's record.
 */
public final class StandbyVolumes {

  /** All writers of a volume share this name, so that each login fences the earlier ones. */
  private static final String WRITER = "restore";

  private final CuratorFramework zookeeper;
  private final Snapshots snapshots;
  private final InternalDisks disks;
  private final Disconnects disconnects;
  private final InstantSource clock;

  public StandbyVolumes(
      CuratorFramework zookeeper,
      Snapshots snapshots,
      InternalDisks disks,
      Disconnects disconnects,
      InstantSource clock) {
    this.zookeeper = zookeeper;
    this.snapshots = snapshots;
    this.disks = disks;
    this.disconnects = disconnects;
    this.clock = clock;
  }

  /**
   * Creates a volume with this id, or finds the volume that has its name.
   *
   * @param records must close the volume, unless its mark exists already
   */
  public VolumeCatalog.Creation create(VolumeId id, VolumeSpec spec, CompanionZnodes records) {
    try (ZooKeeperVolumeCatalog catalog = new ZooKeeperVolumeCatalog(zookeeper, clock, () -> id)) {
      return catalog.create(spec, records);
    }
  }

  /**
   * Prepares an attempt to write to the volume.
   *
   * @param refusal see {@link VolumeIo}
   */
  public <P> FencedCopy<P> copyInto(
      Volume volume, FencedCopy.Claim<P> claim, Function<String, RuntimeException> refusal) {
    return new FencedCopy<>(
        () -> new VolumeIo(disks.open(volume, null, WRITER), volume, refusal), claim);
  }

  /**
   * Returns when no earlier login, of a host or of a job, can write to the volume any more.
   *
   * @throws CatalogException if one of its primaries doesn't confirm that
   */
  public void fence(Volume volume) {
    Set<ServerId> missing = disconnects.fenceAll(volume);
    if (!missing.isEmpty()) {
      throw new UnavailableException(
          "%s can't confirm that volume '%s' is closed; see 'sandrift cluster status'"
              .formatted(Words.listed(missing), volume.name()));
    }
  }

  /** Returns when all servers that answer admit hosts to the volumes that were just opened. */
  public void announceOpening() {
    disconnects.syncAccessLists();
  }

  /**
   * Whether nothing was written since a snapshot.
   *
   * @param snapshot null to ask whether the volume is empty
   */
  public boolean isUnchanged(Volume volume, @Nullable String snapshot) {
    SnapshotName since = snapshot == null ? null : new SnapshotName(volume.name(), snapshot);
    for (long offset = 0; offset >= 0; ) {
      ChangedRanges page = snapshots.changesUntilNow(since, volume, offset);
      if (!page.ranges().isEmpty()) {
        return false;
      }
      offset = page.next();
    }
    return true;
  }

  /** Returns a volume to a snapshot. No write of an earlier login reaches it afterwards. */
  public void rollBack(Volume volume, String snapshot, Precondition isClosed) {
    snapshots.rollBackIf(isClosed, volume, snapshot, false);
  }

  /**
   * Rolls a volume back only if it has changed, since snapshots can depend on a limited number of
   * rollbacks. The caller must have {@linkplain #fence fenced} the former writer.
   */
  public void discardSince(Volume volume, String snapshot, Precondition isClosed) {
    if (!isUnchanged(volume, snapshot)) {
      rollBack(volume, snapshot, isClosed);
    }
  }
}
