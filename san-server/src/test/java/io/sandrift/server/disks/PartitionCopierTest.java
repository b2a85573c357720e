package io.sandrift.server.disks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Location;
import io.sandrift.server.replication.protocol.ReplicaRecord;
import io.sandrift.server.store.StoreOptions;
import io.sandrift.server.store.checksum.Recency;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import io.sandrift.volume.stripe.StripeLayout;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies the first of two partitions between two real stores. */
@Tag("S12")
class PartitionCopierTest {
  private static final StripeLayout LAYOUT = new StripeLayout(1 << 20, 2);
  private static final VolumeId ID = new VolumeId(new UUID(1, 1));

  @TempDir private Path directory;
  private Location source;
  private Location target;
  private PartitionCopier copier;
  private Recency recency = Recency.UNKNOWN;

  @BeforeEach
  void copyTheFirstUnit() throws Exception {
    source = open(1);
    target = open(2);
    run(source, BlockRequest.Operation.WRITE, 0, 1);
    run(source, BlockRequest.Operation.WRITE, 1, 1);
    copier = new PartitionCopier(LAYOUT, source, Map.of(0, target));
    copier.copyAll(() -> {});
  }

  @AfterEach
  void close() {
    for (Location location : List.of(source, target)) {
      location.disk().stop();
      location.disk().store().close();
      location.disk().ledger().close();
    }
  }

  @Test
  void onlyTheGivenPartitionsAreCopied() throws Exception {
    assertThat(run(target, BlockRequest.Operation.READ, 0, 0)).isEqualTo(1);
    assertThat(target.extents().isAllocated(1)).isFalse();
  }

  @Test
  void writesDuringTheCopyAreCopiedAgain() throws Exception {
    run(source, BlockRequest.Operation.WRITE, 0, 2);
    run(source, BlockRequest.Operation.WRITE, 2, 3);

    copier.copyWritten(Duration.ofMinutes(1));

    assertThat(run(target, BlockRequest.Operation.READ, 0, 0)).isEqualTo(2);
    assertThat(run(target, BlockRequest.Operation.READ, 2, 0)).isEqualTo(3);
  }

  @Test
  void theEndOfTheLargestVolumeIsCopiedAndFollowed() throws Exception {
    long last = (64L << 20) - 2;
    for (long unit = last - 40; unit <= last; unit += 2) {
      run(source, BlockRequest.Operation.WRITE, unit, 2);
    }

    copier.copyAll(() -> {});
    run(source, BlockRequest.Operation.WRITE, last, 3);
    assertThat(copier.backlog()).isOne();
    copier.copyWritten(Duration.ofMinutes(1));

    for (long unit = last - 40; unit <= last; unit += 2) {
      assertThat(run(target, BlockRequest.Operation.READ, unit, 0)).isEqualTo(unit < last ? 2 : 3);
    }
  }

  @Test
  void aUnitThatIsFreedDuringTheCopyIsFreedAtTheTarget() throws Exception {
    source.extents().erase(0);

    copier.copyWritten(Duration.ofMinutes(1));

    assertThat(target.extents().isAllocated(0)).isFalse();
  }

  @Test
  void marksAndTheRecordMoveWithTheData() throws Exception {
    ReplicaRecord record = new ReplicaRecord(7, 5, true);
    source.ledger().partition(0).mark(3, 2);
    source.ledger().partition(0).save(record, () -> {});

    copier.copyLedgers();

    assertThat(target.ledger().record(0)).isEqualTo(record);
    assertThat(target.ledger().partition(0).marks().stream()).containsExactly(3, 4);
  }

  @Test
  void aLeftoverRepairsUnnoticedDamageAtTheNewLocation() throws Exception {
    rot(2);

    repairFromLeftover();

    assertThat(run(target, BlockRequest.Operation.READ, 0, 0)).isEqualTo(1);
  }

  @Test
  void aLeftoverRepairsNoBlockThatHasChanged() throws Exception {
    run(target, BlockRequest.Operation.WRITE, 0, 2);
    rot(2);

    repairFromLeftover();

    assertThat(target.disk().store().damage().blocks()).isOne();
  }

  @Test
  void aLeftoverRepairsARuinedBlockThatIsKnownToBeUnchanged() throws Exception {
    ruinAtTheTarget();
    recency = Recency.SAME;

    repairFromLeftover();

    assertThat(run(target, BlockRequest.Operation.READ, 0, 0)).isEqualTo(1);
  }

  @Test
  void aLeftoverStaysIfOnlyTheChecksumSaysThatItHasARuinedBlock() throws Exception {
    ruinAtTheTarget();

    assertThatThrownBy(this::repairFromLeftover).hasMessageContaining("overwrite that block");
  }

  private void ruinAtTheTarget() throws Exception {
    Files.write(
        directory.resolve("d2/extents-1024k-0"),
        "rot".repeat(1000).getBytes(StandardCharsets.US_ASCII),
        StandardOpenOption.WRITE);
  }

  private void rot(int disk) throws Exception {
    Path extents = directory.resolve("d" + disk).resolve("extents-1024k-0");
    try (RandomAccessFile file = new RandomAccessFile(extents.toFile(), "rw")) {
      file.seek(7);
      file.write(9);
    }
  }

  private void repairFromLeftover() throws Exception {
    new OrphanedCopyRepair(
            target, source.disk(), source.extents(), () -> Map.of(0L, View.PLAIN), at -> recency)
        .run(LAYOUT, 0, () -> {});
  }

  private Location open(int number) throws Exception {
    Path path = directory.resolve("d" + number);
    Disk disk = Disk.open(number, path, new StoreOptions(0, 0, 2));
    return new Location(
        disk, disk.store().replica(ID, LAYOUT.unitBytes()), disk.ledger().volume(ID, 2));
  }

  /** Returns the first byte of the buffer afterwards. */
  private static int run(Location location, BlockRequest.Operation operation, long unit, int first)
      throws Exception {
    ByteBuf buffer = Unpooled.directBuffer(512).writeZero(512).setByte(0, first);
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    location
        .extents()
        .submit(
            new BlockRequest(
                operation, unit, 0, buffer, 0, 512, (request, status) -> ended.complete(status)));
    assertThat(ended.get(1, TimeUnit.MINUTES)).isEqualTo(IoStatus.OK);
    int found = buffer.getByte(0);
    buffer.release();
    return found;
  }
}
