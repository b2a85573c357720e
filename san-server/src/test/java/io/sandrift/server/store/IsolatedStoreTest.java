package io.sandrift.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoStatus;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("S12")
class IsolatedStoreTest {
  @TempDir private Path directory;

  @Test
  void anIsolatedStoreMapsNoFile() throws Exception {
    try (ExtentStore store = ExtentStore.open(directory, new StoreOptions(0, 0, 2).isolated())) {
      ByteBuf data = Unpooled.directBuffer(4096).writeLong(1).writeZero(4088);
      CompletableFuture<IoStatus> ended = new CompletableFuture<>();
      store
          .replica(VolumeId.random(), 1 << 20)
          .submit(
              new BlockRequest(
                  BlockRequest.Operation.WRITE,
                  0,
                  0,
                  data,
                  0,
                  4096,
                  (request, status) -> ended.complete(status)));
      assertThat(ended.get(1, TimeUnit.MINUTES)).isEqualTo(IoStatus.OK);
      data.release();

      assertThat(Files.readString(Path.of("/proc/self/maps"))).doesNotContain(directory.toString());
    }
  }
}
