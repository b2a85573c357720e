package io.sandrift.server.store.layer;

import io.sandrift.volume.lineage.View;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the blocks of a stripe unit that may differ between two views (volumes or snapshots). These
 * are the blocks that the two don't read from the same copy-on-write layer, so no data need to be
 * compared.
 */
public final class UnitDiff {

  /**
   * @param data the blocks that differ and have data in the second view
   * @param zeros those that have data in the first view only
   */
  public record OfGrain(int data, int zeros) {}

  private final List<Layer> layers;
  private final BitSet inSince = new BitSet();
  private final BitSet inTo = new BitSet();

  /**
   * @param since null for a view that is all zeros
   */
  public UnitDiff(UnitLayers unit, @Nullable View since, View to) {
    this.layers = unit.layers();
    for (int i = 0; i < layers.size(); i++) {
      inSince.set(i, since != null && layers.get(i).key().isIn(since));
      inTo.set(i, layers.get(i).key().isIn(to));
    }
  }

  public OfGrain of(int grain) {
    int openSince = BlockMasks.ALL;
    int openTo = BlockMasks.ALL;
    int gone = 0;
    int come = 0;
    for (int i = layers.size() - 1; i >= 0; i--) {
      Patch patch = layers.get(i).patch(grain);
      int before = inSince.get(i) ? patch.covered() & openSince : 0;
      int after = inTo.get(i) ? patch.covered() & openTo : 0;
      gone |= patch.held() & before & ~after;
      come |= patch.held() & after & ~before;
      openSince &= ~before;
      openTo &= ~after;
    }
    return new OfGrain(come, gone & ~come);
  }
}
