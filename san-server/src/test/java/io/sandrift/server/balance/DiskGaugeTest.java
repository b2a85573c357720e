package io.sandrift.server.balance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.server.replication.protocol.PartitionId;
import io.sandrift.server.replication.protocol.ReplicaRecord;
import io.sandrift.server.store.health.DiskMeter;
import io.sandrift.volume.balance.ServerReport.Speed;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On a real store. */
@Tag("D2")
class DiskGaugeTest {
  @TempDir private Path directory;
  private OneServer server;
  private DiskGauge gauge;

  @BeforeEach
  void open() throws Exception {
    server = new OneServer(directory);
    gauge = new DiskGauge(server.disk, List::of);
  }

  @AfterEach
  void close() {
    server.close();
  }

  @Test
  void cachedWritesAreHeatButNoWorkOfTheDisk() throws Exception {
    VolumeId db = heatedUp();

    assertThat(gauge.heats()).containsOnlyKeys(new PartitionId(db, 1));
    assertThat(gauge.activity().heat()).isPositive();
    assertThat(gauge.activity().accesses()).isZero();
  }

  @Test
  void aCopyThatHasLeftTakesItsHeatAlong() throws Exception {
    heatedUp();

    gauge.measure(server.allHosted(), any -> false);

    assertThat(gauge.activity().heat()).isZero();
  }

  @Test
  void theLedgersCommitsAreTimed() throws Exception {
    CompletableFuture<Boolean> isSaved = new CompletableFuture<>();
    server
        .disk
        .ledger()
        .volume(VolumeId.random(), 1)
        .partition(0)
        .save(new ReplicaRecord(7, 5, false), () -> isSaved.complete(true));
    isSaved.get(1, TimeUnit.MINUTES);

    gauge.measure(List.of(), any -> true);

    assertThat(gauge.activity().busy()).isPositive();
  }

  @Test
  void aProbeWritesNoMoreThanItsBoundAndLeavesNoFile() {
    Speed speed =
        await()
            .atMost(Duration.ofMinutes(1))
            .until(
                () -> {
                  gauge.probe(() -> false); // again, if this process has stalled
                  return Optional.ofNullable(gauge.speed());
                },
                Optional::isPresent)
            .orElseThrow();

    assertThat(speed.work().steps() * DiskMeter.ACCESS_BYTES).isLessThanOrEqualTo(32 << 20);
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(directory).isDirectoryNotContaining("glob:**speed-test-*"));
  }

  private VolumeId heatedUp() throws Exception {
    VolumeId db = server.add("db", 2);
    server.write(db, 1);
    gauge.measure(server.allHosted(), any -> true);
    server.write(db, 1);
    gauge.measure(server.allHosted(), any -> true);
    return db;
  }
}
