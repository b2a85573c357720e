package io.sandrift.server.store.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.Stage;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class DiskHangDetectorTest {
  private static final long SECOND = 1_000_000_000L;
  private final DiskHangDetector watch = new DiskHangDetector();

  @Test
  void aWriteThatWaitedForAProcessorKeepsItsLongerTimeout() {
    watch.writes.begin();
    watch.isMakingProgress(0, 10);

    assertThat(watch.isMakingProgress(8 * SECOND, 2)).isTrue();
    assertThat(watch.isMakingProgress(11 * SECOND, 1)).isFalse();
  }

  @Test
  void anIdleDiskIsWell() {
    watch.isMakingProgress(0, 1);
    assertThat(watch.isMakingProgress(60 * SECOND, 1)).isTrue();
  }

  @Test
  void aHungWriteIsNoticedThoughReadsContinue() {
    watch.writes.begin();
    watch.isMakingProgress(0, 1);
    watch.reads.begin();
    watch.reads.end();

    assertThat(watch.isMakingProgress(2 * SECOND, 1)).isFalse();
  }

  @Test
  void aHungReadIsNoticedThoughCachedOnesContinue() {
    watch.read(hung -> {}, read());
    watch.isMakingProgress(0, 1);
    watch.read(cached -> cached.end(IoStatus.OK), read());

    assertThat(watch.isMakingProgress(2 * SECOND, 1)).isFalse();
  }

  @Test
  void oneThreadThatHangsIsNoticedThoughOthersContinue() {
    CompletableFuture<Void> begun = new CompletableFuture<>();
    CompletableFuture<Void> answers = new CompletableFuture<>();
    Stage hung =
        request -> {
          begun.complete(null);
          answers.join();
        };
    new Thread(() -> watch.submit(hung, read())).start();
    begun.join();
    watch.isMakingProgress(0, 1);
    watch.submit(cached -> cached.end(IoStatus.OK), read());

    boolean isWell = watch.isMakingProgress(2 * SECOND, 1);

    answers.complete(null);
    assertThat(isWell).isFalse();
  }

  @Test
  void readsThatHaveEndedAreNoHang() {
    BlockRequest late = read();
    watch.read(cached -> cached.end(IoStatus.OK), read());
    watch.read(waiting -> {}, late);
    late.end(IoStatus.OK);
    watch.isMakingProgress(0, 1);

    assertThat(watch.isMakingProgress(2 * SECOND, 1)).isTrue();
  }

  private static BlockRequest read() {
    return new BlockRequest(BlockRequest.Operation.READ, 0, 0, 0, (request, status) -> {});
  }

  @Test
  void aQueueThatMovesIsNoHang() {
    watch.reads.begin();
    watch.reads.begin();
    watch.isMakingProgress(0, 1);
    watch.reads.end();

    assertThat(watch.isMakingProgress(2 * SECOND, 1)).isTrue();
  }

  @Test
  void aWriteMayWaitForSomeSecondsWhileTheDeviceWrites() {
    watch.writes.begin();
    watch.isMakingProgress(0, 1);

    watch.noteDeviceWrites(1);
    assertThat(watch.isMakingProgress(5 * SECOND, 1)).isTrue();
    watch.noteDeviceWrites(2);
    assertThat(watch.isMakingProgress(11 * SECOND, 1)).isFalse();
  }

  @Test
  void aDeviceThatStopsWritingHangsAfterASecond() {
    watch.writes.begin();
    watch.noteDeviceWrites(1);
    watch.isMakingProgress(0, 1);
    watch.noteDeviceWrites(1);

    assertThat(watch.isMakingProgress(2 * SECOND, 1)).isFalse();
  }

  @Test
  void aSyncMayBeSlowButNotEndless() {
    watch.syncs.begin();
    watch.isMakingProgress(0, 1);

    assertThat(watch.isMakingProgress(20 * SECOND, 1)).isTrue();
    assertThat(watch.isMakingProgress(40 * SECOND, 1)).isFalse();
  }
}
