package io.sandrift.deploy.simulation;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.balance.BalanceState.SlowPart;
import io.sandrift.volume.balance.Standing;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.placement.PartitionPlacementState;
import io.sandrift.volume.placement.PlacementStep;
import io.sandrift.volume.placement.PlacementTopology;
import io.sandrift.volume.placement.ReplicaPolicy;
import io.sandrift.volume.repartition.Move;
import io.sandrift.volume.space.ClusterSpace;
import io.sandrift.volume.space.CopySize;
import io.sandrift.volume.space.Fullness;
import io.sandrift.volume.space.SpaceAdmission;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A simulated partition of a {@link ModelCluster}, whose primary follows the real {@link
 * ReplicaPolicy}. Its data consist of one old block that no host rewrites, and the latest writes.
 */
final class ModelPartition {

  /** What a copy that is out of sync misses in a second, as a share of the partition. */
  private static final double MISSED = 0.002;

  private static final int STEADY_SECONDS = 4;

  static final class Copy {
    ModelDisk disk;
    long bytes;

    /** False until it has been in sync once. */
    boolean isBuilt;

    boolean hasLatestWrites;
    boolean hasBadBlock;
    double toCopy;

    /** The disk of the same server that it is being copied to. */
    @Nullable ModelDisk nextDisk;

    double toMove;
    long reserved;

    Copy(ModelDisk disk, long bytes) {
      this.disk = disk;
      this.bytes = bytes;
      disk.used += bytes;
    }

    boolean hasTheOldBlock() {
      return isBuilt && disk.works && !hasBadBlock;
    }

    ServerId server() {
      return disk.server.id;
    }
  }

  final ModelVolume volume;
  final int number;
  final Map<ServerId, Copy> copies = new LinkedHashMap<>();
  PartitionState entry;
  long bytes;

  /** The planner's move to another server, and the disk that it names. */
  @Nullable Move move;

  @Nullable ModelDisk plannedDisk;

  /** How many faults have hit a copy while that was in sync. */
  int hits;

  int unreachableSeconds;
  long refusedBytes;

  private final ModelCluster cluster;
  private double changedAt;
  private List<Copy> inSync = List.of();

  /** The version of the cluster for which the policy has said that nothing is to be done. */
  private int restsFor = -1;

  ModelPartition(ModelCluster cluster, ModelVolume volume, long bytes, List<ModelDisk> disks) {
    this.cluster = cluster;
    this.volume = volume;
    this.number = volume.partitions.size();
    this.bytes = bytes;
    for (ModelDisk disk : disks) {
      Copy copy = new Copy(disk, bytes);
      copy.isBuilt = true;
      copy.hasLatestWrites = true;
      copies.put(copy.server(), copy);
    }
    this.entry = PartitionState.first(List.copyOf(copies.keySet()));
    this.inSync = List.copyOf(copies.values());
  }

  // ---- What hosts get.

  /** The copies that are in sync and can be reached, the primary first. */
  List<Copy> serving() {
    for (Copy copy : inSync) {
      if (!copy.disk.isReachable()) {
        return inSync.stream().filter(each -> each.disk.isReachable()).toList();
      }
    }
    return inSync;
  }

  boolean hasLostWrites() {
    return copies.values().stream().noneMatch(copy -> copy.disk.works && copy.hasLatestWrites);
  }

  boolean hasLostTheOldBlock() {
    return copies.values().stream().noneMatch(Copy::hasTheOldBlock);
  }

  boolean hasOneCurrentCopy() {
    return copies.values().stream().filter(copy -> copy.hasLatestWrites).count() == 1;
  }

  boolean isSettled() {
    return entry.inSync().size() == entry.replicas().size()
        && entry.replicas().size() <= volume.copies;
  }

  /** Whether it lacks a copy that isn't on a slow part. */
  boolean lacksCopies() {
    return entry.inSync().size() < Math.min(volume.copies, entry.replicas().size())
        && copies.values().stream()
            .filter(copy -> !isInSync(copy))
            .allMatch(copy -> standing(copy) == Standing.NORMAL);
  }

  boolean isInSync(Copy copy) {
    return inSync.contains(copy);
  }

  Copy copy(ServerId server) {
    return Objects.requireNonNull(copies.get(server));
  }

  /** Lets so many seconds pass. */
  void pass(int seconds) {
    List<Copy> serving = serving();
    if (serving.isEmpty()) {
      unreachableSeconds += seconds;
      return;
    }
    if (serving.size() < entry.inSync().size()) {
      change(entry.next(serving.stream().map(Copy::server).toList()));
    }
    setAside();
    write(seconds);
    for (Copy copy : copies.values()) {
      join(copy, seconds);
      moveWithinItsServer(copy, seconds);
    }
    if (restsFor != cluster.version() || move != null || !isSettled()) {
      reconcile();
    }
  }

  /** A write that needs space is refused if a copy that is in sync has none. */
  private void write(int seconds) {
    if (!volume.isWritten()) {
      return;
    }
    long more = volume.growth * seconds;
    if (more > 0 && serving().stream().anyMatch(copy -> copy.disk.free() < more)) {
      refusedBytes += more;
      inSync.stream().filter(copy -> copy.disk.free() < more).forEach(this::makeRoom);
    } else {
      bytes += more;
    }
    for (Copy copy : copies.values()) {
      if (isInSync(copy)) {
        catchUpInSize(copy);
      } else if (!isJoining(copy)) {
        copy.hasLatestWrites = false;
        copy.toCopy = Math.min((double) bytes, copy.toCopy + MISSED * seconds * bytes);
      }
    }
  }

  /** With or without the planner, a server then moves the copy to another of its disks. */
  private void makeRoom(Copy copy) {
    homeAt(copy.server()).ifPresent(to -> beginMoveWithinAServer(copy.disk, to));
  }

  private void catchUpInSize(Copy copy) {
    copy.disk.used += bytes - copy.bytes;
    copy.bytes = bytes;
  }

  // ---- Copying.

  private void setAside() {
    for (Copy copy : copies.values()) {
      if (isInSync(copy) && !copy.equals(source()) && isAside(copy)) {
        change(entry.without(Set.of(copy.server())));
      }
    }
  }

  private boolean isAside(Copy copy) {
    return standing(copy) == Standing.ASIDE
        && standing(source()) == Standing.NORMAL
        && cluster.state().allowsAsideWith(inSync.size() - (isInSync(copy) ? 1 : 0));
  }

  private Standing standing(Copy copy) {
    Standing worst = Standing.NORMAL;
    for (SlowPart slow : copy.disk.slow) {
      Standing its = slow.standingOf(volume.id, number);
      worst = its.compareTo(worst) > 0 ? its : worst;
    }
    return worst;
  }

  private boolean isJoining(Copy copy) {
    return !isInSync(copy)
        && copy.disk.isReachable()
        && !isAside(copy)
        && copy.disk.free() >= bytes - copy.bytes;
  }

  /** Counts its copying against the disks that do it. */
  void countTransfers() {
    for (Copy copy : copies.values()) {
      if (isJoining(copy)) {
        copy.disk.transfers++;
        source().disk.transfers++;
      } else if (copy.nextDisk != null && copy.disk.server.isMoving(volume)) {
        copy.disk.transfers++;
        copy.nextDisk.transfers++;
      }
    }
  }

  /** A join reads from the primary. */
  Copy source() {
    return inSync.get(0);
  }

  private void join(Copy copy, int seconds) {
    if (!isJoining(copy)) {
      return;
    }
    Copy source = source();
    catchUpInSize(copy);
    copy.toCopy -=
        seconds * Math.min(source.disk.bytesCopiedInASecond(), copy.disk.bytesCopiedInASecond());
    if (copy.toCopy <= 0) {
      if (!copy.isBuilt) {
        repair();
        copy.hasBadBlock = source.hasBadBlock;
      }
      copy.toCopy = 0;
      copy.isBuilt = true;
      copy.hasLatestWrites = true;
      change(entry.with(copy.server()));
    }
  }

  void beginMoveWithinAServer(ModelDisk from, ModelDisk to) {
    Copy copy = copies.get(from.server.id);
    if (copy != null && copy.disk.equals(from) && copy.nextDisk == null && hasRoom(to)) {
      copy.nextDisk = to;
      to.server.moves.add(volume);
      copy.toMove = (double) bytes;
      to.used += bytes;
      copy.reserved = bytes;
    }
  }

  private void moveWithinItsServer(Copy copy, int seconds) {
    ModelDisk to = copy.nextDisk;
    if (to == null || !to.server.isMoving(volume)) {
      return;
    }
    copy.toMove -= seconds * Math.min(copy.disk.bytesCopiedInASecond(), to.bytesCopiedInASecond());
    if (!to.isReachable() || !copy.disk.isReachable()) {
      endMoveWithinAServer(copy);
    } else if (copy.toMove <= 0) {
      endMoveWithinAServer(copy);
      if (to.free() >= copy.bytes) {
        copy.disk.used -= copy.bytes;
        to.used += copy.bytes;
        copy.disk = to;
        restsFor = -1;
      }
    }
  }

  private void endMoveWithinAServer(Copy copy) {
    if (copy.nextDisk != null) {
      copy.nextDisk.used -= copy.reserved;
      copy.nextDisk.server.moves.remove(volume);
      copy.nextDisk = null;
    }
  }

  boolean isMoving() {
    return move != null || copies.values().stream().anyMatch(copy -> copy.nextDisk != null);
  }

  void stopMoves() {
    move = null;
    copies.values().forEach(this::endMoveWithinAServer);
  }

  // ---- Placement.

  private void reconcile() {
    if (move != null && !move.isPending(entry)) {
      move = null;
    }
    PlacementTopology servers = cluster.topology();
    Set<ServerId> overdue = new HashSet<>();
    Set<ServerId> slow = new HashSet<>(cluster.slowServers());
    for (Copy copy : copies.values()) {
      Standing standing = standing(copy);
      if (standing != Standing.NORMAL) {
        slow.add(copy.server());
      }
      if (standing == Standing.ASIDE || !copy.disk.works) {
        overdue.add(copy.server());
      }
    }
    if (move != null && overdue.contains(move.to())) {
      move = null;
    }
    boolean isSteady = cluster.now() - changedAt >= STEADY_SECONDS;
    PlacementStep step =
        ReplicaPolicy.next(
            new PartitionPlacementState(
                number,
                entry,
                volume.copies,
                overdue,
                isSteady,
                move == null ? List.of() : List.of(move),
                slow,
                cluster.serversWithout(volume.diskClass),
                new CopySize(bytes, 0)),
            servers,
            volume.shares(servers),
            servers.ranking(ClusterSpace.UNKNOWN));
    if (step instanceof PlacementStep.Rest
        || (step instanceof PlacementStep.Wait && isSteady && move == null)) {
      restsFor = cluster.version();
    } else if (step instanceof PlacementStep.HandOver handOver) {
      change(entry.next(first(handOver.to(), entry.inSync())));
    } else if (step instanceof PlacementStep.Arrange arrange) {
      if (arrange.replicas().size() == copies.size() || repair()) {
        place(arrange.replicas());
      }
    } else if (step instanceof PlacementStep.Build build) {
      build(build);
    }
  }

  /**
   * The primary repairs its block from any copy that it reaches, before a join and before a drop.
   * This stands for the replication protocol, which has a simulation of its own.
   *
   * @return false if only a server that is away has the block
   */
  private boolean repair() {
    List<Copy> good = copies.values().stream().filter(Copy::hasTheOldBlock).toList();
    if (source().hasBadBlock && good.stream().anyMatch(copy -> copy.disk.isReachable())) {
      inSync.forEach(copy -> copy.hasBadBlock = false);
    }
    return !source().hasBadBlock || good.isEmpty();
  }

  private void build(PlacementStep.Build step) {
    for (ServerId server : step.candidates()) {
      Optional<ModelDisk> home = homeAt(server);
      if (home.isPresent()) {
        Copy copy = new Copy(home.get(), bytes);
        copy.toCopy = (double) bytes;
        copies.put(server, copy);
        place(step.replicas(entry, server));
        return;
      }
    }
    if (step.cause() == PlacementStep.Cause.PLAN) {
      move = null;
    }
  }

  /** The disk that the planner names; else the emptiest, if possible a fast one of the class. */
  private Optional<ModelDisk> homeAt(ServerId server) {
    return cluster.server(server).disks.stream()
        .filter(this::hasRoom)
        .max(
            Comparator.comparing((ModelDisk disk) -> move != null && disk.equals(plannedDisk))
                .thenComparing(disk -> disk.slow.isEmpty())
                .thenComparing(disk -> disk.diskClass.equals(volume.diskClass))
                .thenComparingLong(ModelDisk::free));
  }

  private boolean hasRoom(ModelDisk disk) {
    return disk.isReachable()
        && SpaceAdmission.NEED.hasSpace(new Fullness(disk.capacity, disk.used), bytes);
  }

  void prefer(ServerId server) {
    if (isSettled() && copies.containsKey(server)) {
      place(first(server, entry.replicas()));
    }
  }

  /** Erases the copies of all other servers. */
  private void place(List<ServerId> replicas) {
    for (Copy copy : List.copyOf(copies.values())) {
      if (!replicas.contains(copy.server())) {
        endMoveWithinAServer(copy);
        copy.disk.used -= copy.bytes;
        copies.remove(copy.server());
      }
    }
    change(entry.placedAt(replicas));
    volume.forgetShares();
  }

  private void change(PartitionState next) {
    entry = next;
    inSync = next.inSync().stream().map(this::copy).toList();
    restsFor = -1;
    changedAt = cluster.now();
  }

  private static List<ServerId> first(ServerId server, List<ServerId> all) {
    return Stream.concat(Stream.of(server), all.stream()).distinct().toList();
  }

  @Override
  public String toString() {
    return volume.name + "/" + number;
  }
}
