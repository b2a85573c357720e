package io.sandrift.server.drives;

import io.netty.buffer.Unpooled;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.drives.Host.Command;
import io.sandrift.server.drives.Host.Kind;
import io.sandrift.server.hosting.InternalDisks;
import io.sandrift.server.hosting.snapshot.Snapshots;
import io.sandrift.server.replication.disks.Location;
import io.sandrift.volume.lineage.Lineage;
import io.sandrift.volume.lineage.Lineages;
import io.sandrift.volume.lineage.Point;
import io.sandrift.volume.lineage.SnapshotName;
import io.sandrift.volume.lineage.View;
import io.sandrift.volume.partition.PartitionMap;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * One seed: rounds of commands and faults, each followed by a calm in which everything is checked.
 * Each round draws a few kinds of commands and faults. With all kinds at once, large writes would
 * hide what small ones have lost.
 */
final class Scenario {
  private static final int ROUNDS = 4;
  private static final int STEPS = 100;
  private static final int LONGEST_SERIES = 24;
  private static final Duration LONGEST_STORM = Duration.ofSeconds(8);
  private static final Duration CALM_LIMIT = Duration.ofSeconds(Long.getLong("calm", 180));
  private static final int BLOCK = DriveFile.PAGE / ExpectedData.SECTOR;
  private static final List<String> FILES =
      List.of(".*", ".*", ".*", "extents.*", "write-log", "(sums|marks).*", "ledger.*");

  private final Site site;
  private final Random random;
  private final Host host;
  private final Lineages lineages;
  private final Map<String, ExpectedData> snapshots = new TreeMap<>();
  private final Machine failing;
  private final String rotting;
  private int snapshotNumber;

  Scenario(Site site, Random random) {
    this.site = site;
    this.random = random;
    this.host = new Host(site, random);
    this.failing = pick(site.holders());
    this.rotting =
        pick(List.of("extents.*", "write-log", "write-log", "sums.*", "marks.*", "ledger.*"));
    this.lineages = new Lineages(site.zookeeper, Clock.systemUTC());
  }

  void run() {
    await("the first login", () -> isQuiet() && host.logIn().isPresent() && host.flush());
    if (random.nextBoolean()) {
      host.run(List.of(new Command(Kind.WRITE, 0, Host.SECTORS, true)));
    }
    for (int round = 1; round <= ROUNDS && calm(); round++) {
      site.story.tell("ROUND %d", round);
      storm(round > ROUNDS / 2);
    }
    calm();
  }

  // ---- Commands and faults.

  private void storm(boolean mayDestroy) {
    List<Fault> faults = some(List.of(Fault.values()));
    faults.removeIf(fault -> fault.destroys() && !mayDestroy);
    faults.add(pick(List.of(Fault.POWER_CUT, Fault.BLACKOUT, Fault.FAILS_ONCE)));
    List<Runnable> steps = some(List.of(this::changeSnapshots, this::move, this::checkpoint));
    steps.add(this::reclaimMemory);
    List<Kind> kinds = some(List.of(Kind.values()));
    kinds.addAll(List.of(Kind.WRITE, Kind.WRITE));
    List<Integer> lengths = some(List.of(1, 3, 4 * BLOCK, 16 * BLOCK, 40 * BLOCK, 64 * BLOCK));
    if (random.nextInt(3) == 0) {
      lengths.clear();
      kinds.retainAll(List.of(Kind.WRITE, Kind.READ));
    }
    lengths.addAll(List.of(BLOCK, BLOCK));
    boolean isCached = !site.isWriteThrough && random.nextInt(3) > 0;
    int hotSectors = Host.SECTORS >> random.nextInt(3);

    site.setStormy(true);
    long end = System.nanoTime() + LONGEST_STORM.toNanos();
    for (int step = 0; step < STEPS && System.nanoTime() - end < 0; step++) {
      site.requireNoFailure();
      if (random.nextInt(4) == 0) {
        cause(faults);
      }
      if (host.logIn().isEmpty()) {
        Machine.pause(Duration.ofMillis(100));
      } else if (random.nextInt(5) == 0) {
        pick(steps).run();
      } else if (isCached && random.nextInt(6) == 0) {
        host.flush();
      } else {
        List<Command> commands = new ArrayList<>();
        for (int i = random.nextInt(4); i >= 0; i--) {
          Command next = command(pick(kinds), pick(lengths), hotSectors, isCached);
          if (commands.stream().noneMatch(next::overlaps)) {
            commands.add(next);
          }
        }
        host.run(commands);
      }
    }
    site.setStormy(false);
    site.machines.forEach(machine -> machine.drives.forEach(drive -> drive.arm(() -> null)));
  }

  private Command command(Kind kind, int length, int hotSectors, boolean isCached) {
    int sectors = kind == Kind.COMPARE_AND_WRITE ? 1 : length;
    int alignment = sectors % BLOCK != 0 ? 1 : sectors == 64 * BLOCK ? sectors : BLOCK;
    int first = random.nextInt(hotSectors - sectors + 1) / alignment * alignment;
    return new Command(kind, first, sectors, !isCached || random.nextInt(3) == 0);
  }

  /** Makes a fault now, or sets a trap for a series of them. */
  private void cause(List<Fault> faults) {
    Machine machine = pick(site.holders());
    Fault fault = pick(faults);
    if (fault.endsTheProcess() && machine.running().isPresent() && random.nextInt(4) == 0) {
      site.met(machine, fault, machine.id.value());
      return;
    }
    Random its = new Random(random.nextLong());
    AtomicInteger left = new AtomicInteger(1 + random.nextInt(LONGEST_SERIES));
    pick(machine.drives).arm(() -> left.getAndDecrement() > 0 ? trap(machine, faults, its) : null);
  }

  /** All but the first of a series mostly spring during the recovery from the one before. */
  private Drive.Trap trap(Machine machine, List<Fault> faults, Random its) {
    Fault fault = faults.get(its.nextInt(faults.size()));
    // Damage stays with one machine, so that the others must make up for it.
    if (fault.destroys() && !machine.equals(failing)) {
      fault = Fault.FAILS_ONCE;
    }
    List<String> choice =
        switch (fault) {
          case BAD_SECTOR -> List.of("extents.*");
          case UNREADABLE -> List.of("extents.*", "write-log");
          case ROT -> List.of(rotting);
          default -> FILES;
        };
    String files = choice.get(its.nextInt(choice.size()));
    int accesses = its.nextInt(files.equals(".*") ? 40 : 4);
    return new Drive.Trap(fault, Pattern.compile(files).asMatchPredicate(), accesses);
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
    Machine machine = pick(site.holders());
    int partition = random.nextInt(Site.PARTITIONS);
    if (machine.drives.size() > 1) {
      machine.running().ifPresent(server -> server.move(partition));
    }
  }

  /** Takes, deletes or rolls back to a snapshot. ZooKeeper tells the outcome after a failure. */
  private void changeSnapshots() {
    if (site.excusedBlocks() > 0) {
      return; // a cut might wait long for a partition that is lost
    }
    int choice = snapshots.isEmpty() ? 0 : random.nextInt(snapshots.size() < 3 ? 4 : 2) ^ 0;
    String name = snapshots.isEmpty() || choice > 1 ? "s" + ++snapshotNumber : pickSnapshot();
    SnapshotName snapshot = new SnapshotName(site.volume.name(), name);
    long branch = branch(lineage());
    if (!snapshots.containsKey(name)) {
      snapshots.put(name, host.expected.snapshot());
      attempt("snapshot " + name, its -> its.take(List.of(snapshot), "", any -> {}, any -> {}));
    } else if (choice == 0) {
      attempt("deletion of " + name, its -> its.delete(snapshot));
    } else {
      attempt("rollback to " + name, its -> its.rollBack(snapshot, false));
    }
    Lineage after = lineage();
    if (branch(after) != branch) {
      host.logOut();
      host.expected = snapshots.get(name).snapshot();
    }
    snapshots.keySet().removeIf(each -> point(after, each) == null);
  }

  private String pickSnapshot() {
    return pick(List.copyOf(snapshots.keySet()));
  }

  private void attempt(String what, Consumer<Snapshots> change) {
    host.logIn()
        .ifPresent(
            server -> {
              try {
                change.accept(server.server().snapshots);
                site.story.tell("%s: done", what);
              } catch (RuntimeException e) {
                site.story.tell("%s: %s", what, e);
              }
            });
  }

  private Lineage lineage() {
    return lineages.fresh(site.volume.lineage()).join();
  }

  private long branch(Lineage lineage) {
    return lineage.branchOf(site.volume.id()).orElseThrow().number();
  }

  private Point point(Lineage lineage, String name) {
    return lineage
        .snapshot(site.volume.id(), name)
        .filter(point -> point.state() == Point.State.READY)
        .orElse(null);
  }

  // ---- The check.

  /** Waits until everything is back, and checks it. Returns false if drives are damaged. */
  private boolean calm() {
    site.story.tell("CALM");
    await("the start of all servers", this::isQuiet);
    await(
        "all data that a sound drive had",
        () -> {
          reclaimMemory();
          return host.logIn().isPresent()
              && (site.excusedBlocks() > 0 || host.flush())
              && host.unreadableBlocks() <= site.excusedBlocks()
              && snapshots.keySet().stream().allMatch(this::isReadable);
        });
    if (site.destroyedBlocks() > 0) {
      if (site.excusedBlocks() == 0 && random.nextBoolean()) {
        checkCopies();
      }
      return site.excusedBlocks() == 0;
    }
    await("all copies", () -> isQuiet() && isWhole(site.map()) && host.logIn().isPresent());
    await("equal copies", this::checkCopies);
    // What a volume does when it has been idle for a minute.
    if (random.nextBoolean()) {
      for (Machine machine : site.holders()) {
        machine.running().flatMap(ServerProcess::lineage).ifPresent(this::letRest);
      }
      Machine.pause(Duration.ofMillis(300));
    }
    return true;
  }

  private void letRest(io.sandrift.server.hosting.ClosableLineage volume) {
    volume.replicas().prepareToClose();
  }

  private boolean isReadable(String snapshot) {
    InternalDisks.Disk reader;
    try {
      reader = host.logIn().orElseThrow().server().logIn(site.volume, point(lineage(), snapshot));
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
    for (int unit = 0; unit < Site.SIZE / Site.UNIT; unit++) {
      byte[] other = null;
      for (Machine machine : site.holders()) {
        if (map.entry(unit % Site.PARTITIONS).inSync().contains(machine.id)) {
          byte[] bytes = readCopy(machine, unit, view);
          if (bytes != null && site.map().equals(map)) {
            host.expected.check(
                "the copy at " + machine.id, bytes, unit * Site.UNIT / 512, site::excusesRot);
          }
          int mismatch = bytes == null ? 0 : other == null ? -1 : Arrays.mismatch(bytes, other);
          if (mismatch >= 0) {
            areEqual = false;
            site.story.tell(
                "the copy at %s %s at sector %d",
                machine.id,
                bytes == null ? "can't be read" : "differs",
                (unit * Site.UNIT + mismatch) / 512);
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
    byte[] bytes = new byte[Site.UNIT];
    CompletableFuture<IoStatus> read = new CompletableFuture<>();
    BlockRequest request =
        new BlockRequest(
            BlockRequest.Operation.READ,
            unit,
            0,
            Unpooled.wrappedBuffer(bytes),
            0,
            Site.UNIT,
            (same, status) -> read.complete(status));
    request.setView(view);
    request.setReportsDoubts(true);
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
            .map(lineage -> lineage.location(unit % Site.PARTITIONS))
            .orElse(null);
  }

  private void await(String what, BooleanSupplier condition) {
    long deadline = System.nanoTime() + CALM_LIMIT.toNanos();
    while (!condition.getAsBoolean()) {
      site.requireNoFailure();
      if (System.nanoTime() - deadline > 0) {
        throw new AssertionError("still waiting for " + what + " after " + CALM_LIMIT);
      }
      Machine.pause(Duration.ofMillis(300));
    }
  }

  private <T> T pick(List<T> all) {
    return all.get(random.nextInt(all.size()));
  }

  private <T> List<T> some(List<T> all) {
    List<T> some = new ArrayList<>(all);
    some.removeIf(each -> random.nextInt(5) < 3);
    return some;
  }
}
