package io.sandrift.deploy.simulation;

import io.sandrift.deploy.simulation.ModelPartition.Copy;
import io.sandrift.deploy.simulation.ModelVolume.Mix;
import io.sandrift.load.Seeds;
import io.sandrift.volume.balance.BalanceMode;
import io.sandrift.volume.balance.PlannerDecision;
import io.sandrift.volume.balance.PlannerDecision.ActionKind;
import io.sandrift.volume.catalog.Locality;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Tests whether the planner makes a second fault worse. It builds two identical clusters from a
 * seed, with the planner on in only one. Both get a problem that calls for a planner action. Soon
 * after that action, both get the same second fault, on a disk that the planner then relies on.
 */
final class SecondFaultTrial {

  private static final long CAPACITY = 16L << 30;
  private static final double SPEED = 1000;
  private static final double LINK_SPEED = 20_000;

  private static final int TROUBLE_AT = 10;
  private static final int LATEST_FAULT_AT = 120;
  private static final int STOP_SECONDS = 60;
  private static final int SECONDS = 360;

  enum Trouble {
    SLOW_DISK(ActionKind.AVOID),
    SLOW_DISK_UNDER_WRITES(ActionKind.ASIDE),
    SLOW_DISK_BEING_LEFT(ActionKind.MOVE),
    SLOW_DISK_THAT_RECOVERS(ActionKind.RETURN),
    SLOW_SERVER(ActionKind.AVOID),
    SLOW_SERVER_UNDER_WRITES(ActionKind.ASIDE),
    HOT_VOLUME(ActionKind.MOVE),
    ONE_DISK_LEADS(ActionKind.LEAD),
    NEW_SERVER(ActionKind.MOVE),
    NEW_CLASS(ActionKind.MOVE),
    GREEDY_NEIGHBOUR(ActionKind.LIMIT),
    LOCAL_VOLUMES(ActionKind.MOVE);

    final ActionKind lever;

    Trouble(ActionKind lever) {
      this.lever = lever;
    }
  }

  enum Fault {
    DISK_DIES,
    SERVER_STOPS,
    DISK_SLOWS,
    BAD_BLOCKS,
    NEW_MASTER
  }

  /** The troubles among which a seed chooses: all but the last. */
  private static final int DRAWN = Trouble.values().length - 1;

  /** So many seeds in a row have each of those with each fault. */
  static final int KINDS = DRAWN * Fault.values().length;

  final long seed;
  final Trouble trouble;
  final Fault fault;
  final ModelCluster on;
  final ModelCluster off;

  /** Whether the fault came after the trouble's lever. */
  boolean hasMetTheLever;

  /** With the planner on, the partitions that had one copy in sync before any had failed. */
  final List<ModelPartition> exposed = new ArrayList<>();

  /** The bytes refused while all disks worked. */
  long refusedOn;

  long refusedOff;

  private final Random random;
  private String faultInWords = "";

  SecondFaultTrial(long seed) {
    this(seed, Trouble.values()[Math.floorMod(seed, DRAWN)]);
  }

  SecondFaultTrial(long seed, Trouble trouble) {
    this.seed = seed;
    this.trouble = trouble;
    this.fault = Fault.values()[Math.floorMod(seed, KINDS) / DRAWN];
    // Neighbouring seeds would begin with nearly the same numbers.
    this.random = new Random(new Random(seed).nextLong());
    long layout = random.nextLong();
    this.on = draw(BalanceMode.FULL, new Random(layout));
    this.off = draw(BalanceMode.OFF, new Random(layout));
    run();
  }

  // ---- The cluster.

  private ModelCluster draw(BalanceMode mode, Random random) {
    ModelCluster cluster = new ModelCluster(mode, seed);
    // A copy is set aside only if two others remain, and another server has room for it.
    boolean needsAside = trouble.lever == ActionKind.ASIDE;
    int servers = needsAside ? 4 + random.nextInt(2) : 3 + random.nextInt(3);
    boolean hasHardDisks = random.nextInt(4) == 0 || trouble == Trouble.NEW_CLASS;
    for (int s = 0; s < servers; s++) {
      ModelServer server = cluster.addServer(LINK_SPEED * between(random, 0.5, 1.5));
      for (int d = random.nextInt(4) == 0 ? 1 : 2; d > 0; d--) {
        long capacity = (long) (CAPACITY * between(random, 0.7, 1.4));
        cluster.addDisk(server, "ssd", SPEED * between(random, 0.8, 1.25), capacity);
      }
      if (hasHardDisks && s > 0) {
        cluster.addDisk(server, "hdd", SPEED / 5, 2 * CAPACITY);
      }
    }
    List<ModelDisk> fast = ofClass(cluster, "ssd");
    double fill =
        between(random, 0.35, needsAside || trouble == Trouble.LOCAL_VOLUMES ? 0.45 : 0.85);
    double finalFill = random.nextInt(3) == 0 || needsAside ? fill : between(random, 0.85, 0.9);
    List<Mix> mixes = new ArrayList<>(List.of(Mix.values()));
    Collections.shuffle(mixes, random);
    for (Mix mix : mixes) {
      // One is idle, but never the one whose writes wait for every copy.
      boolean isIdle = mix != Mix.DURABLE_WRITES && mix == mixes.get(0);
      boolean hasThree = needsAside ? mix == Mix.DURABLE_WRITES : random.nextInt(3) == 0;
      int copies = hasThree ? 3 : 2;
      double accesses = isIdle ? 0 : fast.size() * SPEED * between(random, 0.05, 0.12);
      ModelVolume volume =
          cluster.addVolume(copies, mix, accesses / (mix.reads + copies * mix.writeAccesses()));
      volume.diskClass = hasHardDisks && random.nextBoolean() ? "ssd" : "";
      long bytes = (long) (fill * capacity(fast) / mixes.size() / ModelCluster.PARTITIONS / copies);
      cluster.spread(volume, bytes, fast);
    }
    List<ModelVolume> thin = cluster.volumes.stream().filter(ModelVolume::isWritten).toList();
    double growth = (finalFill - fill) * capacity(fast) / SECONDS / thin.size();
    for (ModelVolume volume : thin) {
      volume.growth = (long) (growth / volume.copies / ModelCluster.PARTITIONS);
      volume.fullAt = SECONDS;
    }
    if (hasHardDisks) {
      cluster.spread(cluster.addVolume(2, Mix.READS, 0), CAPACITY / 16, ofClass(cluster, "hdd"));
    }
    if (random.nextBoolean()) {
      for (ModelPartition partition : cluster.partitions) {
        if (random.nextInt(3) == 0) {
          spoil(partition, partition.serving().get(random.nextInt(partition.volume.copies)));
        }
      }
    }
    return cluster;
  }

  private static List<ModelDisk> ofClass(ModelCluster cluster, String diskClass) {
    return cluster.disks.stream().filter(disk -> disk.diskClass.equals(diskClass)).toList();
  }

  private static long capacity(List<ModelDisk> disks) {
    return disks.stream().mapToLong(disk -> disk.capacity).sum();
  }

  private static double between(Random random, double least, double most) {
    return least + (most - least) * random.nextDouble();
  }

  private static void spoil(ModelPartition partition, Copy copy) {
    copy.hasBadBlock = true;
    partition.hits++;
  }

  // ---- The faults.

  private void run() {
    pass(TROUBLE_AT);
    double slower = between(random, 5, 15);
    both().forEach(cluster -> beginTrouble(cluster, slower));
    int earlier = on.decisions.size();
    while (!hasMetTheLever && on.now() < LATEST_FAULT_AT) {
      pass(ModelCluster.STEP_SECONDS);
      if (trouble == Trouble.SLOW_DISK_THAT_RECOVERS && on.now() == TROUBLE_AT + 50) {
        both().forEach(cluster -> first(cluster).gauge.speed = first(cluster).gauge.wellSpeed);
      }
      hasMetTheLever =
          on.decisions.stream().skip(earlier).anyMatch(step -> step.lever() == trouble.lever);
    }
    pass(ModelCluster.STEP_SECONDS * (1 + random.nextInt(3)));
    int victim = on.disks.indexOf(victim());
    faultInWords = " at %s after %d s".formatted(on.disks.get(victim), on.now());
    both().forEach(cluster -> strike(cluster, cluster.disks.get(victim)));
    pass(STOP_SECONDS);
    both().forEach(cluster -> cluster.disks.get(victim).server.runs = true);
    boolean isGrowing = on.volumes.stream().anyMatch(volume -> volume.growth > 0);
    pass(isGrowing ? SECONDS - on.now() : STOP_SECONDS / 2);
  }

  private Stream<ModelCluster> both() {
    return Stream.of(on, off);
  }

  private void pass(int seconds) {
    for (int end = on.now() + seconds; on.now() < end; ) {
      both().forEach(cluster -> cluster.run(ModelCluster.STEP_SECONDS));
      if (faultInWords.isEmpty() || (fault != Fault.DISK_DIES && fault != Fault.SERVER_STOPS)) {
        on.partitions.stream()
            .filter(partition -> partition.entry.inSync().size() < 2)
            .filter(partition -> !exposed.contains(partition))
            .forEach(exposed::add);
      }
      if (faultInWords.isEmpty() || fault != Fault.DISK_DIES) {
        refusedOn = refused(on);
        refusedOff = refused(off);
      }
    }
  }

  private static long refused(ModelCluster cluster) {
    return cluster.partitions.stream().mapToLong(partition -> partition.refusedBytes).sum();
  }

  private static ModelDisk first(ModelCluster cluster) {
    return cluster.disks.get(0);
  }

  private void beginTrouble(ModelCluster cluster, double slower) {
    ModelDisk first = first(cluster);
    List<ModelDisk> fast = ofClass(cluster, "ssd");
    ModelDisk partner =
        fast.stream().filter(disk -> !disk.server.equals(first.server)).findFirst().orElseThrow();
    switch (trouble) {
      case SLOW_DISK, SLOW_DISK_UNDER_WRITES, SLOW_DISK_BEING_LEFT, SLOW_DISK_THAT_RECOVERS ->
          first.gauge.speed /= slower;
      case SLOW_SERVER, SLOW_SERVER_UNDER_WRITES -> first.server.link.speed = SPEED / slower;
      case HOT_VOLUME ->
          cluster.spread(
              cluster.addVolume(2, Mix.ALL_KINDS, 3 * SPEED),
              CAPACITY / 256,
              List.of(first, partner));
      case ONE_DISK_LEADS -> {
        ModelVolume volume = cluster.addVolume(2, Mix.READS, 1.5 * SPEED);
        for (int p = 0; p < ModelCluster.PARTITIONS; p++) {
          cluster.addPartition(volume, 1 << 20, List.of(first, partner));
        }
      }
      case NEW_SERVER -> cluster.addDisk(cluster.addServer(LINK_SPEED), "ssd", SPEED, CAPACITY);
      case LOCAL_VOLUMES -> {
        cluster.spread(cluster.addVolume(2, Mix.ALL_KINDS, SPEED / 10), CAPACITY / 128, fast);
        for (int v = 0; v < cluster.volumes.size(); v++) {
          cluster.volumes.get(v).locality = Locality.LOCAL;
          cluster.volumes.get(v).sessions = List.of(fast.get(v % fast.size()).server.id);
        }
      }
      case NEW_CLASS -> cluster.volumes.get(0).diskClass = "hdd";
      case GREEDY_NEIGHBOUR -> {
        cluster.spread(cluster.addVolume(2, Mix.ALL_KINDS, 100 * SPEED), CAPACITY / 256, fast);
        cluster.volumes.stream()
            .filter(volume -> volume.mix == Mix.DURABLE_WRITES)
            .forEach(volume -> volume.minIops = (int) volume.demand);
      }
    }
  }

  /** A disk of the partition that depends on it most: its only current copy, or one that moves. */
  private ModelDisk victim() {
    List<ModelPartition> partitions = new ArrayList<>(on.partitions);
    Collections.shuffle(partitions, random);
    ModelPartition weakest =
        Collections.min(
            partitions,
            Comparator.comparing((ModelPartition each) -> !each.hasOneCurrentCopy())
                .thenComparingInt(each -> each.entry.inSync().size() - each.volume.copies)
                .thenComparing(each -> each.isSettled() && !each.isMoving()));
    List<Copy> copies = List.copyOf(weakest.copies.values());
    boolean hitsThePrimary = random.nextBoolean() || weakest.hasOneCurrentCopy();
    return (hitsThePrimary ? weakest.source() : copies.get(random.nextInt(copies.size()))).disk;
  }

  private void strike(ModelCluster cluster, ModelDisk victim) {
    for (ModelPartition partition : cluster.partitions) {
      for (Copy copy : partition.serving()) {
        if (copy.disk.equals(victim) && !copy.hasBadBlock) {
          if (fault == Fault.BAD_BLOCKS) {
            spoil(partition, copy);
          } else if (fault == Fault.DISK_DIES) {
            partition.hits++;
          }
        }
      }
    }
    switch (fault) {
      case DISK_DIES -> victim.works = false;
      case SERVER_STOPS -> victim.server.runs = false;
      case DISK_SLOWS -> victim.gauge.speed = victim.gauge.wellSpeed / 10;
      case NEW_MASTER -> cluster.replaceMaster();
      case BAD_BLOCKS -> {}
    }
  }

  @Override
  public String toString() {
    return "%s: %s, then %s%s".formatted(Seeds.options(seed), trouble, fault, faultInWords);
  }

  /** A finding, and the decisions that have led to it. */
  String explain(Object finding) {
    StringBuilder text = new StringBuilder("%s: %s%n".formatted(this, finding));
    for (PlannerDecision step : on.decisions) {
      text.append(
          "  %d s: %s: %s%n".formatted(step.at().getEpochSecond(), step.action(), step.reason()));
    }
    return text.toString();
  }
}
