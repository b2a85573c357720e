package io.sandrift.volume.redundancy;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.partition.PackedMap;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The replication health of one volume at one moment: how many replicas are in sync, what is being
 * rebuilt, and what one more failure would mean. A volume is as healthy as its weakest partition.
 * Immutable, and small enough to be kept for every volume.
 */
public final class Redundancy {

  /** The worst first. */
  public enum State {
    /** Some partition has no copy that may serve it. */
    UNREACHABLE,
    /** Some partition has no primary, and a copy that may become it. */
    FAILING_OVER,
    /** Fewer copies are in sync than min-in-sync; reads continue. */
    WRITES_WAITING,
    /** Copies are missing, and none is being made. */
    DEGRADED,
    /** Copies are missing, and some are being made. */
    REBUILDING,
    /** It has the one copy that it should have. */
    SINGLE_COPY,
    /** It has the two or three copies that it should have. */
    WHOLE;

    /** As the API writes it. */
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /** What the loss of a server would mean, the worst first. */
  public enum Loss {
    DATA_UNREACHABLE,
    WRITES_WAIT,
    TOLERATED;

    /** As the API writes it. */
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /**
   * The progress of rebuilding missing replicas.
   *
   * @param servers the servers at which they are rebuilt
   */
  public record Rebuild(Set<ServerId> servers, long bytesLeft, long bytesPerSecond) {

    /** Empty while no data are being copied. */
    public Optional<Duration> timeLeft() {
      return bytesPerSecond == 0
          ? Optional.empty()
          : Optional.of(Duration.ofSeconds(1 + bytesLeft / bytesPerSecond));
    }
  }

  private final Volume volume;
  private final Map<ServerId, VolumeReplicaReport> reports;
  private final Map<ServerId, String> zones;
  private final PackedMap map;
  private final boolean isClosed;

  /**
   * Whether some server reports on single partitions. If none does, partitions with equal entries
   * have the same state.
   */
  private final boolean hasDetails;

  private final List<ServerId> away;
  private final long sharingAZone;

  /** How many copies of partitions take space at the servers that answer. */
  private final long held;

  private final int copies;
  private final State state;

  /**
   * @param reports of all servers that answer, and of no others
   * @param zones of the servers whose zone is known
   * @param isClosed whether it is unused, so that no copy takes over before the next login
   */
  public Redundancy(
      Volume volume,
      PackedMap map,
      Map<ServerId, VolumeReplicaReport> reports,
      Map<ServerId, String> zones,
      boolean isClosed) {
    this.volume = volume;
    this.map = map;
    this.reports = reports;
    this.zones = zones;
    this.isClosed = isClosed;
    this.hasDetails =
        reports.values().stream()
            .anyMatch(report -> !report.replicas().isEmpty() || !report.lost().isEmpty());
    this.away =
        List.copyOf(map.servers().stream().filter(server -> !reports.containsKey(server)).toList());
    List<PartitionHealth> cases = cases();
    this.sharingAZone = zones.isEmpty() ? 0 : sum(cases, each -> sharesAZone(each) ? 1 : 0);
    this.held =
        sum(
            cases,
            each ->
                Math.max(
                    1, each.copies() + each.count(CopyState.STALE) + each.count(CopyState.FAILED)));
    this.copies = cases.stream().mapToInt(PartitionHealth::copies).min().orElseThrow();
    this.state = judge(cases);
  }

  /** Whether it was worked out from the same facts. */
  boolean isFrom(
      Volume volume,
      PackedMap map,
      Map<ServerId, VolumeReplicaReport> reports,
      Map<ServerId, String> zones,
      boolean isClosed) {
    return this.map == map
        && this.isClosed == isClosed
        && this.volume.equals(volume)
        && this.reports.equals(reports)
        && this.zones.equals(zones);
  }

  /**
   * One representative for each group of partitions that have the same state. Their numbers need
   * not be partition numbers.
   */
  private List<PartitionHealth> cases() {
    return hasDetails ? partitions() : numbered(map.distinctEntries());
  }

  /** Sums a value over all partitions. */
  private long sum(List<PartitionHealth> cases, ToLongFunction<PartitionHealth> value) {
    int[] uses = map.uses();
    long sum = 0;
    for (PartitionHealth each : cases) {
      sum += value.applyAsLong(each) * (hasDetails ? 1 : uses[each.number()]);
    }
    return sum;
  }

  private List<PartitionHealth> numbered(List<PartitionState> entries) {
    return IntStream.range(0, entries.size())
        .mapToObj(number -> new PartitionHealth(number, entries.get(number), reports))
        .toList();
  }

  private List<PartitionHealth> lackingAmong(Supplier<List<PartitionHealth>> partitions) {
    return copies >= wanted()
        ? List.of()
        : partitions.get().stream().filter(each -> each.copies() < wanted()).toList();
  }

  private State judge(List<PartitionHealth> cases) {
    List<PartitionHealth> lacking = lackingAmong(() -> cases);
    if (!lacking.stream().allMatch(PartitionHealth::canHavePrimary)) {
      return State.UNREACHABLE;
    }
    boolean needsPrimaries = hasDetails || !isClosed;
    if (needsPrimaries
        && !cases.stream().allMatch(each -> each.hasPrimary() || each.isHandingOver(wanted()))) {
      return State.FAILING_OVER;
    }
    if (copies < volume.live().minInSync()) {
      return State.WRITES_WAITING;
    }
    if (!lacking.isEmpty()) {
      return servers(lacking, PartitionHealth::joining).isEmpty()
          ? State.DEGRADED
          : State.REBUILDING;
    }
    return wanted() == 1 ? State.SINGLE_COPY : State.WHOLE;
  }

  public Volume volume() {
    return volume;
  }

  public State state() {
    return state;
  }

  /** Whether all its data can be read now. */
  public boolean isServed() {
    return state != State.UNREACHABLE && state != State.FAILING_OVER;
  }

  /** Whether it is served, with all the copies that it should have. */
  public boolean isComplete() {
    return state == State.WHOLE || state == State.SINGLE_COPY;
  }

  /** Whether it has all its copies, and only waits for one of them to become the primary. */
  public boolean lacksOnlyAPrimary() {
    return state == State.FAILING_OVER && copies >= wanted();
  }

  /** How many copies it should have. */
  public int wanted() {
    return volume.live().replicas();
  }

  /** The fewest copies in sync that any partition has at servers that answer. */
  public int copies() {
    return copies;
  }

  public List<PartitionHealth> partitions() {
    return numbered(map.unpack().entries());
  }

  /** Whether a server has, or is to have, a copy of some partition. */
  public boolean isAt(ServerId server) {
    return map.replicasAt(server) > 0;
  }

  /** The partitions with fewer copies than they should have. */
  public List<PartitionHealth> lacking() {
    return lackingAmong(this::partitions);
  }

  /** The partitions that can't get a primary. */
  public List<PartitionHealth> unreachable() {
    return lacking().stream().filter(each -> !each.canHavePrimary()).toList();
  }

  /** How many partitions have a replica that is yet to be dropped. */
  public long surplus() {
    return sum(cases(), each -> each.entry().replicas().size() > wanted() ? 1 : 0);
  }

  /** How many partitions have two copies in one zone, surplus ones aside. */
  public long sharingAZone() {
    return sharingAZone;
  }

  /** The zones that could take a copy of those partitions. */
  public Set<String> unusedZones() {
    Set<String> unused = new HashSet<>();
    for (PartitionHealth partition : cases()) {
      List<String> used = zonesOf(partition);
      if (sharesAZone(partition)) {
        zones.values().stream().filter(zone -> !used.contains(zone)).forEach(unused::add);
      }
    }
    return unused;
  }

  private boolean sharesAZone(PartitionHealth partition) {
    List<String> used = zonesOf(partition);
    return Set.copyOf(used).size() < used.size();
  }

  private List<String> zonesOf(PartitionHealth partition) {
    return partition.entry().replicas().stream()
        .limit(wanted())
        .map(zones::get)
        .filter(Objects::nonNull)
        .toList();
  }

  /** The servers that should have a copy, and don't answer. */
  public Set<ServerId> away() {
    return new TreeSet<>(away);
  }

  /** The servers that should have a copy, and don't answer or lack writes. */
  public Set<ServerId> outOfSync() {
    Set<ServerId> all = away();
    all.addAll(servers(cases(), each -> each.having(CopyState.STALE)));
    return all;
  }

  /** The servers that should have a copy, and answer that they can't serve it. */
  public Set<ServerId> failed() {
    return servers(cases(), each -> each.having(CopyState.FAILED));
  }

  /** Null for a server that is healthy, or doesn't answer. */
  VolumeReplicaReport.@Nullable Fault faultOf(ServerId server) {
    VolumeReplicaReport report = reports.getOrDefault(server, VolumeReplicaReport.NOTHING);
    return report.fault() == null && !report.lost().isEmpty()
        ? VolumeReplicaReport.Fault.DISK_FAILED
        : report.fault();
  }

  /** Whether a copy is on a disk that can't be used, at a server whose other disks work. */
  boolean lacksADisk() {
    return reports.values().stream().anyMatch(report -> !report.lost().isEmpty());
  }

  /**
   * The servers whose copy is behind, in partitions whose current copy is at a running server.
   *
   * @param running the registered servers, whether they answer or not
   */
  Set<ServerId> behind(Set<ServerId> running) {
    return servers(lackingAmong(this::cases), each -> each.behind(running));
  }

  /** The servers for which the unreachable partitions wait. */
  public Set<ServerId> awaited() {
    return servers(unreachable(), PartitionHealth::absentMembers);
  }

  /** The servers at which missing copies aren't made, for lack of free space. */
  public Set<ServerId> serversWithoutSpace() {
    return reports.values().stream()
        .flatMap(report -> report.withoutRoom().stream())
        .map(ServerId::new)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** Whether enough servers answer for all the copies that it should have. */
  public boolean hasEnoughServers() {
    return reports.size() >= wanted();
  }

  /** Empty unless missing copies are being made. */
  public Optional<Rebuild> rebuild() {
    Set<ServerId> joining = servers(lackingAmong(this::cases), PartitionHealth::joining);
    if (joining.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Rebuild(
            joining,
            sum(cases(), each -> each.copies() < wanted() ? each.bytesToCopy(wanted()) : 0),
            reports.values().stream().mapToLong(VolumeReplicaReport::bytesPerSecond).sum()));
  }

  /** The worst that the loss of one more server would mean. */
  public Loss nextLoss() {
    return lossOfOneOf(copies);
  }

  /** The servers whose loss would mean that. */
  Set<ServerId> whoseLossMeans(Loss loss) {
    return servers(
        cases(),
        each -> lossOfOneOf(each.copies()) == loss ? each.having(CopyState.IN_SYNC) : List.of());
  }

  /** What the loss of this server would mean, even if it is too busy to answer just now. */
  public Loss lossOf(ServerId server) {
    if (!isAt(server) || nextLoss() == Loss.TOLERATED) {
      return Loss.TOLERATED;
    }
    return cases().stream()
        .filter(each -> each.entry().inSync().contains(server))
        .map(each -> lossOfOneOf(each.copies() + (each.at(server) == CopyState.IN_SYNC ? 0 : 1)))
        .min(Comparator.naturalOrder())
        .orElse(Loss.TOLERATED);
  }

  /** Whether the server's loss is tolerated by itself, but not together with that of the others. */
  public boolean needsBeside(ServerId server, Set<ServerId> others) {
    return !others.isEmpty()
        && lossOf(server) == Loss.TOLERATED
        && cases().stream()
            .filter(each -> each.entry().inSync().contains(server))
            .anyMatch(
                each ->
                    each.having(CopyState.IN_SYNC).stream()
                            .filter(at -> !at.equals(server) && !others.contains(at))
                            .count()
                        < volume.live().minInSync());
  }

  /**
   * The size of one copy, snapshots and relatives included; an estimate unless it is complete.
   *
   * @param allocatedBytes what the servers that answer have of it
   */
  public long dataBytes(long allocatedBytes) {
    return allocatedBytes * map.size() / held;
  }

  /** The names of the matching volumes. */
  public static List<VolumeName> names(List<Redundancy> volumes, Predicate<Redundancy> which) {
    return volumes.stream().filter(which).map(each -> each.volume().name()).toList();
  }

  private Loss lossOfOneOf(int inSync) {
    if (inSync <= 1) {
      return Loss.DATA_UNREACHABLE;
    }
    return inSync <= volume.live().minInSync() ? Loss.WRITES_WAIT : Loss.TOLERATED;
  }

  static Set<ServerId> servers(
      List<PartitionHealth> partitions, Function<PartitionHealth, List<ServerId>> ofOne) {
    Set<ServerId> servers = new TreeSet<>();
    partitions.forEach(each -> servers.addAll(ofOne.apply(each)));
    return servers;
  }
}
