package io.sandrift.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.Stage;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S12")
class DiskWatchTest {
  private static final long SECOND = 1_000_000_000L;
  private final DiskWatch watch = new DiskWatch();

  @Test
  void anIdleDiskIsWell() {
    watch.isWell(0, 1);
    assertThat(watch.isWell(60 * SECOND, 1)).isTrue();
  }

  @Test
  void aHungWriteIsNoticedThoughReadsGoOn() {
    watch.writes.begin();
    watch.isWell(0, 1);
    watch.reads.begin();
    watch.reads.end();

    assertThat(watch.isWell(2 * SECOND, 1)).isFalse();
  }

  @Test
  void aHungReadIsNoticedThoughCachedOnesGoOn() {
    watch.read(hung -> {}, read());
    watch.isWell(0, 1);
    watch.read(cached -> cached.end(IoStatus.OK), read());

    assertThat(watch.isWell(2 * SECOND, 1)).isFalse();
  }

  @Test
  void oneThreadThatHangsIsNoticedThoughOthersGoOn() {
    CompletableFuture<Void> begun = new CompletableFuture<>();
    CompletableFuture<Void> answers = new CompletableFuture<>();
    Stage hung =
        request -> {
          begun.complete(null);
          answers.join();
        };
    new Thread(() -> watch.submit(hung, read())).start();
    begun.join();
    watch.isWell(0, 1);
    watch.submit(cached -> cached.end(IoStatus.OK), read());

    boolean isWell = watch.isWell(2 * SECOND, 1);

    answers.complete(null);
    assertThat(isWell).isFalse();
  }

  @Test
  void readsThatHaveEndedAreNoHang() {
    BlockRequest late = read();
    watch.read(cached -> cached.end(IoStatus.OK), read());
    watch.read(waiting -> {}, late);
    late.end(IoStatus.OK);
    watch.isWell(0, 1);

    assertThat(watch.isWell(2 * SECOND, 1)).isTrue();
  }

  private static BlockRequest read() {
    return new BlockRequest(BlockRequest.Operation.READ, 0, 0, 0, (request, status) -> {});
  }

  @Test
  void aQueueThatMovesIsNoHang() {
    watch.reads.begin();
    watch.reads.begin();
    watch.isWell(0, 1);
    watch.reads.end();

    assertThat(watch.isWell(2 * SECOND, 1)).isTrue();
  }

  @Test
  void aWriteMayWaitForSomeSecondsWhileTheDeviceWrites() {
    watch.writes.begin();
    watch.isWell(0, 1);

    watch.noteDeviceWrites(1);
    assertThat(watch.isWell(5 * SECOND, 1)).isTrue();
    watch.noteDeviceWrites(2);
    assertThat(watch.isWell(11 * SECOND, 1)).isFalse();
  }

  @Test
  void aDeviceThatStopsWritingHangsAfterASecond() {
    watch.writes.begin();
    watch.noteDeviceWrites(1);
    watch.isWell(0, 1);
    watch.noteDeviceWrites(1);

    assertThat(watch.isWell(2 * SECOND, 1)).isFalse();
  }

  @Test
  void aSyncMayBeSlowButNotEndless() {
    watch.syncs.begin();
    watch.isWell(0, 1);

    assertThat(watch.isWell(20 * SECOND, 1)).isTrue();
    assertThat(watch.isWell(40 * SECOND, 1)).isFalse();
  }
}
