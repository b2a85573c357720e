package io.sandrift.server.store.layer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Draws;
import io.sandrift.volume.lineage.View;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("S11")
class LayerNumberFilterTest {

  private static final long NOW = 1_800_000_000;
  private static final long DAY = 86_400;

  /** Rising numbers whose gaps also exceed the filter's width and its highest number. */
  private static long after(long number, Draws draw) {
    return number + draw.aLong(1, draw.oneOf(2L, 100L, DAY, 1L << 29, 1L << 35, 1L << 50));
  }

  @Test
  void noLayerThatTellsTwoViewsApartIsExcluded() {
    Draws.each(
        2000,
        draw -> {
          List<View> views = new ArrayList<>(List.of(View.PLAIN));
          List<LayerKey> layers = new ArrayList<>(List.of(LayerKey.BASE));
          long number = 0;
          for (int step = draw.anInt(1, 10); step > 0; step--) {
            number = after(number, draw);
            View of = draw.oneOf(views);
            View next =
                of.isWritable()
                    ? new View(of.branch(), number, number, of.parent())
                    : new View(number, number, View.NOW, of);
            views.add(next);
            layers.add(new LayerKey(next.branch(), number));
          }
          View one = draw.oneOf(views);
          View other = draw.oneOf(views);
          List<LayerKey> unit = draw.list(1, 4, () -> draw.oneOf(layers));

          if (unit.stream().anyMatch(layer -> layer.isIn(one) != layer.isIn(other))) {
            assertThat(LayerNumberFilter.overlap(LayerNumberFilter.between(one, other), of(unit)))
                .as("%s between %s and %s", unit, one, other)
                .isTrue();
          }
        });
  }

  @Test
  void aRangeOverlapsEachFilterWithOneOfItsNumbers() {
    Draws.each(
        2000,
        draw -> {
          long first = after(-1, draw);
          long end = after(first, draw);
          List<LayerKey> unit = new ArrayList<>(draw.list(0, 3, () -> layer(after(-1, draw))));
          unit.add(draw.anInt(0, unit.size()), layer(draw.aLong(first, end - 1)));
          long start = after(0, draw);
          long another =
              draw.aBoolean()
                  ? LayerNumberFilter.EMPTY
                  : LayerNumberFilter.range(start, after(start, draw));
          long wanted = LayerNumberFilter.union(LayerNumberFilter.range(first, end), another);

          assertThat(of(unit)).isNotNegative();
          assertThat(LayerNumberFilter.overlap(wanted, of(unit))).isTrue();
        });
  }

  @Test
  void theChangesOfADayExcludeAUnitWithYearsOfOlderLayers() {
    List<LayerKey> unit =
        LongStream.rangeClosed(2, 1800).mapToObj(days -> layer(NOW - days * DAY)).toList();

    assertThat(
            LayerNumberFilter.overlap(
                LayerNumberFilter.between(point(NOW - DAY), point(NOW)), of(unit)))
        .isFalse();
  }

  @Test
  void aDeletedSnapshotFreesNothingInUnitsThatChangedOnlyAtOtherTimes() {
    View deleted = point(NOW - 2 * DAY);
    View next = point(NOW - DAY);
    View volume = new View(0, next.to(), View.NOW, null);
    long freed =
        new LiveViews(List.of(next, volume))
            .freedSince(new LiveViews(List.of(deleted, next, volume)), NOW);

    assertThat(List.of(layer(deleted.to() - 1), layer(deleted.to()), layer(next.to())))
        .filteredOn(layer -> LayerNumberFilter.overlap(freed, of(List.of(LayerKey.BASE, layer))))
        .containsExactly(layer(deleted.to()));
  }

  private static View point(long number) {
    return new View(0, number, number, null);
  }

  private static LayerKey layer(long number) {
    return new LayerKey(0, number);
  }

  private static long of(List<LayerKey> layers) {
    return layers.stream()
        .mapToLong(LayerNumberFilter::of)
        .reduce(LayerNumberFilter.EMPTY, LayerNumberFilter::union);
  }
}
