package io.sandrift.server.store;

import static io.sandrift.server.store.Disk.filled;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.Requests;
import io.sandrift.server.block.Stage;
import io.sandrift.server.store.file.VolatileFiles;
import io.sandrift.volume.catalog.VolumeId;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each kind of request, over the end of a unit, with and without extents, and on a bad disk. */
@Tag("S11")
class LineageStoreTest {

  private static final int UNIT = 4096;
  private static final VolumeId A = VolumeId.parse("00000000-0000-0000-0000-00000000000a");

  @TempDir Path directory;
  private final VolatileFiles files = new VolatileFiles();
  private ExtentStore store;
  private Stage volume;
  private Disk disk;

  @BeforeEach
  void begin() throws Exception {
    store = ExtentStore.open(directory, StoreOptions.DEFAULT, files);
    volume = store.replica(A, UNIT);
    disk = new Disk(volume);
  }

  @AfterEach
  void end() {
    files.setFailures(null, null);
    store.close();
  }

  private record Answer(IoStatus status, int mismatch) {}

  private interface Request {
    void send(ByteBuf bytes, CompletableFuture<Answer> answer);
  }

  /** Sends bytes that begin at index 3 of their buffer. */
  private static Answer send(byte[] bytes, Request request) throws Exception {
    ByteBuf buffer = Unpooled.directBuffer().writeZero(3).writeBytes(bytes);
    CompletableFuture<Answer> answer = new CompletableFuture<>();
    request.send(buffer, answer);
    try {
      return answer.get(20, TimeUnit.SECONDS);
    } finally {
      buffer.release();
    }
  }

  private IoStatus or(long unit, int offset, byte[] bytes) throws Exception {
    return send(
            bytes,
            (buffer, answer) ->
                volume.submit(
                    Requests.or(
                        unit,
                        offset,
                        buffer,
                        3,
                        bytes.length,
                        status -> answer.complete(new Answer(status, 0)))))
        .status();
  }

  private Answer compareAndWrite(long unit, int offset, byte[] expectedAndNew) throws Exception {
    return send(
        expectedAndNew,
        (buffer, answer) ->
            volume.submit(
                Requests.compareAndWrite(
                    unit,
                    offset,
                    buffer,
                    3,
                    expectedAndNew.length / 2,
                    (request, status) ->
                        answer.complete(new Answer(status, request.mismatchOffset())))));
  }

  private static byte[] joined(byte[] first, byte[] second) {
    return Unpooled.wrappedBuffer(first, second).copy().array();
  }

  @Test
  void orKeepsTheBitsThatThereWere() throws Exception {
    disk.write(0, 8, filled(2, 0x0f));
    disk.write(0, 10, filled(2, 0x81));
    assertThat(or(0, 8, filled(4, 0x30))).isEqualTo(IoStatus.OK);
    assertThat(disk.read(0, 7, 6)).containsExactly(0, 0x3f, 0x3f, 0xb1, 0xb1, 0);
  }

  @Test
  void aMiscompareSaysWhereTheFirstDifferenceIsAndWritesNothing() throws Exception {
    disk.write(1, 2, filled(2, 1));
    disk.write(1, 0, filled(2, 2));
    assertThat(compareAndWrite(1, 0, joined(filled(4, 2), filled(4, 9))))
        .isEqualTo(new Answer(IoStatus.MISCOMPARE, 2));
    assertThat(disk.read(1, 0, 2)).isEqualTo(filled(2, 2));
    assertThat(compareAndWrite(1, 0, joined(filled(2, 2), filled(2, 9))))
        .isEqualTo(new Answer(IoStatus.OK, 0));
    assertThat(disk.read(1, 0, 2)).isEqualTo(filled(2, 9));
  }

  @Test
  void eachUnitSaysWhetherItHasAnExtent() throws Exception {
    disk.write(3, 0, filled(1, 1));
    disk.write(5, 0, filled(1, 1));
    CompletableFuture<BitSet> found = new CompletableFuture<>();
    volume.submit(
        Requests.allocation(3, 3, (request, status) -> found.complete(request.allocated())));
    assertThat(found.get(20, TimeUnit.SECONDS)).isEqualTo(BitSet.valueOf(new long[] {0b101}));
  }

  @Test
  void freedSpaceIsNoLongerCounted() throws Exception {
    disk.write(0, 0, filled(UNIT, 1));
    disk.write(1, 0, filled(UNIT, 1));
    assertThat(store.allocatedBytes(A)).isEqualTo(2 * UNIT);
    assertThat(disk.zero(0, 0, UNIT)).isEqualTo(IoStatus.OK);
    assertThat(disk.zero(0, 0, UNIT)).as("again").isEqualTo(IoStatus.OK);
    assertThat(store.allocatedBytes(A)).isEqualTo(UNIT);
    assertThat(disk.zero(1, 0, UNIT - 1)).isEqualTo(IoStatus.OK);
    assertThat(disk.zero(1, 1, UNIT - 1)).isEqualTo(IoStatus.OK);
    assertThat(store.allocatedBytes(A)).as("of which all was zeroed in parts").isZero();
  }

  @Test
  void bytesWrittenSinceTheLastFlushCountAsUnflushed() throws Exception {
    disk.write(0, 0, filled(512, 1));
    disk.write(0, 100, filled(100, 1));
    assertThat(store.activity().dirtyBytes()).isEqualTo(612);
    disk.flush();
    assertThat(store.activity().dirtyBytes()).isZero();
  }

  @Test
  void aDiskThatFailsIsNotSaidToBeFull() throws Exception {
    disk.write(0, 0, filled(UNIT, 1));
    files.setFailures("Input/output error", null);
    assertThat(disk.write(0, 0, filled(16, 2))).isEqualTo(IoStatus.MEDIUM_ERROR);
    assertThat(disk.write(1, 0, filled(16, 2))).isEqualTo(IoStatus.MEDIUM_ERROR);
    assertThat(or(0, UNIT - 2, filled(2, 2))).isEqualTo(IoStatus.MEDIUM_ERROR);
    assertThat(disk.zero(0, 0, 16)).isEqualTo(IoStatus.MEDIUM_ERROR);
    assertThat(disk.isAllocated(1)).isFalse();
    assertThat(disk.read(0, 0, UNIT)).isEqualTo(filled(UNIT, 1));
  }

  @Test
  void aQuotaThatIsUsedUpIsAFullDisk() throws Exception {
    files.setFailures("Disk quota exceeded", null);
    assertThat(disk.write(0, 0, filled(16, 2))).isEqualTo(IoStatus.NO_SPACE);
  }

  /** Neither is taken for zeros, nor compared, nor written back. */
  @Test
  void anUnreadableRangeIsAnError() throws Exception {
    disk.write(0, 0, filled(UNIT, 1));
    files.setFailures(null, "Input/output error");
    assertThat(
            send(
                    new byte[16],
                    (buffer, answer) ->
                        volume.submit(
                            Requests.read(
                                0,
                                0,
                                buffer,
                                3,
                                16,
                                status -> answer.complete(new Answer(status, 0)))))
                .status())
        .isEqualTo(IoStatus.MEDIUM_ERROR);
    assertThat(or(0, 0, filled(16, 0xff))).isEqualTo(IoStatus.MEDIUM_ERROR);
    assertThat(compareAndWrite(0, 0, new byte[32]).status()).isEqualTo(IoStatus.MEDIUM_ERROR);
    files.setFailures(null, null);
    assertThat(disk.read(0, 0, UNIT)).isEqualTo(filled(UNIT, 1));
  }

  @Test
  void aDeletedVolumeAnswersNobodyWithZeros() throws Exception {
    disk.write(0, 0, filled(UNIT, 1));
    store.delete(A);
    for (long unit = 0; unit < 2; unit++) {
      long at = unit;
      assertThat(
              send(
                      new byte[16],
                      (buffer, answer) ->
                          volume.submit(
                              Requests.read(
                                  at,
                                  0,
                                  buffer,
                                  3,
                                  16,
                                  status -> answer.complete(new Answer(status, 0)))))
                  .status())
          .isEqualTo(IoStatus.UNAVAILABLE);
      assertThat(disk.write(unit, 0, filled(16, 1))).isEqualTo(IoStatus.UNAVAILABLE);
      assertThat(disk.zero(unit, 0, 16)).isEqualTo(IoStatus.UNAVAILABLE);
      assertThat(compareAndWrite(unit, 0, new byte[32]).status()).isEqualTo(IoStatus.UNAVAILABLE);
      CompletableFuture<IoStatus> allocation = new CompletableFuture<>();
      volume.submit(Requests.allocation(unit, 1, (request, status) -> allocation.complete(status)));
      assertThat(allocation.get(20, TimeUnit.SECONDS)).isEqualTo(IoStatus.UNAVAILABLE);
    }
    assertThat(disk.flush()).isEqualTo(IoStatus.UNAVAILABLE);
  }

  @Test
  void afterTheEndNothingIsDoneOnOtherThreads() throws Exception {
    store.close();
    assertThat(or(0, 0, filled(16, 1))).isEqualTo(IoStatus.UNAVAILABLE);
  }
}
