package io.sandrift.server.replication.reconcile;

import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.StretchLevels;
import io.sandrift.server.block.HostedLineage;
import io.sandrift.server.block.HostedLineages;
import io.sandrift.server.replication.ReplicaControl;
import io.sandrift.server.replication.ReplicaStatus;
import io.sandrift.volume.balance.Standing;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.MissingDisk;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.placement.PartitionPlacementState;
import io.sandrift.volume.placement.PlacementStep;
import io.sandrift.volume.placement.PlacementTopology;
import io.sandrift.volume.placement.ReplicaPolicy;
import io.sandrift.volume.placement.ReplicaShares;
import io.sandrift.volume.repartition.Move;
import io.sandrift.volume.space.ClusterSpace;
import io.sandrift.volume.space.CopySize;
import io.sandrift.volume.space.ServerRanking;
import io.sandrift.volume.space.SpaceAdmission;
import io.sandrift.volume.text.Words;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The reconciler's control loop. For each partition that this server leads and that may need a
 * change, it asks the placement policy for the next step, and starts it. One thread polls it.
 */
final class Reconciliation {

  private static final Logger LOG = LoggerFactory.getLogger(Reconciliation.class);

  /**
   * How long the figures of free space are kept, since each change makes all closed volumes be
   * checked again.
   */
  private static final long SPACE_KEPT_NANOS = Duration.ofSeconds(15).toNanos();

  /** What one poll gathers. */
  private final class Round {
    final long now;
    final ClusterSpace space = cluster.space();
    final int stretch = control.stretch();
    final Set<UnsettledPartition> watched = new HashSet<>();
    final List<ReplicaBuilder.WantedReplica> wishes = new ArrayList<>();
    final Map<Move, MoveStatus> statuses = new HashMap<>();

    /** By volume, the servers that would get its missing copies if they had free space. */
    final Map<VolumeId, Set<ServerId>> withoutSpace = new HashMap<>();

    /**
     * Under lag, returning primary roles to their preferred servers would slow the repairs down.
     */
    final boolean defersBalance = isRepairing && StretchLevels.isLagging(stretch);

    boolean hasRepairs;
    boolean hasActed;
    private @Nullable ServerRanking ranking;

    Round(long now) {
      this.now = now;
    }

    /**
     * The ranking of servers, which counts each wanted replica at its best candidate. Most polls
     * don't need it.
     */
    ServerRanking ranking() {
      if (ranking == null) {
        ranking = servers.ranking(space);
      }
      return ranking;
    }
  }

  private final ServerId self;
  private final HostedLineages volumes;
  private final ClusterView cluster;
  private final ReplicaControl control;
  private final MoveOrders orders;
  private final ReplicaBuilder builds;
  private final Duration rebuildAfter;
  private final AbsenceTracker absences;
  private final HandOverThrottle handOvers = new HandOverThrottle();
  private final Map<VolumeId, WatchedLineage> known = new HashMap<>();
  private final Set<ServerId> holders = new HashSet<>();
  private PlacementTopology servers = new PlacementTopology(Map.of(), Set.of(), Set.of(), Set.of());

  private Set<ServerId> inMaintenance = Set.of();

  /**
   * The absent servers, including those in maintenance, which {@link #servers} leaves out since
   * they are no outage.
   */
  private Set<ServerId> absent = Set.of();

  /** When a resync last made progress. */
  private OptionalLong copiedAt = OptionalLong.empty();

  /** Whether the last poll found or began a resync for a partition that lacks a copy. */
  private boolean isRepairing;

  private long standingsVersion;
  private long spaceAt;
  private boolean hasWarnedOfSpace;
  private boolean isSettled;
  private volatile ReconcileInputs inputs = ReconcileInputs.NONE;

  Reconciliation(
      ServerId self,
      HostedLineages volumes,
      ClusterView cluster,
      ReplicaControl control,
      MoveOrders orders,
      ReplicaBuilder builds,
      Duration rebuildAfter) {
    this.self = self;
    this.volumes = volumes;
    this.cluster = cluster;
    this.control = control;
    this.orders = orders;
    this.builds = builds;
    this.rebuildAfter = rebuildAfter;
    this.absences = new AbsenceTracker(rebuildAfter);
  }

  /** As of the last poll. On any thread. */
  ReconcileInputs inputs() {
    return inputs;
  }

  /** Whether the last poll found no partition that may need a change, and no server away. */
  boolean isSettled() {
    return isSettled;
  }

  /** Whether, besides that, no open volume has several copies. */
  boolean isIdle() {
    return isSettled && known.values().stream().allMatch(volume -> volume.wanted() == 1);
  }

  /** Returns whether it has asked for a change. */
  boolean poll(long now) {
    isSettled = false;
    followVolumes();
    followServers();
    long version = cluster.standings().version();
    if (version != standingsVersion) {
      standingsVersion = version;
      known.values().forEach(WatchedLineage::unsettle);
    }
    if (!servers.isPresent(self)) {
      // This server's ZooKeeper session has ended, so its view of the others can't be
      // trusted.
      return false;
    }
    Set<ServerId> overdue = new HashSet<>(absences.overdueAmong(absent, now));
    overdue.removeAll(inMaintenance);
    inputs = new ReconcileInputs(servers, overdue, orders.all(), spaceForZones(now));
    Round round = new Round(now);
    known.values().forEach(volume -> check(volume, round));
    orders.publishStatuses(round.statuses);
    dropWhatCannotFit(round);
    control.noteWithoutSpace(round.withoutSpace);
    round.withoutSpace.forEach(
        (id, full) -> {
          if (!Objects.requireNonNull(known.get(id)).spec().isInTrash()) {
            volumes.askForSpace(full);
          }
        });
    warnOfSpace(round);
    isSettled = round.watched.isEmpty() && absent.isEmpty();
    round.wishes.sort(
        Comparator.comparingInt(wish -> orders.rank(wish.volume().id(), wish.partition())));
    boolean hasBegun = builds.begin(round.wishes, round.watched, servers);
    isRepairing =
        round.hasRepairs
            || (hasBegun && round.wishes.stream().anyMatch(wish -> wish.transfer().isUrgent()));
    return hasBegun || round.hasActed;
  }

  private ClusterSpace spaceForZones(long now) {
    if (now - spaceAt < SPACE_KEPT_NANOS && servers.equals(inputs.servers())) {
      return inputs.space();
    }
    spaceAt = now;
    long zones = servers.present().keySet().stream().map(servers::zone).distinct().count();
    ClusterSpace space =
        zones > 1 && zones < servers.present().size() ? cluster.space() : ClusterSpace.UNKNOWN;
    return space.servers().isEmpty() || space.differsFrom(inputs.space()) ? space : inputs.space();
  }

  private void followVolumes() {
    List<HostedLineage> all = volumes.allHosted();
    boolean hasOtherHolders = false;
    for (HostedLineage hosted : all) {
      VolumeId id = hosted.spec().id();
      WatchedLineage volume = known.computeIfAbsent(id, key -> new WatchedLineage(hosted));
      hasOtherHolders |= volume.follow(hosted, orders.moves(id));
    }
    if (known.size() > all.size()) {
      hasOtherHolders |= known.keySet().removeIf(id -> volumes.hosted(id).isEmpty());
    }
    if (hasOtherHolders) {
      holders.clear();
      known.values().forEach(volume -> holders.addAll(volume.holders()));
    }
  }

  private void followServers() {
    Map<ServerId, PlacementTopology.Site> present = new HashMap<>();
    for (Member member : cluster.members()) {
      present.put(member.id(), new PlacementTopology.Site(member.zone(), member.weight()));
    }
    Set<ServerId> away = new HashSet<>(holders);
    away.addAll(volumes.known().holders());
    away.removeAll(present.keySet());
    away.removeIf(MissingDisk::isPlaceholder);
    absent = Set.copyOf(away);
    inMaintenance = cluster.inMaintenance();
    away.removeAll(inMaintenance);
    Set<ServerId> draining =
        Stream.concat(present.keySet().stream(), away.stream())
            .filter(cluster::isDraining)
            .collect(Collectors.toSet());
    Set<ServerId> removed =
        draining.stream().filter(cluster::isRemoved).collect(Collectors.toSet());
    Set<ServerId> rebuilt = new HashSet<>(away);
    if (!away.isEmpty()) {
      rebuilt.removeAll(volumes.known().replicaHolders());
      known.values().stream()
          .filter(volume -> volume.wanted() > 1)
          .forEach(volume -> rebuilt.removeAll(volume.holders()));
    }
    PlacementTopology current = new PlacementTopology(present, away, draining, removed, rebuilt);
    if (current.equals(servers)) {
      return;
    }
    if (current.isOutage() && !servers.isOutage()) {
      LOG.warn(
          "a quarter of the servers is away, so no replicas are rebuilt: {}; start them, or"
              + " 'sandrift server remove' those that are gone for good",
          current.missing());
    }
    servers = current;
    known.values().forEach(WatchedLineage::unsettle);
  }

  private void check(WatchedLineage volume, Round round) {
    Map<Integer, UnsettledPartition> unsettled = volume.unsettled(self, round.now);
    if (unsettled.isEmpty()) {
      return;
    }
    PartitionMap map = volume.map();
    Map<Integer, ReplicaStatus> standings = new HashMap<>();
    control.statuses(map.volume()).forEach(each -> standings.put(each.partition(), each));
    ReplicaShares shares = new ReplicaShares(map, volume.wanted(), servers, round.space);
    Set<ServerId> withoutClass = cluster.withoutClass(volume.spec());
    unsettled.forEach(
        (partition, led) -> {
          PartitionState entry = map.entry(partition);
          ReplicaStatus standing = standings.get(partition);
          observe(led, entry, standing == null ? Map.of() : standing.bytesToCopy(), round);
          round.hasRepairs |= entry.inSync().size() < volume.wanted() && led.isResyncing(servers);
          if (standing == null || standing.isLeading()) {
            decide(volume, partition, led, shares, withoutClass, round);
            if (standing != null) {
              for (Move move : volume.moves(partition)) {
                round.statuses.computeIfPresent(move, (same, status) -> status.with(standing));
              }
            }
          }
        });
  }

  private void observe(
      UnsettledPartition led, PartitionState entry, Map<ServerId, Long> bytesToCopy, Round round) {
    boolean isCopying =
        orders.isHeldBack()
            || (copiedAt.isPresent()
                && round.now - copiedAt.getAsLong() < UnsettledPartition.STALL_NANOS);
    if (led.observe(entry, bytesToCopy, servers, isCopying, round.now)) {
      copiedAt = OptionalLong.of(round.now);
    }
    round.watched.add(led);
  }

  private void decide(
      WatchedLineage volume,
      int partition,
      UnsettledPartition led,
      ReplicaShares shares,
      Set<ServerId> withoutClass,
      Round round) {
    PartitionState entry = led.entry();
    List<Move> moves = volume.moves(partition);
    boolean isAborted = moves.stream().anyMatch(move -> mustAbort(move, led, volume.wanted()));
    Set<ServerId> overdue = overdue(led, round.now);
    Set<ServerId> slow = new HashSet<>(cluster.standings().slowServers());
    for (ServerId server : entry.replicas()) {
      Standing standing = cluster.standings().of(volume.spec().id(), partition, server);
      if (standing != Standing.NORMAL) {
        slow.add(server);
      }
      if (standing == Standing.ASIDE) {
        overdue.add(server); // once it is out of sync, it is replaced without a wait
      }
    }
    boolean mayBuild =
        !moves.isEmpty()
            || !overdue.isEmpty()
            || isMisplaced(entry, volume.wanted(), round.ranking());
    CopySize size = volume.spec().copyOf(mayBuild ? volume.bytes(partition, round.now) : 0);
    PartitionPlacementState situation =
        new PartitionPlacementState(
            partition,
            entry,
            volume.wanted(),
            overdue,
            led.isSteady() && !round.defersBalance,
            isAborted ? List.of() : moves,
            slow,
            withoutClass,
            size);
    PlacementStep step =
        led.isChanging()
            ? new PlacementStep.Wait()
            : ReplicaPolicy.next(situation, servers, shares, round.ranking());
    if (mayDropACopy(step, slow.isEmpty() ? entry.inSync() : entry.replicas())
        && cluster.isRepairing()) {
      // A resync may just have copied the damage, and that copy be the only good one.
      step = new PlacementStep.Wait();
    }
    boolean hasNoSpace = false;
    if (step instanceof PlacementStep.Rest && !isAborted) {
      volume.settle(partition);
    } else if (step instanceof PlacementStep.HandOver handOver) {
      if (handOvers.admits(round.now, round.stretch)) {
        control.handOver(volume.map().volume(), partition, handOver.to());
        asked(led, round);
      }
    } else if (step instanceof PlacementStep.Arrange arrange) {
      control.place(volume.map().volume(), partition, entry.epoch(), arrange.replicas());
      asked(led, round);
    } else if (step instanceof PlacementStep.Build build) {
      int copies = (int) entry.replicas().stream().filter(id -> !led.isStuck(id, servers)).count();
      Transfer transfer =
          Transfer.of(
              size,
              build.cause().isUrgent(),
              terms(build.cause(), volume, partition, entry),
              orders.rate(volume.map().volume()));
      ReplicaBuilder.WantedReplica wish =
          new ReplicaBuilder.WantedReplica(
              volume.spec(), partition, led, build, transfer, copies, slow.contains(self));
      round.wishes.add(wish);
      Optional<ServerId> destination = builds.destination(wish);
      destination.ifPresent(server -> round.ranking().add(server, size));
      destination.ifPresent(shares::add);
      hasNoSpace = destination.isEmpty();
      if (builds.fitsNowhere(wish) && build.cause().isUrgent()) {
        noteWithoutSpace(volume.spec().id(), build.candidates(), round);
      }
    }
    for (Move move : moves) {
      if (move.isPending(entry)) {
        round.statuses.put(move, MoveStatus.of(move, led, volume.wanted(), servers, hasNoSpace));
      }
    }
  }

  /**
   * Sizes cost a pass over the volume, so only partitions that may get a replica ask for theirs.
   */
  private boolean isMisplaced(PartitionState entry, int wanted, ServerRanking ranking) {
    List<ServerId> replicas = entry.replicas();
    return replicas.size() < wanted
        || !Collections.disjoint(replicas, servers.removed())
        || (replicas.stream().anyMatch(id -> ranking.sharesZone(id, replicas))
            && servers.present().keySet().stream()
                .anyMatch(id -> !replicas.contains(id) && !ranking.sharesZone(id, replicas)));
  }

  private SpaceAdmission terms(
      PlacementStep.Cause cause, WatchedLineage volume, int partition, PartitionState entry) {
    return switch (cause) {
      case ZONE -> SpaceAdmission.BALANCE;
      case PLAN -> SpaceAdmission.NEED;
      case REBUILD, GROWTH ->
          entry.inSync().size() == 1
                  && cluster.isFailing(control.diskOf(volume.spec().id(), partition))
              ? SpaceAdmission.NEED
              : SpaceAdmission.REBUILD;
    };
  }

  /** Every partition that is rescued from a failing disk is a gain, so those are left alone. */
  private void dropWhatCannotFit(Round round) {
    List<MissingCopies> missing = new ArrayList<>();
    round.wishes.stream()
        .filter(wish -> wish.transfer().terms() == SpaceAdmission.REBUILD)
        .collect(Collectors.groupingBy(wish -> wish.volume().id()))
        .forEach(
            (id, wishes) ->
                missing.add(
                    MissingCopies.of(self, Objects.requireNonNull(known.get(id)), wishes, inputs)));
    Set<VolumeId> refused = new HashSet<>();
    for (MissingCopies volume : builds.withoutSpace(missing)) {
      refused.add(volume.volume());
      noteWithoutSpace(volume.volume(), volume.candidates(), round);
    }
    round.wishes.removeIf(
        wish ->
            wish.transfer().terms() == SpaceAdmission.REBUILD
                && refused.contains(wish.volume().id()));
  }

  private void noteWithoutSpace(VolumeId volume, Collection<ServerId> candidates, Round round) {
    if (builds.haveAnswered(candidates)) {
      round.withoutSpace.computeIfAbsent(volume, first -> new HashSet<>()).addAll(candidates);
    }
  }

  private Set<ServerId> overdue(UnsettledPartition led, long now) {
    Set<ServerId> overdue = new HashSet<>(led.overdue(rebuildAfter, servers));
    for (ServerId server : led.entry().replicas()) {
      if (led.isStuck(server, servers)
          && (servers.isPresent(server)
              ? absences.hasStalledTooLong(server, now)
              : inputs.overdue().contains(server))) {
        overdue.add(server);
      }
    }
    overdue.removeAll(inMaintenance);
    return overdue;
  }

  /**
   * Whether the destination can't finish its copy. The policy then drops that replica, as it does
   * when a plan is paused.
   */
  private boolean mustAbort(Move move, UnsettledPartition led, int wanted) {
    PartitionState entry = led.entry();
    ServerId to = move.to();
    if (move.isPending(entry)
        && entry.replicas().size() > wanted
        && entry.replicas().contains(to)
        && !entry.inSync().contains(to)) {
      if (!servers.isPresent(to)) {
        return true;
      }
      if (builds.isOverfull(to)) {
        led.abortMove("server " + to + " has no free space any more");
      } else if (led.isStuck(to, servers) && led.bytesToCopy(to).isEmpty()) {
        led.abortMove(
            "its copy at "
                + to
                + " doesn't get in sync; is that disk full, or this one unreadable?");
      }
    }
    return led.abortReason().isPresent();
  }

  private static boolean mayDropACopy(PlacementStep step, List<ServerId> copies) {
    return step instanceof PlacementStep.HandOver
        || (step instanceof PlacementStep.Arrange arrange
            && !arrange.replicas().containsAll(copies));
  }

  private static void asked(UnsettledPartition led, Round round) {
    led.asked(round.now, round.stretch);
    round.hasActed = true;
  }

  private void warnOfSpace(Round round) {
    if (round.wishes.isEmpty() && round.withoutSpace.isEmpty()) {
      hasWarnedOfSpace = false;
    } else if (!round.withoutSpace.isEmpty() && !hasWarnedOfSpace) {
      hasWarnedOfSpace = true;
      LOG.warn(
          "{} can't get all copies, and no server that may take them has enough free space; add a server, or delete something",
          Words.counted(round.withoutSpace.size(), "volume"));
    }
  }
}
