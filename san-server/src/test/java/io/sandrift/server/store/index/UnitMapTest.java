package io.sandrift.server.store.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class UnitMapTest {
  private static final List<Long> UNITS = List.of(1_000_000L, 0L, 1L, 511L, 512L, 8192L);

  private final NavigableMap<Long, Long> index = new ConcurrentSkipListMap<>();
  private Runnable afterRead = () -> {};
  private final UnitMap map =
      new UnitMap(
          (first, count) -> !index.subMap(first, first + count).isEmpty(),
          (first, end, sink) -> {
            index.subMap(first, end).forEach(sink::put);
            afterRead.run();
          });

  @BeforeEach
  void fill() {
    UNITS.forEach(unit -> put(unit, 3 * unit));
  }

  private void put(long unit, long slot) {
    index.put(unit, slot);
    map.put(unit, slot);
  }

  @Test
  void eachUnitHasTheSlotThatItWasGiven() {
    assertThat(UNITS).allMatch(unit -> map.get(unit) == 3 * unit).allMatch(map::isAtHand);
    assertThat(map.get(2)).isEqualTo(UnitMap.NONE);
  }

  @Test
  void onlyAUnitWithASlotNeedsALoad() {
    assertThat(map.isAtHand(1)).isFalse();
    assertThat(map.isAtHand(2)).isTrue();
  }

  @Test
  void onlyUnitsWithASlotAreGoneThrough() {
    assertThat(
            LongStream.iterate(
                0, unit -> unit != UnitMap.NONE, unit -> map.next(unit + 1, 2_000_000)))
        .containsExactlyElementsOf(index.keySet());
  }

  @Test
  void onlyUnusedPagesAreDropped() {
    map.get(0);
    for (int i = 0; i < UnitMap.MAX_AGE; i++) {
      map.get(512);
      map.age();
    }

    assertThat(map.isAtHand(0)).isFalse();
    assertThat(map.isAtHand(512)).isTrue();
  }

  @Test
  void aChangeDuringALoadIsKept() throws Exception {
    Thread writer = new Thread(() -> put(1, 77));
    afterRead =
        () -> {
          writer.start();
          await().until(() -> !writer.isAlive() || writer.getState() == Thread.State.WAITING);
        };

    map.get(0);
    writer.join();

    assertThat(map.get(1)).isEqualTo(77);
  }
}
