package io.sandrift.server.hosting.snapshot;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.OnDemandTask;
import io.sandrift.load.task.Worker;
import io.sandrift.server.block.KnownLineages;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.store.snapshot.ViewUsage;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.Labels;
import io.sandrift.volume.catalog.Precondition;
import io.sandrift.volume.catalog.UnavailableException;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeCatalog;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeRefusedException;
import io.sandrift.volume.lineage.CutRequest;
import io.sandrift.volume.lineage.FoldRules;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.LineageException;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.lineage.NewClone;
import io.sandrift.volume.lineage.PendingSnapshots;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.lineage.SnapshotPoint;
import io.sandrift.volume.partition.PartitionMap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.curator.framework.CuratorFramework;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes, deletes, clones and rolls back snapshots, at any server for the whole cluster. Safe for
 * all threads; blocks.
 *
 * <p>Methods throw {@link LineageException} for an invalid request, and {@link CatalogException}
 * when ZooKeeper or a server doesn't answer. See docs/decisions/0012-snapshots.md.
 */
public final class Snapshots implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);

  /**
   * How long an operation is retried: longer than a takeover, and than the ZooKeeper session of a
   * coordinator that has died.
   */
  private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(20);

  /** Sizes are left out rather than waited for. */
  private static final Duration SIZE_QUERY_TIMEOUT = Duration.ofMillis(500);

  private static final Duration HOLD = Duration.ofMillis(100);

  /**
   * After this many failed cuts, the next may hold writes longer. Otherwise no cut would succeed on
   * slow disks.
   */
  private static final int SHORT_HOLDS = 5;

  /** A store that needs longer continues merging, and is asked again. */
  private static final Duration FOLD_ANSWER_TIMEOUT = Duration.ofSeconds(15);

  private static final Duration ROUND = Duration.ofSeconds(2);

  /**
   * The polling interval that notices newly opened volumes, since opening changes nothing in the
   * catalog.
   */
  private static final Duration ROUND_WITHOUT_CHANGE = Duration.ofSeconds(15);

  private final VolumeCatalog catalog;
  private final Lineages lineages;
  private final Holds holds;
  private final LocalLineageAccess hosted;
  private final PeerCalls calls;
  private final PeerRpc rpc;
  private final Predicate<VolumeId> purgeFromTrash;
  private final SnapshotIndexClient indexQueries;
  private final OrphanedSnapshots orphans;
  private final Collection<VolumeId> beingCut = new ConcurrentLinkedQueue<>();
  private final Worker timer;
  private final Worker querying;
  private final Worker counting;
  private final Worker housekeeping;
  private final Worker collecting;
  private final Worker folding;
  private volatile @Nullable BranchFolding branches;

  /**
   * @param purgeFromTrash purges one of a lineage's volumes from the trash; false if there is none
   */
  public Snapshots(
      CuratorFramework zookeeper,
      VolumeCatalog catalog,
      Holds holds,
      LocalLineageAccess hosted,
      PeerCalls calls,
      Predicate<VolumeId> purgeFromTrash) {
    this.timer = new Worker("cuts");
    this.querying = new Worker("index-survey", 2);
    this.counting = new Worker("index-sizes", 2);
    this.housekeeping = new Worker("snapshots");
    this.collecting = new Worker("snapshots");
    this.folding = new Worker("snapshots");
    this.purgeFromTrash = purgeFromTrash;
    this.catalog = catalog;
    this.lineages = holds.lineages();
    this.holds = holds;
    this.hosted = hosted;
    this.calls = calls;
    this.rpc = new PeerRpc(this.calls);
    this.indexQueries = new SnapshotIndexClient(hosted, rpc);
    this.orphans = new OrphanedSnapshots(zookeeper, lineages, hosted.volumes(), beingCut::contains);
  }

  /**
   * Starts answering other servers, and freeing the data of deleted snapshots.
   *
   * @param guard runs before anything of a lineage is freed, and throws to refuse it
   */
  public void start(Consumer<Lineage> guard) {
    new SnapshotBarrierHandler(hosted, timer).serve(rpc);
    new SnapshotIndexQueries(hosted).serve(new PeerRpc(calls, querying), counting);
    SnapshotGcScheduler collector =
        new SnapshotGcScheduler(hosted, guard, () -> !collecting.isClosed());
    new PeerRpc(calls, collecting)
        .serve(
            BranchFolding.EMPTY_BRANCHES,
            (from, question) ->
                CompletableFuture.completedFuture(
                    collector.empty(lineages.read(new VolumeId(question.lineage())), question)));
    hosted.volumes().known().watch(collector::changed);
    for (OnDemandTask rounds :
        List.of(
            housekeeping.whileNeeded(ROUND, orphans::runOnce),
            collecting.whileNeeded(ROUND, collector::runOnce))) {
      hosted.volumes().known().watch(id -> rounds.wake());
      housekeeping.every(Duration.ZERO, ROUND_WITHOUT_CHANGE, rounds::wake);
    }
  }

  /**
   * Starts merging (folding) the branches that rollbacks and clones have left behind.
   *
   * @param servers all servers that may have data, running or not
   */
  public void startFolding(ServerId self, Supplier<Set<ServerId>> servers) {
    KnownLineages known = hosted.volumes().known();
    branches = new BranchFolding(this::freshMapWithoutOpening, servers, rpc);
    FoldScheduler scheduler = new FoldScheduler(self, known, this::foldWhatIsDue);
    OnDemandTask rounds = folding.whileNeeded(ROUND, scheduler::runOnce);
    known.watch(
        id -> {
          scheduler.changed(id);
          rounds.wake();
        });
  }

  private PartitionMap freshMapWithoutOpening(VolumeId id) {
    KnownLineages known = hosted.volumes().known();
    known.catchUp();
    return known
        .find(id)
        .orElseThrow(() -> new RetryableSnapshotException("the volume was deleted"))
        .map()
        .unpack();
  }

  private void foldWhatIsDue(VolumeId id) {
    fold(id, lineages.dueForFolding(lineages.read(id)));
  }

  private void fold(VolumeId id, Set<Long> foldable) {
    BranchFolding stores = branches;
    if (stores == null) {
      throw new RetryableSnapshotException("this server is starting");
    }
    if (!foldable.isEmpty()) {
      stores.empty(id, foldable, FOLD_ANSWER_TIMEOUT);
      lineages.fold(id, foldable);
    }
  }

  /** Folds now if the background work has fallen so far behind that a branch would be refused. */
  private void foldIfAtBranchLimit(Lineage lineage, long origin) {
    if (FoldRules.isNeededFor(lineage, origin)) {
      RetryableSnapshotException.retry(
          RETRY_TIMEOUT,
          "the data of deleted clones and rollbacks must be merged before another is made",
          () -> {
            foldWhatIsDue(lineage.id());
            Lineage rest = lineages.read(lineage.id());
            if (FoldRules.isNeededFor(rest, origin)) {
              fold(rest.id(), FoldRules.foldable(rest));
            }
            return true;
          });
    }
  }

  public Holds holds() {
    return holds;
  }

  public Lineages lineages() {
    return lineages;
  }

  /**
   * Takes snapshots, all at the same instant; they are durable when this returns.
   *
   * @param schedule the schedule that takes them; empty for a user
   * @param guard throws to refuse a volume. Each attempt runs it in the transaction that begins the
   *     cut, and again once the cut is made
   */
  public List<SnapshotPoint> take(
      List<SnapshotName> names,
      String schedule,
      Consumer<Volume> spaceCheck,
      Consumer<Volume> guard) {
    return take(names, schedule, Labels.NONE, spaceCheck, guard);
  }

  /** The same, with labels that all of the snapshots get. */
  public List<SnapshotPoint> take(
      List<SnapshotName> names,
      String schedule,
      Labels labels,
      Consumer<Volume> spaceCheck,
      Consumer<Volume> guard) {
    List<Volume> volumes = names.stream().map(this::volume).toList();
    volumes.forEach(spaceCheck);
    return purgingTrashIfNeeded(
        volumes,
        () ->
            takeWithoutSpaceCheck(
                CutRequest.of(names, schedule, guard), volumes, labels, Precondition.NONE));
  }

  /**
   * Takes snapshots of one name, all at the same instant, and only while a condition holds. It
   * doesn't check the free space, and may {@linkplain CutRequest#usesReserve use the reserve}.
   *
   * @param guard see {@link #take}
   */
  public List<SnapshotPoint> takeIf(
      Precondition condition,
      List<Volume> volumes,
      String name,
      String schedule,
      Consumer<Volume> guard) {
    CutRequest request = request(volumes, name, schedule, guard);
    return purgingTrashIfNeeded(
        volumes, () -> takeWithoutSpaceCheck(request, volumes, Labels.NONE, condition));
  }

  /**
   * Throws if {@link #takeIf} would be refused now, for a caller that can't easily go back later.
   */
  public void requirePossible(List<Volume> volumes, String name, String schedule) {
    CutRequest request = request(volumes, name, schedule, volume -> {});
    purgingTrashIfNeeded(
        volumes,
        () ->
            RetryableSnapshotException.retry(
                RETRY_TIMEOUT,
                "no snapshot can be taken",
                () ->
                    unlessBusy(
                        () -> {
                          lineages.requirePossible(request);
                          return true;
                        })));
  }

  /**
   * Throws if a volume is at a limit or doesn't answer, and so would make {@link #take} fail. It
   * asks only once, and holds no writes.
   */
  public void requireReady(SnapshotName name, String schedule, Consumer<Volume> spaceCheck) {
    Volume volume = volume(name);
    spaceCheck.accept(volume);
    VolumeId id = volume.lineage();
    try {
      new SnapshotBarrier(Set.of(id), hosted, rpc).probe(lineages.read(id));
      lineages.requirePossible(CutRequest.of(List.of(name), schedule, any -> {}));
    } catch (RetryableSnapshotException e) {
      throw new UnavailableException(
          "volume '%s' doesn't answer: %s; see 'sandrift cluster status'"
              .formatted(name.volume(), e.getMessage()),
          e);
    } catch (LineageException e) {
      if (e.reason() != LineageException.Reason.BUSY) {
        throw e;
      }
    }
  }

  private static CutRequest request(
      List<Volume> volumes, String name, String schedule, Consumer<Volume> guard) {
    List<SnapshotName> names =
        volumes.stream().map(volume -> new SnapshotName(volume.name(), name)).toList();
    return CutRequest.of(names, schedule, requireAmong(volumes).andThen(guard)).usingReserve();
  }

  /** Snapshots are named after their volume, whose name another volume may have taken. */
  private static Consumer<Volume> requireAmong(List<Volume> meant) {
    return found -> {
      if (meant.stream().map(Volume::id).noneMatch(found.id()::equals)) {
        throw new LineageException(
            LineageException.Reason.NOT_FOUND, "volume '" + found.name() + "' was just renamed");
      }
    };
  }

  /**
   * Retries a change that hits a lineage's limit, as long as one of its volumes can be purged from
   * the trash.
   */
  private <T> T purgingTrashIfNeeded(List<Volume> volumes, Supplier<T> change) {
    while (true) {
      try {
        return change.get();
      } catch (LineageException e) {
        if (!e.isAtLimit() || volumes.stream().map(Volume::lineage).noneMatch(purgeFromTrash)) {
          throw e;
        }
      }
    }
  }

  private List<SnapshotPoint> takeWithoutSpaceCheck(
      CutRequest request, List<Volume> volumes, Labels labels, Precondition condition) {
    List<SnapshotName> names = request.names();
    List<Lineage> finished =
        cut(request, volumes, taking -> lineages.finish(taking, labels, condition));
    LOG.atLevel(Holds.logLevel(request.schedule())).log("Snapshots {} are taken", names);
    return IntStream.range(0, names.size())
        .mapToObj(i -> pointAmong(finished, volumes.get(i), names.get(i)))
        .toList();
  }

  /**
   * @param finish commits the cut once it is made
   */
  private <T> T cut(
      CutRequest request, List<Volume> volumes, Function<PendingSnapshots, T> finish) {
    Set<VolumeId> ids = volumes.stream().map(Volume::lineage).collect(Collectors.toSet());
    AtomicInteger cuts = new AtomicInteger();
    return RetryableSnapshotException.retry(
        RETRY_TIMEOUT,
        "no snapshot was taken",
        () -> {
          List<VolumeId> begun = new ArrayList<>();
          try {
            SnapshotBarrier barrier = new SnapshotBarrier(ids, hosted, rpc);
            Consumer<VolumeId> onBegun =
                id -> {
                  begun.add(id);
                  beingCut.add(id);
                };
            PendingSnapshots taking = unlessBusy(() -> lineages.begin(request, onBegun));
            return cutOnce(request, barrier, taking, cuts, finish);
          } finally {
            begun.forEach(beingCut::remove);
          }
        });
  }

  private <T> T cutOnce(
      CutRequest request,
      SnapshotBarrier cut,
      PendingSnapshots taking,
      AtomicInteger cuts,
      Function<PendingSnapshots, T> finish) {
    try {
      cut.announce(taking.lineages());
      cut.make(cuts.incrementAndGet() <= SHORT_HOLDS ? HOLD : SnapshotBarrierHandler.LONGEST);
      // An import begins without changing the lineage, and may have written before the cut.
      recheck(request, taking);
      return unlessBusy(() -> finish.apply(taking));
    } catch (RetryableSnapshotException retryable) {
      LOG.debug("A cut for {} has failed: {}", request.names(), retryable.getMessage());
      lineages.abandon(taking);
      throw retryable;
    } catch (CatalogException unanswered) {
      throw unanswered;
    } catch (RuntimeException refused) {
      lineages.abandon(taking);
      throw refused;
    }
  }

  private void recheck(CutRequest request, PendingSnapshots taking) {
    try {
      request.names().stream().map(this::volume).forEach(request.guard());
    } catch (RuntimeException refused) {
      lineages.abandon(taking);
      throw refused;
    }
  }

  private SnapshotPoint pointAmong(List<Lineage> finished, Volume volume, SnapshotName name) {
    Lineage its =
        finished.stream()
            .filter(lineage -> lineage.id().equals(volume.lineage()))
            .findAny()
            .orElseGet(() -> lineage(volume));
    return point(its, volume, name);
  }

  /**
   * Deletes a snapshot, unless a {@link Hold} refuses that. Its space is freed in the background.
   */
  public void delete(SnapshotName name) {
    holds.delete(name);
  }

  public void publish(SnapshotName name, boolean isPublished) {
    lineages.publish(name, isPublished);
  }

  /**
   * Makes a clone.
   *
   * @param snapshot null for the volume as it is now
   * @param guard of the cut, if there is one; see {@link #take}
   */
  public VolumeCatalog.Creation clone(
      VolumeName from, @Nullable String snapshot, NewClone wanted, Consumer<Volume> guard) {
    Volume parent = catalog.find(from).orElseThrow(() -> noVolume(from));
    return purgingTrashIfNeeded(
        List.of(parent),
        () ->
            snapshot == null
                ? cloneVolume(parent, wanted, guard)
                : cloneSnapshot(parent, snapshot, wanted));
  }

  /**
   * Makes an independent clone, which holds its snapshot until the servers have copied that.
   *
   * @param snapshot null for the volume as it is now
   */
  public VolumeCatalog.Creation copy(
      Volume parent, @Nullable String snapshot, NewClone wanted, Consumer<Volume> guard) {
    SnapshotName from =
        new SnapshotName(parent.name(), snapshot == null ? "clone-" + wanted.id() : snapshot);
    return snapshot != null
        ? lineages.copy(null, from, wanted)
        : purgingTrashIfNeeded(
            List.of(parent),
            () ->
                cut(
                    CutRequest.of(List.of(from), "", guard).usingReserve(),
                    List.of(parent),
                    taking -> lineages.copy(taking, from, wanted)));
  }

  private VolumeCatalog.Creation cloneSnapshot(Volume parent, String snapshot, NewClone wanted) {
    Lineage lineage = lineage(parent);
    lineage
        .snapshot(parent.id(), snapshot)
        .ifPresent(origin -> foldIfAtBranchLimit(lineage, origin.number()));
    return lineages.clone(new SnapshotName(parent.name(), snapshot), wanted);
  }

  private VolumeCatalog.Creation cloneVolume(
      Volume parent, NewClone wanted, Consumer<Volume> guard) {
    Lineage lineage = lineage(parent);
    lineage
        .branchOf(parent.id())
        .ifPresent(branch -> foldIfAtBranchLimit(lineage, branch.number()));
    SnapshotName passing = new SnapshotName(parent.name(), "clone-" + wanted.id());
    return cut(
        CutRequest.of(List.of(passing), "", guard).usingReserve(),
        List.of(parent),
        taking -> lineages.finishAsClone(taking, passing, wanted));
  }

  /**
   * Rolls back a standby volume, which is closed to hosts, only while a condition holds.
   *
   * @see #rollBack
   */
  public Optional<SnapshotPoint> rollBackIf(
      Precondition condition, Volume volume, String snapshot, boolean keepsStateBefore) {
    SnapshotName name = new SnapshotName(volume.name(), snapshot);
    Consumer<Volume> guard = requireAmong(List.of(volume));
    return purgingTrashIfNeeded(
        List.of(volume),
        () ->
            rollBack(
                volume,
                name,
                keepsStateBefore,
                guard,
                () -> lineages.rollbackStandby(name, guard, condition)));
  }

  /**
   * Rolls a volume back to a snapshot. Open sessions are dropped, and none of their writes in
   * flight reaches the restored volume.
   *
   * @param keepsStateBefore whether the previous state becomes a snapshot, or is freed
   * @param guard throws to refuse it; runs in the transaction of each attempt
   * @return the snapshot of the previous state
   */
  public Optional<SnapshotPoint> rollBack(
      SnapshotName name, boolean keepsStateBefore, Consumer<Volume> guard) {
    Volume volume = volume(name).requireLive();
    volume.requireUnprotected("rolled back");
    return purgingTrashIfNeeded(
        List.of(volume),
        () ->
            rollBack(volume, name, keepsStateBefore, guard, () -> lineages.rollback(name, guard)));
  }

  private Optional<SnapshotPoint> rollBack(
      Volume volume,
      SnapshotName name,
      boolean keepsStateBefore,
      Consumer<Volume> guard,
      Supplier<Lineage> commit) {
    Lineage lineage = lineage(volume);
    foldIfAtBranchLimit(lineage, point(lineage, volume, name).number());
    SnapshotName kept =
        new SnapshotName(name.volume(), nameOfStateBefore(lineage.snapshotsOf(volume.id())));
    Optional<SnapshotPoint> before =
        keepsStateBefore
            ? Optional.of(
                takeWithoutSpaceCheck(
                        CutRequest.of(List.of(kept), "", guard),
                        List.of(volume),
                        Labels.NONE,
                        Precondition.NONE)
                    .get(0))
            : Optional.empty();
    Lineage restored;
    try {
      restored =
          RetryableSnapshotException.retry(
              RETRY_TIMEOUT, "the volume wasn't rolled back", () -> unlessBusy(commit));
    } catch (LineageException | VolumeRefusedException refused) {
      before.ifPresent(point -> delete(kept));
      throw refused;
    }
    LOG.info(
        "Volume '{}' is rolled back to {}; the state before is {}",
        volume.name(),
        name,
        keepsStateBefore ? "in " + kept : "dropped");
    return RetryableSnapshotException.retry(
        RETRY_TIMEOUT,
        "the volume is rolled back, but don't mount it before all its servers answer",
        () -> {
          new SnapshotBarrier(Set.of(restored.id()), hosted, rpc).announce(List.of(restored));
          return before;
        });
  }

  private static String nameOfStateBefore(List<SnapshotPoint> snapshots) {
    Set<String> used = snapshots.stream().map(SnapshotPoint::name).collect(Collectors.toSet());
    return IntStream.iterate(1, n -> n + 1)
        .mapToObj(n -> "before-rollback-" + n)
        .filter(name -> !used.contains(name))
        .findFirst()
        .orElseThrow();
  }

  /**
   * Where two snapshots of a lineage may differ, from an offset on.
   *
   * @param since null for all that {@code to} holds
   */
  public ChangedRanges changes(@Nullable SnapshotName since, SnapshotName to, long offset) {
    return RetryableSnapshotException.retry(
        RETRY_TIMEOUT,
        "the changes can't be listed",
        () -> {
          Volume volume = volume(to);
          Lineage lineage = lineage(volume);
          SnapshotPoint point = point(lineage, volume, to);
          return indexQueries.changes(
              lineage,
              since == null ? null : point(lineage, volume(since), since),
              point.number(),
              point.sizeBytes(),
              offset);
        });
  }

  /** All that a snapshot holds, from an offset on. It is found by number, as names may change. */
  public ChangedRanges changes(VolumeId id, long number, long offset) {
    return changes(id, null, number, offset);
  }

  /**
   * Where two snapshots may differ. They are found by number, too.
   *
   * @param since null for all that {@code to} holds
   */
  public ChangedRanges changes(VolumeId id, @Nullable Long since, long to, long offset) {
    return RetryableSnapshotException.retry(
        RETRY_TIMEOUT,
        "the snapshot's data can't be listed",
        () -> {
          Lineage lineage = lineages.read(id);
          return indexQueries.changes(
              lineage,
              since == null ? null : ready(lineage, since),
              to,
              ready(lineage, to).sizeBytes(),
              offset);
        });
  }

  private static SnapshotPoint ready(Lineage lineage, long number) {
    return lineage
        .point(number)
        .filter(found -> found.state() == SnapshotPoint.State.READY)
        .orElseThrow(
            () ->
                new LineageException(
                    LineageException.Reason.NOT_FOUND, "the snapshot was deleted"));
  }

  /** As {@link #changes}, up to a volume as it is now. Writes in flight may be missed. */
  public ChangedRanges changesUntilNow(@Nullable SnapshotName since, Volume volume, long offset) {
    return RetryableSnapshotException.retry(
        RETRY_TIMEOUT,
        "the changes can't be listed",
        () -> {
          Lineage lineage = lineage(volume);
          return indexQueries.changes(
              lineage,
              since == null
                  ? null
                  : point(
                      lineage,
                      since.volume().equals(volume.name()) ? volume : volume(since),
                      since),
              lineage.branchOf(volume.id()).orElseThrow(() -> noVolume(volume.name())).number(),
              volume.sizeBytes(),
              offset);
        });
  }

  /**
   * The space that each volume and snapshot of a volume's lineage takes, by {@linkplain
   * Lineage#views view}, for one copy.
   */
  public Map<Long, ViewUsage> usage(Volume volume) {
    return RetryableSnapshotException.retry(
        SIZE_QUERY_TIMEOUT, "sizes aren't known", () -> indexQueries.usage(lineage(volume)));
  }

  private Volume volume(SnapshotName name) {
    return catalog.find(name.volume()).orElseThrow(() -> noVolume(name.volume()));
  }

  private static LineageException noVolume(VolumeName name) {
    return new LineageException(
        LineageException.Reason.NOT_FOUND,
        "there is no volume '" + name + "'; 'sandrift volume list' shows all");
  }

  private Lineage lineage(Volume volume) {
    return lineages.read(volume.lineage());
  }

  private static SnapshotPoint point(Lineage lineage, Volume volume, SnapshotName name) {
    if (!volume.lineage().equals(lineage.id())) {
      throw new LineageException(
          LineageException.Reason.REFUSED,
          "snapshot '"
              + name
              + "' is of an unrelated volume; compare snapshots of one volume, or of a volume and its clones");
    }
    return lineage
        .snapshot(volume.id(), name.name())
        .orElseThrow(
            () ->
                new LineageException(
                    LineageException.Reason.NOT_FOUND,
                    "there is no snapshot '" + name + "'; 'sandrift snapshot list' shows all"));
  }

  private static <T> T unlessBusy(Supplier<T> change) {
    try {
      return change.get();
    } catch (LineageException e) {
      throw e.reason() == LineageException.Reason.BUSY
          ? new RetryableSnapshotException(String.valueOf(e.getMessage()), e)
          : e;
    }
  }

  /** Stops the threads without an interrupt, which would close the store's files. */
  @Override
  public void close() {
    List<Worker> all = List.of(timer, querying, counting, housekeeping, folding, collecting);
    all.forEach(Worker::finish);
    for (Worker worker : all) {
      if (!worker.awaitEnd(RETRY_TIMEOUT)) {
        LOG.warn("Work on snapshots is still in progress as the server stops");
      }
    }
  }
}
