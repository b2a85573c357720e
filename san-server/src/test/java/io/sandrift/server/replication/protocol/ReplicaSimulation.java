package io.sandrift.server.replication.protocol;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.partition.PartitionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * One deterministic simulation of the replication protocol: servers with two partitions, clients
 * that read and write, and random faults of machines, disks, networks and ZooKeeper, all in virtual
 * time and derived from one seed.
 */
final class ReplicaSimulation {

  /** What can happen to a server. */
  enum Fault {
    PAUSE,
    KILL,
    POWER_CUT,
    POWER_CUT_OF_ALL,
    BROKEN_NETWORK,
    NO_ZOOKEEPER,
    /** It reaches its clients, and nobody else. */
    ISOLATION,
    FULL_DISK,
    HANGING_DISK,
    FAILED_SYNC,
    FAILED_READS,
    NEW_DISK,
    /** It gives the lead of all partitions away, as before a stop. */
    HANDOVER_OF_ALL,
    HANDOVER,
    /** It gets a replica, or loses the one that it has. */
    PLACEMENT,
    /** The next two servers that begin to lead are killed a moment later. */
    SHORT_REIGNS
  }

  static final long TROUBLE = 20 * SimulatedWorld.SECOND;

  /** After the trouble, all must be well again within this time. */
  static final long RECOVERY = 40 * SimulatedWorld.SECOND;

  static final VolumeId VOLUME = new VolumeId(new UUID(1, 2));

  private final SafetyRule.Book rules;
  private final SimulatedWorld world;
  private final ProtocolInvariants check;
  private final List<PartitionId> partitions =
      List.of(new PartitionId(VOLUME, 0), new PartitionId(VOLUME, 1));
  private final List<SimulatedClient> clients = new ArrayList<>();

  /** What happens in this schedule: fewer kinds, and so more of each. */
  private final List<Fault> faults = new ArrayList<>();

  /** The longest time between two of them. */
  private final long pause;

  private int shortReigns;
  private long longestPowerCut = 5 * SimulatedWorld.SECOND;

  /** Six seeds in a row have two, three and four servers, each with leases and without. */
  private ReplicaSimulation(SimulationParameters run) {
    this(run, false);
  }

  private ReplicaSimulation(SimulationParameters run, boolean isNew) {
    boolean hasLeases = run.seed() % 2 == 0;
    int servers = 2 + Math.floorMod(run.seed(), 3);
    this.rules = run.rules();
    this.world = new SimulatedWorld(run.seed(), run.isRecorded());
    this.check =
        new ProtocolInvariants(
            world, partitions, SimulatedClient.WRITERS * SimulatedClient.OWN + 1, hasLeases);
    this.pause = world.random(200 * SimulatedWorld.MILLI, 4 * SimulatedWorld.SECOND);
    world.changed = check::lost;
    world.leads = this::leads;
    world.trouble = world.happens(0.3) ? 4 : 1;
    world.slowness = world.happens(0.3) ? 0.4 : 0.02;
    for (int i = 1; i <= servers; i++) {
      // Without leases clocks go as they like.
      double speed =
          hasLeases ? 0.87 + 0.26 * world.random(1000) / 1000 : 0.3 + world.random(20) / 10.0;
      world.servers().add(new SimulatedServer(world, "server-" + i, speed, hasLeases, rules));
    }
    List<ServerId> ids = world.servers().stream().map(server -> server.id).toList();
    for (PartitionId partition : partitions) {
      int replicas = Math.max(2, servers - partition.number());
      PartitionState first = PartitionState.first(ids.subList(0, replicas));
      world.create(partition, isNew ? first.blank() : first);
      world.servers().forEach(server -> server.create(partition, check.grains()));
    }
    for (int i = 0; i <= SimulatedClient.WRITERS; i++) {
      clients.add(new SimulatedClient(world, check, i, partitions));
    }
    if (run.cache() != SimulationParameters.Cache.WRITE_BACK) {
      world.writesDurably = true;
      SimulatedCache cache = new SimulatedCache(world, clients);
      if (run.cache() == SimulationParameters.Cache.CHANGING) {
        cache.changeModesAllTheTime();
      }
    }
    while (faults.isEmpty()) {
      for (Fault fault : Fault.values()) {
        if (world.happens(0.25)) {
          faults.add(fault);
        }
      }
    }
  }

  /**
   * Runs one schedule, and returns what went wrong. Where a rule is left out, only wrong data
   * count: not leases, nor whether all recover.
   */
  static Optional<String> violation(SimulationParameters run) {
    return new ReplicaSimulation(run).run();
  }

  /**
   * A schedule with many power cuts, in which idle copies become clean and unsure ones wait only
   * briefly.
   */
  static Optional<String> violationWithPowerCuts(SimulationParameters run) {
    ReplicaSimulation simulation = new ReplicaSimulation(run);
    simulation.world.syncsIdleCopies = true;
    simulation.world.unsureWait = Duration.ofSeconds(4);
    simulation.faults.addAll(List.of(Fault.POWER_CUT, Fault.POWER_CUT_OF_ALL));
    simulation.longestPowerCut = 12 * SimulatedWorld.SECOND;
    return simulation.run();
  }

  /** A schedule in which clients read secondaries. One in five has closings, one power cuts. */
  static Optional<String> violationWithSecondaryReads(SimulationParameters run) {
    ReplicaSimulation simulation = new ReplicaSimulation(run);
    simulation.world.readsSecondaries = true;
    if (run.seed() % 5 == 0) {
      simulation.nextClosing(true);
    } else if (run.seed() % 5 == 1) {
      simulation.world.syncsIdleCopies = true;
      simulation.faults.addAll(List.of(Fault.POWER_CUT, Fault.POWER_CUT_OF_ALL));
    }
    return simulation.run();
  }

  /** A schedule in which writes carry their durability. One in three has many power cuts. */
  static Optional<String> violationWithDurableWrites(SimulationParameters run) {
    ReplicaSimulation simulation = new ReplicaSimulation(run);
    simulation.world.writesDurably = true;
    if (run.seed() / 6 % 3 == 0) {
      simulation.world.syncsIdleCopies = true;
      simulation.faults.addAll(List.of(Fault.POWER_CUT, Fault.POWER_CUT_OF_ALL));
    }
    return simulation.run();
  }

  /** A schedule in which one server after another is set aside, whatever else happens. */
  static Optional<String> violationWithCopiesAside(SimulationParameters run) {
    ReplicaSimulation simulation = new ReplicaSimulation(run);
    simulation.world.readsSecondaries = true;
    simulation.world.writesDurably = true;
    simulation.nextAside();
    return simulation.run();
  }

  /** A schedule in which servers yield to each other at random, even both of a pair at once. */
  static Optional<String> violationWithYields(SimulationParameters run) {
    ReplicaSimulation simulation = new ReplicaSimulation(run);
    simulation.world.readsSecondaries = true;
    simulation.world.writesDurably = true;
    simulation.nextYield();
    return simulation.run();
  }

  private void nextYield() {
    if (world.now() >= TROUBLE || world.happens(0.4)) {
      world.servers().forEach(server -> server.yieldedTo.clear());
    } else {
      any().yieldedTo.add(any().id);
    }
    if (world.now() < TROUBLE) {
      world.after(
          world.random(100 * SimulatedWorld.MILLI, 2 * SimulatedWorld.SECOND), this::nextYield);
    }
  }

  private void nextAside() {
    world.aside = world.now() < TROUBLE && world.happens(0.5) ? any().id : null;
    if (world.now() < TROUBLE) {
      world.after(
          world.random(100 * SimulatedWorld.MILLI, 4 * SimulatedWorld.SECOND), this::nextAside);
    }
  }

  /** A schedule in which servers also stretch their timeouts, and are slow to open volumes. */
  static Optional<String> violationUnderOverload(SimulationParameters run) {
    ReplicaSimulation simulation = new ReplicaSimulation(run, run.seed() / 6 % 2 == 0);
    simulation.world.listsServers = true;
    simulation.world.readsSecondaries = true;
    simulation.nextClosing(run.seed() % 2 == 0);
    simulation.nextOverload();
    return simulation.run();
  }

  private void nextOverload() {
    if (world.now() >= TROUBLE) {
      world.servers().forEach(server -> server.setStretch(1));
      return;
    }
    any().setStretch(world.happens(0.3) ? 1 : 2 + world.random(9));
    any().queuedUntil = world.now() + world.random(0, 2 * SimulatedWorld.SECOND);
    world.after(
        world.random(100 * SimulatedWorld.MILLI, 3 * SimulatedWorld.SECOND), this::nextOverload);
  }

  /** A schedule in which links are also slow, and servers judge their own. */
  static Optional<String> violationWithSlowLinks(SimulationParameters run) {
    ReplicaSimulation simulation = new ReplicaSimulation(run);
    simulation.world.listsServers = true;
    simulation.world.readsSecondaries = run.seed() % 4 < 2;
    simulation.nextSlowLink();
    return simulation.run();
  }

  private void nextSlowLink() {
    SimulatedServer server = any();
    long time = world.random(SimulatedWorld.SECOND, 10 * SimulatedWorld.SECOND);
    if (world.now() + time < TROUBLE) {
      server.linkDelay = world.random(100 * SimulatedWorld.MILLI, 2 * SimulatedWorld.SECOND);
      world.say(() -> server.id + "  has a link that takes " + server.linkDelay / 1e9 + " s");
      world.after(time, () -> server.linkDelay = 0);
      world.after(
          world.random(SimulatedWorld.SECOND, 12 * SimulatedWorld.SECOND), this::nextSlowLink);
    }
  }

  /** A schedule in which disks and ZooKeeper are also put back from backups. */
  static Optional<String> violationWithRestores(SimulationParameters run) {
    ReplicaSimulation simulation = new ReplicaSimulation(run);
    // It could take the last good copy while ZooKeeper names another.
    simulation.faults.replaceAll(fault -> fault == Fault.NEW_DISK ? Fault.KILL : fault);
    simulation.world.restores.begin(simulation.partitions, run.rules());
    return simulation.run();
  }

  /** A schedule in which each server has two disks; see {@link SimulatedDisks}. */
  static Optional<String> violationWithDisks(SimulationParameters run) {
    ReplicaSimulation simulation = new ReplicaSimulation(run);
    simulation.faults.replaceAll(fault -> fault == Fault.NEW_DISK ? Fault.KILL : fault);
    simulation.world.restores.beginWithDisks(simulation.partitions, run.rules());
    return simulation.run();
  }

  /**
   * A schedule that begins with blank entries. Servers open them late, and have many faults in
   * their first moments. Every other pair of seeds has restores instead of new disks.
   */
  static Optional<String> violationOfNewVolume(SimulationParameters run) {
    ReplicaSimulation simulation = new ReplicaSimulation(run, true);
    SimulatedWorld world = simulation.world;
    simulation.faults.addAll(List.of(Fault.KILL, Fault.POWER_CUT));
    if (run.seed() % 4 < 2) {
      simulation.faults.add(Fault.NEW_DISK);
    } else {
      simulation.faults.replaceAll(fault -> fault == Fault.NEW_DISK ? Fault.KILL : fault);
      world.restores.begin(simulation.partitions, SafetyRule.Book.ALL);
    }
    long firstUse = world.random(0, 6 * SimulatedWorld.SECOND);
    for (SimulatedServer server : world.servers()) {
      server.opensAt = firstUse + world.random(0, 200 * SimulatedWorld.MILLI);
      world.after(
          firstUse + world.random(0, 600 * SimulatedWorld.MILLI),
          () -> simulation.fault(simulation.any()));
    }
    world.after(world.random(0, firstUse), simulation::placeBlankEntriesAnew);
    world.after(
        firstUse + world.random(0, 200 * SimulatedWorld.MILLI), simulation::placeBlankEntriesAnew);
    return simulation.run();
  }

  private void placeBlankEntriesAnew() {
    for (PartitionId partition : partitions) {
      PartitionState entry = world.entry(partition);
      if (entry.isBlank() && !world.restores.isInDoubt() && world.happens(0.5)) {
        List<ServerId> servers =
            new ArrayList<>(world.servers().stream().map(each -> each.id).toList());
        Collections.rotate(servers, world.random(servers.size()));
        List<ServerId> replicas = servers.subList(0, entry.replicas().size());
        world.replace(partition, new PartitionState(entry.epoch() + 1, replicas, replicas).blank());
      }
    }
  }

  /**
   * A schedule in which replicas are also closed and opened again. With even seeds, those that stay
   * open pause and resume meanwhile.
   */
  static Optional<String> violationWithClosings(SimulationParameters run) {
    ReplicaSimulation simulation = new ReplicaSimulation(run);
    simulation.nextClosing(run.seed() % 2 == 0);
    return simulation.run();
  }

  /** The clients rest, and about when they begin again some servers close a partition. */
  private void nextClosing(boolean hasPauses) {
    long rest = world.random(SimulatedWorld.SECOND, 5 * SimulatedWorld.SECOND);
    if (world.now() + rest < TROUBLE) {
      clients.forEach(client -> client.rest(rest));
      for (PartitionId partition : partitions) {
        for (SimulatedServer server : world.servers()) {
          if (world.happens(0.7)) {
            world.after(
                rest + world.random(0, 30 * SimulatedWorld.MILLI),
                () -> server.reopenAfter(partition, world.random(0, 20 * SimulatedWorld.MILLI)));
          } else if (hasPauses) {
            world.after(
                rest + world.random(0, 30 * SimulatedWorld.MILLI),
                () -> server.pauseLeadFor(partition, world.random(0, 20 * SimulatedWorld.MILLI)));
          }
        }
      }
      world.after(rest + world.random(0, SimulatedWorld.SECOND), () -> nextClosing(hasPauses));
    }
  }

  private Optional<String> run() {
    try {
      world.servers().forEach(SimulatedServer::start);
      clients.forEach(SimulatedClient::next);
      nextFault();
      nextWriteBack();
      runUntil(TROUBLE);
      recover();
      return Optional.empty();
    } catch (ProtocolInvariants.Violation violation) {
      return Optional.of(violation.getMessage() + "\n" + String.join("\n", world.lines()));
    }
  }

  private void runUntil(long time) {
    while (world.step(time)) {
      check.lookAtData();
      if (rules == SafetyRule.Book.ALL) {
        check.lookAtLeases();
      }
    }
  }

  private void recover() {
    world.say(() -> "all is well again");
    world.trouble = 0;
    world.slowness = 0;
    world.servers().forEach(this::heal);
    runUntil(TROUBLE + SimulatedWorld.SECOND);
    clients.forEach(SimulatedClient::stop);
    while (!isWell() && world.now() < TROUBLE + RECOVERY) {
      runUntil(world.now() + 100 * SimulatedWorld.MILLI);
    }
    if (!isWell() && rules == SafetyRule.Book.ALL) {
      check.fail(
          "a request, a leader or a copy is still waited for %d s after the trouble",
          RECOVERY / SimulatedWorld.SECOND);
    }
  }

  private boolean isWell() {
    return clients.stream().noneMatch(SimulatedClient::isBusy)
        && world.servers().stream().allMatch(SimulatedServer::hasAnsweredAll)
        && partitions.stream().allMatch(this::isWell);
  }

  private boolean isWell(PartitionId partition) {
    PartitionState entry = world.entry(partition);
    return entry.inSync().size() == entry.replicas().size()
        && world.server(entry.primary()).leading(partition) != null;
  }

  private void heal(SimulatedServer server) {
    server.isCutFrom.clear();
    server.isCutFromZooKeeper = false;
    server.copies().forEach(SimulatedCopy::heal);
    server.resume();
    for (SimulatedCopy copy : server.copies()) {
      if (!copy.isSyncable()) {
        server.kill();
      }
    }
    server.start();
  }

  private void nextWriteBack() {
    world.after(
        world.random(SimulatedWorld.MILLI, 300 * SimulatedWorld.MILLI),
        () -> {
          SimulatedServer server = any();
          server.copy(partitions.get(world.random(2))).writeBack(world.random(check.grains()));
          nextWriteBack();
        });
  }

  private SimulatedServer any() {
    return world.servers().get(world.random(world.servers().size()));
  }

  private void nextFault() {
    world.after(
        world.random(10 * SimulatedWorld.MILLI, pause),
        () -> {
          if (world.now() < TROUBLE) {
            fault(any());
            nextFault();
          }
        });
  }

  private void fault(SimulatedServer server) {
    SimulatedCopy copy = server.copy(partitions.get(world.random(2)));
    long time = world.random(10 * SimulatedWorld.MILLI, 6 * SimulatedWorld.SECOND);
    switch (faults.get(world.random(faults.size()))) {
      case PAUSE -> {
        server.pause();
        world.after(time, server::resume);
      }
      case KILL -> {
        server.kill();
        world.after(time, server::start);
      }
      case POWER_CUT -> cutPower(server, time);
      case POWER_CUT_OF_ALL -> {
        for (SimulatedServer each : world.servers()) {
          cutPower(each, world.random(10 * SimulatedWorld.MILLI, longestPowerCut));
        }
      }
      case BROKEN_NETWORK -> cut(server, any(), time);
      case NO_ZOOKEEPER -> cutFromZooKeeper(server, time);
      case ISOLATION -> {
        world.servers().forEach(other -> cut(server, other, time));
        cutFromZooKeeper(server, time);
      }
      case FULL_DISK -> {
        world.say(() -> server.id + "  has a full disk");
        copy.isFull = true;
        world.after(time, () -> copy.isFull = false);
      }
      case HANGING_DISK -> {
        world.say(() -> server.id + "  has a disk that hangs");
        copy.isStuck = true;
        world.after(time, copy::unstick);
      }
      case FAILED_SYNC -> {
        copy.failsNextSync = true;
        copy.failsWhole = world.happens(0.5);
      }
      case FAILED_READS -> {
        world.say(() -> server.id + "  can't read");
        copy.failsReads = true;
        world.after(time, () -> copy.failsReads = false);
      }
      case NEW_DISK -> replaceDisk(server, time);
      case HANDOVER_OF_ALL -> server.run(server.run(), () -> server.replicas().handOverAll());
      case HANDOVER -> atPrimary(copy.partition, leading -> leading.handOver(server.id));
      case PLACEMENT -> {
        addOrDrop(copy.partition, server.id);
        world.after(time, () -> addOrDrop(copy.partition, server.id));
      }
      case SHORT_REIGNS -> shortReigns = 2;
    }
  }

  private void leads(SimulatedServer server, PartitionId partition) {
    check.leads(server, partition);
    if (shortReigns > 0 && world.now() < TROUBLE) {
      shortReigns--;
      world.after(world.random(0, 5 * SimulatedWorld.MILLI), server::kill);
      world.after(
          world.random(10 * SimulatedWorld.MILLI, 6 * SimulatedWorld.SECOND), server::start);
    }
  }

  private void atPrimary(PartitionId partition, Consumer<PrimaryRole> wish) {
    SimulatedServer primary = world.server(world.entry(partition).primary());
    primary.run(
        primary.run(), () -> Optional.ofNullable(primary.leading(partition)).ifPresent(wish));
  }

  /** Two replicas stay: a single copy isn't run by these classes. */
  private void addOrDrop(PartitionId partition, ServerId server) {
    PartitionState entry = world.entry(partition);
    List<ServerId> replicas = new ArrayList<>(entry.replicas());
    if (!replicas.remove(server)) {
      replicas.add(server);
    }
    if (replicas.size() > 1 && replicas.contains(entry.primary())) {
      atPrimary(partition, leading -> leading.place(entry.epoch(), replicas));
    }
  }

  private void cut(SimulatedServer server, SimulatedServer other, long time) {
    if (server != other) {
      world.say(() -> server.id + " and " + other.id + " are cut from each other");
      server.isCutFrom.add(other.id);
      world.after(time, () -> server.isCutFrom.remove(other.id));
    }
  }

  private void cutFromZooKeeper(SimulatedServer server, long time) {
    world.say(() -> server.id + "  is cut from ZooKeeper");
    server.isCutFromZooKeeper = true;
    world.after(time, () -> server.isCutFromZooKeeper = false);
  }

  private void cutPower(SimulatedServer server, long time) {
    server.cutPower();
    check.lost();
    world.after(time, server::start);
  }

  private boolean isChanging() {
    return world.servers().stream().anyMatch(server -> server.changesInFlight > 0);
  }

  /** Never the last one that has everything. */
  private void replaceDisk(SimulatedServer server, long time) {
    if (server.changesInFlight > 0) {
      // It may be alone in a set soon.
      return;
    }
    for (PartitionId partition : partitions) {
      boolean isKept = world.entry(partition).isBlank() && !isChanging();
      for (ServerId id : world.entry(partition).inSync()) {
        isKept |= !id.equals(server.id) && world.server(id).copy(partition).keeps();
      }
      if (!isKept) {
        return;
      }
    }
    server.kill();
    world.say(() -> server.id + "  gets a new disk");
    server.copies().forEach(SimulatedCopy::replace);
    check.lost();
    world.after(time, server::start);
  }
}
