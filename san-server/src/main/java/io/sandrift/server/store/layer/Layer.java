package io.sandrift.server.store.layer;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * A snapshot layer: the blocks that one branch (a volume or a clone) changed in a stripe unit
 * between two snapshots. Immutable.
 *
 * <p>A layer's index record may reach the disk before the data that it refers to. So a block that
 * is new in a layer is <em>pending</em>, tagged with the flush generation in which it was written,
 * until a flush has synced that generation. After a power cut, pending blocks are dropped, and
 * those of older layers become visible again.
 *
 * <p>See docs/decisions/0012-snapshots.md.
 */
public final class Layer {

  /** For each grain, the bits of its two masks that a generation has set. */
  static final class Pending {
    final long generation;
    final int[] masks;

    Pending(long generation, int[] masks) {
      this.generation = generation;
      this.masks = masks;
    }
  }

  private final LayerKey key;
  private final long[] patches;
  private final List<Pending> pending;

  Layer(LayerKey key, long[] patches, List<Pending> pending) {
    this.key = key;
    this.patches = patches;
    this.pending = List.copyOf(pending);
  }

  public static Layer empty(LayerKey key, int grains) {
    return new Layer(key, new long[grains], List.of());
  }

  /** The one layer of a plain unit. */
  public static Layer plain(int grains) {
    long[] patches = new long[grains];
    Arrays.fill(patches, Patch.WHOLE.packed());
    return new Layer(LayerKey.BASE, patches, List.of());
  }

  public LayerKey key() {
    return key;
  }

  public int grains() {
    return patches.length;
  }

  public Patch patch(int grain) {
    return Patch.unpack(patches[grain]);
  }

  public boolean has(int grain) {
    return patches[grain] != 0;
  }

  public boolean hasAny(Predicate<Patch> test) {
    for (long patch : patches) {
      if (test.test(Patch.unpack(patch))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Whether the layer needs an index record: it is neither empty nor implied by the unit's main
   * extent slot.
   */
  public boolean needsRecord(long synced) {
    if (key.isBase() && generation() <= synced && !hasAny(patch -> !patch.equals(Patch.WHOLE))) {
      return false;
    }
    for (long patch : patches) {
      if (patch != 0) {
        return true;
      }
    }
    return false;
  }

  /** The newest generation with pending blocks; 0 if there is none. */
  public long generation() {
    long newest = 0;
    for (Pending blocks : pending) {
      newest = Math.max(newest, blocks.generation);
    }
    return newest;
  }

  public boolean isPending(int grain, long synced) {
    return pendingMasks(grain, synced) != 0;
  }

  /** The layer as it is after a power cut. */
  public Layer withoutPending(long synced) {
    long[] kept = new long[patches.length];
    for (int grain = 0; grain < kept.length; grain++) {
      int lost = pendingMasks(grain, synced);
      Patch patch = patch(grain);
      kept[grain] = patch.with(patch.held() & ~lost, patch.zeroed() & ~(lost >>> 16)).packed();
    }
    return new Layer(key, kept, List.of());
  }

  private int pendingMasks(int grain, long synced) {
    int masks = 0;
    for (Pending blocks : pending) {
      masks |= blocks.generation > synced ? blocks.masks[grain] : 0;
    }
    return masks & (int) patches[grain];
  }

  List<Pending> pending() {
    return pending;
  }

  int heapBytes() {
    return 96 + 8 * patches.length + pending.size() * (40 + 4 * patches.length);
  }

  public Draft draft() {
    return new Draft(this);
  }

  /** A layer that is being changed, by one thread. */
  public static final class Draft {
    private final Layer old;
    private final long[] patches;
    private final int[] added;

    private Draft(Layer old) {
      this.old = old;
      this.patches = old.patches.clone();
      this.added = new int[patches.length];
    }

    public Patch patch(int grain) {
      return Patch.unpack(patches[grain]);
    }

    public void set(int grain, Patch patch) {
      patches[grain] = patch.packed();
    }

    public void markPending(int grain, int held, int zeroed) {
      added[grain] |= Patch.masks(held, zeroed);
    }

    /**
     * Ends the draft.
     *
     * @param generation of the blocks that were marked
     * @param synced generations up to this one are forgotten
     */
    public Layer finish(long generation, long synced) {
      List<Pending> pending = new ArrayList<>(2);
      for (Pending blocks : old.pending) {
        if (blocks.generation == generation) {
          Arrays.setAll(added, grain -> added[grain] | blocks.masks[grain]);
        } else if (blocks.generation > synced) {
          pending.add(blocks);
        }
      }
      for (int masks : added) {
        if (masks != 0) {
          pending.add(new Pending(generation, added));
          break;
        }
      }
      return new Layer(old.key, patches, pending);
    }
  }
}
