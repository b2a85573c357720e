package io.sandrift.server.monitoring.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledByteBufAllocator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("M3")
class MachineStatsTest {

  @Test
  void directMemoryOfEveryAllocatorIsCounted() {
    long before = MachineStats.directBytes();
    ByteBuf buffer = new UnpooledByteBufAllocator(true).directBuffer(64 << 20);
    try {
      assertThat(MachineStats.directBytes() - before).isBetween(60L << 20, 80L << 20);
    } finally {
      buffer.release();
    }
  }
}
