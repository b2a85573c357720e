package io.sandrift.server.store.layer;

import io.sandrift.volume.lineage.View;
import java.util.List;

/**
 * A range of layer numbers, packed into a non-negative {@code long}. Two filters that don't {@link
 * #overlap} have no common number, so a scan can skip most stripe units without reading them.
 * Numbers rise with time, so a search for recent changes skips all units that have only old layers.
 *
 * <p>The upper bits hold the highest number, and the lower bits its distance from the lowest. A
 * value that doesn't fit widens the range. The base layer is left out, since every view has it.
 */
public final class LayerNumberFilter {

  /** 17 years, since numbers are seconds. A wider range begins at the first number. */
  private static final int WIDTH_BITS = 29;

  private static final long MAX_WIDTH = (1L << WIDTH_BITS) - 1;

  /** Stands for all higher numbers too. */
  private static final long MAX_NUMBER = Long.MAX_VALUE >>> WIDTH_BITS;

  public static final long EMPTY = 0;
  public static final long ALL = Long.MAX_VALUE;

  private LayerNumberFilter() {}

  public static long of(List<Layer> layers) {
    long filter = EMPTY;
    for (Layer layer : layers) {
      filter = union(filter, of(layer.key()));
    }
    return filter;
  }

  public static long of(LayerKey layer) {
    return layer.isBase() ? EMPTY : pack(layer.number(), layer.number());
  }

  /** The layers that only one of two views includes. */
  public static long between(View one, View other) {
    return union(onlyIn(one, other), onlyIn(other, one));
  }

  private static long onlyIn(View view, View other) {
    long filter = EMPTY;
    for (View link = view; link != null; link = link.parent()) {
      View same = other;
      while (same != null && same.branch() != link.branch()) {
        same = same.parent();
      }
      filter = union(filter, range(same == null ? link.branch() : same.to(), link.to()));
    }
    return filter;
  }

  /** The numbers from {@code first} up to, but without, {@code end}. */
  static long range(long first, long end) {
    if (first >= end) {
      return EMPTY;
    }
    return first == 0 ? ALL : pack(first, end - 1);
  }

  /** The smallest range that contains both. */
  public static long union(long one, long other) {
    if (one == EMPTY || other == EMPTY) {
      return one | other;
    }
    return pack(Math.min(lowest(one), lowest(other)), Math.max(highest(one), highest(other)));
  }

  /** Whether a search for some numbers must read the layers that a filter describes. */
  public static boolean overlap(long wanted, long layers) {
    return wanted == ALL
        || (wanted != EMPTY
            && layers != EMPTY
            && lowest(wanted) <= highest(layers)
            && lowest(layers) <= highest(wanted));
  }

  private static long pack(long lowest, long highest) {
    long top = Math.min(highest, MAX_NUMBER);
    return top << WIDTH_BITS | Math.min(top - Math.min(lowest, top), MAX_WIDTH);
  }

  private static long highest(long filter) {
    return filter >>> WIDTH_BITS;
  }

  private static long lowest(long filter) {
    long width = filter & MAX_WIDTH;
    return width == MAX_WIDTH ? 1 : highest(filter) - width;
  }
}
