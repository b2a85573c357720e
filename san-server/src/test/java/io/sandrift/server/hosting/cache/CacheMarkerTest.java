package io.sandrift.server.hosting.cache;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.membership.ServerId;
import io.sandrift.server.block.IoStatus;
import io.sandrift.volume.catalog.CacheMode;
import io.sandrift.volume.catalog.Volume;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.catalog.VolumeSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class CacheMarkerTest {

  private final Volume volume =
      new Volume(VolumeId.random(), VolumeSpec.of(new VolumeName("db"), 1 << 20), Instant.EPOCH, 0);
  private final Map<Duration, CompletableFuture<Void>> timers = new HashMap<>();
  private CompletableFuture<?> trip = completedFuture(null);
  private CompletableFuture<IoStatus> flush = completedFuture(IoStatus.OK);
  private CacheMode mode = CacheMode.WRITE_BACK;
  private final MemoryMarks marks = new MemoryMarks(() -> trip);
  private final CachedWrites cached =
      new CachedWrites(
          marks,
          time -> timers.computeIfAbsent(time, first -> new CompletableFuture<>()),
          new ServerId("a"));
  private final CacheMarker marker = cached.marker(volume, () -> Optional.of(mode), () -> flush);

  @Test
  void nothingIsCachedUntilTheMarkIsRecorded() {
    trip = new CompletableFuture<>();
    marker.use();
    assertThat(marker.use()).isZero();

    trip.complete(null);

    assertThat(marker.use()).isPositive();
  }

  @Test
  void aMarkStaysWhileItIsUsedEveryMinute() {
    long first = mark();
    for (int minute = 0; minute < 3; minute++) {
      pass(CacheMarker.IDLE_TIME);
      assertThat(marker.use()).isEqualTo(first);
    }
  }

  @Test
  void anIdleMarkGoesOnlyAfterAFlush() {
    marker.settle();
    mark();
    flush = completedFuture(IoStatus.UNAVAILABLE);
    idle();
    assertThat(marks.count()).isOne();

    flush = completedFuture(IoStatus.OK);
    pass(CacheMarker.PAUSE);

    assertThat(marks.count()).isZero();
  }

  @Test
  void aWriteDuringThatFlushGetsANewMarkThatStays() {
    long first = mark();
    flush = new CompletableFuture<>();
    idle();

    assertThat(mark()).isGreaterThan(first);
    flush.complete(IoStatus.OK);

    assertThat(marks.count()).isOne();
  }

  @Test
  void aMarkThatIsRecordedAfterAChangeToWriteThroughIsRemoved() {
    CompletableFuture<?> slow = new CompletableFuture<>();
    trip = slow;
    marker.use();
    trip = completedFuture(null);
    mode = CacheMode.WRITE_THROUGH;
    marker.settle();

    slow.complete(null);

    assertThat(marks.count()).isZero();
  }

  @Test
  void markingIsGivenUpWithoutZooKeeperAndBeginsAnewWithTheNextWrite() {
    trip = failedFuture(new IllegalStateException("no connection"));
    marker.use();
    for (int attempt = 0; attempt < 2 * CacheMarker.ATTEMPTS; attempt++) {
      pass(CacheMarker.PAUSE);
    }
    assertThat(timers).isEmpty();

    trip = completedFuture(null);

    assertThat(mark()).isPositive();
  }

  @Test
  void cachedWritesMayExistIfZooKeeperIsSilent() {
    marker.settle();
    trip = new CompletableFuture<>();
    CompletableFuture<Boolean> mayExist = cached.mayExist(List.of(volume));

    pass(CachedWrites.ANSWER_TIMEOUT);

    assertThat(mayExist).isCompletedWithValue(true);
  }

  private long mark() {
    marker.use();
    return marker.use();
  }

  private void idle() {
    pass(CacheMarker.IDLE_TIME);
    pass(CacheMarker.IDLE_TIME);
  }

  private void pass(Duration time) {
    timers.remove(time).complete(null);
  }
}
