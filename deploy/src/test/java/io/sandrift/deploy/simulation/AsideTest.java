package io.sandrift.deploy.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.deploy.simulation.ModelPartition.Copy;
import io.sandrift.deploy.simulation.ModelVolume.Mix;
import io.sandrift.volume.balance.BalanceMode;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An administrator has allowed the planner to set one of two copies aside, and a disk is slow. */
@Tag("D2")
class AsideTest {

  private static final double SPEED = 1000;

  private final ModelCluster cluster = new ModelCluster(BalanceMode.FULL, 1);
  private final ModelVolume written;

  AsideTest() {
    for (int s = 0; s < 4; s++) {
      cluster.addDisk(cluster.addServer(20 * SPEED), "ssd", SPEED, 200L << 30);
    }
    written = cluster.addVolume(2, Mix.DURABLE_WRITES, SPEED / 2);
    cluster.spread(written, 4L << 30, cluster.disks);
    cluster.spread(cluster.addVolume(2, Mix.READS, SPEED / 2), 4L << 30, cluster.disks);
    cluster.spread(cluster.addVolume(2, Mix.READS, 0), 4L << 30, cluster.disks);
    cluster.allowAside();
    cluster.disks.get(0).gauge.speed /= 10;
  }

  @Test
  void onlyWrittenPartitionsWhoseReplacementIsBeingBuiltHaveOneCopy() {
    runUntilACopyIsAside();

    while (!withOneCopy().isEmpty()) {
      assertThat(written.partitions).containsAll(withOneCopy());
      assertThat(withOneCopy())
          .allMatch(partition -> partition.copies.values().stream().anyMatch(c -> !c.isBuilt));
      assertThat(cluster.now()).isLessThan(300);
      cluster.run(ModelCluster.STEP_SECONDS);
    }
  }

  @Test
  void theSlowCopiesGetWritesAgainOnceAnotherDiskFails() {
    runUntilACopyIsAside();
    List<Copy> copies = List.copyOf(withOneCopy().get(0).copies.values());

    copies.stream().filter(copy -> !copy.isBuilt).forEach(copy -> copy.disk.works = false);
    cluster.run(ModelCluster.STEP_SECONDS);

    assertThat(cluster.state().slow()).singleElement().matches(part -> part.aside().isEmpty());
  }

  private void runUntilACopyIsAside() {
    while (withOneCopy().isEmpty()) {
      assertThat(cluster.now()).isLessThan(60);
      cluster.run(ModelCluster.STEP_SECONDS);
    }
  }

  private List<ModelPartition> withOneCopy() {
    return cluster.partitions.stream().filter(each -> each.serving().size() < 2).toList();
  }
}
