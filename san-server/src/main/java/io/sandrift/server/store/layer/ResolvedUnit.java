package io.sandrift.server.store.layer;

import io.sandrift.volume.lineage.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The block map of a stripe unit for one view (a volume or a snapshot). It tells from which slot of
 * the store's files each block is read, and to which copy-on-write layer it is written. The layers
 * that the view can't write are flattened, so that neither the map's size nor its speed depends on
 * their number. Immutable.
 */
public final class ResolvedUnit {

  private static final long[] NOTHING = {};

  private final View view;

  /** Grain (16 bits), blocks (16) and slot (32), by grain; no block is in two of them. */
  private final long[] frozen;

  /** The layers that the view may write, oldest first; more than one only after a deletion. */
  private final List<Layer> open;

  private ResolvedUnit(View view, long[] frozen, List<Layer> open) {
    this.view = view;
    this.frozen = frozen;
    this.open = List.copyOf(open);
  }

  public static ResolvedUnit of(UnitLayers unit, View view) {
    return resolve(view, NOTHING, unit.layers());
  }

  /** Whether this map shows the same data as that view. */
  public boolean isOf(View other) {
    return view.branch() == other.branch() && view.to() == other.to();
  }

  /**
   * The same for writes of its branch at another time; null if that needs layers which were
   * flattened.
   */
  public @Nullable ResolvedUnit forWrites(View writer) {
    if (writer.from() == view.from()) {
      return this;
    }
    return writer.from() < view.from() ? null : resolve(writer, frozen, open);
  }

  private static ResolvedUnit resolve(View view, long[] beneath, List<Layer> layers) {
    List<Layer> closed = new ArrayList<>();
    List<Layer> open = new ArrayList<>(1);
    for (Layer layer : layers) {
      LayerKey key = layer.key();
      if (key.isIn(view)) {
        (key.branch() == view.branch() && key.number() >= view.from() ? open : closed).add(layer);
      }
    }
    return new ResolvedUnit(view, closed.isEmpty() ? beneath : flatten(beneath, closed), open);
  }

  private static long[] flatten(long[] beneath, List<Layer> layers) {
    int grains = layers.get(0).grains();
    long[] flat = new long[beneath.length + grains * Math.min(BlockMasks.PER_GRAIN, layers.size())];
    int count = 0;
    int old = 0;
    for (int grain = 0; grain < grains; grain++) {
      int uncovered = BlockMasks.ALL;
      for (int i = layers.size() - 1; i >= 0 && uncovered != 0; i--) {
        Patch patch = layers.get(i).patch(grain);
        if ((patch.held() & uncovered) != 0) {
          flat[count++] = entry(grain, patch.held() & uncovered, patch.slot());
        }
        uncovered &= ~patch.covered();
      }
      for (; old < beneath.length && grainOf(beneath[old]) == grain; old++) {
        if ((blocksOf(beneath[old]) & uncovered) != 0) {
          flat[count++] = entry(grain, blocksOf(beneath[old]) & uncovered, (int) beneath[old]);
        }
      }
    }
    return Arrays.copyOf(flat, count);
  }

  public View view() {
    return view;
  }

  public List<Layer> open() {
    return open;
  }

  /** After a write has changed or added these layers. */
  public ResolvedUnit with(List<Layer> written) {
    List<Layer> layers = new ArrayList<>(open);
    for (Layer layer : written) {
      layers.removeIf(old -> old.key().compareTo(layer.key()) == 0);
      layers.add(layer);
    }
    layers.sort(Comparator.comparing(Layer::key));
    return new ResolvedUnit(view, frozen, layers);
  }

  /** Where a byte is read from; {@link Patch#NO_SLOT} if it is zero. */
  public int slotAt(int offset) {
    int grain = BlockMasks.grainOf(offset);
    int block = BlockMasks.at(offset);
    Layer layer = openLayerAt(offset);
    if (layer != null) {
      Patch patch = layer.patch(grain);
      return (patch.held() & block) != 0 ? patch.slot() : Patch.NO_SLOT;
    }
    // No entry is without blocks, so the search ends before the grain's first one.
    int first = -1 - Arrays.binarySearch(frozen, entry(grain, 0, 0));
    for (int i = first; i < frozen.length && grainOf(frozen[i]) == grain; i++) {
      if ((blocksOf(frozen[i]) & block) != 0) {
        return (int) frozen[i];
      }
    }
    return Patch.NO_SLOT;
  }

  /**
   * The number of the layer that a byte is written to. The layer of a deleted snapshot gets no new
   * blocks, so that it can be merged while writes continue.
   */
  public long targetAt(int offset) {
    Layer layer = openLayerAt(offset);
    return layer == null ? view.from() : layer.key().number();
  }

  /** Whether a byte is read from a layer that the view can't write. */
  public boolean isFrozenAt(int offset) {
    return openLayerAt(offset) == null;
  }

  private @Nullable Layer openLayerAt(int offset) {
    for (int i = open.size() - 1; i >= 0; i--) {
      if ((open.get(i).patch(BlockMasks.grainOf(offset)).covered() & BlockMasks.at(offset)) != 0) {
        return open.get(i);
      }
    }
    return null;
  }

  /** Whether any block is read from a slot. */
  public boolean hasData() {
    return (open.isEmpty() ? frozen : flatten(frozen, open)).length > 0;
  }

  /** An estimate. */
  public int heapBytes() {
    int bytes = 64 + 8 * frozen.length;
    for (Layer layer : open) {
      bytes += layer.heapBytes();
    }
    return bytes;
  }

  private static long entry(int grain, int blocks, int slot) {
    return (long) grain << 48 | (long) blocks << 32 | Integer.toUnsignedLong(slot);
  }

  private static int grainOf(long entry) {
    return (int) (entry >>> 48);
  }

  private static int blocksOf(long entry) {
    return (int) (entry >>> 32) & BlockMasks.ALL;
  }

  /** Where the blocks end that share the slot of the byte {@code at}; at most {@code end}. */
  public int endOfSlot(int at, int end) {
    int slot = slotAt(at);
    int to = BlockMasks.next(at);
    while (to < end && slotAt(to) == slot) {
      to += BlockMasks.BYTES;
    }
    return Math.min(to, end);
  }
}
