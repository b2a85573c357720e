package io.sandrift.server.store;

import static io.sandrift.server.store.CompressedStore.BLOCK;
import static io.sandrift.server.store.CompressedStore.GRAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.checksum.BlockChecksum;
import io.sandrift.server.store.checksum.ReadSource;
import io.sandrift.server.store.history.GrainHistory;
import io.sandrift.server.store.history.HistoryPart;
import io.sandrift.server.store.layer.LayerKey;
import io.sandrift.volume.lineage.View;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A store is killed while it writes what was copied from another one. */
@Tag("S12")
class InterruptedCopyTest {

  @Test
  void anUnverifiedBlockNeverHasAValidChecksum(@TempDir Path directory) throws Exception {
    try (CompressedStore store = CompressedStore.plain(directory, 1)) {
      HistoryPart part = twoGrainsWithUnverifiedFirstBlock(store);
      byte[] other = new byte[2 * GRAIN];
      Arrays.fill(other, (byte) 9);
      store.write(View.PLAIN, 0, other);
      store.disk.flush();

      store.disk.crashAfter(1);
      CompletableFuture<IoStatus> restored = new CompletableFuture<>();
      store.disk.volume.restoreHistory(0, part, false, restored::complete);
      restored.join();
      assertThat(store.disk.hasCrashed()).isTrue();
      store.disk.restart(CrashingStore.End.KILL, new Random(1));

      assertThat(store.salvage(0, BLOCK).doubted().get(0)).isTrue();
    }
  }

  private static HistoryPart twoGrainsWithUnverifiedFirstBlock(CompressedStore store) {
    CompletableFuture<HistoryPart> read = new CompletableFuture<>();
    store.disk.volume.readHistory(
        0, HistoryPart.Place.startOf(0), 2, ReadSource.CACHE, read::complete);
    List<GrainHistory> grains = read.join().onHeap().grains();
    read.join().release();
    HistoryPart.UnverifiedBlock block =
        new HistoryPart.UnverifiedBlock(LayerKey.BASE, 0, BlockChecksum.withheld(7));
    return new HistoryPart(0, grains, List.of(block), false);
  }
}
