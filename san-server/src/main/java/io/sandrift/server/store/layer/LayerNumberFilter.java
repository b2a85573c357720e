package io.sandrift.server.store.layer;

import io.sandrift.volume.lineage.View;
import java.util.List;

/**
 * A Bloom-like filter of layer numbers in the lower bits of a {@code long}, where several numbers
 * share a bit. Two filters without a common bit have no common number, so a scan can skip most
 * stripe units without reading them.
 */
public final class LayerNumberFilter {

  /** A prime, so that the snapshots of a schedule spread over all bits. */
  public static final int BITS = 61;

  public static final long ALL = (1L << BITS) - 1;

  private LayerNumberFilter() {}

  public static long of(List<Layer> layers) {
    long filter = 0;
    for (Layer layer : layers) {
      filter |= of(layer.key());
    }
    return filter;
  }

  public static long of(LayerKey layer) {
    return 1L << (layer.number() % BITS);
  }

  /** The layers that only one of two views includes. */
  public static long between(View one, View other) {
    return onlyIn(one, other) | onlyIn(other, one);
  }

  private static long onlyIn(View view, View other) {
    long filter = 0;
    for (View link = view; link != null; link = link.parent()) {
      View same = other;
      while (same != null && same.branch() != link.branch()) {
        same = same.parent();
      }
      filter |= range(same == null ? link.branch() : same.to(), link.to());
    }
    return filter;
  }

  static long range(long first, long end) {
    long filter = 0;
    for (long number = first; number < end && filter != ALL; number++) {
      filter |= 1L << (number % BITS);
    }
    return filter;
  }
}
