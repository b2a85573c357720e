package io.sandrift.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.EventExecutor;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.Requests;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Location;
import io.sandrift.server.store.InterceptedFiles;
import io.sandrift.server.store.LineageStore;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.stripe.StripeLayout;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which syncs of a real store include the checksums. */
@Tag("S12")
class LineageStorageTest {
  private static final VolumeId ID = new VolumeId(new UUID(1, 1));
  private static final int UNIT = 1 << 20;

  private final EventExecutor thread = new DefaultEventExecutor();
  private final ReplicaLoop loop = new ReplicaLoop(thread, Optional::empty);
  private final AtomicInteger checksumSyncs = new AtomicInteger();
  private volatile boolean failsChecksumSyncs;
  private Disk disk;
  private LineageStorage storage;

  @BeforeEach
  void open(@TempDir Path directory) throws Exception {
    disk = Disk.open(1, InterceptedFiles.opener(directory, this::before));
    LineageStore extents = disk.store().replica(ID, UNIT);
    Location location = new Location(disk, extents, disk.ledger().volume(ID, 1));
    storage = LineageStorage.of(new StripeLayout(UNIT, 1), location, loop);
    write(1);
    run(storage::syncWithChecksums);
    write(2);
    checksumSyncs.set(0);
  }

  @AfterEach
  void close() {
    disk.close();
    thread.shutdownGracefully(0, 5, TimeUnit.SECONDS);
  }

  @Test
  void aFlushDoesNotPayForTheChecksums() throws Exception {
    assertThat(run(storage::sync)).isTrue();

    assertThat(checksumSyncs).hasValue(0);
  }

  @Test
  void theSyncOfAnIdleVolumeMakesItsChecksumsDurableOnce() throws Exception {
    assertThat(run(storage::syncWithChecksums)).isTrue();
    assertThat(checksumSyncs).hasValue(1);

    assertThat(run(storage::syncWithChecksums)).isTrue();
    assertThat(checksumSyncs).hasValue(1);
  }

  @Test
  void theSyncOfAnIdleVolumeFailsWithThatOfItsChecksums() throws Exception {
    failsChecksumSyncs = true;

    assertThat(run(storage::syncWithChecksums)).isFalse();
  }

  private void before(Path file, String method, Object[] arguments) throws IOException {
    if (method.equals("sync") && file.getFileName().toString().startsWith("sums-")) {
      checksumSyncs.incrementAndGet();
      if (failsChecksumSyncs) {
        throw new IOException("Input/output error");
      }
    }
  }

  private void write(int value) {
    byte[] block = new byte[4096];
    Arrays.fill(block, (byte) value);
    CompletableFuture<IoStatus> written = new CompletableFuture<>();
    storage
        .extents()
        .submitUnlogged(
            Requests.write(
                0, 0, Unpooled.wrappedBuffer(block), 0, block.length, written::complete));
    assertThat(written.join()).isEqualTo(IoStatus.OK);
  }

  private boolean run(Consumer<Consumer<Boolean>> sync) throws Exception {
    CompletableFuture<Boolean> isDone = new CompletableFuture<>();
    loop.soon(() -> sync.accept(isDone::complete));
    return isDone.get(60, TimeUnit.SECONDS);
  }
}
