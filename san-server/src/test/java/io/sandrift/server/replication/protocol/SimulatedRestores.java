package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.partition.PartitionState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Simulates restoring old backups of disks and of ZooKeeper, and how servers and the operator
 * react, following {@link RestoreDetection}. Until {@link #begin}, all its checks pass at once.
 */
final class SimulatedRestores {
  /** What a server's disk holds beside its copies. */
  private static final class Disk {
    long confirmed;
    long sent;
    Map<PartitionId, PartitionState> entries = new HashMap<>();

    Disk copy() {
      Disk copy = new Disk();
      copy.confirmed = confirmed;
      copy.sent = sent;
      copy.entries.putAll(entries);
      return copy;
    }
  }

  private final SimulatedWorld world;
  private final Map<ServerId, Disk> disks = new HashMap<>();
  private final Map<ServerId, SimulatedDisks> added = new HashMap<>();
  private final Set<ServerId> checked = new HashSet<>();

  /** The servers that have tried to start since a contradiction. */
  private final Set<ServerId> waiting = new HashSet<>();

  private Map<ServerId, Long> counters = new HashMap<>();
  private List<PartitionId> partitions = List.of();
  private RestoreDetection freshness;
  private boolean isContradicted;

  /** Whether ZooKeeper was restored, and neither recovered nor used since. */
  private boolean isInDoubt;

  SimulatedRestores(SimulatedWorld world) {
    this.world = world;
  }

  void begin(List<PartitionId> all, SafetyRule.Book rules) {
    prepare(all, rules);
    nextBackup();
  }

  /** Gives each server two added disks, to which things happen instead. */
  void beginWithDisks(List<PartitionId> all, SafetyRule.Book rules) {
    prepare(all, rules);
    world
        .servers()
        .forEach(server -> added.put(server.id, new SimulatedDisks(world, server, all, rules)));
    nextDiskEvent();
  }

  private void prepare(List<PartitionId> all, SafetyRule.Book rules) {
    partitions = all;
    freshness = new RestoreDetection(rules);
    world.servers().forEach(server -> disks.put(server.id, new Disk()));
  }

  /** Whether ZooKeeper's entries say nothing about the data just now. */
  boolean isInDoubt() {
    return isInDoubt;
  }

  /** The checks of a start; false if the server must wait. */
  boolean mayStart(SimulatedServer server) {
    if (freshness == null) {
      return true;
    }
    if (!isContradicted && isAhead(server.id)) {
      world.say(() -> server.id + "  contradicts ZooKeeper");
      isContradicted = true;
      world.servers().forEach(SimulatedServer::kill);
    }
    if (isContradicted) {
      waiting.add(server.id);
      recover();
      return false;
    }
    if (added.containsKey(server.id) && !added.get(server.id).mayStart()) {
      return false;
    }
    if (age(server.id) == RestoreDetection.Age.OLD_DISK) {
      withdraw(server);
    }
    server.copies().forEach(copy -> copy.isRestored = false);
    raise(server.id);
    checked.add(server.id);
    if (!freshness.mayServe(members(), disks.keySet(), checked::contains)) {
      return false;
    }
    partitions.forEach(partition -> save(server.id, partition));
    believeZooKeeper();
    return true;
  }

  /** Saves an entry a moment later; a kill may come first. */
  void saveEntry(SimulatedServer server, PartitionId partition, Runnable then) {
    if (freshness == null) {
      then.run();
      return;
    }
    later(
        server,
        () -> {
          if (server.isCutFromZooKeeper) {
            saveEntry(server, partition, then);
          } else {
            save(server.id, partition);
            then.run();
          }
        });
  }

  void raiseCounter(SimulatedServer server, Consumer<Boolean> then) {
    if (freshness == null) {
      then.accept(true);
      return;
    }
    later(
        server,
        () -> {
          if (server.isCutFromZooKeeper) {
            disks.get(server.id).sent++;
          } else {
            raise(server.id);
          }
          then.accept(!server.isCutFromZooKeeper);
        });
  }

  private void later(SimulatedServer server, Runnable action) {
    long run = server.run();
    world.after(
        world.random(SimulatedWorld.MILLI, 50 * SimulatedWorld.MILLI),
        () -> server.run(run, action));
  }

  private void save(ServerId server, PartitionId partition) {
    disks.get(server).entries.put(partition, world.entry(partition));
  }

  private void raise(ServerId server) {
    Disk disk = disks.get(server);
    disk.sent = Math.max(disk.sent, counters.getOrDefault(server, 0L)) + 1;
    disk.confirmed = disk.sent;
    counters.put(server, disk.sent);
    if (added.containsKey(server)) {
      added.get(server).raiseCounters();
    }
  }

  private RestoreDetection.Age age(ServerId server) {
    Disk disk = disks.get(server);
    return freshness.compareCounters(disk.confirmed, disk.sent, counters.getOrDefault(server, 0L));
  }

  private boolean isAhead(ServerId server) {
    return age(server) == RestoreDetection.Age.OLD_CATALOG
        || disks.get(server).entries.entrySet().stream()
            .anyMatch(
                saved ->
                    freshness.isBehind(
                        world.entry(saved.getKey()).epoch(), saved.getValue().epoch()));
  }

  private Set<ServerId> members() {
    return partitions.stream()
        .flatMap(partition -> world.entry(partition).replicas().stream())
        .collect(Collectors.toSet());
  }

  private void withdraw(SimulatedServer server) {
    world.say(() -> server.id + "  finds that its disk is old");
    for (PartitionId partition : partitions) {
      server.copy(partition).doubt();
      world.replace(partition, freshness.withoutOldCopy(world.entry(partition), server.id));
    }
  }

  /**
   * The operator recovers as soon as no partition is undecided, and calls all other servers off.
   */
  private void recover() {
    Map<PartitionId, PartitionState> newest = new HashMap<>();
    for (ServerId server : waiting) {
      disks
          .get(server)
          .entries
          .forEach(
              (partition, entry) ->
                  newest.merge(
                      partition, entry, (one, other) -> one.epoch() > other.epoch() ? one : other));
    }
    if (newest.size() < partitions.size()
        || !newest.values().stream().allMatch(entry -> freshness.isDecided(entry, waiting))) {
      return;
    }
    world.say(() -> "the catalog is recovered from " + new TreeSet<>(waiting));
    disks.forEach(
        (server, disk) ->
            counters.put(
                server,
                disk.sent + (waiting.contains(server) ? 0 : RestoreDetection.RECOVERY_INCREMENT)));
    partitions.forEach(
        partition -> world.replace(partition, freshness.recovered(newest.get(partition), waiting)));
    checked.addAll(disks.keySet());
    waiting.clear();
    isContradicted = false;
    believeZooKeeper();
  }

  private void believeZooKeeper() {
    if (isInDoubt) {
      isInDoubt = false;
      partitions.forEach(world.changed);
      partitions.forEach(world::touch);
    }
  }

  private void nextBackup() {
    world.after(
        world.random(SimulatedWorld.SECOND / 2, 3 * SimulatedWorld.SECOND),
        () -> {
          long age = world.random(10 * SimulatedWorld.MILLI, 8 * SimulatedWorld.SECOND);
          if (world.now() + age < ReplicaSimulation.TROUBLE) {
            if (!isInDoubt) {
              world.after(
                  age,
                  world.happens(0.5)
                      ? backUpZooKeeper()
                      : backUp(world.servers().get(world.random(disks.size()))));
            }
            nextBackup();
          }
        });
  }

  private void nextDiskEvent() {
    SimulatedServer server = world.servers().get(world.random(disks.size()));
    SimulatedDisks its = added.get(server.id);
    int disk = world.random(2);
    long delay = world.random(10 * SimulatedWorld.MILLI, 8 * SimulatedWorld.SECOND);
    if (!its.isPending) {
      switch (world.random(9)) {
        case 0 -> atRest(delay, p -> isKeptWithout(server, p), () -> its.lose(disk));
        case 1, 2 -> atRest(delay, p -> isKeptWithout(server, p), its.backUp(disk));
        case 3, 4 -> atRest(delay, p -> true, its.rememberLocations());
        case 5 -> atRest(delay, p -> true, its.backUpRecords());
        default -> atRest(delay, p -> true, () -> its.drain(partitions.get(world.random(2))));
      }
    }
    if (world.now() < ReplicaSimulation.TROUBLE) {
      world.after(
          world.random(100 * SimulatedWorld.MILLI, SimulatedWorld.SECOND), this::nextDiskEvent);
    }
  }

  /**
   * @param survives the event is left out unless this holds for every partition
   */
  private void atRest(long delay, Predicate<PartitionId> survives, Runnable event) {
    world.after(
        delay,
        () -> {
          if (world.now() < ReplicaSimulation.TROUBLE
              && isAtRest()
              && added.values().stream().noneMatch(each -> each.isPending)
              && partitions.stream().allMatch(survives)) {
            event.run();
          }
        });
  }

  /** Returns what puts the backup back. */
  private Runnable backUp(SimulatedServer server) {
    Disk disk = disks.get(server.id).copy();
    List<Runnable> copies =
        partitions.stream().map(partition -> server.copy(partition).backUp()).toList();
    return () -> {
      boolean isSeen = counters.getOrDefault(server.id, 0L) > disk.sent;
      boolean isMember = partitions.stream().anyMatch(partition -> isMember(server, partition));
      // A member that goes back by moments can't be told from a current one; a newcomer must catch
      // up.
      if (isAtRest()
          && (isSeen || !isMember)
          && partitions.stream().allMatch(partition -> isKeptWithout(server, partition))) {
        server.kill();
        world.say(() -> server.id + "  gets its disk back from a backup");
        disks.put(server.id, disk);
        copies.forEach(Runnable::run);
        world.after(
            world.random(10 * SimulatedWorld.MILLI, 3 * SimulatedWorld.SECOND), server::start);
      }
    };
  }

  /** A copy that has caught up is a member, even while ZooKeeper hasn't recorded that. */
  private boolean isMember(SimulatedServer server, PartitionId partition) {
    PartitionState entry = world.entry(partition);
    PrimaryRole primary = world.server(entry.primary()).leading(partition);
    SecondaryLink link = primary == null ? null : primary.membership().member(server.id);
    return entry.inSync().contains(server.id) || (link != null && link.isCounted());
  }

  private Runnable backUpZooKeeper() {
    List<PartitionState> entries = partitions.stream().map(world::entry).toList();
    Map<ServerId, Long> oldCounters = Map.copyOf(counters);
    return () -> {
      // The rules trust a majority that agrees, so the backup must be contradicted by half or by
      // none.
      long ahead =
          disks.entrySet().stream()
              .filter(
                  disk ->
                      disk.getValue().confirmed > oldCounters.getOrDefault(disk.getKey(), 0L)
                          || disk.getValue().entries.entrySet().stream()
                              .anyMatch(
                                  saved ->
                                      saved.getValue().epoch()
                                          > entries.get(saved.getKey().number()).epoch()))
              .count();
      if (!isAtRest() || (ahead > 0 && 2 * ahead < disks.size())) {
        return;
      }
      world.servers().forEach(SimulatedServer::kill);
      world.say(() -> "ZooKeeper is restored from a backup");
      world.restore(entries);
      counters = new HashMap<>(oldCounters);
      checked.clear();
      isInDoubt = true;
      world
          .servers()
          .forEach(
              server ->
                  world.after(
                      world.random(10 * SimulatedWorld.MILLI, 4 * SimulatedWorld.SECOND),
                      server::start));
    };
  }

  /** Whether nothing else is being restored, and no change of an entry is on its way. */
  private boolean isAtRest() {
    return !isInDoubt
        && world.servers().stream()
            .allMatch(
                server ->
                    server.changesInFlight == 0
                        && !server.copy(partitions.get(0)).isRestored
                        && age(server.id) == RestoreDetection.Age.CURRENT);
  }

  private boolean isKeptWithout(SimulatedServer server, PartitionId partition) {
    PartitionState entry = world.entry(partition);
    return entry.inSync().stream()
        .filter(id -> !id.equals(server.id))
        .anyMatch(id -> entry.isBlank() || world.server(id).copy(partition).keeps());
  }
}
