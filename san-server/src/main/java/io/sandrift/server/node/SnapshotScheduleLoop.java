package io.sandrift.server.node;

import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import io.sandrift.server.admin.http.Users;
import io.sandrift.server.admin.snapshots.SnapshotSpaceCheck;
import io.sandrift.server.hosting.snapshot.Snapshots;
import io.sandrift.server.iscsi.access.ImportMarks;
import io.sandrift.server.iscsi.access.MarkRules;
import io.sandrift.volume.cache.CatalogCache;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.schedule.ConsistencyGroup;
import io.sandrift.volume.schedule.ScheduleRunner;
import io.sandrift.volume.schedule.Schedules;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Runs the snapshot schedules. Only the cluster's first server ({@link Membership#isFirst}) takes
 * and deletes scheduled snapshots, on the threads {@code schedules}.
 */
final class SnapshotScheduleLoop implements ScheduleRunner.Actions, AutoCloseable {

  private static final Duration PAUSE = Duration.ofSeconds(1);

  /** Several, so that a volume whose servers don't answer holds up no other. */
  private static final int THREADS = 4;

  private final ServerId self;
  private final Membership membership;
  private final Snapshots snapshots;
  private final SnapshotSpaceCheck room;
  private final ImportMarks imports;
  private final Users users;
  private final CatalogCache catalog;
  private final ScheduleRunner runner;
  private final Schedules schedules;
  private final Worker threads;

  SnapshotScheduleLoop(
      StorageStage storage, ClusterStage cluster, VolumeStage volumes, SnapshotSpaceCheck room) {
    this.threads = new Worker("schedules", THREADS);
    this.room = room;
    this.imports = volumes.access().imports();
    this.users = volumes.access().users();
    this.catalog = volumes.catalogCache();
    this.self = storage.self();
    this.membership = cluster.membership();
    this.snapshots = volumes.upkeep().snapshots();
    this.schedules = volumes.upkeep().schedules();
    this.runner =
        new ScheduleRunner(
            volumes.upkeep().schedules(),
            volumes.catalog(),
            snapshots.lineages(),
            this,
            volumes.upkeep().clock());
  }

  void start() {
    OnDemandTask rounds = threads.whileNeeded(PAUSE, this::dispatchDue);
    schedules.onChange(rounds::wake);
    rounds.wake();
  }

  @Override
  public void take(List<SnapshotName> names, String schedule, Labels labels) {
    snapshots.take(
        names,
        schedule,
        labels,
        room::require,
        volume ->
            MarkRules.requireSnapshotAllowed(
                new SnapshotName(volume.name(), names.get(0).name()), imports.read(volume.id())));
  }

  @Override
  public void requireReady(SnapshotName name, String schedule) {
    snapshots.requireReady(name, schedule, room::require);
  }

  /** A volume that is being imported, restored or copied must not hold up the rest of its group. */
  @Override
  public Optional<ConsistencyGroup> groupOf(VolumeId volume) {
    return catalog
        .volume(volume)
        .filter(its -> !its.isBeingCopied() && imports.cached(volume).isEmpty())
        .flatMap(its -> ConsistencyGroup.of(its, users.prefixes()));
  }

  @Override
  public void delete(SnapshotName name) {
    snapshots.delete(name);
  }

  @Override
  public boolean isPaused(VolumeId volume) {
    return imports.isMirrorStandby(volume);
  }

  /**
   * Doesn't interrupt, since that might close the store's files. The next server finishes the
   * remaining work.
   */
  @Override
  public void close() {
    threads.close();
  }

  private boolean dispatchDue() {
    if (membership.isFirst(self)) {
      runner.dispatch(threads);
    }
    return !schedules.known().isEmpty();
  }
}
