package io.sandrift.server.replication.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.sandrift.load.membership.Member;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.MemoryLineage;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.replication.ReplicaControl;
import io.sandrift.server.replication.ReplicaStatus;
import io.sandrift.volume.balance.Standings;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import io.sandrift.volume.repartition.Move;
import io.sandrift.volume.space.Fullness;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A fake primary (server a) with one volume, for testing the reconciler in virtual time. Its
 * entries change as the reconciler asks, and no replica resyncs unless the test says so. Servers
 * are named by letters.
 */
final class ModelPrimary implements ReplicaControl, ClusterView, PeerCalls {

  static final Duration REBUILD_AFTER = Duration.ofMinutes(1);

  private static final int UNIT = 1 << 20;

  final Set<ServerId> present = new TreeSet<>(ids("abc"));
  final Set<Integer> handedOver = new HashSet<>();
  int stretch = 1;
  final Set<ServerId> full = new HashSet<>();
  final Set<ServerId> silent = new HashSet<>();
  final Map<Integer, Map<ServerId, Long>> toCopy = new HashMap<>();
  final MoveOrders orders = new MoveOrders(() -> this.isHeldBack, () -> {});
  long roomBytes = 1L << 30;
  Map<VolumeId, Set<ServerId>> withoutRoom = Map.of();
  boolean isRepairing;
  boolean isFailing;
  Set<ServerId> inMaintenance = Set.of();
  Set<ServerId> withoutClass = Set.of();
  Standings standings = Standings.NORMAL;
  boolean isHeldBack;
  int disks = 1;
  int disksOfOthers = 1;
  int questions;

  private final Map<ServerId, NewReplicaAdmission> admissions = new HashMap<>();
  private final MemoryLineage hosted;
  private final Reconciliation reconciliation;
  private PartitionMap map;
  private long now;

  /**
   * @param mebibytes what each partition holds
   * @param entries each as "replicas/set"
   */
  ModelPrimary(int wanted, int mebibytes, String... entries) {
    VolumeSpec spec = VolumeSpec.striped(new VolumeName("v"), 64L * UNIT, UNIT, entries.length);
    Volume volume =
        new Volume(VolumeId.random(), spec, Instant.EPOCH, 0)
            .changed(JsonNodeFactory.instance.objectNode().put("replicas", wanted));
    map =
        new PartitionMap(
            volume.id(), 0, Collections.nCopies(entries.length, PartitionState.first(ids("a"))));
    hosted = new MemoryLineage(id('a'), volume, map, () -> Optional.of(map));
    IntStream.range(0, mebibytes * entries.length).forEach(unit -> hosted.write(unit, 1));
    IntStream.range(0, entries.length).forEach(p -> change(p, entries[p]));
    ReplicaBuilder builds = new ReplicaBuilder(this, this, () -> now);
    reconciliation = new Reconciliation(id('a'), hosted, this, this, orders, builds, REBUILD_AFTER);
  }

  Set<ServerId> askedForSpace() {
    return hosted.askedForSpace;
  }

  static ServerId id(int letter) {
    return new ServerId(Character.toString(letter));
  }

  private static List<ServerId> ids(String letters) {
    return letters.chars().mapToObj(ModelPrimary::id).toList();
  }

  void change(int partition, String entry) {
    String[] parts = entry.split("/", -1);
    map = map.moved(partition, ids(parts[0]), ids(parts[1]));
  }

  Move move(int partition, char from, char to) {
    return new Move(new VolumeName("v"), map.volume(), partition, id(from), id(to), 5L * UNIT);
  }

  /** Has a plan move all partitions, at that rate; returns its first move. */
  Move plan(char from, char to, double rate) {
    Map<Move, Double> moves = new LinkedHashMap<>();
    IntStream.range(0, map.size()).forEach(p -> moves.put(move(p, from, to), rate));
    orders.post(moves);
    return move(0, from, to);
  }

  /** Polls once a second; returns the replicas of each partition after that. */
  List<String> after(long seconds) {
    for (int i = 0; i < seconds; i++) {
      now += TimeUnit.SECONDS.toNanos(1);
      hosted.refresh().join();
      reconciliation.poll(now);
    }
    return map.entries().stream()
        .map(entry -> entry.replicas().stream().map(ServerId::value).collect(Collectors.joining()))
        .toList();
  }

  boolean isSettled() {
    return reconciliation.isSettled();
  }

  @Override
  public void place(VolumeId volume, int partition, long epoch, List<ServerId> replicas) {
    assertThat(epoch).isEqualTo(map.entry(partition).epoch());
    map = map.moved(partition, replicas, map.entry(partition).placedAt(replicas).inSync());
  }

  @Override
  public void handOver(VolumeId volume, int partition, ServerId to) {
    if (!to.equals(map.entry(partition).preferredPrimary())) {
      throw new AssertionError(to + " isn't the preferred primary");
    }
    handedOver.add(partition);
  }

  @Override
  public int stretch() {
    return stretch;
  }

  @Override
  public List<ReplicaStatus> statuses(VolumeId volume) {
    questions++;
    return toCopy.entrySet().stream()
        .map(
            each ->
                new ReplicaStatus(
                    each.getKey(), true, 1, false, each.getValue(), Map.of(), Set.of(), false))
        .toList();
  }

  @Override
  public Standings standings() {
    return standings;
  }

  @Override
  public void noteWithoutSpace(Map<VolumeId, Set<ServerId>> servers) {
    withoutRoom = servers;
  }

  @Override
  public int diskOf(VolumeId volume, int partition) {
    return partition % disks;
  }

  @Override
  public void onChange(Runnable listener) {}

  @Override
  public long copiedBytes() {
    return 0;
  }

  @Override
  public double copiedBytesPerSecond() {
    return 0;
  }

  @Override
  public long takeovers() {
    return 0;
  }

  @Override
  public List<Member> members() {
    return present.stream()
        .map(
            id ->
                new Member(
                    id,
                    new UUID(0, 0),
                    List.of("127.0.0.1:3260"),
                    "",
                    "",
                    1,
                    Set.of(),
                    "",
                    Instant.EPOCH))
        .toList();
  }

  @Override
  public boolean isDraining(ServerId server) {
    return false;
  }

  @Override
  public boolean isRemoved(ServerId server) {
    return false;
  }

  @Override
  public Set<ServerId> inMaintenance() {
    return inMaintenance;
  }

  @Override
  public Set<ServerId> withoutClass(LineageSpec volume) {
    return withoutClass;
  }

  @Override
  public CompletableFuture<byte[]> call(ServerId to, String topic, byte[] request, Duration limit) {
    questions++;
    if (silent.contains(to)) {
      return CompletableFuture.failedFuture(new TimeoutException());
    }
    long room = full.contains(to) ? 0 : roomBytes;
    var decoded = AdmissionMessages.Request.decode(request);
    return CompletableFuture.completedFuture(
        admissions
            .computeIfAbsent(to, id -> new NewReplicaAdmission())
            .admit(id('a'), decoded, room(room, disksOfOthers), now)
            .encode(decoded));
  }

  /** Empty disks, each of which takes so much of a rebuild. */
  static FreeSpace room(long bytes, int disks) {
    return new FreeSpace(
        Collections.nCopies(disks, new Fullness((bytes * 10 + 8) / 9, 0)), size -> true);
  }

  @Override
  public void serve(String topic, PeerCalls.Handler handler) {}

  @Override
  public boolean isFailing(int disk) {
    return isFailing;
  }

  @Override
  public boolean isRepairing() {
    return isRepairing;
  }
}
