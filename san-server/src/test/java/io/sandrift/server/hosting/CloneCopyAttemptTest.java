package io.sandrift.server.hosting;

import static io.sandrift.server.hosting.MemoryVolume.SIZE;
import static io.sandrift.server.hosting.MemoryVolume.UNIT;
import static io.sandrift.server.hosting.MemoryVolume.filled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.hosting.snapshot.ChangedRanges;
import io.sandrift.volume.catalog.PendingCopy;
import io.sandrift.volume.catalog.VolumeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongFunction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CloneCopyAttemptTest {
  private static final PendingCopy START = PendingCopy.of(VolumeId.random(), 1, SIZE, false);
  private static final LongFunction<ChangedRanges> ALL =
      offset ->
          new ChangedRanges(List.of(new ChangedRanges.Range(offset, SIZE - offset, false)), -1);

  private final MemoryVolume origin = new MemoryVolume();
  private final MemoryVolume clone = new MemoryVolume();

  @BeforeEach
  void fillTheOrigin() {
    origin.login().write(0, filled((int) SIZE, 7), (int) SIZE);
  }

  @Test
  void allIsWrittenBelowTheOffsetAtWhichItStops() {
    AtomicInteger pieces = new AtomicInteger();

    long reached =
        CloneCopyAttempt.copy(
            START.at(4096),
            origin.login(),
            clone.login(),
            ALL,
            () -> pieces.incrementAndGet() == 7);

    assertThat(reached).isEqualTo(7L * UNIT);
    assertThat(Arrays.mismatch(clone.read(4096, 7 * UNIT), filled(7 * UNIT, 7)))
        .isEqualTo(7 * UNIT - 4096);
  }

  @Test
  void aFailedPieceIsNotReportedAsCopied() {
    clone.replica.failWith(IoStatus.NO_SPACE);

    assertThatThrownBy(
            () -> CloneCopyAttempt.copy(START, origin.login(), clone.login(), ALL, () -> true))
        .hasMessageContaining("no space left");
  }

  @Test
  void fourPiecesAreInFlight() {
    BlockingQueue<BlockRequest> held = new LinkedBlockingQueue<>();
    VolumeIo slow = clone.login(held::add, () -> {});
    CompletableFuture<Long> reached =
        CompletableFuture.supplyAsync(
            () -> CloneCopyAttempt.copy(START, origin.login(), slow, ALL, () -> false));

    for (int batch = 0; batch < 4; batch++) {
      await().pollInterval(Duration.ofMillis(10)).until(() -> held.size() >= 4);
      List<BlockRequest> inFlight = new ArrayList<>();
      held.drainTo(inFlight);
      assertThat(inFlight).hasSize(4);
      inFlight.forEach(clone.replica::submit);
    }

    assertThat(reached).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(SIZE);
  }
}
