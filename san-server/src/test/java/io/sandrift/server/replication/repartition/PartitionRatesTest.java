package io.sandrift.server.replication.repartition;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.MemoryLineage;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import io.sandrift.volume.partition.PartitionMap;
import io.sandrift.volume.partition.PartitionState;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("S3")
class PartitionRatesTest {

  private static final int UNIT = 1 << 16;
  private static final ServerId SELF = new ServerId("self");
  private static final Volume VOLUME =
      new Volume(
          new VolumeId(new UUID(1, 2)),
          VolumeSpec.striped(new VolumeName("v"), 16 * UNIT, UNIT, 3),
          Instant.EPOCH,
          0);
  private static final PartitionMap MAP =
      new PartitionMap(
          VOLUME.id(),
          0,
          List.of(
              PartitionState.first(List.of(SELF)),
              PartitionState.first(List.of(SELF)),
              PartitionState.first(List.of(new ServerId("other")))));

  private final MemoryLineage volume = new MemoryLineage(SELF, VOLUME, MAP, () -> Optional.of(MAP));
  private final PartitionRates rates = new PartitionRates();
  private int seconds;

  @Test
  void aLastingLoadIsKnownAfterAMinuteAndForgottenAfterAnother() {
    pass(60, 10);
    assertThat(rates.of(VOLUME.id(), 0).operationsPerSecond()).isBetween(9.0, 10.0);
    assertThat(rates.of(VOLUME.id(), 0).bytesPerSecond()).isBetween(4 * 9.0, 4 * 10.0);
    assertThat(rates.of(VOLUME.id(), 1)).isEqualTo(PartitionRate.NONE);
    assertThat(rates.of(VOLUME.id(), 2)).as("another server's").isEqualTo(PartitionRate.NONE);
    pass(60, 0);
    assertThat(rates.of(VOLUME.id(), 0).operationsPerSecond()).isBetween(0.0, 1.0);
    assertThat(rates.of(VOLUME.id(), 0).bytesPerSecond()).isBetween(0.0, 4.0);
  }

  @Test
  void aMomentsLoadCountsLittle() {
    pass(5, 10);
    assertThat(rates.of(VOLUME.id(), 0).operationsPerSecond()).isBetween(2.0, 2.5);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1000})
  void aReopenedVolumeStartsWithoutARate(int writesSinceReopening) {
    pass(5, 100);
    MemoryLineage reopened = new MemoryLineage(SELF, VOLUME, MAP, () -> Optional.of(MAP));
    for (int i = 0; i < writesSinceReopening; i++) {
      reopened.write(0, i);
    }
    rates.measure(List.of(reopened), TimeUnit.SECONDS.toNanos(seconds + 5));
    assertThat(rates.of(VOLUME.id(), 0)).isEqualTo(PartitionRate.NONE);
  }

  /** Time passes while a client makes so many writes of 4 bytes each second in partition 0. */
  private void pass(int forSeconds, int writesPerSecond) {
    rates.measure(List.of(volume), TimeUnit.SECONDS.toNanos(seconds));
    for (int end = seconds + forSeconds; seconds < end; ) {
      for (int i = 0; i < 5 * writesPerSecond; i++) {
        volume.write(0, i);
      }
      seconds += 5;
      rates.measure(List.of(volume), TimeUnit.SECONDS.toNanos(seconds));
    }
  }
}
