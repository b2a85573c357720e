package io.sandrift.server.drives;

import static io.sandrift.server.hosting.HostingServer.UNSURE_WAIT;

import io.netty.buffer.Unpooled;
import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.drives.Host.Command;
import io.sandrift.server.drives.Host.Kind;
import io.sandrift.server.hosting.InternalDisks;
import io.sandrift.server.hosting.snapshot.Snapshots;
import io.sandrift.server.replication.disks.Location;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.lineage.SnapshotPoint;
import io.sandrift.volume.lineage.View;
import io.sandrift.volume.partition.PartitionMap;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A randomized fault test of a volume with one to three replicas on simulated machines. It
 * alternates rounds of commands and injected faults with fault-free phases, in which everything
 * recovers and is checked.
 */
@SuppressWarnings("try")
final class ClusterScenario implements Scenario {
  private static final int ROUNDS = 4;
  private static final int STEPS = 60;
  private static final Duration LONGEST_STORM = Duration.ofSeconds(6);
  private static final Duration CALM_LIMIT = Duration.ofMinutes(3);

  private final SimulatedSite site;
  private final Random random;
  private final Host host;
  private final Lineages lineages;
  private final Map<String, ExpectedData> snapshots = new TreeMap<>();

  /** Damage stays with one machine, so that the others must make up for it. */
  private final Machine failing;

  private int snapshotNumber;
  private ServerProcess server;
  private InternalDisks.Disk session;

  ClusterScenario(SimulatedSite site, Random random) {
    this.site = site;
    this.random = random;
    this.host = new Host(site.story, site::excuse);
    this.failing = FaultMix.pick(random, site.holders());
    this.lineages = new Lineages(site.zookeeper, Clock.systemUTC());
  }

  @Override
  public void run() {
    await("the first login", () -> isQuiet() && logIn().isPresent() && host.flush());
    if (random.nextBoolean()) {
      host.run(List.of(new Command(Kind.WRITE, 0, Host.SECTORS, true)));
    }
    int rot = random.nextInt();
    for (int round = 1; recoverAndCheck() && round <= ROUNDS; round++) {
      List<Fault> faults = new ArrayList<>(List.of(Fault.values()));
      if (round < ROUNDS) {
        faults.removeIf(Fault::destroys);
      } else {
        faults.removeIf(fault -> !fault.destroys());
      }
      site.story.tell("ROUND %d", round);
      switch (round < ROUNDS ? random.nextInt(8) : -1) {
        case 0, 1 -> cutOnce();
        case 2 -> cutBeforeFlush();
        case 3 -> drain();
        case 4 -> rotWhileCopiesAreLate();
        default -> storm(new FaultMix(random, faults, rot, !site.isWriteThrough));
      }
    }
    site.requireNoFailure();
  }

  @Override
  public void close() throws InterruptedException {
    site.close();
  }

  /** Returns the server of the host's session, after a login if that is needed and possible. */
  private Optional<ServerProcess> logIn() {
    if (session != null && !server.isUp()) {
      logOut();
    }
    if (session == null) {
      // A server without a copy is the only one that outlasts their crashes.
      List<Machine> all = site.machines;
      logIn(random.nextBoolean() ? all.get(all.size() - 1) : FaultMix.pick(random, all));
    }
    return session == null ? Optional.empty() : Optional.of(server);
  }

  private void logIn(Machine machine) {
    server = machine.running().orElse(null);
    try {
      session = server == null ? null : server.server().logIn(site.volume);
    } catch (RuntimeException e) {
      site.story.tell("no login at %s: %s", machine.id, e);
    }
    if (session != null) {
      site.story.tell("logged in at %s", machine.id);
      host.use(session.device(), server::hasEnded);
    }
  }

  /** A report of a loss may have been on its way, so a new session begins with none pending. */
  private void logOut() {
    if (session != null && server.isUp()) {
      session.release().run();
    }
    session = null;
    host.expected.lossReported();
  }

  // ---- Commands and faults.

  private void storm(FaultMix mix) {
    List<Runnable> steps = FaultMix.some(random, List.of(this::changeSnapshots, this::move));
    steps.addAll(List.of(this::checkpoint, this::reclaimMemory));
    site.setStormy(true);
    List<Machine> struck = withoutOnePerhaps();
    long end = System.nanoTime() + LONGEST_STORM.toNanos();
    int faultsChecked = site.story.faultCount();
    for (int step = 0; step < STEPS && System.nanoTime() - end < 0; step++) {
      site.requireNoFailure();
      if (logIn().isEmpty()) {
        Machine.pause(Duration.ofMillis(100));
      } else if (step > STEPS / 6 && random.nextInt(6) == 0) {
        cause(mix, FaultMix.pick(random, struck));
      } else if (faultsChecked < site.story.faultCount() && random.nextInt(4) == 0) {
        faultsChecked = site.story.faultCount(); // before later writes hide what the fault has done
        reclaimMemory();
        host.unreadableBlocks();
      } else if (random.nextInt(5) == 0) {
        FaultMix.pick(random, steps).run();
      } else {
        mix.drive(host);
      }
    }
    endStorm();
  }

  /**
   * May keep one replica's server down until the next fault-free phase. Returns the machines of the
   * others.
   */
  private List<Machine> withoutOnePerhaps() {
    List<Machine> others = new ArrayList<>(site.holders());
    if (others.size() > 1 && random.nextInt(3) > 0) {
      Machine away = others.remove(random.nextInt(others.size()));
      away.stayAway();
      site.met(away, Fault.KILL, away.id + ", which stays away");
    }
    return others;
  }

  /**
   * Cuts the power once, during durable writes of one size to a volume that has been idle. In a
   * round of many faults, earlier writes and restarts have mostly marked everything for a resync.
   */
  private void cutOnce() {
    int sectors = site.holders().size() > 1 ? DriveFile.PAGE / ExpectedData.SECTOR : 256;
    site.holders().forEach(machine -> machine.running().ifPresent(ServerProcess::rest));
    site.setStormy(true);
    List<Machine> others = withoutOnePerhaps();
    for (int i = 0; i < 8 && logIn().isPresent(); i++) {
      if (i == 6 && random.nextBoolean()) {
        checkpoint();
        Machine.pause(Duration.ofMillis(100));
      }
      if (i == 7) {
        for (Drive drive : others.get(0).drives) {
          armOnce(
              drive,
              new Drive.Trap(Fault.BLACKOUT, file -> file.matches("extents.*|write-log"), 1));
        }
      }
      int first = random.nextInt(Host.SECTORS / sectors) * sectors;
      host.run(List.of(new Command(Kind.WRITE, first, sectors, true)));
    }
    endStorm();
  }

  /** Cuts the power between a durable write across two units and its flush. */
  private void cutBeforeFlush() {
    logOut();
    logIn(site.machines.get(site.machines.size() - 1));
    site.setStormy(true);
    for (Drive drive : site.holders().get(0).drives) {
      armOnce(drive, new Drive.Trap(Fault.BLACKOUT, file -> file.startsWith("extents"), 0, true));
    }
    if (logIn().isPresent()) {
      host.run(List.of(new Command(Kind.WRITE, Host.UNIT / ExpectedData.SECTOR - 64, 128, true)));
    }
    endStorm();
  }

  /**
   * Cuts the power of all copies, and damages blocks of one. That one starts first, and the host
   * uses it while the others return one by one. They have every block, so nothing is excused.
   */
  private void rotWhileCopiesAreLate() {
    List<Machine> late = new ArrayList<>(site.holders());
    if (late.size() == 1 || logIn().isEmpty()) {
      return;
    }
    int first = random.nextInt(Host.SECTORS / 2);
    host.run(List.of(new Command(Kind.WRITE, first, Host.SECTORS / 2, true)));
    if (!host.flush() || !isQuiet()) {
      return;
    }
    site.setStormy(true);
    Collections.shuffle(late, random);
    late.forEach(Machine::stayAway);
    Machine early = late.remove(0);
    SilentDamage damage = new SilentDamage(site, early, random);
    boolean isLastToStop = random.nextInt(3) == 0;
    if (isLastToStop) {
      damage.cutPower(late);
      await("the removal of the other copies", () -> isAloneInSync(early));
      Machine.pause(Duration.ofMillis(500)); // the record of that is saved in the background
    }
    damage.cutPower(isLastToStop ? List.of(early) : site.holders());
    // A copy that is dropped during the cut may not get into that record.
    if (isLastToStop || isWhole(site.map())) {
      damage.strike();
    }
    // A write to the volume would hide that a snapshot's block without a checksum is unchanged.
    boolean writes = damage.keepsChecksums() || snapshots.isEmpty();
    early.comeBack();
    if (random.nextBoolean()) {
      useWhileDegraded(UNSURE_WAIT.multipliedBy(random.nextInt(5)).dividedBy(2), false);
      site.met(early, random.nextBoolean() ? Fault.KILL : Fault.POWER_CUT, early.id + ", again");
    }
    useWhileDegraded(UNSURE_WAIT.multipliedBy(2 + random.nextInt(2)), writes);
    if (snapshots.isEmpty()
        && logIn().isPresent()
        && host.unreadableBlocks() < Host.SIZE / DriveFile.PAGE) {
      site.met(early, Fault.KILL, early.id + ", which has met all its bad blocks");
      useWhileDegraded(UNSURE_WAIT, writes);
    }
    for (Machine machine : late) {
      machine.comeBack();
      if (random.nextBoolean()) {
        for (Drive drive : machine.drives) {
          armOnce(drive, new Drive.Trap(Fault.READS_FAIL, file -> file.startsWith("extents"), 0));
        }
      }
      useWhileDegraded(Duration.ofSeconds(random.nextInt(3)), writes);
    }
    endStorm();
  }

  private boolean isAloneInSync(Machine machine) {
    return site.map().entries().stream()
        .allMatch(entry -> entry.inSync().equals(List.of(machine.id)));
  }

  /** Reads much, and may write single blocks or sectors. */
  private void useWhileDegraded(Duration time, boolean writes) {
    int page = DriveFile.PAGE / ExpectedData.SECTOR;
    for (long end = System.nanoTime() + time.toNanos(); System.nanoTime() - end < 0; ) {
      site.requireNoFailure();
      if (logIn().isPresent()) {
        int sectors = FaultMix.pick(random, List.of(1, page, 16 * page, 64 * page));
        Kind kind = writes && sectors <= page && random.nextBoolean() ? Kind.WRITE : Kind.READ;
        int first = random.nextInt(Host.SECTORS / sectors) * sectors;
        host.run(List.of(new Command(kind, first, sectors, true)));
      }
      Machine.pause(Duration.ofMillis(30));
    }
  }

  private static void armOnce(Drive drive, Drive.Trap trap) {
    drive.arm(new ArrayDeque<>(List.of(trap))::poll);
  }

  /** Moves all data off a drive whose log has just taken writes. */
  private void drain() {
    int page = DriveFile.PAGE / ExpectedData.SECTOR;
    for (int first = 0; first < Host.SECTORS && logIn().isPresent(); first += Host.SECTORS / 8) {
      host.run(List.of(new Command(Kind.WRITE, first, page, true)));
      host.run(List.of(new Command(Kind.WRITE, first, page, true)));
    }
    for (Machine machine : site.holders()) {
      for (int partition = 0; partition < SimulatedSite.PARTITIONS; partition++) {
        int moved = partition;
        if (machine.locations.diskOf(site.volume.lineage(), partition) > 0) {
          machine.running().ifPresent(server -> server.move(moved));
        }
      }
    }
  }

  private void endStorm() {
    site.setStormy(false);
    site.machines.forEach(machine -> machine.drives.forEach(drive -> drive.arm(() -> null)));
  }

  /** Makes a fault now, or sets traps. */
  private void cause(FaultMix mix, Machine machine) {
    Fault fault = mix.fault();
    if (fault.endsTheProcess() && machine.running().isPresent() && random.nextInt(4) == 0) {
      site.met(machine, fault, machine.id.value());
    } else {
      FaultMix.pick(random, machine.drives).arm(mix.series(machine.equals(failing)));
    }
  }

  private void reclaimMemory() {
    site.story.tell("memory is reclaimed");
    site.machines.forEach(Machine::reclaimMemory);
  }

  private void checkpoint() {
    site.story.tell("checkpoints");
    site.holders().forEach(machine -> machine.running().ifPresent(ServerProcess::checkpoint));
  }

  private void move() {
    Machine machine = FaultMix.pick(random, site.holders());
    int partition = random.nextInt(SimulatedSite.PARTITIONS);
    if (machine.drives.size() > 1) {
      machine.running().ifPresent(server -> server.move(partition));
    }
  }

  /** Takes, deletes or rolls back to a snapshot. ZooKeeper tells the outcome after a failure. */
  private void changeSnapshots() {
    if (site.excusedBlocks() > 0) {
      return; // a cut might wait long for a partition that is lost
    }
    int choice = snapshots.isEmpty() ? 0 : random.nextInt(snapshots.size() < 3 ? 4 : 2);
    String name = snapshots.isEmpty() || choice > 1 ? "s" + ++snapshotNumber : pickSnapshot();
    SnapshotName snapshot = new SnapshotName(site.volume.name(), name);
    long branch = branch(lineage());
    if (!snapshots.containsKey(name)) {
      snapshots.put(name, host.expected.snapshot());
      attempt("snapshot " + name, its -> its.take(List.of(snapshot), "", any -> {}, any -> {}));
    } else if (choice == 0) {
      attempt("deletion of " + name, its -> its.delete(snapshot));
    } else {
      attempt("rollback to " + name, its -> its.rollBack(snapshot, false, volume -> {}));
    }
    Lineage after = lineage();
    if (branch(after) != branch) {
      logOut();
      host.expected = snapshots.get(name).snapshot();
    }
    snapshots.keySet().removeIf(each -> point(after, each) == null);
  }

  private String pickSnapshot() {
    return FaultMix.pick(random, List.copyOf(snapshots.keySet()));
  }

  /** A request that waits in a process ends with it. */
  private void attempt(String what, Consumer<Snapshots> change) {
    ServerProcess asked = logIn().orElse(null);
    if (asked == null) {
      return;
    }
    Thread request =
        new Thread(
            () -> {
              try {
                change.accept(asked.server().snapshots);
                site.story.tell("%s: done", what);
              } catch (RuntimeException e) {
                site.story.tell("%s: %s", what, e);
              }
            });
    request.setDaemon(true);
    request.setUncaughtExceptionHandler((thread, thrown) -> site.fail(thrown));
    request.start();
    await(
        "the end of the " + what,
        Duration.ofMillis(2),
        () -> {
          if (asked.hasEnded()) {
            request.interrupt();
          }
          return !request.isAlive();
        });
  }

  private Lineage lineage() {
    return lineages.fresh(site.volume.lineage()).join();
  }

  private long branch(Lineage lineage) {
    return lineage.branchOf(site.volume.id()).orElseThrow().number();
  }

  private SnapshotPoint point(Lineage lineage, String name) {
    return lineage
        .snapshot(site.volume.id(), name)
        .filter(point -> point.state() == SnapshotPoint.State.READY)
        .orElse(null);
  }

  // ---- The check.

  /** Waits until everything is back, and checks it. Returns false if data may be lost. */
  private boolean recoverAndCheck() {
    site.story.tell("CALM");
    if (site.holders().stream().allMatch(Machine::isDead)) {
      return false;
    }
    await("the start of all servers", this::isQuiet);
    await(
        "all data that a sound drive had",
        () -> {
          reclaimMemory();
          removeDeadDrives();
          return logIn().isPresent()
              && (site.excusedBlocks() > 0 || host.flush())
              && host.unreadableBlocks() <= site.excusedBlocks()
              && snapshots.keySet().stream().allMatch(this::isReadable);
        });
    if (site.destroyedBlocks() > 0) {
      // A copy may stay away, or have lost blocks, but none may be wrong.
      checkCopies();
      return site.excusedBlocks() == 0;
    }
    await("all copies", () -> isQuiet() && isWhole(site.map()) && logIn().isPresent());
    await("equal copies", this::checkCopies);
    await(
        "an empty log on each empty disk",
        () ->
            site.holders().stream()
                .flatMap(its -> its.running().stream())
                .noneMatch(ServerProcess::keepsOldData));
    return true;
  }

  /** As an administrator does, so that no unverified block waits for their copies. */
  private void removeDeadDrives() {
    Set<ServerId> gone =
        site.holders().stream()
            .filter(machine -> machine.drives.stream().anyMatch(Drive::isDead))
            .map(machine -> machine.id)
            .collect(Collectors.toSet());
    site.holders().forEach(its -> its.running().ifPresent(run -> run.server().noteLeft(gone)));
  }

  private boolean isReadable(String snapshot) {
    InternalDisks.Disk reader;
    try {
      reader = logIn().orElseThrow().server().logIn(site.volume, point(lineage(), snapshot));
    } catch (RuntimeException e) {
      site.story.tell("no login to %s: %s", snapshot, e);
      return false;
    }
    int blocks = host.unreadableBlocks(snapshot, reader.device(), snapshots.get(snapshot));
    reader.release().run();
    return blocks <= site.excusedBlocks();
  }

  /** Whether all servers run that can, with no failed disk and no move. */
  private boolean isQuiet() {
    Predicate<ServerProcess> isWell =
        server ->
            (site.destroyedBlocks() > 0 || !server.needsRestart()) && server.lineage().isPresent();
    return site.machines.stream()
        .allMatch(its -> its.isDead() || its.running().filter(isWell).isPresent());
  }

  private static boolean isWhole(PartitionMap map) {
    return map.entries().stream()
        .allMatch(entry -> entry.inSync().size() == entry.replicas().size());
  }

  /**
   * Reads each copy that is in sync from its store, since a host would meet a wrong one only after
   * a failover. Returns whether all could be read, and were equal.
   */
  private boolean checkCopies() {
    PartitionMap map = site.map();
    Lineage lineage = lineage();
    View view = lineage.views().get(branch(lineage));
    boolean areEqual = true;
    for (int unit = 0; unit < Host.SIZE / Host.UNIT; unit++) {
      byte[] other = null;
      for (Machine machine : site.holders()) {
        if (map.entry(unit % SimulatedSite.PARTITIONS).inSync().contains(machine.id)) {
          byte[] bytes = readCopy(machine, unit, view);
          if (bytes != null && site.map().equals(map)) {
            host.expected.check(
                "the copy at " + machine.id,
                bytes,
                unit * Host.UNIT / ExpectedData.SECTOR,
                site::excuse);
          }
          int mismatch = bytes == null ? 0 : other == null ? -1 : Arrays.mismatch(bytes, other);
          if (mismatch >= 0) {
            areEqual = false;
            site.story.tell(
                "the copy at %s %s at sector %d",
                machine.id,
                bytes == null ? "can't be read" : "differs",
                (unit * Host.UNIT + mismatch) / ExpectedData.SECTOR);
          }
          other = bytes;
        }
      }
    }
    return areEqual;
  }

  /** Null if that fails. */
  private byte[] readCopy(Machine machine, int unit, View view) {
    ServerProcess server = machine.running().orElse(null);
    Location before = locationOf(server, unit);
    if (before == null) {
      return null;
    }
    byte[] bytes = new byte[Host.UNIT];
    CompletableFuture<IoStatus> read = new CompletableFuture<>();
    BlockRequest request =
        new BlockRequest(
            BlockRequest.Operation.READ,
            unit,
            0,
            Unpooled.wrappedBuffer(bytes),
            0,
            Host.UNIT,
            (same, status) -> read.complete(status));
    request.setView(view);
    request.setReportsUnverified(true);
    before.extents().submit(request);
    IoStatus status = read.completeOnTimeout(IoStatus.UNAVAILABLE, 10, TimeUnit.SECONDS).join();
    return status == IoStatus.OK && server.isUp() && before.equals(locationOf(server, unit))
        ? bytes
        : null;
  }

  private Location locationOf(ServerProcess server, int unit) {
    return server == null
        ? null
        : server
            .disks()
            .opened(site.volume.lineage())
            .map(lineage -> lineage.location(unit % SimulatedSite.PARTITIONS))
            .orElse(null);
  }

  private void await(String what, BooleanSupplier condition) {
    await(what, Duration.ofMillis(200), condition);
  }

  private void await(String what, Duration pause, BooleanSupplier condition) {
    long deadline = System.nanoTime() + CALM_LIMIT.toNanos();
    while (!condition.getAsBoolean()) {
      site.requireNoFailure();
      if (System.nanoTime() - deadline > 0) {
        throw new AssertionError("still waiting for " + what + " after " + CALM_LIMIT);
      }
      Machine.pause(pause);
    }
  }
}
