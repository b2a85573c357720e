package io.sandrift.server.hosting.idle;

import io.sandrift.load.fault.FaultHandler;
import io.sandrift.load.membership.Membership;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Deferral;
import io.sandrift.load.task.Worker;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.hosting.ClosableLineage;
import io.sandrift.server.hosting.Hosting;
import io.sandrift.server.hosting.OnlineVolumes;
import io.sandrift.server.hosting.VolumePlacer;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.replication.reconcile.ReconcileInputs;
import io.sandrift.volume.catalog.CatalogException;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The background task that closes unused volumes, and opens closed volumes that need work such as a
 * rebuild, a few at a time. Public methods are safe for all threads.
 *
 * <p>See docs/decisions/0014-unused-volumes-are-closed.md.
 */
public final class IdleVolumes implements OnlineVolumes.Opener, AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(IdleVolumes.class);
  private static final Topic<Open, Boolean> OPEN =
      Topic.json("volume.open", Open.class, Boolean.class);
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(1);

  /**
   * The maximum number of volumes that are open only for background work, and also of volumes that
   * are being closed.
   */
  private static final int MAX_CONCURRENT = 16;

  /**
   * The maximum number of volumes that are still open after being opened to drop replicas on a lost
   * disk. Limits heap use.
   */
  private static final int MAX_AFTER_DISK_LOSS = 512;

  /** The number of blank volumes that one run reassigns, before it turns to the other work. */
  private static final int MAX_BLANK_PER_RUN = 64;

  private static final Duration AFTER_CHANGE = Duration.ofMillis(50);
  private static final Duration WHILE_WORKING = Duration.ofMillis(300);

  /** Work that changes no map and copies nothing for this long yields to other volumes. */
  private static final Duration STUCK = Duration.ofMinutes(2);

  /**
   * The first of the servers with a volume's replicas closes it. The others try after this delay,
   * since the volume may already be closed at the first.
   */
  private static final Duration HEAD_START = Duration.ofSeconds(10);

  /** The tracked state of an open volume; times are nanoseconds. */
  private static final class Watch {
    int mapVersion = -1;
    long changedAt;
    long busyAt;
    long triedAt;
  }

  /**
   * @param millis for how long it is to stay open
   */
  record Open(UUID lineage, long millis) {}

  private final ServerId self;
  private final Hosting hosting;
  private final VolumePlacer placer;
  private final OnlineVolumes volumes;
  private final Supplier<Set<ServerId>> members;
  private final BooleanSupplier hasDiskFailed;
  private final Duration closeAfter;
  private final Worker thread;
  private final PeerRpc opening;
  private final LineageClosing closing;
  private final WorkBacklog backlog;
  private final Set<VolumeId> changed = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean isRoundDue = new AtomicBoolean();
  private volatile ReconcileInputs inputs = ReconcileInputs.NONE;
  private volatile int waiting;

  private final Deferral deferral = new Deferral();

  // Owned by the thread.
  private final Map<ClosableLineage, Watch> watches = new HashMap<>();
  private final Map<VolumeId, CompletableFuture<?>> openedForWork = new HashMap<>();
  private final Map<VolumeId, CompletableFuture<?>> openedAfterDiskLoss = new HashMap<>();
  private final Map<VolumeId, CompletableFuture<?>> beingClosed = new HashMap<>();

  /**
   * @param members the servers that are registered now
   * @param closeAfter how long a volume stays open after its last use
   */
  public IdleVolumes(
      ServerId self,
      Hosting hosting,
      VolumePlacer placer,
      OnlineVolumes volumes,
      Disks disks,
      PeerCalls calls,
      Supplier<Set<ServerId>> members,
      Duration closeAfter) {
    this.thread = new Worker("idle-volumes");
    this.self = self;
    this.hosting = hosting;
    this.placer = placer;
    this.volumes = volumes;
    this.members = members;
    this.hasDiskFailed = disks.first().store().health()::hasFailed;
    this.closeAfter = closeAfter;
    this.opening = new PeerRpc(calls);
    this.closing = new LineageClosing(hosting, volumes, new PeerRpc(calls, thread), this::isIdle);
    this.backlog = new WorkBacklog(self, volumes, new LocalReplicaCheck(self, disks));
    disks.onChange(
        () ->
            thread.execute(
                () -> {
                  changed.addAll(volumes.known().ids());
                  roundAfter(AFTER_CHANGE);
                }));
  }

  /**
   * Starts answering other servers. Background work begins with the first call of {@link #follow}.
   */
  public void start() {
    closing.serve();
    opening.serve(
        OPEN,
        (from, open) ->
            openHere(new VolumeId(open.lineage()), Duration.ofMillis(open.millis()))
                .thenApply(opened -> true));

    volumes
        .known()
        .watch(
            id -> {
              changed.add(id);
              roundAfter(AFTER_CHANGE);
            });
  }

  @Override
  public CompletableFuture<HostedLineage> open(VolumeId id) {
    return openEverywhere(id, closeAfter);
  }

  /** Must be called every few seconds. Each call triggers a round, if there may be work. */
  public void follow(ReconcileInputs current) {
    boolean hasChanged = !current.equals(inputs);
    inputs = current;
    if (hasChanged
        || hasDiskFailed.getAsBoolean()
        || (!hosting.keepsAllOpen() && !volumes.allHosted().isEmpty() && deferral.isDue())) {
      roundAfter(hasChanged ? AFTER_CHANGE : WHILE_WORKING);
    }
  }

  /** How many volumes need background work at this server. */
  public int backlog() {
    return waiting;
  }

  @Override
  public void close() {
    thread.close();
  }

  private void roundAfter(Duration pause) {
    if (!isRoundDue.getAndSet(true)) {
      thread.after(deferral.lengthen(pause), this::round);
    }
  }

  private void round() {
    isRoundDue.set(false);
    try {
      Set<VolumeId> ids = inputs.equals(ReconcileInputs.NONE) ? Set.of() : new HashSet<>(changed);
      ids.forEach(changed::remove);
      backlog.follow(ids, inputs, hasDiskFailed.getAsBoolean());
      closeUnused();
      leaveLostDisks();
      openForWork();
      if (backlog.placeBlankVolumes(MAX_BLANK_PER_RUN, this::reassign)) {
        roundAfter(Duration.ZERO);
      }
    } catch (CatalogException e) {
      LOG.debug("Closed volumes wait for ZooKeeper: {}", e.getMessage());
    } catch (UncheckedIOException e) {
      LOG.warn("Closed volumes wait until their disk can be read: {}", e.getMessage());
    } catch (RuntimeException e) {
      FaultHandler.report("Opening and closing volumes", e);
    }
    waiting = backlog.size();
    if (waiting > 0 || !openedForWork.isEmpty() || !beingClosed.isEmpty()) {
      roundAfter(WHILE_WORKING);
    }
  }

  private boolean reassign(LineageSpec volume) {
    try {
      return members.get().containsAll(placer.placeOnPresentServers(volume).servers());
    } catch (CatalogException e) {
      LOG.debug(
          "Volume '{}' can't be reassigned to running servers: {}", volume.name(), e.getMessage());
      return false;
    }
  }

  /**
   * Opens the volumes whose replicas on a lost disk must leave their in-sync sets. That copies
   * nothing, and the disk can't be removed before. So it has its own limit: volumes with other work
   * may hold their slots for minutes while they wait for that very disk.
   */
  private void leaveLostDisks() {
    openedAfterDiskLoss
        .entrySet()
        .removeIf(
            opened ->
                opened.getValue().isDone()
                    && volumes
                        .closable(opened.getKey())
                        .filter(volume -> !volume.gates().hasNexuses())
                        .isEmpty());
    int leaving =
        (int) openedAfterDiskLoss.keySet().stream().filter(backlog::reliesOnLostDisk).count();
    int most = Math.min(MAX_CONCURRENT - leaving, MAX_AFTER_DISK_LOSS - openedAfterDiskLoss.size());
    open(backlog.nextOnLostDisk(most), openedAfterDiskLoss);
  }

  private void openForWork() {
    openedForWork
        .entrySet()
        .removeIf(opened -> opened.getValue().isDone() && !occupiesSlot(opened.getKey()));
    open(backlog.next(MAX_CONCURRENT - openedForWork.size()), openedForWork);
  }

  private void open(List<VolumeId> next, Map<VolumeId, CompletableFuture<?>> opened) {
    if (!next.isEmpty()) {
      // An old map may show work that is done.
      volumes.known().catchUp();
      next.stream()
          .filter(backlog::needsWork)
          .forEach(id -> opened.computeIfAbsent(id, due -> openEverywhere(due, Duration.ZERO)));
    }
  }

  /**
   * Whether a volume counts against the limit of those opened for background work. It does until it
   * is closed, unless it stays open for another reason.
   */
  private boolean occupiesSlot(VolumeId id) {
    ClosableLineage volume = volumes.closable(id).orElse(null);
    return volume != null
        && !hosting.keepsAllOpen()
        && !volume.gates().hasNexuses()
        && (!hasPassed(watch(volume).changedAt, STUCK)
            || (backlog.needsWork(id) && !onlyWaitsForADrop(volume)));
  }

  /** An old replica may be kept for a repair for ever, which must not hold up other rebuilds. */
  private static boolean onlyWaitsForADrop(ClosableLineage volume) {
    int wanted = volume.spec().replicas();
    List<PartitionState> entries = volume.map().entries();
    return entries.stream().anyMatch(entry -> entry.replicas().size() > wanted)
        && entries.stream()
            .allMatch(
                entry ->
                    entry.replicas().size() >= wanted
                        && entry.inSync().containsAll(entry.replicas().subList(0, wanted)));
  }

  private CompletableFuture<HostedLineage> openEverywhere(VolumeId id, Duration time) {
    if (hosting.keepsAllOpen() && volumes.hosted(id).isPresent()) {
      return hosting.open(id, time).thenApply(HostedLineage.class::cast);
    }
    Set<ServerId> others = new HashSet<>(volumes.mapOf(id).map(this::holders).orElse(Set.of()));
    others.remove(self);
    CompletableFuture<?>[] asked =
        others.stream()
            .map(
                server ->
                    opening.ask(
                        server, OPEN, new Open(id.value(), time.toMillis()), ANSWER_TIMEOUT))
            .toArray(CompletableFuture<?>[]::new);
    return openHere(id, time)
        .thenCombine(
            CompletableFuture.allOf(asked).exceptionally(silent -> null), (opened, told) -> opened);
  }

  /** Completes when the lineage's replicas exist and report their status. */
  private CompletableFuture<HostedLineage> openHere(VolumeId id, Duration time) {
    return hosting
        .open(id, time)
        .thenCompose(opened -> opened.replicas().refreshStatuses().thenApply(told -> opened));
  }

  private void closeUnused() {
    beingClosed.values().removeIf(CompletableFuture::isDone);
    Set<ClosableLineage> open = Set.copyOf(volumes.allClosable());
    for (ClosableLineage known : List.copyOf(watches.keySet())) {
      if (!open.contains(known)) {
        watches.remove(known);
        changed.add(known.spec().id());
        roundAfter(WHILE_WORKING);
      }
    }
    if (!hosting.keepsAllOpen() && !open.isEmpty()) {
      hosting.closeUnusedDisks(closeAfter);
      open.forEach(this::closeIfUnused);
    }
  }

  private void closeIfUnused(ClosableLineage volume) {
    Watch watch = watch(volume);
    long now = System.nanoTime();
    VolumeId id = volume.spec().id();
    // The longer others refuse, the less often they are asked.
    boolean isTooSoon = now - watch.triedAt < Math.min((now - watch.busyAt) / 4, STUCK.toNanos());
    if (isTooSoon || beingClosed.size() >= MAX_CONCURRENT || beingClosed.containsKey(id)) {
      return;
    }
    if (!isIdle(volume)) {
      watch.busyAt = now;
      return;
    }
    PartitionMap map = volume.map();
    Set<ServerId> together = new HashSet<>(Set.of(self));
    if (map.isReplicated() && map.servers().contains(self)) {
      together.addAll(holders(map));
    }
    if (Membership.isFirst(self, together) || hasPassed(watch.busyAt, HEAD_START)) {
      watch.triedAt = now;
      beingClosed.put(id, closing.attempt(map, together));
    }
  }

  private boolean isIdle(ClosableLineage volume) {
    return !hosting.keepsAllOpen()
        && !volume.isInUse()
        && (hasPassed(watch(volume).changedAt, STUCK) || !backlog.needsWork(volume.spec().id()));
  }

  private Watch watch(ClosableLineage volume) {
    Watch watch = watches.computeIfAbsent(volume, first -> new Watch());
    if (watch.mapVersion != volume.map().version()) {
      watch.mapVersion = volume.map().version();
      watch.changedAt = System.nanoTime();
      watch.busyAt = watch.changedAt;
      watch.triedAt = watch.changedAt;
    }
    return watch;
  }

  private Set<ServerId> holders(PartitionMap map) {
    return map.servers().stream().filter(members.get()::contains).collect(Collectors.toSet());
  }

  private boolean hasPassed(long sinceNanos, Duration time) {
    return System.nanoTime() - sinceNanos >= time.toNanos();
  }
}
