package io.sandrift.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class MissedReadsTest {
  private final Queue<Runnable> handOffs = new ArrayDeque<>();
  private final Queue<Runnable> atOnce = new ArrayDeque<>();
  private final List<String> ends = new ArrayList<>();

  @Test
  void oneThreadServesABatchAndHandsOnWhatIsStillMissing() {
    MissedReads misses = new MissedReads(handOffs::add, atOnce::add, () -> 0);
    assertThat(misses.add(read("late", false))).isTrue();
    assertThat(misses.add(read("early", true))).isFalse();
    misses.add(read("newest", false));

    misses.handOver();
    handOffs.remove().run();

    assertThat(ends).containsExactly("newest waited", "early was cached");
    handOffs.remove().run();
    assertThat(ends).endsWith("late waited");
    assertThat(handOffs).isEmpty();
    assertThat(misses.add(read("next", true))).as("begins a new batch").isTrue();
  }

  @Test
  void onASlowDiskNoShortReadWaitsForAnother() {
    AtomicLong clock = new AtomicLong();
    MissedReads misses =
        new MissedReads(
            handOffs::add, atOnce::add, () -> clock.addAndGet(MissedReads.QUICK_NANOS + 1));
    misses.readAlone(read("slow", false));
    handOffs.remove().run();
    misses.add(read("a", true));
    misses.add(read("b", true));

    misses.handOver();

    misses.readAlone(read("c", false));
    misses.readAlone(read("long", false));
    assertThat(atOnce).hasSize(3);
    assertThat(handOffs).hasSize(1);
  }

  @Test
  void aFullQueueRefusesTheWholeBatch() {
    MissedReads misses =
        new MissedReads(
            work -> {
              throw new RejectedExecutionException();
            },
            atOnce::add,
            () -> 0);
    misses.add(read("a", true));
    misses.add(read("b", true));

    misses.handOver();

    assertThat(ends).containsExactly("a refused", "b refused");
  }

  private MissedReads.Read read(String name, boolean isCached) {
    return new MissedReads.Read() {
      @Override
      public boolean isLong() {
        return name.equals("long");
      }

      @Override
      public boolean readCached() {
        return isCached && ends.add(name + " was cached");
      }

      @Override
      public void readWaiting() {
        ends.add(name + " waited");
      }

      @Override
      public void refuse() {
        ends.add(name + " refused");
      }
    };
  }
}
