package io.sandrift.server.replication.repartition;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.repartition.Move;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class AdaptiveResyncThrottleTest {

  private static final ServerId SELF = new ServerId("a");
  private static final ServerId OTHER = new ServerId("b");
  private static final Move MOVE =
      new Move(new VolumeName("v"), VolumeId.random(), 0, SELF, OTHER, 0);
  private static final int GRAIN = 1 << 16;

  private long now;
  private int layers = 1;
  private double slowdown = 1;
  private final AdaptiveResyncThrottle pace =
      new AdaptiveResyncThrottle(
          SELF,
          server -> server.equals(OTHER) ? slowdown : 1,
          () -> now,
          () -> Instant.EPOCH.plusNanos(now));

  @Test
  void aRepairGivesWayToTheClientsOfItsDestinationDownToItsLeastRate() {
    rate(0, 1);
    slowdown = 5;
    rate(0, 10);
    assertThat(rate(0, 5)).isBetween(31e6, 33e6);
  }

  @Test
  void aBusyServerThatReturnsWaitsForNoRest() {
    slowdown = 5;
    assertThat(rate(0, 3)).isGreaterThan(190e6);
  }

  @Test
  void thePlansRateHoldsForItsMovesOnly() {
    pace.limit(Map.of(MOVE, 100e3), Set.of());
    assertThat(rate(0, 20)).isBetween(99e3, 101e3);
    assertThat(rate(1, 1)).isGreaterThan(190e6);
  }

  @Test
  void aLimitOfLessThanAGrainEachSecondIsKept() {
    pace.limit(Map.of(MOVE, 1000.0), Set.of());
    assertThat(rate(0, 600)).isBetween(990.0, 1010.0);
  }

  @Test
  void aMoveOffAFullLinkKeepsItsRateWhileClientsWait() {
    pace.limit(Map.of(MOVE, 50e6), Set.of(MOVE));
    rate(0, 1);
    slowdown = 5;
    assertThat(rate(0, 70)).isBetween(49e6, 51e6);
  }

  @Test
  void aLimitIsLiftedAtOnce() {
    pace.limit(Map.of(MOVE, 1.0), Set.of());
    now += untilTurn(0);
    pace.limit(Map.of(MOVE, 0.0), Set.of());
    assertThat(untilTurn(0)).isZero();
    assertThat(now).isLessThan(TimeUnit.SECONDS.toNanos(1));
  }

  @Test
  void allLayersOfAGrainCount() {
    layers = 5;
    pace.limit(Map.of(MOVE, 10e6), Set.of());
    assertThat(rate(0, 20)).isBetween(9.9e6, 10.1e6);
  }

  @Test
  void aMoveGivesWayToClientsFromItsLimitDown() {
    pace.limit(Map.of(MOVE, 20e6), Set.of());
    rate(0, 30);
    slowdown = 5;
    rate(0, 6);
    assertThat(rate(0, 2)).isBetween(3.9e6, 4.1e6);
  }

  @Test
  void aMoveThatIsPausedDoesNotContinueAsARepair() {
    pace.limit(Map.of(MOVE, 1.0), Set.of());
    pace.limit(Map.of(), Set.of());
    assertThat(untilTurn(0)).isPositive();
  }

  private long untilTurn(int partition) {
    return pace.nanosUntilAllowed(MOVE.volumeId(), partition, OTHER);
  }

  /** Copies a partition for so long; returns the bytes each second. */
  private double rate(int partition, int seconds) {
    long began = now;
    long bytes = 0;
    while (now - began < TimeUnit.SECONDS.toNanos(seconds)) {
      for (long wait = untilTurn(partition); wait > 0; wait = untilTurn(partition)) {
        now += wait;
      }
      now += pace.recordCopied(MOVE.volumeId(), partition, OTHER, layers * GRAIN);
      bytes += (long) layers * GRAIN;
    }
    return bytes * 1e9 / (now - began);
  }
}
