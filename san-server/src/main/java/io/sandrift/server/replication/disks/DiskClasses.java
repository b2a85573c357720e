package io.sandrift.server.replication.disks;

import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.net.peer.Feature;
import io.sandrift.server.net.peer.PeerCalls;
import io.sandrift.server.net.peer.PeerRpc;
import io.sandrift.server.net.peer.Topic;
import io.sandrift.server.store.StoreUsage;
import io.sandrift.volume.catalog.LineageSpec;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.placement.ClassSpace;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Keeps new copies in one class of disk. The class of a volume that isn't pinned is stored nowhere:
 * each of its servers comes to the same choice from the same figures. Safe for all threads that may
 * wait.
 */
public final class DiskClasses implements AutoCloseable {
  private static final Topic<Boolean, Free> FREE =
      Topic.json("disks.free", Boolean.class, Free.class).since(Feature.BALANCE);
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(2);

  /** Volumes that are created in a row share their questions. */
  private static final Duration ANSWER_HOLDS = Duration.ofMillis(250);

  /** A disk counts as full for new copies when less than this share of it is free. */
  private static final int RESERVE_DIVISOR = 20;

  private record Free(Map<String, Long> byClass) {}

  private record Heard(Optional<Free> answer, long until) {}

  private final Disks disks;
  private final PeerCalls peers;
  private final Worker thread = new Worker("disk-classes");
  private final Map<ServerId, Heard> heard = new HashMap<>();

  public DiskClasses(Disks disks, PeerCalls peers) {
    this.disks = disks;
    this.peers = peers;
  }

  public void start() {
    disks.chooseAmong(this::suitable);
    new PeerRpc(peers, thread)
        .serve(FREE, (from, any) -> CompletableFuture.completedFuture(free()));
  }

  @Override
  public void close() {
    thread.close();
  }

  /** The classes of the disks that take copies at these servers now. */
  public synchronized List<String> at(Collection<ServerId> servers) {
    heard.clear();
    return spaceOf(servers).classes();
  }

  /**
   * Leaves out the servers that don't answer. The longer they took, the later they are asked again.
   */
  public synchronized ClassSpace spaceOf(Collection<ServerId> servers) {
    long began = System.nanoTime();
    heard.values().removeIf(last -> last.until() - began <= 0);
    List<ServerId> unheard = servers.stream().filter(id -> !heard.containsKey(id)).toList();
    Map<ServerId, Free> answers =
        new PeerRpc(peers).askAll(unheard, FREE, true, ANSWER_LIMIT).join();
    long now = System.nanoTime();
    long until = now + ANSWER_HOLDS.toNanos() + 4 * (now - began);
    unheard.forEach(id -> heard.put(id, new Heard(Optional.ofNullable(answers.get(id)), until)));
    Map<ServerId, Map<String, Long>> space = new HashMap<>();
    for (ServerId id : servers) {
      Objects.requireNonNull(heard.get(id)).answer().ifPresent(its -> space.put(id, its.byClass()));
    }
    return new ClassSpace(space);
  }

  private Free free() {
    return new Free(
        disks.takingCopies().stream()
            .collect(Collectors.toMap(this::classOf, DiskClasses::room, Long::sum)));
  }

  /** All of the candidates if the class has no room here: a copy matters more than its class. */
  private List<Disk> suitable(LineageSpec volume, PartitionMap map, List<Disk> candidates) {
    if (candidates.stream().map(this::classOf).distinct().count() < 2) {
      return candidates;
    }
    String wanted = volume.diskClass().isEmpty() ? choose(volume, map) : volume.diskClass();
    List<Disk> ofClass =
        candidates.stream().filter(disk -> classOf(disk).equals(wanted) && room(disk) > 0).toList();
    return ofClass.isEmpty() ? candidates : ofClass;
  }

  /** Further copies join those that are here already. */
  private String choose(LineageSpec volume, PartitionMap map) {
    Homes homes = disks.homesOf(volume.id());
    List<String> used =
        disks.all().stream()
            .filter(disk -> homes.uses(disk.number()))
            .map(this::classOf)
            .distinct()
            .toList();
    if (used.size() == 1) {
      return used.get(0);
    }
    ClassSpace space = spaceOf(map.servers());
    return space.choose(volume, space.byServer().keySet()::equals).orElse("");
  }

  private String classOf(Disk disk) {
    return disks.classOf(disk.number());
  }

  private static long room(Disk disk) {
    StoreUsage usage = disk.usage();
    return Math.max(0, usage.free() - usage.capacity() / RESERVE_DIVISOR);
  }
}
