package io.sandrift.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.Requests;
import io.sandrift.server.store.file.VolatileFiles;
import io.sandrift.server.store.health.DiskHangDetector;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("S12")
class StoreReadsTest {
  private static final int UNIT = 1 << 20;

  @Test
  void anAddedDisksHungReadIsNoticedThoughCachedOnesContinue(@TempDir Path directory)
      throws Exception {
    VolatileFiles files = new VolatileFiles();
    CompletableFuture<Void> answers = new CompletableFuture<>();
    try (ExtentStore store = ExtentStore.open(directory, StoreOptions.DEFAULT.isolated(), files)) {
      LineageStore volume = store.replica(VolumeId.random(), UNIT);
      DiskHangDetector watch = store.health().watch();
      CompletableFuture<Object> written = new CompletableFuture<>();
      volume.submit(
          Requests.write(0, 0, Unpooled.wrappedBuffer(new byte[4096]), 0, 4096, written::complete));
      written.get(1, TimeUnit.MINUTES);
      files.evictUntil(answers);
      watch.read(volume, read(0));
      watch.isMakingProgress(0, 1);
      ManualLoop.callsOf(() -> watch.read(volume, read(1))).forEach(call -> ManualLoop.make(call));

      boolean isWell = watch.isMakingProgress(TimeUnit.SECONDS.toNanos(2), 1);

      answers.complete(null);
      assertThat(isWell).isFalse();
    }
  }

  private static BlockRequest read(long unit) {
    return Requests.read(unit, 0, Unpooled.buffer(4096), 0, 4096, status -> {});
  }
}
