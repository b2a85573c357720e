package io.sandrift.server.admin.snapshots;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.store.snapshot.ViewUsage;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SnapshotSizesTest {

  private static final Volume VOLUME =
      new Volume(VolumeId.random(), VolumeSpec.of(new VolumeName("db"), 1 << 20), Instant.EPOCH, 0);

  @Test
  void anAnswerCountsALineageOnce() {
    AtomicInteger counts = new AtomicInteger();
    try (SnapshotSizes sizes =
        new SnapshotSizes(volume -> Map.of(1L, new ViewUsage(counts.incrementAndGet(), 0)))) {
      var round = sizes.forOneRequest();
      assertThat(round.apply(VOLUME)).isEqualTo(round.apply(VOLUME));
    }
    assertThat(counts).hasValue(1);
  }

  @Test
  void anAnswerDoesNotWaitForACountThatHangs() {
    CompletableFuture<Map<Long, ViewUsage>> hanging = new CompletableFuture<>();
    try (SnapshotSizes sizes = new SnapshotSizes(volume -> hanging.join(), Duration.ofMillis(20))) {
      assertThat(sizes.forOneRequest().apply(VOLUME).missing()).contains("weren't counted");
    } finally {
      hanging.complete(Map.of());
    }
  }
}
