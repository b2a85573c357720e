package io.sandrift.iscsi.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;

class ReceiveBuffersTest {
  private static final int HEADER = 48;
  private static final int DATA = 20_000;
  private static final int MOST = 64 * 1024;

  private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
  private final ReceiveBuffers buffers = new ReceiveBuffers(8192);

  @AfterEach
  void nothingIsLeaked() {
    buffers.clear();
    assertThat(usedBytes()).isZero();
  }

  @Test
  void dataThatComeInPartsAreCompletedInTheFirstBuffer() {
    ByteBuf probe = allocator.directBuffer();
    boolean hasAddresses = probe.hasMemoryAddress();
    probe.release();
    Assumptions.assumeTrue(hasAddresses, "this Java doesn't tell where buffers are");
    byte[] sent = new byte[DATA];
    new Random(1).nextBytes(sent);
    buffers.expect(HEADER, DATA);
    assertThat(receive(sent, 0, 1000)).isNull();
    ByteBuf data = receive(sent, 1000, DATA - 1000);
    assertThat(ByteBufUtil.getBytes(data)).isEqualTo(sent);
    assertThat(usedBytes()).isEqualTo(MOST);
    data.release();
  }

  @Test
  void shortDataDoNotKeepALongBufferAlive() {
    buffers.expect(HEADER, 512);
    ByteBuf data = receive(new byte[512], 0, 512);
    assertThat(usedBytes()).isEqualTo(512);
    data.release();
  }

  @Test
  void aHeaderWithoutItsDataHoldsNoMemory() {
    buffers.expect(HEADER, DATA);
    assertThat(receive(new byte[0], 0, 0)).isNull();
    assertThat(usedBytes()).isZero();
  }

  @Test
  void spareRoomInAForeignBufferIsNotUsed() {
    ByteBuf foreign = allocator.directBuffer(MOST).setByte(1000, 7).writerIndex(1000);
    buffers.expect(HEADER, DATA);
    assertThat(buffers.gather(allocator, foreign)).isNull();
    receive(new byte[DATA], 1000, DATA - 1000).release();
    assertThat(foreign.getByte(1000)).isEqualTo((byte) 7);
    foreign.release();
  }

  @Test
  void aFreshBufferEndsAfterAHeader() {
    buffers.received(MOST, MOST);
    buffers.expect(HEADER, DATA);
    assertThat(buffers.freshBytes(MOST)).isEqualTo(3 * (DATA + HEADER));
  }

  @Test
  void buffersGrowWhenFullAndShrinkWhenQuiet() {
    buffers.received(8192, 8192);
    assertThat(buffers.freshBytes(MOST)).isEqualTo(32_768);
    for (int i = 0; i < 100; i++) {
      buffers.received(HEADER, buffers.freshBytes(MOST));
    }
    assertThat(buffers.freshBytes(MOST)).isEqualTo(8192);
  }

  private ByteBuf receive(byte[] bytes, int from, int length) {
    ByteBuf received = buffers.next(allocator, MOST).writeBytes(bytes, from, length);
    try {
      return buffers.gather(allocator, received);
    } finally {
      received.release();
    }
  }

  private long usedBytes() {
    return allocator.metric().usedDirectMemory();
  }
}
