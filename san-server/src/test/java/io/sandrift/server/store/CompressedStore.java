package io.sandrift.server.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.Unpooled;
import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.Requests;
import io.sandrift.server.store.checksum.ReadableSectors;
import io.sandrift.server.store.compression.SampleData;
import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.index.Savings;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.unit.UnitRecords;
import io.sandrift.volume.lineage.View;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/** A test fixture: a store whose first stripe units are compressed, and what they should read. */
final class CompressedStore implements AutoCloseable {
  static final int UNIT = 1 << 20;
  static final int GRAIN = BlockMasks.GRAIN_BYTES;
  static final int BLOCK = BlockMasks.BYTES;
  static final View SNAPSHOT = new View(0, 1, 1, null);
  static final View AFTER = new View(0, 1, View.NOW, null);

  final CrashingStore disk;
  final byte[] expected;

  private CompressedStore(Path directory, int units) throws Exception {
    disk = new CrashingStore(directory, UNIT);
    expected = SampleData.of(units * UNIT, 200, new Random(1));
    for (int at = 0; at < expected.length; at += UNIT) {
      disk.write(View.PLAIN, at, Arrays.copyOfRange(expected, at, at + UNIT));
    }
    disk.flush();
  }

  /** Its units are yet to be compressed. */
  static CompressedStore plain(Path directory, int units) throws Exception {
    return new CompressedStore(directory, units);
  }

  static CompressedStore of(Path directory, int units) throws Exception {
    CompressedStore store = plain(directory, units);
    store.compress();
    store.disk.flush();
    assertThat(store.savings().plainBytes()).isEqualTo(store.expected.length);
    return store;
  }

  void compress() {
    disk.volume.rewriter().compress(LongStream.range(0, expected.length / UNIT).boxed().toList());
  }

  boolean isCompressed(long unit) {
    UnitRecords records = disk.volume.records();
    return records.slots().compressed().contains(records.mainExtent(unit));
  }

  Savings savings() {
    return disk.store.compression().savings();
  }

  long usedBytes() {
    return disk.store.allocatedBytes(CrashingStore.ID);
  }

  void write(View view, int at, byte[] data) {
    disk.write(view, at, data);
    System.arraycopy(data, 0, expected, at, data.length);
  }

  void zero(View view, int at, int length) {
    disk.run(Operation.ZERO, view, at, length, new byte[0]);
    Arrays.fill(expected, at, at + length, (byte) 0);
  }

  IoStatus tryToRead(int at, int length) {
    CompletableFuture<IoStatus> ended = new CompletableFuture<>();
    disk.volume.submit(
        Requests.read(
            at / UNIT,
            at % UNIT,
            Unpooled.wrappedBuffer(new byte[length]),
            0,
            length,
            ended::complete));
    return ended.orTimeout(1, TimeUnit.MINUTES).join();
  }

  /** Reads what can be read of the first unit. */
  ReadableSectors salvage(int offset, int length) {
    CompletableFuture<ReadableSectors> found = new CompletableFuture<>();
    disk.volume.salvage(() -> View.PLAIN, 0, offset, length, found::complete);
    return found.join();
  }

  void repair(int offset, ReadableSectors good) {
    CompletableFuture<IoStatus> repaired = new CompletableFuture<>();
    disk.volume.repair(() -> View.PLAIN, 0, offset, good, null, repaired::complete);
    assertThat(repaired.join()).isEqualTo(IoStatus.OK);
  }

  void verify(View view) {
    assertThat(Arrays.mismatch(disk.read(view, expected.length), expected))
        .as("first wrong byte")
        .isEqualTo(-1);
  }

  /** Durably changes a byte of the first unit's slot, behind the store's back. */
  void corrupt(int offset) throws IOException {
    long position = positionOf(0) + offset;
    FileLayer.ExtentFile file = extents();
    ByteBuffer one = ByteBuffer.allocate(1);
    file.read(one, position);
    file.writeDurably(one.put(0, (byte) ~one.get(0)).flip(), position);
  }

  FileLayer.ExtentFile extents() {
    return disk.files.open(disk.directory.resolve("extents-1024k-0"));
  }

  long positionOf(long unit) {
    return disk.volume.records().mainExtent(unit) * UNIT;
  }

  void awaitReclaimed() {
    await()
        .pollInterval(Duration.ofMillis(5))
        .atMost(Duration.ofSeconds(30))
        .until(() -> disk.store.usage().reclaiming() == 0);
  }

  /** Leaves nothing beyond the reserve. */
  void fillDisk() {
    awaitReclaimed();
    disk.files.setUsableBytes(StoreOptions.DEFAULT.reserveBytes() - UNIT * 8);
    disk.store.space().disk().refresh(System.nanoTime());
  }

  @Override
  public void close() {
    disk.close();
  }
}
