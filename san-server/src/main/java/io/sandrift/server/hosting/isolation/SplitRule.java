package io.sandrift.server.hosting.isolation;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.replication.SplitBrainGuard;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionState;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides, for one server, which side of a network split keeps serving, and what this server must
 * stop serving. A dead server can't be told from one behind a broken link, so both are treated
 * alike:
 *
 * <ol>
 *   <li>A server that can't reach others of its side <i>claims</i> that side: it moves them to the
 *       next side in {@link SplitVerdict}. ZooKeeper accepts only the first of two competing
 *       claims.
 *   <li>The side that should keep serving claims sooner; see {@link #claimDelay}.
 *   <li>A server removes an unreachable server's replicas from the in-sync sets only as the sides
 *       allow.
 *   <li>A server that finds itself on a losing side records that it is running, and hands over the
 *       volumes that it can't serve. It rejoins an earlier side once it can reach all servers
 *       there.
 * </ol>
 *
 * <p>Times are in milliseconds. Does no I/O; for one thread.
 */
final class SplitRule {
  static final long TICK = 100;

  /**
   * The waits before a claim. Each is a round of pings longer than the one before. The third ends
   * before a takeover is due, and the last allows a side to find ZooKeeper again.
   */
  private static final long[] WAITS = {TICK, 600, 1100, 1600, 9000};

  /** Hosts' answers need this long to show whose port drops large frames. */
  private static final long FOR_NARROW_PORT = 1000;

  /** Longer than an election, and than the others' wait. */
  private static final long WITHOUT_ZOOKEEPER = 10_000;

  /** By then, a server that lacks ZooKeeper has said so. */
  private static final long FOR_PROOFS = 3000;

  /** After an election, all servers have found ZooKeeper again within this time. */
  private static final long LONGEST_SEARCH = 5000;

  private static final long BEFORE_REJOINING = 1000;

  /** What a server knows besides its links. */
  interface Facts {
    /** The registered servers, as of the last contact with ZooKeeper. */
    Set<ServerId> servers();

    SplitVerdict sides();

    boolean hasZooKeeper();

    /** The partitions of each volume that is open here. */
    Map<VolumeId, List<PartitionState>> volumes();

    boolean isInPreferredZone(ServerId server);

    /** Whether hosts have stopped getting this server's large frames. */
    boolean hasNarrowPort();
  }

  /**
   * What a split means for this server.
   *
   * @param splitFrom the servers of other sides that are running, and to which its link is down
   * @param ahead the servers on earlier sides, which take over from its replicas
   * @param groups who serves each volume that is open here, if anybody can
   * @param givenUp the volumes whose hosts must look for another server
   */
  record SplitStatus(
      Set<ServerId> splitFrom,
      Set<ServerId> ahead,
      Map<VolumeId, Group> groups,
      Set<VolumeId> givenUp,
      boolean servesAny,
      boolean isAside) {
    static final SplitStatus WHOLE =
        new SplitStatus(Set.of(), Set.of(), Map.of(), Set.of(), false, false);

    boolean givesWayToAny(ServerId self) {
      return !ahead.isEmpty()
          || groups.values().stream().anyMatch(group -> group.leaving().contains(self));
    }

    /** See {@link SplitBrainGuard#yieldsTo}. */
    boolean yields(ServerId self, ServerId other, @Nullable VolumeId volume) {
      if (volume == null) {
        return ahead.contains(other) && !servesAny;
      }
      Group group = groups.getOrDefault(volume, Group.NONE);
      return (group.leaving().contains(self) && !group.leaving().contains(other))
          || (ahead.contains(other) && !group.serving().contains(self));
    }
  }

  /**
   * @param serving servers that can reach each other, and together have an in-sync replica of each
   *     of a volume's partitions
   * @param leaving the servers that one of them can't reach. They leave even the in-sync sets whose
   *     members can reach them, since a host's server must reach every replica
   */
  record Group(Set<ServerId> serving, Set<ServerId> leaving) {
    static final Group NONE = new Group(Set.of(), Set.of());
  }

  final PeerLinkStates links = new PeerLinkStates();

  private final ServerId self;
  private final Facts facts;
  private long withZooKeeper;
  private long withoutZooKeeper;
  private long readyToRejoin;

  SplitRule(ServerId self, Facts facts) {
    this.self = self;
    this.facts = facts;
  }

  void advance(long millis) {
    Set<ServerId> others = new HashSet<>(facts.servers());
    others.remove(self);
    links.advance(millis, others);
    if (facts.hasZooKeeper() && withoutZooKeeper >= WITHOUT_ZOOKEEPER) {
      // The others have only now noticed this server's absence, and should claim first.
      links.forget();
    }
    withZooKeeper = facts.hasZooKeeper() ? withZooKeeper + millis : 0;
    withoutZooKeeper = facts.hasZooKeeper() ? 0 : withoutZooKeeper + millis;
    readyToRejoin = sideToRejoin(facts.sides()).isPresent() ? readyToRejoin + millis : 0;
  }

  /**
   * Whether a link is down or this server is on a losing side. The clock must then advance in short
   * ticks, not just once per round of pings.
   */
  boolean isTroubled() {
    return facts.sides().of(self) > 0 || !links.where(links::isDown).isEmpty();
  }

  /** Whether this server's side has, for all it knows, only members that can take over together. */
  boolean isSettled() {
    return unreachableOnOwnSide(facts.sides()).isEmpty();
  }

  /** The change of the sides that is due. It does nothing if this server has been moved since. */
  Optional<UnaryOperator<SplitVerdict>> proposal() {
    SplitVerdict seen = facts.sides();
    int own = seen.of(self);
    if (!facts.hasZooKeeper() || !facts.servers().contains(self)) {
      return Optional.empty();
    }
    Set<ServerId> missed = unreachableOnOwnSide(seen);
    OptionalInt earlier = sideToRejoin(seen);
    UnaryOperator<SplitVerdict> change;
    // During a split, a rejoin can give another side all partitions of a volume. A takeover should
    // have ended by then.
    long calm = links.where(links::isDown).isEmpty() ? BEFORE_REJOINING : LONGEST_SEARCH;
    Set<ServerId> signed = own == 0 ? Set.of() : unreachableToRecord(seen);
    if (earlier.isPresent() && readyToRejoin >= calm) {
      change = sides -> sides.with(self, earlier.getAsInt());
    } else if (!missed.isEmpty() && isClaimDue(missed, seen)) {
      change = sides -> claim(sides, own, missed);
    } else if (own > 0 && !signed.equals(seen.running().getOrDefault(self, Set.of()))) {
      change = sides -> sides.withRunning(self, signed);
    } else {
      return Optional.empty();
    }
    return Optional.of(sides -> sides.of(self) == own ? change.apply(sides) : sides);
  }

  /**
   * The unreachable servers that this one names in the verdict: at most a few, of the first sides.
   */
  private Set<ServerId> unreachableToRecord(SplitVerdict sides) {
    return links.where(links::isConfirmedDown).stream()
        .sorted(sides.order())
        .limit(PeerLinkStates.MAX_PINGS)
        .collect(Collectors.toSet());
  }

  /**
   * A server that finds ZooKeeper a moment after this one must stay, or its copies would be lost.
   */
  private boolean isClaimDue(Set<ServerId> missed, SplitVerdict sides) {
    Predicate<ServerId> hasHadTime =
        each -> withZooKeeper >= LONGEST_SEARCH && links.lacksZooKeeper(each, LONGEST_SEARCH);
    return missed.stream().allMatch(hasHadTime.or(links::isDown))
        && (missed.stream().noneMatch(links::isDown)
            || links.downFor(missed) >= claimDelay(missed, sides));
  }

  private static SplitVerdict claim(SplitVerdict before, int side, Set<ServerId> missed) {
    SplitVerdict after = before;
    for (ServerId server : missed) {
      after = before.of(server) == side ? after.with(server, side + 1) : after;
    }
    return after;
  }

  private OptionalInt sideToRejoin(SplitVerdict sides) {
    for (int side = 0; side < sides.of(self); side++) {
      int earlier = side;
      if (links.where(each -> sides.of(each) == earlier && links.isDown(each)).isEmpty()) {
        return OptionalInt.of(side);
      }
    }
    return OptionalInt.empty();
  }

  /** A server without ZooKeeper can't take over, so a claim doesn't count on it. */
  private Set<ServerId> unreachableOnOwnSide(SplitVerdict sides) {
    Predicate<ServerId> isBeside = each -> sides.of(each) == sides.of(self);
    Set<ServerId> missed = links.where(isBeside.and(links::isDown));
    if (!links.where(links::isDown).isEmpty()) {
      missed.addAll(links.where(isBeside.and(each -> links.lacksZooKeeper(each, 0))));
    }
    return missed;
  }

  /**
   * How long this server waits before its claim. A server that has lost only one peer goes first,
   * so a bad network card costs one server, and a dead server costs no time.
   */
  private long claimDelay(Set<ServerId> missed, SplitVerdict sides) {
    Set<ServerId> heard =
        links.where(each -> sides.of(each) == sides.of(self) && links.isHeard(each));
    heard.removeAll(missed);
    boolean isAlone = heard.isEmpty();
    heard.add(self);
    int step;
    if (isAlone && facts.hasNarrowPort()) {
      step = 4;
    } else if (missed.size() == 1) {
      // Servers that can reach both ends are on either side, and so decide nothing.
      step = isFavoured(Set.of(self), missed, isAlone) ? 1 : 2;
    } else {
      step = !isFavoured(heard, missed, true) ? 4 : isAlone ? 1 : 3;
    }
    if (missed.stream().allMatch(links::isClosed)) {
      step = missed.size() == 1 ? 0 : Math.min(step - 1, 2);
    }
    return WAITS[step]
        + (isAlone && missed.stream().anyMatch(links::passesSmallFrames) ? FOR_NARROW_PORT : 0);
  }

  /**
   * Whether the own side should win. Compares, in order: the volumes that each side can serve
   * alone, the preferred zone, the number of servers, and the lowest server id.
   */
  private boolean isFavoured(Set<ServerId> own, Set<ServerId> other, boolean byData) {
    // In a larger cluster, the two sets are only samples.
    boolean knowsAll = facts.servers().size() <= PeerLinkStates.MAX_PINGS + 1;
    long lead = byData && knowsAll ? coveredVolumes(own) - coveredVolumes(other) : 0;
    if (lead == 0) {
      lead = Boolean.compare(hasPreferred(own), hasPreferred(other));
    }
    if (lead == 0) {
      lead = (long) own.size() - other.size();
    }
    return lead != 0 ? lead > 0 : Collections.min(own).compareTo(Collections.min(other)) < 0;
  }

  private long coveredVolumes(Set<ServerId> side) {
    return facts.volumes().values().stream()
        .filter(
            volume ->
                volume.get(0).isReplicated()
                    && SplitVerdict.coversAllPartitions(volume, side::contains))
        .count();
  }

  private boolean hasPreferred(Set<ServerId> side) {
    return side.stream().anyMatch(facts::isInPreferredZone);
  }

  /**
   * Whether this server may remove another from a volume's in-sync sets. Ping that server first.
   */
  boolean mayRemove(ServerId server, List<PartitionState> volume) {
    Set<ServerId> registered = facts.servers();
    if (!registered.contains(server) || links.works(server)) {
      return true;
    }
    SplitVerdict sides = facts.sides();
    Set<ServerId> serving = sides.serving(registered).apply(volume);
    boolean goesFirst =
        !serving.contains(server) && (serving.contains(self) || sides.of(self) < sides.of(server));
    // Until the servers behind have reported whom they can't reach, it is unknown whether any group
    // can serve.
    long wait =
        serving.isEmpty()
            ? LONGEST_SEARCH + FOR_PROOFS
            : canTakeAll(volume, sides, sides.of(server)) ? 0 : FOR_PROOFS;
    return links.isDown(server)
        && isSettled()
        && goesFirst
        && (links.isClosed(server) || links.downFor(List.of(server)) >= wait);
  }

  /**
   * A partial takeover stops a volume on both sides. So this side must have an in-sync replica of
   * every partition. If the other side has that too, this side must first have a ready server for
   * every partition.
   */
  private boolean canTakeAll(List<PartitionState> volume, SplitVerdict sides, int otherSide) {
    return SplitVerdict.coversAllPartitions(volume, each -> sides.of(each) == otherSide)
        ? SplitVerdict.coversAllPartitions(
            volume, each -> each.equals(self) || links.isReady(each, 0))
        : SplitVerdict.coversAllPartitions(volume, each -> sides.of(each) == sides.of(self));
  }

  /**
   * A primary without ZooKeeper can't remove a lost member, so it hands over to servers that can
   * reach ZooKeeper.
   */
  Set<ServerId> betterPrimaries() {
    return withoutZooKeeper < WITHOUT_ZOOKEEPER
        ? Set.of()
        : links.where(each -> links.hasZooKeeper(each, LONGEST_SEARCH));
  }

  SplitStatus standing() {
    boolean isGuess = withoutZooKeeper >= WITHOUT_ZOOKEEPER;
    SplitVerdict sides = isGuess ? worstCase() : facts.sides();
    Set<ServerId> splitFrom = splitFrom(sides, false);
    if (splitFrom.isEmpty() && Collections.disjoint(sides.running().keySet(), facts.servers())) {
      return SplitStatus.WHOLE;
    }
    Set<ServerId> registered = new HashSet<>(facts.servers());
    registered.add(self);
    // A volume of which no group has all partitions can be served only by a server that reaches all
    // its copies.
    boolean mayBeBridged = !isGuess && registered.size() > 2;
    Map<VolumeId, List<PartitionState>> volumes = facts.volumes();
    Map<VolumeId, Group> groups = groups(volumes, sides, registered);
    Set<VolumeId> givenUp = new HashSet<>();
    volumes.forEach(
        (id, volume) -> {
          Group group = groups.getOrDefault(id, Group.NONE);
          if ((group.serving().isEmpty() ? mayBeBridged : !group.serving().contains(self))
              && volume.stream()
                  .flatMap(entry -> staying(entry, group, sides))
                  .anyMatch(splitFrom::contains)) {
            givenUp.add(id);
          }
        });
    boolean isBehind = !splitFrom(sides, true).isEmpty();
    boolean servesAny = groups.values().stream().anyMatch(each -> each.serving().contains(self));
    boolean isServedElsewhere = givenUp.stream().anyMatch(groups::containsKey);
    return new SplitStatus(
        isGuess && givenUp.isEmpty() ? Set.of() : splitFrom,
        links.where(each -> isBehind && sides.of(each) < sides.of(self)),
        groups,
        givenUp,
        servesAny,
        servesAny ? isBehind && isServedElsewhere : isServedElsewhere || (isBehind && !isGuess));
  }

  /** Most volumes share their group, which is worked out once. */
  private static Map<VolumeId, Group> groups(
      Map<VolumeId, List<PartitionState>> volumes, SplitVerdict sides, Set<ServerId> registered) {
    Function<List<PartitionState>, Set<ServerId>> serving = sides.serving(registered);
    Function<Set<ServerId>, Group> groupOf =
        servers -> new Group(servers, sides.cutFrom(servers, registered));
    Map<Set<ServerId>, Group> known = new HashMap<>();
    Map<VolumeId, Group> groups = new HashMap<>();
    volumes.forEach(
        (id, volume) -> groups.put(id, known.computeIfAbsent(serving.apply(volume), groupOf)));
    groups.values().removeIf(Group.NONE::equals);
    return groups;
  }

  /**
   * Without ZooKeeper, this server assumes that the servers it can't reach are running, and keep
   * serving without it.
   */
  private SplitVerdict worstCase() {
    Set<ServerId> behind =
        links.where(each -> !links.isDown(each) && !links.isReady(each, LONGEST_SEARCH));
    behind.add(self);
    return claim(SplitVerdict.ONE, 0, behind);
  }

  /** The servers ahead have shown by their claim that they are running. */
  private Set<ServerId> splitFrom(SplitVerdict sides, boolean onlyAhead) {
    int own = sides.of(self);
    Set<ServerId> servers = new TreeSet<>(links.where(links::isConfirmedDown));
    servers.removeIf(
        each ->
            sides.of(each) == own
                || (sides.of(each) > own && (onlyAhead || !sides.running().containsKey(each))));
    return servers;
  }

  /** The servers that keep their copies of a partition; without a group, the earliest side's. */
  private static Stream<ServerId> staying(PartitionState entry, Group group, SplitVerdict sides) {
    int earliest = entry.inSync().stream().mapToInt(sides::of).min().orElseThrow();
    return entry.inSync().stream()
        .filter(
            each ->
                group.serving().isEmpty()
                    ? sides.of(each) == earliest
                    : !group.leaving().contains(each));
  }
}
