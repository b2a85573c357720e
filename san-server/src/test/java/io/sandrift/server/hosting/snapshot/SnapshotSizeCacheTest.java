package io.sandrift.server.hosting.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sandrift.load.fault.ExpectedFault;
import io.sandrift.load.task.Worker;
import io.sandrift.server.hosting.snapshot.SnapshotIndexQueries.Share;
import io.sandrift.server.hosting.snapshot.SnapshotIndexQueries.Usage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("S12")
@Timeout(60)
class SnapshotSizeCacheTest {
  private static final Share SHARE = new Share(new UUID(1, 1), 1, List.of(0));

  private final Worker thread = new Worker("sizes");
  private final AtomicLong now = new AtomicLong();
  private final AtomicInteger counted = new AtomicInteger();
  private volatile Runnable duringACount = () -> {};
  private final SnapshotSizeCache counts =
      new SnapshotSizeCache(
          thread,
          share -> {
            counted.incrementAndGet();
            duringACount.run();
            return new Usage(Map.of());
          },
          now::get);

  @AfterEach
  void close() {
    thread.close();
  }

  @Test
  void questionsDuringACountShareIt() {
    CompletableFuture<Void> proceed = new CompletableFuture<>();
    duringACount = proceed::join;

    List<CompletableFuture<Usage>> asked = List.of(counts.of(SHARE), counts.of(SHARE));
    proceed.complete(null);
    asked.forEach(CompletableFuture::join);

    assertThat(counted).hasValue(1);
  }

  @Test
  void aQuickCountIsMadeAnewForEachQuestion() {
    counts.of(SHARE).join();
    counts.of(SHARE).join();

    assertThat(counted).hasValue(2);
  }

  @Test
  void aSlowCountAnswersUntilTheSnapshotsChange() {
    duringACount = this::takeAMinute;

    counts.of(SHARE).join();
    counts.of(SHARE).join();
    assertThat(counted).hasValue(1);

    counts.of(new Share(SHARE.lineage(), 2, SHARE.partitions())).join();
    assertThat(counted).hasValue(2);
  }

  @Test
  @ExpectedFault("a disk is missing")
  void aFailureIsNotKept() {
    duringACount =
        () -> {
          takeAMinute();
          throw new IllegalStateException("a disk is missing");
        };
    assertThatThrownBy(counts.of(SHARE)::join).hasMessageContaining("a disk is missing");

    duringACount = () -> {};

    assertThat(counts.of(SHARE).join()).isNotNull();
  }

  private void takeAMinute() {
    now.addAndGet(Duration.ofMinutes(1).toNanos());
  }
}
