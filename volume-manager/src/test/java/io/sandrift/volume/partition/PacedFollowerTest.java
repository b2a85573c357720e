package io.sandrift.volume.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.volume.catalog.Volume;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a follower whose pace makes it wait for seconds. */
@Tag("S12")
class PacedFollowerTest extends WithZooKeeper {

  private Volume volume;
  private PartitionMapFollower follower;

  @BeforeEach
  void start() throws Exception {
    volume = placed("demo");
    MapReadThrottle slow = new MapReadThrottle();
    slow.shareAmong(10_000);
    follower = new PartitionMapFollower(zookeeper, volume.name(), mapOf(volume), map -> {}, slow);
    follower.start();
    settle();
  }

  @AfterEach
  void stop() {
    follower.close();
  }

  @Test
  void aChangeIsNotReadUntilACallerExpectsIt() throws Exception {
    moveToB(volume, 0);
    settle();
    assertThat(follower.current().version()).isZero();
    follower.expectChange();
    settle();
    assertThat(follower.current().version()).isOne();
  }

  @Test
  void anExpectedChangeIsReadAtOnce() throws Exception {
    follower.expectChange();
    moveToB(volume, 0);
    settle();
    assertThat(follower.current().version()).isOne();
  }

  @Test
  void expectingAsksZooKeeperNothing() throws Exception {
    long before = requests();
    for (int i = 0; i < 100; i++) {
      follower.expectChange();
    }
    settle();
    assertThat(requests() - before).isLessThan(10);
  }

  /** Waits for watches that have fired, and then for the reads that they began. */
  private void settle() throws Exception {
    follower.znodes().sync().get();
    follower.znodes().sync().get();
  }
}
