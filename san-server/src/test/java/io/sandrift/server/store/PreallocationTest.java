package io.sandrift.server.store;

import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.file.VolatileFiles;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("S11")
class PreallocationTest {
  private static final int UNIT = 1 << 20;

  @TempDir Path directory;
  private final VolatileFiles files = new VolatileFiles();

  @Test
  void spaceThatIsSetAsideBehindAFileDoesNotMakeTheStoreFull() throws Exception {
    files.setUsableBytes(1L << 30);
    try (ExtentStore store =
        ExtentStore.open(
            directory, new StoreOptions(0, 0, 2), InterceptedFiles.of(files, this::setAllAside))) {
      Disk disk = new Disk(store.replica(VolumeId.random(), UNIT));
      for (int unit = 0; unit < 3; unit++) {
        assertThat(disk.write(unit, 0, filled(UNIT, unit + 1))).isEqualTo(IoStatus.OK);
        await().atMost(Duration.ofSeconds(20)).until(() -> !store.hasFreeSpace());
      }
      assertThat(disk.read(1, 0, UNIT)).isEqualTo(filled(UNIT, 2));
    }
  }

  private void setAllAside(Path file, String method, Object[] arguments) {
    if (file.endsWith("extents-1024k-0") && (method.equals("write") || method.equals("punch"))) {
      files.setUsableBytes(method.equals("write") ? 0 : 1L << 30);
    }
  }
}
