package io.sandrift.server.store.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.server.store.ManualLoop;
import io.sandrift.volume.catalog.VolumeId;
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
  private final InlineIo inline = new InlineIo(true);
  private final List<String> ends = new ArrayList<>();

  @Test
  void oneThreadServesABatchAndHandsOnWhatIsStillMissing() throws Exception {
    MissedReads misses = new MissedReads(inline, handOffs::add, atOnce::add, () -> 0);
    missInOneTurn(misses, read("late", false), read("early", true), read("newest", false));

    handOffs.remove().run();

    assertThat(ends).containsExactly("newest waited", "early was cached");
    handOffs.remove().run();
    assertThat(ends).endsWith("late waited");
    assertThat(handOffs).isEmpty();
  }

  @Test
  void onASlowDiskNoShortReadWaitsForAnother() throws Exception {
    AtomicLong clock = new AtomicLong();
    MissedReads misses =
        new MissedReads(
            inline, handOffs::add, atOnce::add, () -> clock.addAndGet(MissedReads.QUICK_NANOS + 1));
    for (int i = 0; i < 2; i++) {
      misses.readAlone(read("slow", false));
      handOffs.remove().run();
    }
    missInOneTurn(misses, read("a", true), read("b", true));

    misses.readAlone(read("c", false));
    misses.readAlone(read("long", false));
    assertThat(atOnce).hasSize(3);
    assertThat(handOffs).hasSize(1);
  }

  @Test
  void oneLongWaitDoesNotMakeADiskSlow() {
    assertThat(depthAfter("L")).isEqualTo(MissedReads.QUICK_DEPTH);
    assertThat(depthAfter("LssLssL")).isEqualTo(MissedReads.QUICK_DEPTH);
  }

  @Test
  void aDiskThatIsQuickOnlyNowAndThenServesOneReadAtATime() {
    assertThat(depthAfter("LL")).isEqualTo(1);
    assertThat(depthAfter("LLLsLsLss")).isEqualTo(1);
  }

  @Test
  void aSlowDiskIsQuickAgainAfterFourShortWaits() {
    assertThat(depthAfter("L".repeat(100) + "sss")).isEqualTo(1);
    assertThat(depthAfter("L".repeat(100) + "ssss")).isEqualTo(MissedReads.QUICK_DEPTH);
  }

  @Test
  void hitsOfTheCacheDoNotMakeASlowDiskQuick() {
    assertThat(depthAfter("LL" + "h".repeat(100))).isEqualTo(1);
  }

  /** Each letter is a long wait, a short wait, or a hit of the cache. */
  private int depthAfter(String waits) {
    AtomicLong clock = new AtomicLong();
    AtomicLong step = new AtomicLong();
    MissedReads misses =
        new MissedReads(inline, Runnable::run, Runnable::run, () -> clock.addAndGet(step.get()));
    for (int i = 0; i < waits.length(); i++) {
      step.set(waits.charAt(i) == 'L' ? MissedReads.QUICK_NANOS + 1 : 0);
      misses.readAlone(read("timed", waits.charAt(i) == 'h'));
    }
    return misses.usefulDepth();
  }

  @Test
  void aFullQueueRefusesTheWholeBatch() throws Exception {
    MissedReads misses =
        new MissedReads(
            inline,
            work -> {
              throw new RejectedExecutionException();
            },
            atOnce::add,
            () -> 0);
    missInOneTurn(misses, read("a", true), read("b", true));

    assertThat(ends).containsExactly("a refused", "b refused");
  }

  private static void missInOneTurn(MissedReads misses, MissedReads.Read... reads)
      throws Exception {
    ManualLoop.callsOf(() -> List.of(reads).forEach(read -> misses.read(VolumeId.random(), read)))
        .forEach(ManualLoop::make);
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
      public boolean readWaiting() {
        ends.add(name + " waited");
        return !isCached;
      }

      @Override
      public void refuse() {
        ends.add(name + " refused");
      }
    };
  }
}
