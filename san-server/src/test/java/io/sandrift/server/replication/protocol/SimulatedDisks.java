package io.sandrift.server.replication.protocol;

import io.sandrift.server.disks.DiskList;
import io.sandrift.server.disks.MovePolicy;
import io.sandrift.server.disks.MovePolicy.Duty;
import io.sandrift.server.disks.MovePolicy.Health;
import io.sandrift.server.disks.MovePolicy.State;
import io.sandrift.server.disks.MovePolicy.Step;
import io.sandrift.volume.balance.BalanceMode;
import io.sandrift.volume.partition.PartitionState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * The two added disks of a server: partitions move between them, and they are lost, restored, late,
 * or newer than their records. {@link LocationChoice} and {@link RestoreDetection} decide what a
 * start makes of that. Each event stops the server, as the end of a move stops a replica.
 *
 * <p>A partition's {@link SimulatedCopy} holds what the disk in use has of it. What the other disk
 * has is kept as an image.
 */
final class SimulatedDisks {

  private static final List<Integer> DISKS = List.of(0, 1);

  /** What a disk has of a partition. Loading it fills the partition's copy. */
  private record Image(Runnable load, long units, ReplicaRecord record) {}

  private static final class Disk {
    long value;
    long confirmed;
    final Map<PartitionId, Image> images = new HashMap<>();
    final Map<PartitionId, Long> moves = new HashMap<>();

    Disk copy() {
      Disk copy = new Disk();
      copy.value = value;
      copy.confirmed = confirmed;
      copy.images.putAll(images);
      copy.moves.putAll(moves);
      return copy;
    }

    long move(PartitionId partition) {
      return moves.getOrDefault(partition, LocationChoice.UNNUMBERED);
    }
  }

  /** What ZooKeeper and the data directory know of the disks. */
  private static final class Records {
    final Map<PartitionId, Integer> locations = new HashMap<>();
    final Map<Integer, Long> inZooKeeper = new HashMap<>();
    final Map<Integer, Long> inDirectory = new HashMap<>();
    long lastMove;

    Records copy() {
      Records copy = new Records();
      copy.locations.putAll(locations);
      copy.inZooKeeper.putAll(inZooKeeper);
      copy.inDirectory.putAll(inDirectory);
      copy.lastMove = lastMove;
      return copy;
    }
  }

  private final SimulatedWorld world;
  private final SimulatedServer server;
  private final List<PartitionId> partitions;
  private final RestoreDetection freshness;
  private final LocationChoice choice;
  private final Disk[] disks = {new Disk(), new Disk()};
  private final Map<PartitionId, Integer> inUse = new HashMap<>();
  private Records records = new Records();

  /** The records that the operator puts back when a disk refuses older ones. */
  private Records newest;

  private boolean isDirectoryOld;
  private int away = -1;

  /** Whether the server has yet to start after an event. */
  boolean isPending;

  SimulatedDisks(
      SimulatedWorld world,
      SimulatedServer server,
      List<PartitionId> partitions,
      SafetyRule.Book rules) {
    this.world = world;
    this.server = server;
    this.partitions = partitions;
    this.freshness = new RestoreDetection(rules);
    this.choice = new LocationChoice(rules);
    partitions.forEach(partition -> inUse.put(partition, world.random(DISKS.size())));
    records.locations.putAll(inUse);
  }

  // ---- What happens.

  /**
   * Gives the disk of a partition one turn of a drain, as {@link MovePolicy} has it. The server may
   * be killed after any step.
   */
  void drain(PartitionId partition) {
    int steps = world.random(4);
    stop("drains " + partition.number() + " to its other disk, up to step " + steps);
    State state = MovePolicy.state(DiskList.Use.DRAINING, Health.WELL, false);
    if (MovePolicy.duty(state, BalanceMode.FULL, false, false) == Duty.PASS
        && step(state, partition) == Step.MOVE) {
      relocate(partition, steps);
      if (steps < 3) {
        return; // killed before the sweep
      }
    }
    if (mayErase(partition)) {
      erase(partition);
    }
  }

  private Step step(State state, PartitionId partition) {
    return MovePolicy.step(state, world.entry(partition), server.id);
  }

  /** Leaves what a relocation leaves after so many steps: the copying, the record, the number. */
  private void relocate(PartitionId partition, int steps) {
    int from = inUse.get(partition);
    Disk target = disks[1 - from];
    SimulatedCopy copy = server.copy(partition);
    Image whole = imageOf(copy);
    target.moves.put(partition, LocationChoice.NO_COPY);
    if (steps == 0) {
      Runnable part =
          () -> {
            whole.load().run();
            copy.forget();
          };
      target.images.put(partition, new Image(part, whole.units(), ReplicaRecord.NONE));
      return;
    }
    target.images.put(partition, whole);
    use(partition, 1 - from);
    recordMove(partition, 1 - from);
    if (steps > 1) {
      target.moves.put(partition, records.lastMove);
    }
  }

  /** A disk dies, is given up, and is replaced by an empty one. */
  void lose(int disk) {
    stop("loses disk " + disk);
    disks[disk] = new Disk();
    records.inZooKeeper.put(disk, 0L);
    records.inDirectory.put(disk, 0L);
    for (PartitionId partition : partitions) {
      if (inUse.get(partition) == disk) {
        // The operator gives the disk up only for the copies that aren't rebuilt by themselves.
        if (step(MovePolicy.state(DiskList.Use.ACTIVE, Health.OVERDUE, false), partition)
            != Step.RELEASE) {
          world.replace(partition, freshness.withoutOldCopy(world.entry(partition), server.id));
        }
        server.copy(partition).replace();
        recordMove(partition, disk);
      }
    }
  }

  /**
   * Backs a disk up. What is returned puts it back, perhaps while ZooKeeper or the data directory
   * lose their counters, unless no counter was raised in between.
   */
  Runnable backUp(int disk) {
    Disk original = disks[disk];
    Disk backup = original.copy();
    on(disk).forEach(partition -> backup.images.put(partition, imageOf(server.copy(partition))));
    return () -> {
      if (disks[disk] != original || original.value == backup.value) {
        return;
      }
      stop("gets disk " + disk + " back from a backup");
      disks[disk] = backup;
      for (PartitionId partition : on(disk)) {
        load(partition, disk);
        server.copy(partition).isRestored = true;
      }
      if (world.happens(0.5)) {
        records.inZooKeeper.clear();
      }
      if (world.happens(0.5)) {
        records.inDirectory.clear();
        isDirectoryOld = true;
      }
    };
  }

  /**
   * What is returned recovers the catalog without this server, with the locations of this moment.
   */
  Runnable rememberLocations() {
    Records old = records.copy();
    return () -> {
      stop("is given up by a recovery with older locations");
      records = old;
      records.inZooKeeper.clear();
      records.inDirectory.clear();
      isDirectoryOld = true;
      if (world.happens(0.5)) {
        away = world.random(DISKS.size());
        world.after(
            world.random(SimulatedWorld.SECOND, 3 * SimulatedWorld.SECOND), () -> away = -1);
      }
    };
  }

  /** What is returned restores the records, but not the disks, if those have been used since. */
  Runnable backUpRecords() {
    Records old = records.copy();
    return () -> {
      if (DISKS.stream()
          .allMatch(d -> disks[d].confirmed > old.inZooKeeper.getOrDefault(d, Long.MAX_VALUE))) {
        stop("gets the records of its disks back from a backup");
        newest = records;
        records = old;
      }
    };
  }

  private void stop(String what) {
    server.kill();
    world.say(() -> server.id + "  " + what);
    isPending = true;
    world.after(world.random(10 * SimulatedWorld.MILLI, SimulatedWorld.SECOND), server::start);
  }

  // ---- What the server does.

  /** Opens the disks; false if the server must wait. */
  boolean mayStart() {
    if (DISKS.stream().anyMatch(disk -> age(disk) == RestoreDetection.Age.OLD_CATALOG)) {
      world.say(() -> server.id + "  refuses its disks, and gets its newer records back");
      records = newest;
      return false;
    }
    if (isDirectoryOld) {
      DISKS.stream()
          .filter(disk -> freshness.distrusts(known(disk)))
          .forEach(disk -> records.inZooKeeper.put(disk, RestoreDetection.UNREACHABLE));
    }
    Predicate<PartitionId> isOld =
        partition -> age(records.locations.get(partition)) == RestoreDetection.Age.OLD_DISK;
    Map<PartitionId, PartitionState> entries = new HashMap<>();
    Map<PartitionId, Integer> chosen = new HashMap<>();
    for (PartitionId partition : partitions) {
      PartitionState entry = world.entry(partition);
      entries.put(
          partition, isOld.test(partition) ? freshness.withoutOldCopy(entry, server.id) : entry);
      chosen.put(partition, choose(partition, entries.get(partition)));
    }
    if (chosen.containsValue(LocationChoice.WAIT)
        || (away >= 0 && entries.values().stream().noneMatch(this::awaitsRecovery))) {
      return false;
    }
    for (PartitionId partition : partitions) {
      boolean isDoubted =
          isOld.test(partition) || age(chosen.get(partition)) == RestoreDetection.Age.OLD_DISK;
      open(partition, chosen.get(partition));
      if (isDoubted) {
        server.copy(partition).doubt();
      }
      world.replace(partition, recovered(partition, entries.get(partition)));
      if (mayErase(partition) && world.happens(0.5)) {
        erase(partition);
      }
    }
    isDirectoryOld = false;
    isPending = false;
    return true;
  }

  private int choose(PartitionId partition, PartitionState entry) {
    disks[inUse.get(partition)].images.put(partition, imageOf(server.copy(partition)));
    return choice.location(catalog(partition, entry), facts(partition));
  }

  private LocationChoice.Catalog catalog(PartitionId partition, PartitionState entry) {
    return new LocationChoice.Catalog(
        entry, server.id, records.locations.get(partition), true, records.lastMove);
  }

  private LocationChoice.DiskFacts facts(PartitionId partition) {
    return new LocationChoice.DiskFacts() {
      @Override
      public List<LocationChoice.Copy> copies() {
        return DISKS.stream()
            .filter(disk -> disk != away)
            .map(
                disk ->
                    new LocationChoice.Copy(
                        disk,
                        false,
                        disks[disk].move(partition),
                        record(partition, disk),
                        () -> units(partition, disk)))
            .toList();
      }

      @Override
      public boolean isOneAway() {
        return away >= 0;
      }
    };
  }

  private ReplicaRecord record(PartitionId partition, int disk) {
    Image image = disks[disk].images.get(partition);
    return image == null || image.record().isNone()
        ? ReplicaRecord.NONE
        : age(disk) == RestoreDetection.Age.OLD_DISK ? RestoreDetection.OLD_COPY : image.record();
  }

  /** The verdict on what a move has left on the other disk. */
  private boolean mayErase(PartitionId partition) {
    return choice.judge(
            catalog(partition, world.entry(partition)),
            facts(partition),
            1 - inUse.get(partition),
            false)
        == LocationChoice.Verdict.ERASE;
  }

  private void erase(PartitionId partition) {
    Disk other = disks[1 - inUse.get(partition)];
    other.moves.put(partition, LocationChoice.NO_COPY);
    other.images.remove(partition);
  }

  private void open(PartitionId partition, int location) {
    use(partition, location);
    if (records.locations.get(partition) != location) {
      recordMove(partition, location);
    }
    long own = disks[location].move(partition);
    disks[location].moves.put(
        partition,
        LocationChoice.numberOfLocation(
            own, disks[1 - location].move(partition), records.lastMove));
    server.copy(partition).isRestored = false;
    world.touch(partition);
  }

  /** The operator continues at once from the chosen disk, which must then have all data. */
  private PartitionState recovered(PartitionId partition, PartitionState entry) {
    if (!awaitsRecovery(entry) && !hasOnlyEmptyMembers(partition, entry)) {
      return entry;
    }
    world.say(
        () ->
            server.id + "  recovers " + partition.number() + " from disk " + inUse.get(partition));
    PartitionState alone = world.entry(partition).afterLoss(List.of(server.id));
    server.copy(partition).trust(alone.epoch());
    return alone;
  }

  /**
   * A newcomer can lose its disk just before it joins the in-sync set, and then be all that is left
   * of it.
   */
  private boolean hasOnlyEmptyMembers(PartitionId partition, PartitionState entry) {
    return !entry.isBlank()
        && !entry.inSync().contains(server.id)
        && world.entry(partition).inSync().contains(server.id)
        && entry.inSync().stream()
            .allMatch(id -> world.server(id).copy(partition).record().isNone());
  }

  private boolean awaitsRecovery(PartitionState entry) {
    return LocationChoice.awaitsRecovery(entry, server.id);
  }

  void raiseCounters() {
    for (int number : DISKS) {
      Disk disk = disks[number];
      long known = known(number).stream().filter(v -> v != RestoreDetection.UNREACHABLE).sum();
      disk.value = Math.max(disk.value, Math.max(known, inDirectory(number))) + 1;
      disk.confirmed = known;
      records.inZooKeeper.put(number, disk.value);
      records.inDirectory.put(number, disk.value);
    }
  }

  private RestoreDetection.Age age(int disk) {
    return freshness.compareDisk(
        disks[disk].value, disks[disk].confirmed, known(disk), inDirectory(disk));
  }

  private OptionalLong known(int disk) {
    Long value = records.inZooKeeper.get(disk);
    return value == null ? OptionalLong.empty() : OptionalLong.of(value);
  }

  private long inDirectory(int disk) {
    return records.inDirectory.getOrDefault(disk, 0L);
  }

  private void recordMove(PartitionId partition, int location) {
    for (Disk disk : disks) {
      disk.moves.values().forEach(move -> records.lastMove = Math.max(records.lastMove, move));
    }
    records.lastMove++;
    records.locations.put(partition, location);
  }

  private List<PartitionId> on(int disk) {
    return partitions.stream().filter(partition -> inUse.get(partition) == disk).toList();
  }

  private void use(PartitionId partition, int disk) {
    int before = inUse.put(partition, disk);
    if (before != disk) {
      disks[before].images.put(partition, imageOf(server.copy(partition)));
      load(partition, disk);
    }
  }

  private void load(PartitionId partition, int disk) {
    SimulatedCopy copy = server.copy(partition);
    disks[disk]
        .images
        .getOrDefault(partition, new Image(copy::replace, 0, ReplicaRecord.NONE))
        .load()
        .run();
    copy.isRestored = false;
  }

  private long units(PartitionId partition, int disk) {
    Image image = disks[disk].images.get(partition);
    return image == null ? 0 : image.units();
  }

  private static Image imageOf(SimulatedCopy copy) {
    return new Image(copy.backUp(), copy.allocated().size(), copy.record());
  }
}
