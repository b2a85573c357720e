package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.BitSet;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("S12")
class GrainSetTest {

  @ParameterizedTest(name = "seed and grain {0}")
  @ValueSource(ints = {1, 700, 4096})
  void itAgreesWithABitSet(int grain) {
    Random random = new Random(grain);
    GrainSet set = new GrainSet();
    BitSet model = new BitSet();
    for (int step = 0; step < 3000; step++) {
      int from = 16_384 + (random.nextInt(40) - 4) * grain;
      int to = from + random.nextInt(random.nextBoolean() ? 3 : 12) * grain;
      boolean isMember = random.nextBoolean();
      set.set(from, to, isMember);
      model.set(from, to, isMember);

      BitSet runs = new BitSet();
      set.forEachRun(runs::set);
      int asked = Math.max(0, 16_384 + (random.nextInt(50) - 4) * grain - random.nextInt(2));
      assertThat(runs).isEqualTo(model);
      assertThat(set.size()).isEqualTo(model.cardinality());
      assertThat(set.next(asked)).isEqualTo(model.nextSetBit(asked));
      assertThat(set.contains(asked)).isEqualTo(model.get(asked));
    }
  }

  @Test
  void grainsAtBothEndsOfTheLargestPartitionTakeLittleHeap() {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    GrainSet set = new GrainSet();
    set.add(0, 1);
    set.add((1 << 30) - 1, 1 << 30);
    int size = set.within(set.copy()).size();

    assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(4 << 20);
    assertThat(size).isEqualTo(2);
  }
}
