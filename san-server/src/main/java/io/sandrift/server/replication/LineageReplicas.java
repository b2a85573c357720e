package io.sandrift.server.replication;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.ProcessorLag;
import io.sandrift.server.block.LineageGates;
import io.sandrift.server.block.MapSource;
import io.sandrift.server.block.NexusEpochs;
import io.sandrift.server.block.PendingLossNotices;
import io.sandrift.server.replication.disks.DiskRouter;
import io.sandrift.server.replication.disks.Location;
import io.sandrift.server.replication.protocol.CloseReadiness;
import io.sandrift.server.replication.protocol.IdleSync;
import io.sandrift.server.replication.protocol.Replica;
import io.sandrift.server.replication.protocol.Reply;
import io.sandrift.server.replication.protocol.RequestOutcome;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionMapFollower;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Holds this server's replicas of one lineage (a volume with its snapshots and clones). It passes
 * new partition maps to them, and batches their requests to ZooKeeper. A lineage that was never
 * replicated costs almost nothing.
 *
 * <p>Public methods are thread-safe. The others must run on the {@link ReplicaLoop} unless they
 * only read.
 */
public final class LineageReplicas {
  private static final Logger LOG = LoggerFactory.getLogger(LineageReplicas.class);
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);
  private static final Duration FENCE_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration START_POLL = Duration.ofMillis(200);
  private static final Duration START_TIMEOUT = Duration.ofSeconds(15);

  private final ReplicationContext context;
  private final DiskRouter extents;
  private final LineageGates owned;
  private final BatchedTask fences;

  /** What the replicas on one disk share. */
  record OnDisk(LineageStorage storage, IdleSync idleSync) {}

  private final Map<Location, OnDisk> disks = new ConcurrentHashMap<>();

  /** The map by which the losses of single copies were last counted, if it counts any. */
  private volatile @Nullable PartitionMap withLosses;

  private final BatchedTask saves;
  private final PendingLossNotices notices;
  private final BatchedTask noticeListings;
  private final BatchedTask cacheLookups;
  private final Set<Reply> awaited = new HashSet<>();

  /** The partitions whose hand-over waits for an answer of its target. */
  private final Map<ServerId, BitSet> handOvers = new HashMap<>();

  private volatile LineageSpec volume;
  private volatile int minInSync;
  private volatile @Nullable LineageMaps maps;

  /** One lifecycle for each partition; empty as long as no partition is replicated. */
  private volatile List<ReplicaLifecycle> lifecycles = List.of();

  private volatile List<ReplicaStatus> statuses = List.of();
  private volatile boolean isClosed;
  private PartitionMap map;

  /** The servers that have an out-of-sync replica in {@link #map}. */
  private Set<ServerId> behind;

  private boolean haveStatusesChanged;
  private boolean willNotify;

  /** The answer of {@link #mayChangeMap} for this batch; null until it is asked. */
  private @Nullable Boolean mayChange;

  LineageReplicas(
      ReplicationContext context,
      LineageSpec volume,
      PartitionMap map,
      DiskRouter extents,
      LineageGates owned,
      NexusEpochs epochs) {
    this.context = context;
    this.volume = volume;
    this.map = map;
    this.behind = map.serversBehind();
    this.extents = extents;
    this.owned = owned;
    noteLosses(map);
    this.saves =
        new BatchedTask(
            context.loop(),
            then ->
                context
                    .checks()
                    .save(volume.id())
                    .whenComplete((done, failure) -> then.accept(failure == null)));
    this.notices = epochs.notices(volume);
    this.noticeListings =
        new BatchedTask(
            context.loop(),
            then -> notices.addAll().whenComplete((done, failure) -> then.accept(failure == null)));
    this.cacheLookups =
        new BatchedTask(
            context.loop(), then -> epochs.mayHaveCachedWrites(volume).thenAccept(then));
    this.fences =
        new BatchedTask(
            context.loop(),
            then ->
                epochs
                    .logins(volume)
                    .thenCombine(
                        owned.snapshotGate().refreshForTakeover(), (logins, refreshed) -> logins)
                    .thenCombine(context.checks().save(volume.id()), (logins, saved) -> logins)
                    .orTimeout(
                        FENCE_TIMEOUT.toMillis() * ProcessorLag.SYSTEM.stretch(),
                        TimeUnit.MILLISECONDS)
                    .thenAccept(owned::admitOnly)
                    .whenComplete((done, failure) -> then.accept(failure == null)));
    if (map.isReplicated() || hasRecords()) {
      createLifecycles(map);
    }
    extents.onChange(() -> context.loop().soon(this::followLocations));
  }

  private boolean hasRecords() {
    return IntStream.range(0, map.size())
        .anyMatch(
            partition -> {
              Location location = extents.location(partition);
              return location != null && !location.ledger().record(partition).isNone();
            });
  }

  private void followLocations() {
    if (lifecycles.isEmpty() && hasRecords()) {
      createLifecycles(map);
    }
    lifecycles.forEach(lifecycle -> lifecycle.follow(map));
  }

  /**
   * Notes the map that records the losses and gaps of unreplicated partitions, after their disk has
   * returned.
   */
  public void noteLosses(PartitionMap counted) {
    withLosses =
        counted.entries().stream().anyMatch(entry -> entry.hasGapSince(1)) ? counted : null;
  }

  @Nullable PartitionMap withLosses() {
    return withLosses;
  }

  /** Whether no replica of these partitions runs or writes. */
  public CompletableFuture<Boolean> areStopped(Collection<Integer> partitions) {
    return CompletableFuture.supplyAsync(
        () ->
            lifecycles.isEmpty()
                || partitions.stream().map(lifecycles::get).allMatch(ReplicaLifecycle::isStopped),
        context.loop()::soon);
  }

  OnDisk onDisk(Location location) {
    return disks.computeIfAbsent(
        location,
        first -> {
          // The ledger drops the records of a volume that the store has forgotten in a power cut.
          location.extents().recordWithNextFlush();
          LineageStorage storage = LineageStorage.of(extents.stripes(), location, context.loop());
          return new OnDisk(
              storage,
              new IdleSync(
                  storage, () -> lifecycles.stream().anyMatch(ReplicaLifecycle::isGrowing)));
        });
  }

  /**
   * Sets the follower through which the map is read and changed. The follower calls {@link
   * #follow}.
   */
  public void use(PartitionMapFollower follower) {
    maps = new LineageMaps(context, follower);
    follow(follower.current());
  }

  /** The nexuses that have yet to be notified of lost writes. */
  public PendingLossNotices notices() {
    return notices;
  }

  /** Returns the source of maps for requests. Call {@link #use} first. */
  public MapSource maps() {
    return volumeMaps();
  }

  /** Empty while the volume is being opened. */
  Optional<LineageMaps> openMaps() {
    return Optional.ofNullable(maps);
  }

  LineageMaps volumeMaps() {
    return Objects.requireNonNull(maps, "the volume is being opened");
  }

  /** The volume's properties have changed. */
  public void become(LineageSpec changed) {
    volume = changed;
    minInSync = Math.min(changed.minInSync(), changed.replicas());
  }

  /** Passes a newer map to the gates and the replicas. */
  public void follow(PartitionMap newer) {
    extents.follow(newer);
    if (newer.isReplicated()) {
      createLifecycles(newer);
    }
    owned.follow(newer);
    context.loop().soon(() -> take(newer));
  }

  private synchronized void createLifecycles(PartitionMap by) {
    if (lifecycles.isEmpty() && !isClosed) {

      lifecycles =
          IntStream.range(0, by.size())
              .mapToObj(p -> new ReplicaLifecycle(this, context, p, by))
              .toList();
    }
  }

  private void take(PartitionMap newer) {
    if (newer.version() < map.version() || isClosed) {
      return;
    }
    PartitionMap before = map;
    map = newer;
    mayChange = null;
    lifecycles.forEach(lifecycle -> lifecycle.follow(newer));
    replicasChanged();
    Set<ServerId> behindBefore = behind;
    behind = newer.serversBehind();
    for (ServerId server : fallenOut(before, newer)) {
      context.suspect().accept(server);
      if (server.equals(context.self())) {
        // This server may have been dropped because its disk hangs, so don't keep requests waiting
        // for it.
        List.copyOf(awaited).forEach(reply -> reply.end(RequestOutcome.MOVED));
      }
      if (!behindBefore.contains(server)) {
        LOG.atLevel(unlessEmpty(Level.WARN))
            .log("Volume '{}' continues without its copies at {}", volume.name(), server);
      }
    }
    if (behind.isEmpty() && !behindBefore.isEmpty() && volume.replicas() > 1) {
      LOG.atLevel(unlessEmpty(Level.INFO))
          .log("Volume '{}': all copies are in sync", volume.name());
    }
  }

  /**
   * Lowers the log level for a volume with neither data here nor hosts: a rebuild may pass through
   * thousands of them.
   */
  private Level unlessEmpty(Level level) {
    return extents.unitLimit() > 0 || owned.hasNexuses() ? level : Level.DEBUG;
  }

  private static Set<ServerId> fallenOut(PartitionMap before, PartitionMap after) {
    Set<ServerId> servers = new HashSet<>();
    for (int p = 0; p < after.size(); p++) {
      if (after.entry(p).epoch() != before.entry(p).epoch()) {
        before.entry(p).inSync().stream().filter(after.entry(p)::isBehind).forEach(servers::add);
      }
    }
    return servers;
  }

  /** See {@link io.sandrift.server.replication.protocol.ReplicaEnvironment#change}. */
  void change(int partition, PartitionState to, Consumer<Optional<PartitionState>> then) {
    Replica leader = leaderOf(partition);
    Duration delay =
        leader == null || leader.entry().inSync().size() < minInSync
            ? Duration.ZERO
            : MapWriteThrottle.delay(
                leader.entry(), to, map.size(), ProcessorLag.SYSTEM.stretch(), System.nanoTime());
    if (delay.isZero()) {
      changeNow(partition, to, then);
    } else {
      context.loop().after(delay, () -> changeIfLeading(partition, to, then));
    }
  }

  /** The replica here, if it is the primary. */
  private @Nullable Replica leaderOf(int partition) {
    ReplicatedPartition kept = lifecycles.isEmpty() ? null : lifecycles.get(partition).partition();
    return kept == null || kept.replica().leading() == null ? null : kept.replica();
  }

  /** A former primary's change would only upset its successor's takeover. */
  private void changeIfLeading(
      int partition, PartitionState to, Consumer<Optional<PartitionState>> then) {
    if (leaderOf(partition) == null) {
      then.accept(Optional.empty());
    } else {
      changeNow(partition, to, then);
    }
  }

  private void changeNow(
      int partition, PartitionState to, Consumer<Optional<PartitionState>> then) {
    LineageMaps through = maps;
    if (through == null || isClosed || !mayChangeMap()) {
      context.loop().soon(() -> then.accept(Optional.empty()));
      return;
    }
    through
        .change(partition, to)
        .whenComplete(
            (after, failure) ->
                context
                    .loop()
                    .soon(
                        () ->
                            then.accept(
                                Optional.ofNullable(after).map(found -> found.entry(partition)))))
        .exceptionally(FaultHandler::endOfChain);
  }

  /** The check reads the whole map, so the changes of one batch share it. */
  private boolean mayChangeMap() {
    if (mayChange == null) {
      mayChange = context.checks().mayChange(map);
      context.loop().soon(() -> mayChange = null);
    }
    return mayChange;
  }

  /** See {@link io.sandrift.server.replication.protocol.ReplicaEnvironment#fence}. */
  void fence(Runnable then) {
    repeatUntilDone(fences, then);
  }

  /** See {@link io.sandrift.server.replication.protocol.ReplicaEnvironment#saveEntry}. */
  void saveMap(Runnable then) {
    repeatUntilDone(saves, then);
  }

  /** Fails unless it is safe to free the data that the map doesn't place on this server. */
  public CompletableFuture<?> beforeFreeing(PartitionMap newest) {
    return context.checks().beforeFreeing(newest);
  }

  private void repeatUntilDone(BatchedTask task, Runnable then) {
    task.ask(
        isDone -> {
          if (isDone) {
            then.run();
          } else if (!isClosed) {
            context.loop().after(RETRY_INTERVAL, () -> repeatUntilDone(task, then));
          }
        });
  }

  /** Writes an entry that records lost writes, after listing the nexuses that must be notified. */
  void changeAfterLoss(int partition, PartitionState to, Consumer<Optional<PartitionState>> then) {
    noticeListings.ask(
        isDone -> {
          if (isDone) {
            change(partition, to, then);
          } else {
            then.accept(Optional.empty());
          }
        });
  }

  void mayHaveCachedWrites(Consumer<Boolean> then) {
    cacheLookups.ask(then);
  }

  /**
   * Hands over only if the target reaches ZooKeeper, since it couldn't become primary otherwise.
   * That check fetches the whole map, so all partitions that wait for a server share one.
   */
  void handOver(int partition, ServerId to) {
    LineageMaps through = maps;
    if (through == null) {
      return;
    }
    boolean isAsked = handOvers.containsKey(to);
    handOvers.computeIfAbsent(to, first -> new BitSet()).set(partition);
    if (!isAsked) {
      through
          .isReadBy(to)
          .whenComplete(
              (read, failure) -> context.loop().soon(() -> endHandOvers(to, failure == null)))
          .exceptionally(FaultHandler::endOfChain);
    }
  }

  private void endHandOvers(ServerId to, boolean reachesZooKeeper) {
    BitSet partitions = Objects.requireNonNull(handOvers.remove(to));
    if (reachesZooKeeper) {
      partitions.stream().forEach(partition -> handOverNow(partition, to));
    }
  }

  private void handOverNow(int partition, ServerId to) {
    if (!isClosed) {
      lifecycle(partition).handOver(to);
    }
  }

  /** The FLUSH and ALLOCATION requests that wait for replicas here. */
  Set<Reply> awaited() {
    return awaited;
  }

  /** Rereads the map, because another server knows a newer one. */
  void refresh() {
    LineageMaps through = maps;
    if (through != null) {
      through.refresh(map);
    }
  }

  /** Runs a callback once the newest map has been applied, or has proved unreadable. */
  void refreshThen(Runnable then) {
    LineageMaps through = maps;
    if (through == null) {
      then.run();
    } else {
      through
          .refresh(through.current())
          .whenComplete((newest, failure) -> context.loop().soon(then))
          .exceptionally(FaultHandler::endOfChain);
    }
  }

  void replicasChanged() {
    haveStatusesChanged = true;
    if (!willNotify) {
      willNotify = true;
      context.loop().soon(this::notifyChanged);
    }
  }

  private void notifyChanged() {
    willNotify = false;
    publishStatuses();
    context.changed().run();
  }

  /** Brings {@link #statuses} up to date. */
  void publishStatuses() {
    if (haveStatusesChanged) {
      statuses =
          lifecycles.stream()
              .filter(lifecycle -> lifecycle.partition() != null)
              .map(ReplicaLifecycle::status)
              .toList();
      haveStatusesChanged = !behind.isEmpty();
    }
  }

  /** Updates {@link #statuses} after the work that is already queued on the loop. */
  public CompletableFuture<Void> refreshStatuses() {
    return CompletableFuture.runAsync(this::publishStatuses, context.loop()::soon);
  }

  /** Completes when the replicas here have a primary and their links, or have had time for that. */
  public CompletableFuture<Void> whenStarted() {
    CompletableFuture<Void> started = new CompletableFuture<>();
    context.loop().soon(() -> awaitStart(started));
    return started.completeOnTimeout(null, START_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
  }

  private void awaitStart(CompletableFuture<Void> started) {
    if (started.isDone()
        || isClosed
        || replicas().noneMatch(replica -> replica.entry().isBlank() || replica.isStarting())) {
      started.complete(null);
    } else {
      context.loop().after(START_POLL, () -> awaitStart(started));
    }
  }

  /** Whether all replicas here may be closed. */
  public CompletableFuture<CloseReadiness> readiness() {
    return CompletableFuture.supplyAsync(
        () ->
            lifecycles.stream()
                .map(ReplicaLifecycle::readiness)
                .reduce(
                    disks.values().stream().anyMatch(disk -> disk.idleSync().isDirty())
                        ? CloseReadiness.MARKED
                        : CloseReadiness.READY,
                    CloseReadiness::worse),
        context.loop()::soon);
  }

  /** Starts clearing the resync marks and syncing the volume now, so that it can be closed. */
  public CompletableFuture<Void> prepareToClose() {
    context.loop().soon(() -> disks.values().forEach(disk -> disk.idleSync().expedite()));
    return forEachReplica(Replica::clearMarks);
  }

  /** Runs a step for each local replica, on the loop. */
  public CompletableFuture<Void> forEachReplica(Consumer<Replica> step) {
    return CompletableFuture.runAsync(() -> replicas().forEach(step), context.loop()::soon);
  }

  private Stream<Replica> replicas() {
    return lifecycles.stream()
        .map(ReplicaLifecycle::partition)
        .filter(Objects::nonNull)
        .map(ReplicatedPartition::replica);
  }

  /** Completes when no replica writes any more. */
  CompletableFuture<Void> close() {
    isClosed = true;
    List<CompletableFuture<Void>> all = new ArrayList<>();
    for (ReplicaLifecycle lifecycle : lifecycles) {
      CompletableFuture<Void> quiet = new CompletableFuture<>();
      lifecycle.close(() -> quiet.complete(null));
      all.add(quiet);
    }
    return CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new));
  }

  ReplicaLifecycle lifecycle(int partition) {
    createLifecycles(map);
    return lifecycles.get(partition);
  }

  List<ReplicaLifecycle> lifecycles() {
    return lifecycles;
  }

  List<ReplicaStatus> statuses() {
    return statuses;
  }

  VolumeId id() {
    return volume.id();
  }

  PartitionMap map() {
    return map;
  }

  DiskRouter extents() {
    return extents;
  }

  LineageGates owned() {
    return owned;
  }

  int wantedReplicas() {
    return volume.replicas();
  }

  int minInSync() {
    return minInSync;
  }

  boolean isClosed() {
    return isClosed;
  }
}
