package io.sandrift.server.replication.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RangeLocksTest {

  private final RangeLocks ranges = new RangeLocks();
  private final List<String> begun = new ArrayList<>();
  private final Map<String, RangeLocks.Hold> holds = new HashMap<>();

  private void take(String name, long offset, long length) {
    ranges.take(
        new Range(offset, length),
        hold -> {
          begun.add(name);
          holds.put(name, hold);
        });
  }

  @Test
  void rangesThatOnlyTouchDontWaitForEachOther() {
    take("a", 0, 10);
    take("b", 10, 10);
    assertThat(begun).containsExactly("a", "b");
  }

  @Test
  void overlappingLocksWaitInOrderBehindEarlierWaiters() {
    take("a", 0, 10);
    take("b", 5, 10);
    take("c", 12, 2);
    take("d", 20, 1);
    assertThat(begun).containsExactly("a", "d");
    ranges.release(holds.get("a"));
    assertThat(begun).containsExactly("a", "d", "b");
    ranges.release(holds.get("b"));
    assertThat(begun).containsExactly("a", "d", "b", "c");
  }

  @Test
  void releasingALockTwiceFreesNoOtherLock() {
    take("a", 0, 10);
    ranges.release(holds.get("a"));
    take("b", 0, 10);
    ranges.release(holds.get("a"));
    take("c", 0, 10);
    assertThat(begun).containsExactly("a", "b");
  }
}
