package io.sandrift.server.replication.disks;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.block.KnownLineages;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.volume.catalog.ByteSize;
import io.sandrift.volume.catalog.DiskClass;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.placement.FreeSpaceByClass;
import io.sandrift.volume.space.Fullness;
import io.sandrift.volume.space.Fullness.Level;
import io.sandrift.volume.space.SpaceAdmission;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Places a volume's new replicas on one class of disk (such as NVMe or HDD), and polls the other
 * servers for their free space in each class. The class of a volume that isn't pinned to one is not
 * stored: each of its servers makes the same choice from the same figures. Thread-safe.
 */
public final class DiskClasses implements AutoCloseable {
  private static final Topic<Boolean, Free> FREE =
      Topic.json("disks.free", Boolean.class, Free.class);
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration REFRESH = Duration.ofSeconds(10);

  /**
   * @param disks those that take copies
   * @param marginPercent its {@link RebuildMargin}, if it has one
   */
  private record Free(
      Map<String, Long> byClass,
      long largestDiskBytes,
      List<DiskUse> disks,
      @Nullable Integer marginPercent) {}

  /** The trash counts as free. */
  private record DiskUse(long capacityBytes, long usedBytes) {
    Fullness fullness() {
      return new Fullness(capacityBytes, usedBytes);
    }
  }

  private final ServerId self;
  private final Supplier<Collection<ServerId>> members;
  private final Disks disks;
  private final PeerCalls peers;
  private final Worker thread;

  /** Empty for a server that didn't answer the last request. */
  private final Map<ServerId, Optional<Free>> heard = new ConcurrentHashMap<>();

  private volatile @Nullable Integer marginPercent;
  private final LongSupplier arrivingBytes;

  /**
   * @param arrivingBytes the size of the replicas that this server has agreed to take; must not
   *     block
   */
  public DiskClasses(
      ServerId self,
      Supplier<Collection<ServerId>> members,
      Disks disks,
      PeerCalls peers,
      LongSupplier arrivingBytes) {
    this.arrivingBytes = arrivingBytes;
    this.thread = Worker.deferrable("disk-classes");
    this.self = self;
    this.members = members;
    this.disks = disks;
    this.peers = peers;
  }

  public void start(KnownLineages lineages) {

    new PeerRpc(peers, thread)
        .serve(FREE, (from, any) -> CompletableFuture.completedFuture(free()));
    thread.every(REFRESH, () -> refresh(lineages));
  }

  @Override
  public void close() {
    thread.close();
  }

  /** The classes of the disks that take copies at these servers now. Waits for their answers. */
  public List<String> at(Collection<ServerId> servers) {
    ask(servers).join();
    return known(servers).classes();
  }

  /** Leaves out silent servers. Waits for new servers, and for fresh figures if classes differ. */
  public FreeSpaceByClass spaceOf(Collection<ServerId> servers) {
    FreeSpaceByClass last = known(servers);
    boolean isMixed = last.classes().size() > 1;
    ask(servers.stream()
            .filter(id -> !heard.containsKey(id) || (isMixed && last.byServer().containsKey(id)))
            .toList())
        .join();
    return known(servers);
  }

  /**
   * The servers that are known to have no disk of a class; none for the empty name. Doesn't block.
   */
  public Set<ServerId> lacking(String diskClass) {
    return diskClass.isEmpty()
        ? Set.of()
        : members.get().stream().filter(id -> lacks(id, diskClass)).collect(Collectors.toSet());
  }

  /**
   * The servers that lack a volume's class, or had no free space in it when last asked. Its class
   * is the one that it is pinned to, or else the one that all its copies here are on.
   */
  public Set<ServerId> lackingClassOf(LineageSpec volume) {
    String name = volume.diskClass().isEmpty() ? classInUse(volume).orElse("") : volume.diskClass();
    Set<ServerId> servers = new HashSet<>(lacking(name));
    heard.forEach(
        (server, answer) ->
            answer
                .filter(its -> its.byClass().getOrDefault(name, 1L) == 0)
                .ifPresent(full -> servers.add(server)));
    return servers;
  }

  /**
   * Warns if a volume's partitions can grow too large for the disks. May wait for other servers.
   */
  public Optional<String> outgrowing(LineageSpec volume) {
    long bytes = volume.copyOf(0).fullBytes();
    if (bytes > LargePartitions.maxBytes(largestDisk(volume.replicas()))) {
      ask(members.get()).join();
    }
    long disk = largestDisk(volume.replicas());
    if (disk == 0 || bytes <= LargePartitions.maxBytes(disk)) {
      return Optional.empty();
    }
    String size =
        bytes > disk
            ? "fits no disk that can take it (%s at most); writes fail then"
            : "exceeds a sixth of any disk that can take it (%s at most)";
    return Optional.of(
        "each partition of volume '%s' may grow to %s, which %s. %s"
            .formatted(
                volume.name(),
                new ByteSize(bytes),
                size.formatted(new ByteSize(disk)),
                LargePartitions.advice(volume, false, 0, disk)));
  }

  /**
   * The disks that take copies at these servers now. Waits for their answers, and leaves out the
   * servers that don't tell.
   */
  public Map<ServerId, List<Fullness>> disksAt(Collection<ServerId> servers) {
    ask(servers).join();
    return knownDisks(servers);
  }

  /** The {@link RebuildMargin} in percent, of each server that has one. Doesn't block. */
  public Map<ServerId, Integer> rebuildMargins() {
    Map<ServerId, Integer> margins = new HashMap<>();
    for (ServerId id : members.get()) {
      heardFrom(id).map(Free::marginPercent).ifPresent(percent -> margins.put(id, percent));
    }
    return margins;
  }

  private void refresh(KnownLineages lineages) {
    Collection<ServerId> all = members.get();
    estimateMargin(all, lineages);
    ask(all);
  }

  /** A server that doesn't tell its disks might take anything, so then there is no margin. */
  private void estimateMargin(Collection<ServerId> all, KnownLineages lineages) {
    List<ServerId> others = all.stream().filter(id -> !id.equals(self)).toList();
    Map<ServerId, List<Fullness>> theirs = knownDisks(others);
    OptionalInt margin =
        theirs.size() < others.size()
            ? OptionalInt.empty()
            : LargePartitions.marginPercent(self, disks, lineages, theirs);
    marginPercent = margin.isPresent() ? margin.getAsInt() : null;
  }

  private Map<ServerId, List<Fullness>> knownDisks(Collection<ServerId> servers) {
    Map<ServerId, List<Fullness>> known = new HashMap<>();
    for (ServerId id : servers) {
      heardFrom(id)
          .map(Free::disks)
          .ifPresent(its -> known.put(id, its.stream().map(DiskUse::fullness).toList()));
    }
    return known;
  }

  /** The largest disk size that at least this many servers have; 0 if that isn't known. */
  private long largestDisk(int servers) {
    List<Long> sizes =
        members.get().stream()
            .map(id -> heardFrom(id).map(Free::largestDiskBytes).orElse(-1L))
            .sorted(Comparator.reverseOrder())
            .toList();
    return sizes.isEmpty() || sizes.contains(-1L)
        ? 0
        : sizes.get(Math.min(servers, sizes.size()) - 1);
  }

  private Optional<Free> heardFrom(ServerId id) {
    return id.equals(self) ? Optional.of(free()) : heard.getOrDefault(id, Optional.empty());
  }

  private boolean lacks(ServerId server, String diskClass) {
    return server.equals(self)
        ? disks.takingCopies().stream().map(this::classOf).noneMatch(diskClass::equals)
        : heard
            .getOrDefault(server, Optional.empty())
            .filter(its -> !its.byClass().containsKey(diskClass))
            .isPresent();
  }

  private CompletableFuture<Void> ask(Collection<ServerId> servers) {
    List<ServerId> others = servers.stream().filter(id -> !id.equals(self)).toList();
    return new PeerRpc(peers)
        .askAll(others, FREE, true, ANSWER_TIMEOUT)
        .thenAccept(
            answers -> others.forEach(id -> heard.put(id, Optional.ofNullable(answers.get(id)))));
  }

  /** Asks nobody, so it may run under the lock of {@link Disks}. */
  private FreeSpaceByClass known(Collection<ServerId> servers) {
    Map<ServerId, Map<String, Long>> space = new HashMap<>();
    for (ServerId id : servers) {
      heardFrom(id).ifPresent(its -> space.put(id, its.byClass()));
    }
    return new FreeSpaceByClass(space);
  }

  private Free free() {
    return new Free(
        disks.takingCopies().stream()
            .collect(Collectors.toMap(this::classOf, this::freeBytes, Long::sum)),
        disks.takingCopies().stream()
            .mapToLong(disk -> disks.fullness(disk).capacityBytes())
            .max()
            .orElse(0),
        disks.takingCopies().stream()
            .map(disks::fullness)
            .map(its -> new DiskUse(its.capacityBytes(), its.usedBytes()))
            .toList(),
        marginPercent);
  }

  /**
   * Avoids disks on which the trash would have to be purged, if another disk of the class has free
   * space.
   */
  public List<Disk> suitable(LineageSpec volume, PartitionMap map, List<Disk> candidates) {
    List<Disk> ofClass = fittingArrivals(map, ofClass(volume, map, candidates));
    if (ofClass.size() == 1) {
      return ofClass;
    }
    List<Disk> spacious =
        ofClass.stream()
            .filter(disk -> SpaceAdmission.RELIEF.availableBytes(disks.fullness(disk)) > 0)
            .toList();
    return spacious.isEmpty() ? ofClass : spacious;
  }

  /**
   * A rebuilt replica was admitted because one disk has space for it, so it must go to such a disk.
   */
  private List<Disk> fittingArrivals(PartitionMap map, List<Disk> candidates) {
    if (candidates.size() < 2 || map.entries().stream().noneMatch(entry -> entry.isBehind(self))) {
      return candidates;
    }
    Map<Disk, Long> free =
        candidates.stream().collect(Collectors.toMap(disk -> disk, this::freeBytes));
    long needed = Math.min(arrivingBytes.getAsLong(), Collections.max(free.values()));
    return candidates.stream().filter(disk -> free.getOrDefault(disk, 0L) >= needed).toList();
  }

  /** Falls back to the fastest class with free space: a copy matters more than its class. */
  private List<Disk> ofClass(LineageSpec volume, PartitionMap map, List<Disk> candidates) {
    if (candidates.stream().map(this::classOf).distinct().count() < 2) {
      return candidates;
    }
    String wanted = volume.diskClass().isEmpty() ? choose(volume, map) : volume.diskClass();
    Map<String, List<Disk>> withSpace =
        candidates.stream()
            .filter(disk -> freeBytes(disk) > 0)
            .collect(Collectors.groupingBy(this::classOf));
    return withSpace.getOrDefault(
        wanted,
        withSpace.keySet().stream()
            .min(DiskClass.FASTEST_FIRST)
            .map(withSpace::get)
            .orElse(candidates));
  }

  /** Further copies join those that are here already. */
  private String choose(LineageSpec volume, PartitionMap map) {
    FreeSpaceByClass space = known(map.servers());
    return classInUse(volume)
        .or(() -> space.choose(volume, space.byServer().keySet()::equals))
        .orElse("");
  }

  private Optional<String> classInUse(LineageSpec volume) {
    Locations locations = disks.locationsOf(volume.id());
    List<String> used =
        disks.all().stream()
            .filter(disk -> locations.uses(disk.number()))
            .map(this::classOf)
            .distinct()
            .toList();
    return used.size() == 1 ? Optional.of(used.get(0)) : Optional.empty();
  }

  private String classOf(Disk disk) {
    return disks.classOf(disk.number());
  }

  private long freeBytes(Disk disk) {
    return Math.max(0, disks.fullness(disk).bytesBelow(Level.NEARLY_FULL));
  }
}
