package io.sandrift.volume.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.catalog.VolumeStatus.Deletion;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.jspecify.annotations.Nullable;

/**
 * Renames, protects, trashes, restores and purges volumes. Each operation is one compare-and-set
 * transaction on the volume that the caller has read, and never affects another volume that has
 * since taken its name. No operation moves the record, so everything that is stored under the
 * volume's id or key stays valid.
 *
 * <pre>
 *   live ── trash ─▶ in the trash ── purge ─▶ gone
 *     ◀── restore ──    └─ release ─▶ only its snapshots are left ── purge ─▶ gone
 * </pre>
 *
 * <p>Older servers can't read the records that this class writes; the caller checks that there are
 * no such servers. Safe for all threads; blocks on ZooKeeper, and throws {@link
 * VolumeRefusedException} or {@link CatalogException}.
 *
 * <p>See docs/decisions/0016-a-volumes-record-never-moves.md.
 */
public final class VolumeTransitions {
  /** The child of a deleted volume's record that stores its suspended schedules. */
  private static final String SCHEDULES = "/schedules";

  private interface Change {
    /** Returns the changed volume, and may add operations to the transaction. */
    Volume apply(Volume now, List<CuratorOp> operations) throws Exception;
  }

  private final CuratorFramework zookeeper;
  private final InstantSource clock;
  private final NameIndex index;
  private final Precondition precondition;

  public VolumeTransitions(CuratorFramework zookeeper, InstantSource clock) {
    this(zookeeper, clock, Precondition.NONE);
  }

  private VolumeTransitions(
      CuratorFramework zookeeper, InstantSource clock, Precondition precondition) {
    this.precondition = precondition;
    this.zookeeper = zookeeper;
    this.clock = clock;
    this.index = new NameIndex(zookeeper);
  }

  /**
   * The same operations, but a volume's record changes only while a condition holds. Purges are not
   * covered.
   */
  public VolumeTransitions onlyIf(Precondition condition) {
    return new VolumeTransitions(zookeeper, clock, condition);
  }

  /** Gives a volume another name. Its target stays. */
  public Volume rename(Volume seen, VolumeName name) {
    name.requireUnreserved();
    return change(
        "rename",
        seen,
        (now, operations) -> {
          now.requireLive();
          requireFree(name, now, "choose another name, or rename that volume first");
          return now.with(name, now.status());
        });
  }

  /** Changes the size, labels or limits, which concern no other volume. */
  public Volume setOwnProperties(Volume seen, JsonNode changes) {
    return change("change", seen, (now, operations) -> now.requireLive().changed(changes));
  }

  public Volume protect(Volume seen, boolean isOn) {
    return change(
        "protect",
        seen,
        (now, operations) -> now.requireLive().with(now.name(), now.status().withProtection(isOn)));
  }

  /**
   * Moves a volume into the trash, which frees its name and its target. It loses its reservations,
   * and its snapshot schedules are suspended.
   *
   * @param order the minimum {@link Deletion#order}
   */
  public Volume trash(Volume seen, Duration retention, boolean keepsSnapshots, long order) {
    return change(
        "delete",
        seen,
        (now, operations) -> {
          if (now.isDeleted()) {
            return now;
          }
          now.requireUnprotected("deleted");
          dropReservations(now, operations);
          move(schedulesOf(now), ZooKeeperVolumeCatalog.path(now.key()) + SCHEDULES, operations);
          Instant at = clock.instant().truncatedTo(ChronoUnit.MILLIS);
          Deletion deletion =
              new Deletion(
                  at, now.name(), now.status().target(), at.plus(retention), keepsSnapshots, order);
          return now.with(
              now.name().reservedFor(now.id()),
              now.status().withDeletion(deletion).withTarget(now.name().substituteFor(now.id())));
        });
  }

  /**
   * Lowers the replicas of a volume in the trash. It gets them back if it is restored, and there
   * are enough servers. Does nothing if it has left the trash.
   */
  public Volume limitReplicas(Volume seen, int maxReplicas) {
    return change(
        "change",
        seen,
        (now, operations) -> {
          if (!now.isInTrash() || now.live().replicas() <= maxReplicas) {
            return now;
          }
          RequestedCopies requested = now.spec().requested().orInferredFrom(now.live());
          return now.changed(requested.asChanges(maxReplicas, requested.minInSyncFor(maxReplicas)));
        });
  }

  /**
   * Takes a volume out of the trash. Under its former name it gets its former target; under a new
   * name it gets that name's target. If that target is taken, it keeps its substitute target.
   */
  public Volume restore(Volume seen, VolumeName name) {
    name.requireUnreserved();
    return change(
        "restore",
        seen,
        (now, operations) -> {
          if (!now.isDeleted() && now.name().equals(name)) {
            return now;
          }
          if (!now.isInTrash()) {
            throw leftTheTrash(seen);
          }
          requireFree(
              name, now, "restore it under another name with --as, or rename that volume first");
          dropReservations(now, operations);
          move(ZooKeeperVolumeCatalog.path(now.key()) + SCHEDULES, schedulesOf(now), operations);
          VolumeName wanted = name.equals(now.deletion().name()) ? now.deletion().target() : name;
          VolumeName target =
              index.holder(NameIndex.Claim.TARGET, wanted).isEmpty()
                  ? wanted
                  : now.status().target();
          return now.with(name, now.status().restoredAt(target));
        });
  }

  /**
   * Changes the record of an independent clone's copy.
   *
   * @param change returns null to declare the volume complete; may be called more than once
   * @throws VolumeRefusedException if the volume is gone or complete
   */
  public Volume changeCopy(Volume seen, Function<PendingCopy, @Nullable PendingCopy> change) {
    return change(
        "copy",
        seen,
        (now, operations) -> {
          PendingCopy copy = now.status().copy();
          if (copy == null) {
            throw new VolumeRefusedException(
                VolumeRefusedException.Reason.GONE, "volume '" + now.name() + "' is complete");
          }
          return now.with(now.name(), now.status().withCopy(change.apply(copy)));
        });
  }

  /**
   * Deletes a volume permanently, as {@link VolumeCatalog#delete} does.
   *
   * @param guard throws if a snapshot must stay; runs again if the lineage changes meanwhile
   * @throws VolumeRefusedException if it was trashed or restored since the caller saw it
   */
  public void purge(Volume seen, Runnable guard) {
    Znodes.retrying(
        "delete volume '" + seen.name() + "'",
        () -> {
          Optional<Volume> now = read(seen).map(ZooKeeperVolumeCatalog::decode);
          if (now.isPresent()) {
            requireSameTrashState(seen, now.get());
            new VolumeDeletion(zookeeper, now.get()).commit(guard);
          }
          return now;
        });
  }

  /**
   * The operation that ends a volume's time in the trash, while its snapshots stay.
   *
   * @throws VolumeRefusedException if it was restored or purged since the caller saw it
   */
  public CuratorOp releaseOperation(Volume seen) throws Exception {
    ChildData znode = read(seen).orElseThrow(() -> leftTheTrash(seen));
    Volume now = ZooKeeperVolumeCatalog.decode(znode);
    requireSameTrashState(seen, now);
    Deletion was = now.deletion();
    return write(
        znode,
        now.with(
            now.name(),
            now.status()
                .withDeletion(new Deletion(was.at(), was.name(), was.target(), null, true))));
  }

  private static void requireSameTrashState(Volume seen, Volume now) {
    if (now.isDeleted() != seen.isDeleted()
        || now.status().restores() != seen.status().restores()) {
      throw seen.isDeleted() ? leftTheTrash(seen) : gone(seen);
    }
  }

  private Volume change(String verb, Volume seen, Change change) {
    return Znodes.retrying(
        verb + " volume '" + seen.name() + "'",
        () -> {
          ChildData znode =
              read(seen).orElseThrow(() -> seen.isDeleted() ? leftTheTrash(seen) : gone(seen));
          Volume before = ZooKeeperVolumeCatalog.decode(znode);
          List<CuratorOp> operations = new ArrayList<>();
          Volume after = change.apply(before, operations);
          if (after.equals(before)) {
            return before;
          }
          operations.addAll(index.changeOperations(before, after));
          operations.addAll(precondition.checks());
          operations.add(write(znode, after));
          Znodes.commit(zookeeper, operations);
          return after.written();
        });
  }

  private Optional<ChildData> read(Volume seen) {
    return Znodes.find(zookeeper, ZooKeeperVolumeCatalog.path(seen.key()))
        .filter(znode -> ZooKeeperVolumeCatalog.decode(znode).id().equals(seen.id()));
  }

  private CuratorOp write(ChildData znode, Volume volume) throws Exception {
    return zookeeper
        .transactionOp()
        .setData()
        .withVersion(volume.version())
        .forPath(znode.getPath(), VolumeJson.encode(volume, znode.getData()));
  }

  private void requireFree(VolumeName name, Volume asking, String advice) {
    if (index
        .holder(NameIndex.Claim.NAME, name)
        .filter(other -> !other.id().equals(asking.id()))
        .isPresent()) {
      throw new VolumeRefusedException(
          VolumeRefusedException.Reason.NAME_TAKEN,
          "there is a volume '" + name + "' already; " + advice);
    }
  }

  /**
   * Also called for a restore, since a lagging server may have written reservations after the
   * deletion.
   */
  private void dropReservations(Volume volume, List<CuratorOp> operations) throws Exception {
    String record = ZooKeeperVolumeCatalog.path(volume.key());
    for (String child : Znodes.children(zookeeper, record)) {
      if ((record + "/" + child).startsWith(ZooKeeperVolumeCatalog.unitPath(volume.key(), 0))) {
        operations.add(zookeeper.transactionOp().delete().forPath(record + "/" + child));
      }
    }
  }

  private void move(String from, String to, List<CuratorOp> operations) throws Exception {
    Optional<ChildData> znode = Znodes.find(zookeeper, from);
    if (znode.isEmpty()) {
      return;
    }
    Znodes.makeParent(zookeeper, ZooKeeperVolumeCatalog.SCHEDULES);
    if (Znodes.find(zookeeper, to).isPresent()) {
      operations.add(zookeeper.transactionOp().delete().forPath(to));
    }
    operations.add(zookeeper.transactionOp().create().forPath(to, znode.get().getData()));
    operations.add(
        zookeeper
            .transactionOp()
            .delete()
            .withVersion(znode.get().getStat().getVersion())
            .forPath(from));
  }

  private static String schedulesOf(Volume volume) {
    return ZooKeeperVolumeCatalog.SCHEDULES + "/" + volume.id();
  }

  private static VolumeRefusedException gone(Volume seen) {
    return new VolumeRefusedException(
        VolumeRefusedException.Reason.GONE, "there is no volume '" + seen.name() + "'");
  }

  private static VolumeRefusedException leftTheTrash(Volume seen) {
    return new VolumeRefusedException(
        VolumeRefusedException.Reason.GONE,
        "volume '" + seen.name() + "' is no longer in the trash; see 'sandrift trash list'");
  }
}
