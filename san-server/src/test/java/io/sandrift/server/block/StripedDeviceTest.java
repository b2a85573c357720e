package io.sandrift.server.block;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.sandrift.load.Seeded;
import io.sandrift.volume.stripe.StripeLayout;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Ten units and a half, over a replica in memory. */
class StripedDeviceTest {

  private static final int UNIT = StripeLayout.MIN_UNIT_BYTES;
  private static final int LENGTH = 10 * UNIT + UNIT / 2;

  private final MemoryReplica memory = new MemoryReplica(UNIT);
  private final StripeLayout layout = new StripeLayout(UNIT, 4);
  private final StripedDevice device = new StripedDevice(layout, LENGTH, memory);
  private final List<IoStatus> ends = new ArrayList<>();

  @Test
  void writesWithinAUnitAllCarryTheirDurability() {
    int size = UNIT;
    List<BlockRequest> writes = new ArrayList<>();
    StripedDevice held = new StripedDevice(new StripeLayout(size, 1), size, writes::add);
    for (int i = 0; i < 8; i++) {
      held.writeDurably(0, Unpooled.buffer(size), 0, size, ends::add);
    }

    assertThat(writes).hasSize(8).allMatch(BlockRequest::wantsDurability);
  }

  /** The same is done to an array; buffers begin anywhere, ranges cross units or don't. */
  @Seeded
  void deviceBehavesLikeOneByteArray(long seed) {
    Random random = new Random(seed);
    byte[] expected = new byte[LENGTH];
    for (int i = 0; i < 200; i++) {
      int size = 1 + random.nextInt(3 * UNIT);
      int offset = random.nextInt(LENGTH - size + 1);
      int index = random.nextInt(9);
      byte[] data = new byte[index + size];
      random.nextBytes(data);
      switch (random.nextInt(3)) {
        case 0 -> {
          device.write(offset, Unpooled.wrappedBuffer(data), index, size, ends::add);
          System.arraycopy(data, index, expected, offset, size);
        }
        case 1 -> {
          device.or(offset, Unpooled.wrappedBuffer(data), index, size, ends::add);
          for (int at = 0; at < size; at++) {
            expected[offset + at] |= data[index + at];
          }
        }
        default -> {
          device.zero(offset, size, ends::add);
          Arrays.fill(expected, offset, offset + size, (byte) 0);
        }
      }
    }
    assertThat(ends).hasSize(200).containsOnly(IoStatus.OK);
    assertThat(read(0, LENGTH)).isEqualTo(expected);
    assertThat(read(UNIT - 3, UNIT + 7))
        .isEqualTo(Arrays.copyOfRange(expected, UNIT - 3, 2 * UNIT + 4));
  }

  @Test
  void whollyZeroedUnitsTakeNoSpace() {
    write(0, 4 * UNIT);
    device.zero(UNIT / 2, 3L * UNIT, ends::add);
    assertThat(memory.allocatedUnits()).isEqualTo(2);
  }

  @Test
  void aCompareAndWriteWritesOnlyOverWhatWasExpected() {
    List<Integer> mismatches = new ArrayList<>();
    ByteBuf expectedThenNew = Unpooled.wrappedBuffer(new byte[] {9, 0, 0, 3, 4});
    EndListener completion =
        (request, status) -> {
          ends.add(status);
          mismatches.add(request.mismatchOffset());
        };
    device.compareAndWrite(UNIT + 6, expectedThenNew, 1, 2, completion);
    device.compareAndWrite(UNIT + 6, expectedThenNew, 1, 2, completion);
    assertThat(ends).containsExactly(IoStatus.OK, IoStatus.MISCOMPARE);
    assertThat(mismatches).containsExactly(0, 0);
    assertThat(read(UNIT + 6, 2)).containsExactly(3, 4);
  }

  /** Answered once, when the last part has ended, and with the failure of any of them. */
  @Test
  void aRequestEndsWithItsLastPartAndFailsWithAnyOfThem() {
    Deque<Runnable> parts = new ArrayDeque<>();
    MemoryReplica slow = new MemoryReplica(UNIT, parts::add);
    new StripedDevice(layout, LENGTH, slow)
        .write(UNIT - 1, Unpooled.buffer(UNIT + 2), 0, UNIT + 2, ends::add);
    assertThat(parts).hasSize(3);
    slow.failWith(IoStatus.NO_SPACE);
    parts.remove().run();
    slow.failWith(IoStatus.OK);
    parts.remove().run();
    assertThat(ends).isEmpty();
    parts.remove().run();
    assertThat(ends).containsExactly(IoStatus.NO_SPACE);
  }

  @Test
  void allocationIsReportedFromTheRequestedByte() {
    write(2 * UNIT, 3 * UNIT);
    assertThat(allocation(10)).isEqualTo(new AllocationRun(false, 2 * UNIT - 10));
    assertThat(allocation(2 * UNIT + 10)).isEqualTo(new AllocationRun(true, 3 * UNIT - 10));
    assertThat(allocation(5 * UNIT)).isEqualTo(new AllocationRun(false, LENGTH - 5 * UNIT));
    write(10 * UNIT, 1);
    assertThat(allocation(10 * UNIT + 1)).isEqualTo(new AllocationRun(true, UNIT / 2 - 1));
  }

  @Test
  void aSearchForWhatIsAllocatedEndsAfterSomeUnits() {
    device.grow(5000L * UNIT);
    assertThat(allocation(UNIT).length()).isEqualTo(4096L * UNIT);
  }

  @Test
  void aFlushOfARangeAsksForItsUnits() {
    List<Long> asked = new ArrayList<>();
    StripedDevice routed =
        device.by(
            request -> {
              asked.addAll(List.of(request.unit(), (long) request.length()));
              request.end(IoStatus.OK);
            });
    routed.flush(UNIT, UNIT, ends::add);
    routed.flush(UNIT - 1, UNIT + 2, ends::add);
    assertThat(asked).containsExactly(1L, 1L, 0L, 3L);
    device.flush(ends::add);
    device.flush(0, 1, ends::add);
    assertThat(memory.flushes()).isEqualTo(2);
    assertThat(ends).hasSize(4).containsOnly(IoStatus.OK);
  }

  @Test
  void allWhoSeeAVolumeSeeItGrowAndItNeverShrinks() {
    StripedDevice another = device.by(memory);
    device.grow(LENGTH);
    device.grow(LENGTH + 512);
    assertThat(another.length()).isEqualTo(LENGTH + 512);
    assertThat(another.unitBytes()).isEqualTo(UNIT);
    assertThatThrownBy(() -> another.grow(LENGTH)).isInstanceOf(IllegalArgumentException.class);
  }

  /** An example is this server's own route while it is being opened. */
  @Test
  void deviceWithoutARouteAnswersAndDoesNothing() {
    StripedDevice unrouted = StripedDevice.unrouted(layout, LENGTH);
    ByteBuf buffer = Unpooled.buffer(2).writeZero(2);
    unrouted.read(0, buffer, 0, 1, ends::add);
    unrouted.write(0, buffer, 0, 1, ends::add);
    unrouted.zero(0, 1, ends::add);
    unrouted.or(0, buffer, 0, 1, ends::add);
    unrouted.compareAndWrite(0, buffer, 0, 1, (request, status) -> ends.add(status));
    unrouted.allocation(0, (status, run) -> ends.add(status));
    unrouted.flush(ends::add);
    assertThat(ends).hasSize(7).containsOnly(IoStatus.UNAVAILABLE);
  }

  private AllocationRun allocation(long offset) {
    List<AllocationRun> runs = new ArrayList<>();
    device.allocation(offset, (status, run) -> runs.add(run));
    assertThat(runs).hasSize(1);
    return runs.get(0);
  }

  private void write(long offset, int size) {
    device.write(offset, Unpooled.buffer(size).writeZero(size), 0, size, status -> {});
  }

  /** Into the middle of a buffer whose other bytes stay as they were. */
  private byte[] read(long offset, int size) {
    byte[] bytes = new byte[size + 10];
    Arrays.fill(bytes, (byte) 0x55);
    device.read(offset, Unpooled.wrappedBuffer(bytes), 5, size, ends::add);
    assertThat(Arrays.copyOf(bytes, 5)).containsOnly(0x55);
    assertThat(Arrays.copyOfRange(bytes, size + 5, size + 10)).containsOnly(0x55);
    return Arrays.copyOfRange(bytes, 5, size + 5);
  }
}
