package io.sandrift.volume.lineage;

import com.fasterxml.jackson.databind.JsonNode;
import io.sandrift.volume.catalog.CompanionZnodes;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.NameIndex;
import io.sandrift.volume.catalog.PendingCopy;
import io.sandrift.volume.catalog.Precondition;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.catalog.VolumeStatus;
import io.sandrift.volume.catalog.VolumeTransitions;
import io.sandrift.volume.catalog.ZooKeeperVolumeCatalog;
import io.sandrift.volume.lineage.LineageException.Reason;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.api.transaction.CuratorOp;
import org.apache.curator.framework.recipes.cache.ChildData;
import org.jspecify.annotations.Nullable;

/**
 * Takes, deletes and publishes snapshots, and makes clones and rollbacks, by changing the lineages
 * in ZooKeeper. Each lineage (a volume with its snapshots and clones) has a znode {@code
 * /sandrift/lineages/<id>}. Every change is atomic, and none touches volume data. A <em>cut</em> is
 * the step in which one or more snapshots are taken at the same instant.
 *
 * <p>Safe for all threads. Calls block on ZooKeeper unless they say otherwise. They throw {@link
 * LineageException} for a request that isn't possible, and {@code CatalogException} when ZooKeeper
 * doesn't answer.
 *
 * <p>See docs/decisions/0012-snapshots.md.
 */
public final class Lineages {

  /** How long a new volume's partition map may take to get a znode of its own. */
  private static final Duration PLACEMENT_TIMEOUT = Duration.ofSeconds(8);

  private final CuratorFramework zookeeper;
  private final InstantSource clock;
  private final Cuts cuts;
  private final ZooKeeperVolumeCatalog catalog;
  private final LineageZnodes znodes;
  private final SnapshotLabels labels;
  private final DamageMarks damage;

  /**
   * @param zookeeper started and closed by the caller
   */
  public Lineages(CuratorFramework zookeeper, InstantSource clock) {
    this(zookeeper, clock, PLACEMENT_TIMEOUT);
  }

  Lineages(CuratorFramework zookeeper, InstantSource clock, Duration placementTimeout) {
    this.zookeeper = zookeeper;
    this.clock = clock;
    this.cuts = new Cuts(zookeeper, clock, placementTimeout);
    this.catalog = new ZooKeeperVolumeCatalog(zookeeper, clock);
    this.znodes = new LineageZnodes(zookeeper);
    this.labels = new SnapshotLabels(zookeeper);
    this.damage = new DamageMarks(zookeeper);
  }

  /** A lineage, no older than this call; {@linkplain Lineage#plain plain} if it has no znode. */
  public Lineage read(VolumeId id) {
    return LineageZnodes.withZooKeeper(() -> fresh(id).get());
  }

  /** The same without blocking; completes on ZooKeeper's event thread. */
  public CompletableFuture<Lineage> fresh(VolumeId id) {
    return znodes.fresh(id);
  }

  /**
   * The lineage in a znode.
   *
   * @throws io.sandrift.volume.catalog.CatalogException if it is damaged, or of a newer format
   */
  public static Lineage decode(ChildData znode) {
    return StoredLineage.decode(znode).lineage();
  }

  /** The lineages that have a znode. */
  public List<Lineage> all() {
    return znodes.all();
  }

  /**
   * Begins a cut by adding its snapshots as being taken, all or none. A lineage has one cut at a
   * time.
   *
   * @param onBegun is told of each lineage as soon as it has the cut's snapshots
   */
  public PendingSnapshots begin(CutRequest request, Consumer<VolumeId> onBegun) {
    return cuts.begin(request, onBegun);
  }

  /** The same, for a caller that needs no notification; see {@link CutRequest#of}. */
  public PendingSnapshots begin(List<SnapshotName> names, String schedule, Consumer<Volume> guard) {
    return begin(CutRequest.of(names, schedule, guard), lineage -> {});
  }

  /** Throws what {@link #begin} would throw now, and changes nothing. */
  public void requirePossible(CutRequest request) {
    cuts.requirePossible(request);
  }

  /**
   * Completes a cut, which makes its snapshots ready. Fails for all of them if one is gone.
   *
   * @param given labels for the cut's snapshots
   * @return their lineages
   */
  public List<Lineage> finish(PendingSnapshots taking, Labels given) {
    return finish(taking, given, Precondition.NONE);
  }

  /** Completes a cut only while a condition holds. */
  public List<Lineage> finish(PendingSnapshots taking, Labels given, Precondition condition) {
    return cuts.finish(taking, given, condition);
  }

  public DamageMarks damage() {
    return damage;
  }

  /** Whether the volume may lack data, as of this call. */
  public boolean isDamaged(Volume volume) {
    Lineage lineage = read(volume.lineage());
    return damage.read(lineage.id()).affects(lineage, volume.id());
  }

  /** The same for a snapshot. */
  public boolean isDamaged(VolumeId lineage, SnapshotPoint snapshot) {
    Lineage now = read(lineage);
    return damage.read(lineage).affects(now, snapshot);
  }

  /** Sets or clears the damage mark of a volume's current state. */
  public void setDamaged(Volume volume, boolean isDamaged) {
    damage.set(read(volume.lineage()), volume.id(), isDamaged);
  }

  /** Clears that mark, if a condition holds at that moment. */
  public void clearDamageIf(Precondition condition, Volume volume) {
    damage.clearIf(condition, read(volume.lineage()), volume.id());
  }

  public SnapshotLabels labels() {
    return labels;
  }

  /**
   * Changes a snapshot's labels, as {@link Labels#with} does.
   *
   * @return the labels that it has now
   */
  public Labels label(SnapshotName name, JsonNode changes) {
    return znodes.change(
        transaction -> {
          Volume volume = volumeOf(name);
          SnapshotPoint snapshot =
              LineageRules.snapshot(transaction.get(volume.lineage()), volume, name.name());
          return labels.change(transaction, volume.lineage(), volume.key(), snapshot, changes);
        });
  }

  /** Removes what is left of a cut's points, unless it was finished. */
  public void abandon(PendingSnapshots taking) {
    cuts.abandon(taking);
  }

  /**
   * The lineages of the large cuts that have taken effect, but whose snapshots aren't all ready.
   */
  public Set<VolumeId> partlyFinished() {
    return cuts.decidedLineages();
  }

  /** Completes the partly finished cuts, for a caller that must see all of a group or none. */
  public void finishDecided() {
    cuts.finishDecided();
  }

  /**
   * Removes the points of cuts that nobody will finish, and completes those that are {@linkplain
   * #partlyFinished partly finished}.
   *
   * @param liveSessions the ZooKeeper sessions of the servers that run
   */
  public void removeOrphans(Set<Long> liveSessions) {
    cuts.removeOrphans(liveSessions);
  }

  /**
   * Deletes a snapshot that isn't published. Its clones keep what they show.
   *
   * @param guard throws to refuse it; runs again if the lineage changes before the deletion
   */
  public Lineage delete(SnapshotName name, BiConsumer<Volume, SnapshotPoint> guard) {
    return znodes.change(
        transaction -> {
          Volume volume = volumeOf(name);
          Lineage lineage = transaction.get(volume.lineage());
          SnapshotPoint point = LineageRules.snapshot(lineage, volume, name.name());
          guard.accept(volume, point);
          transaction.remove(ZooKeeperVolumeCatalog.unitPath(volume.key(), point.number()));
          transaction.remove(SnapshotLabels.path(volume, point));
          Lineage rest = LineageRules.delete(lineage, volume, name.name());
          boolean isOnlySnapshots = volume.isDeleted() && !volume.isInTrash();
          return transaction.put(
              isOnlySnapshots ? LineageRules.reducedToSnapshots(rest, volume, now()) : rest);
        });
  }

  public Lineage publish(SnapshotName name, boolean isPublished) {
    return change(
        name, (lineage, volume) -> LineageRules.publish(lineage, volume, name.name(), isPublished));
  }

  /** Makes some of a volume's snapshots ordinary ones, which only a user deletes. */
  public Lineage handToUser(Volume volume, Predicate<SnapshotPoint> which) {
    return znodes.change(
        transaction ->
            transaction.put(
                LineageRules.handToUser(
                    transaction.get(volume.lineage()),
                    which.and(point -> point.volume().equals(volume.id())))));
  }

  /**
   * Gives the volume a new branch from its snapshot. It keeps its size and all its snapshots.
   *
   * @param guard throws to refuse it; runs again if the lineage changes before the commit
   */
  public Lineage rollback(SnapshotName name, Consumer<Volume> guard) {
    Consumer<Volume> unprotected = volume -> volume.requireUnprotected("rolled back");
    return rollback(
        name, unprotected.andThen(guard), Precondition.NONE, LineageLimits::requireEntries);
  }

  /**
   * Rolls a volume back only while a condition holds, even if it is protected. Protection guards
   * the writes of hosts, and a standby has none. It may use the {@linkplain LineageLimits reserve}.
   */
  public Lineage rollbackStandby(
      SnapshotName name, Consumer<Volume> guard, Precondition condition) {
    return rollback(name, guard, condition, LineageLimits::requireWithReserve);
  }

  private Lineage rollback(
      SnapshotName name,
      Consumer<Volume> guard,
      Precondition condition,
      BiFunction<Lineage, Volume, Lineage> limit) {
    return znodes.change(
        transaction -> {
          condition.checks().forEach(transaction::add);
          Volume volume = volumeOf(name).requireLive();
          Lineage lineage = transaction.get(volume.lineage());
          guard.accept(volume);
          transaction.add(
              zookeeper
                  .transactionOp()
                  .check()
                  .withVersion(volume.version())
                  .forPath(ZooKeeperVolumeCatalog.path(volume.key())));
          return transaction.put(
              limit.apply(LineageRules.rollBack(lineage, volume, name.name(), now()), volume));
        });
  }

  /** Takes a volume out of the trash permanently, and frees its data, but keeps its snapshots. */
  public void release(Volume trashed) {
    znodes.change(
        transaction -> {
          Lineage lineage = transaction.get(trashed.lineage());
          transaction.add(new VolumeTransitions(zookeeper, clock).releaseOperation(trashed));
          transaction.touch(lineage.id());
          return transaction.put(LineageRules.reducedToSnapshots(lineage, trashed, now()));
        });
  }

  /**
   * The branches to fold now. When a limit is reached, the caller folds all foldable branches
   * instead.
   */
  public Set<Long> dueForFolding(Lineage lineage) {
    return FoldRules.foldableNow(lineage, now());
  }

  /**
   * Takes branches out of a lineage, by {@link FoldRules}.
   *
   * @param emptied branches of which no store has a layer, or will ever get one again
   */
  public Lineage fold(VolumeId id, Set<Long> emptied) {
    return znodes.change(
        transaction -> {
          Lineage before = transaction.get(id);
          Lineage after = FoldRules.fold(before, emptied);
          damage.change(id, marks -> marks.preservedAcrossFold(before, after));
          return transaction.put(after);
        });
  }

  /**
   * Creates a volume that begins as a snapshot, or finds the one that has its name.
   *
   * @param spec no smaller than the snapshot; whatever it says, block size, stripe unit,
   *     partitions, replicas and min-in-sync are the parent's
   */
  public VolumeCatalog.Creation clone(SnapshotName from, VolumeSpec spec) {
    return clone(from, new NewClone(spec, VolumeId.randomOfSecondKind(), CompanionZnodes.NONE));
  }

  public VolumeCatalog.Creation clone(SnapshotName from, NewClone wanted) {
    return znodes.change(
        transaction -> {
          Optional<VolumeCatalog.Creation> found = existing(wanted);
          return found.isPresent()
              ? found.get()
              : addClone(transaction, from, wanted, from.toString());
        });
  }

  /**
   * Ends a cut by making a clone of its volume as it was then. The cut's snapshot is made and
   * deleted in the same transaction, so it can't be left behind.
   */
  public VolumeCatalog.Creation finishAsClone(
      PendingSnapshots taking, SnapshotName cut, NewClone wanted) {
    return znodes.change(
        transaction -> {
          Optional<VolumeCatalog.Creation> found = existing(wanted);
          if (found.isPresent()) {
            endCut(
                transaction,
                taking,
                (lineage, points) -> LineageRules.abandon(lineage, points::contains));
            return found.get();
          }
          endCut(transaction, taking, LineageRules::finish);
          VolumeCatalog.Creation clone = addClone(transaction, cut, wanted, cut.volume().value());
          transaction.put(
              LineageRules.delete(
                  transaction.get(clone.volume().lineage()), volumeOf(cut), cut.name()));
          return clone;
        });
  }

  /**
   * Creates an independent clone that is still to be filled, or finds the volume that has its name.
   * The transaction changes the lineage, so a concurrent deletion of the snapshot sees the clone.
   *
   * @param taking the cut that takes the snapshot for this clone alone; null if the snapshot exists
   */
  public VolumeCatalog.Creation copy(
      @Nullable PendingSnapshots taking, SnapshotName from, NewClone wanted) {
    return znodes.change(
        transaction -> {
          Optional<VolumeCatalog.Creation> found = existing(wanted);
          if (taking != null) {
            endCut(
                transaction,
                taking,
                found.isEmpty()
                    ? LineageRules::finish
                    : (lineage, points) -> LineageRules.abandon(lineage, points::contains));
          }
          if (found.isPresent()) {
            return found.get();
          }
          Volume parent = volumeOf(from);
          SnapshotPoint point =
              LineageRules.snapshot(transaction.get(parent.lineage()), parent, from.name());
          if (point.sizeBytes() > wanted.spec().live().sizeBytes()) {
            throw new LineageException(
                Reason.REFUSED, "volume '" + parent.name() + "' has just grown; repeat");
          }
          List<CuratorOp> operations = new ArrayList<>(wanted.records().creating(wanted.id()));
          Volume clone =
              catalog.creating(
                  wanted.spec(),
                  wanted.id(),
                  taking == null ? from.toString() : from.volume().value(),
                  PendingCopy.of(
                      parent.lineage(), point.number(), point.sizeBytes(), taking != null),
                  operations);
          if (damage.read(parent.lineage()).affects(transaction.get(parent.lineage()), point)) {
            operations.add(
                zookeeper
                    .transactionOp()
                    .create()
                    .forPath(DamageMarks.path(wanted.id()), DamageMarks.encode(LineageDamage.ALL)));
          }
          operations.forEach(transaction::add);
          transaction.touch(parent.lineage());
          return new VolumeCatalog.Creation(clone, true);
        });
  }

  private Optional<VolumeCatalog.Creation> existing(NewClone wanted) {
    return catalog
        .find(wanted.spec().name())
        .map(found -> new VolumeCatalog.Creation(found, found.id().equals(wanted.id())));
  }

  private VolumeCatalog.Creation addClone(
      LineageTransaction transaction, SnapshotName from, NewClone wanted, String origin)
      throws Exception {
    Volume parent = volumeOf(from);
    Lineage lineage = transaction.get(parent.lineage());
    SnapshotPoint point = LineageRules.snapshot(lineage, parent, from.name());
    VolumeStatus status =
        new NameIndex(zookeeper).statusOfNew(wanted.id(), wanted.spec().name()).withOrigin(origin);
    Volume clone =
        new Volume(
            wanted.id(),
            LineageRules.cloneSpec(wanted.spec(), parent, point),
            now(),
            0,
            lineage.id(),
            status);
    transaction.put(
        LineageLimits.requireEntries(
            LineageRules.branch(lineage, parent, from.name(), wanted.id(), now()), parent));
    wanted.records().creating(wanted.id()).forEach(transaction::add);
    transaction.addClone(clone, parent);
    return new VolumeCatalog.Creation(clone, true);
  }

  private Lineage change(SnapshotName name, BiFunction<Lineage, Volume, Lineage> rule) {
    return znodes.change(
        transaction -> {
          Volume volume = volumeOf(name);
          return transaction.put(rule.apply(transaction.get(volume.lineage()), volume));
        });
  }

  private static void endCut(
      LineageTransaction transaction,
      PendingSnapshots taking,
      BiFunction<Lineage, List<SnapshotPoint>, Lineage> rule) {
    for (Lineage begun : taking.lineages()) {
      transaction.put(rule.apply(transaction.get(begun.id()), begun.beingTaken()));
    }
  }

  private Volume volumeOf(SnapshotName name) {
    return catalog.find(name.volume()).orElseThrow(() -> LineageRules.noVolume(name.volume()));
  }

  private Instant now() {
    return clock.instant().truncatedTo(ChronoUnit.MILLIS);
  }
}
