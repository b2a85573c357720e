package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.partition.PartitionState;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A primary loses its replica with its disk, while its server keeps renewing leases. */
@Tag("S12")
class LostDiskTest {
  private final OnePartitionFixture scene = new OnePartitionFixture(3, SafetyRule.Book.ALL);

  @Test
  void aReleasedMemberTakesOverWithoutWaitingForTheLease() {
    scene.write(scene.a);
    Replica lost = scene.replica(scene.a);
    scene.a.replicas().remove(lost, () -> {});

    scene.a.replicas().release(lost.partition(), scene.entry(), scene.b.id);
    scene.pass(800);

    assertThat(scene.entry().primary()).isEqualTo(scene.b.id);
    assertThat(scene.entry().inSync()).hasSize(2).doesNotContain(scene.a.id);
  }

  @Test
  void aReleaseByAnOlderEntryIsIgnored() {
    scene.tellEntry(scene.b);
    scene.pass(100);
    PartitionState now = scene.entry();
    PartitionState earlier = new PartitionState(now.epoch() - 1, now.replicas(), now.inSync());

    scene.a.replicas().release(scene.replica(scene.a).partition(), earlier, scene.b.id);
    scene.pass(800);

    assertThat(scene.entry()).isEqualTo(now);
  }
}
