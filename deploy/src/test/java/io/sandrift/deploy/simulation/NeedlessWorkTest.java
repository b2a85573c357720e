package io.sandrift.deploy.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.deploy.simulation.ModelVolume.Mix;
import io.sandrift.load.Seeded;
import io.sandrift.volume.balance.BalanceMode;
import io.sandrift.volume.balance.PlannerDecision;
import io.sandrift.volume.balance.PlannerDecision.ActionKind;
import io.sandrift.volume.balance.ReplicaMove;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;

/** The planner leaves alone what it can't improve. Three servers have two equal disks each. */
class NeedlessWorkTest {

  private static final double SPEED = 1000;
  private static final long CAPACITY = 32L << 30;

  @Seeded(4)
  @Tag("D3")
  void heatAndSpaceMoveNoCopyBackToWhereItWas(long seed) {
    ModelCluster cluster = equalDisks(BalanceMode.FULL, seed);
    Random random = new Random(new Random(seed).nextLong());
    cluster.spread(
        cluster.addVolume(2, Mix.ALL_KINDS, 20 * SPEED),
        CAPACITY / (10 + random.nextInt(20)),
        cluster.disks.subList(1, 3));
    addMixedLoad(cluster, 0.2, 0.4 + 0.2 * random.nextDouble());

    cluster.run(600);

    Set<List<Object>> left = new HashSet<>();
    assertThat(moves(cluster)).isNotEmpty();
    for (ReplicaMove move : moves(cluster)) {
      left.add(List.of(move.copy().volume(), move.copy().partition(), move.from()));
      assertThat(left)
          .doesNotContain(List.of(move.copy().volume(), move.copy().partition(), move.to()));
    }
  }

  @Seeded(4)
  @Tag("D2")
  void whenAllDisksAreSlowHostsGetAsMuchAsWithoutThePlanner(long seed) {
    assertThat(serviceOfSlowDisks(BalanceMode.FULL, seed))
        .isGreaterThan(0.9 * serviceOfSlowDisks(BalanceMode.OFF, seed));
  }

  private static double serviceOfSlowDisks(BalanceMode mode, long seed) {
    ModelCluster cluster = equalDisks(mode, seed);
    Random random = new Random(new Random(seed).nextLong());
    addMixedLoad(cluster, 0.5, 0.5);
    for (ModelDisk disk : cluster.disks) {
      cluster.run(ModelCluster.STEP_SECONDS * random.nextInt(3));
      disk.gauge.speed /= 6 + 2 * random.nextDouble();
    }
    double sum = 0;
    for (int step = 0; step < 150; step++) {
      cluster.run(ModelCluster.STEP_SECONDS);
      sum += cluster.service();
    }
    return sum / 150;
  }

  @Seeded(4)
  @Tag("D2")
  void aDiskAtTwoFifthsOfTheSpeedIsNeitherSetAsideNorEmptied(long seed) {
    ModelCluster cluster = equalDisks(BalanceMode.FULL, seed);
    addMixedLoad(cluster, 0.8, 0.5);
    cluster.disks.get(0).gauge.speed *= 0.4;

    cluster.run(300);

    assertThat(cluster.decisions)
        .extracting(PlannerDecision::lever)
        .doesNotContain(ActionKind.ASIDE);
    assertThat(cluster.shifts).extracting(ReplicaMove::goal).doesNotContain(ReplicaMove.Goal.SLOW);
  }

  private static ModelCluster equalDisks(BalanceMode mode, long seed) {
    ModelCluster cluster = new ModelCluster(mode, seed);
    for (int s = 0; s < 3; s++) {
      ModelServer server = cluster.addServer(20 * SPEED);
      cluster.addDisk(server, "ssd", SPEED, CAPACITY);
      cluster.addDisk(server, "ssd", SPEED, CAPACITY);
    }
    return cluster;
  }

  /** Together, its volumes take these shares of the disks' time and space. */
  private static void addMixedLoad(ModelCluster cluster, double time, double space) {
    double disksEach = (double) cluster.disks.size() / Mix.values().length;
    for (Mix mix : Mix.values()) {
      cluster.spread(
          cluster.addVolume(
              2, mix, time * disksEach * SPEED / (mix.reads + 2 * mix.writeAccesses())),
          (long) (space * disksEach * CAPACITY / 2 / ModelCluster.PARTITIONS),
          cluster.disks);
    }
  }

  private static List<ReplicaMove> moves(ModelCluster cluster) {
    return cluster.shifts.stream().filter(shift -> shift.goal() != ReplicaMove.Goal.LEAD).toList();
  }
}
