package io.sandrift.server.store.layer;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Plans the garbage collection of the snapshot layers in one grain (64 KiB range) of a stripe unit,
 * after snapshots or clones are deleted. Blocks that no view (a volume, snapshot or clone) reads
 * are dropped, and layers that the same views read are merged.
 *
 * <p>An unused place in the stripe unit's main extent, its full-size allocation, goes to the oldest
 * layer with data. A stripe unit that is the same in all views ends up wholly in its main extent.
 * None of this allocates a new slot in the store's files.
 */
public final class MergePlanner {

  private final LayerTree tree;
  private final LiveViews views;
  private final boolean isWhole;
  private final int grain;
  private final LayerTree.Grain masks;
  private final Map<LayerKey, Patch> present;
  private final Map<LayerKey, Patch> trimmed = new HashMap<>();
  private final List<MergePlan.Copy> copies = new ArrayList<>();
  private final Map<LayerKey, Patch> merged = new HashMap<>();

  private MergePlanner(
      UnitLayers unit, LayerTree tree, LiveViews views, boolean isWhole, int grain) {
    this.tree = tree;
    this.views = views;
    this.isWhole = isWhole;
    this.grain = grain;
    this.masks = tree.grain(grain);
    this.present = unit.patches(grain);
  }

  /** A plan for each grain that needs one. The unit must have data. */
  public static List<MergePlan> plan(UnitLayers unit, LiveViews views) {
    LayerTree tree = new LayerTree(unit, views);
    boolean isWhole =
        tree.nodes.size() == 1
            && tree.nodes.get(0).readers.cardinality() == views.count()
            && IntStream.range(0, unit.grains()).anyMatch(grain -> tree.grain(grain).held[0] != 0);
    List<MergePlan> plans = new ArrayList<>();
    for (int grain = 0; grain < unit.grains(); grain++) {
      new MergePlanner(unit, tree, views, isWhole, grain).addTo(plans);
    }
    return plans;
  }

  private void addTo(List<MergePlan> plans) {
    trim();
    if (tree.nodes.isEmpty()) {
      merged.putAll(trimmed);
    } else {
      LayerTree.Node inMainExtent = nodeForMainExtent();
      tree.nodes.forEach(node -> merge(node, node.index == inMainExtent.index));
    }
    merged.values().removeIf(Patch.NONE::equals);
    present.replaceAll((key, patch) -> patch.with(patch.held(), patch.zeroed() & ~patch.held()));
    if (!merged.equals(present)) {
      plans.add(new MergePlan(grain, trimmed, copies, merged));
    }
  }

  private void trim() {
    present.forEach((key, patch) -> trimmed.put(key, patch.without(BlockMasks.ALL)));
    int[] data = new int[tree.nodes.size()];
    for (LayerTree.Node node : tree.nodes) {
      int beneath = node.parent == null ? 0 : data[node.parent.index];
      int reached = masks.reached[node.index];
      for (int i = node.layers.size() - 1; i >= 0; i--) {
        Layer layer = node.layers.get(i);
        if (layer.has(grain)) {
          Patch patch = layer.patch(grain);
          // Zeros are needed only where they hide data.
          int zeroed = patch.zeroed() & ~patch.held() & reached & beneath;
          trimmed.put(layer.key(), patch.with(patch.held() & reached, zeroed));
          reached &= ~patch.covered();
        }
      }
      // Trimmed blocks no longer hide older ones.
      int hidden = masks.covered[node.index] & masks.reached[node.index];
      data[node.index] = (beneath & ~hidden) | masks.needed(node);
    }
  }

  private LayerTree.Node nodeForMainExtent() {
    // Ties go to the first candidate, which is the oldest.
    LayerTree.Node best = tree.nodes.get(0);
    for (LayerTree.Node node : tree.nodes) {
      best = claimToMainExtent(node) > claimToMainExtent(best) ? node : best;
    }
    return best;
  }

  /** Having data ranks above already being in the main slot. */
  private int claimToMainExtent(LayerTree.Node node) {
    int claim = masks.needed(node) != 0 ? 2 : 0;
    for (Layer layer : node.layers) {
      claim += layer.patch(grain).isMainExtent() ? 1 : 0;
    }
    return claim;
  }

  private void merge(LayerTree.Node node, boolean isInMainExtent) {
    if (!isInMainExtent && masks.covered[node.index] == 0) {
      return;
    }
    List<Patch> patches =
        node.layers.stream().map(layer -> trimmed.getOrDefault(layer.key(), Patch.NONE)).toList();
    int slot = isInMainExtent ? Patch.MAIN : fullest(patches);
    int held = 0;
    int zeroed = 0;
    for (Patch patch : patches) {
      held |= patch.held();
      zeroed |= patch.zeroed();
      copy(patch.slot(), slot, patch.held());
    }

    copy(Patch.NO_SLOT, slot, (isWhole ? BlockMasks.ALL : heldSoFar(slot)) & ~held);
    // The newest layer's branch, so that it keeps writing in place.
    LayerKey key = views.lowestKeyFor(node.layers.get(node.layers.size() - 1).key());
    merged.put(key, isWhole ? Patch.WHOLE : new Patch(slot, held, zeroed));
  }

  private static int fullest(List<Patch> patches) {
    return patches.stream()
        .filter(Patch::hasOwnSlot)
        .max(Comparator.comparingInt(patch -> Integer.bitCount(patch.held())))
        .orElse(Patch.NONE)
        .slot();
  }

  private int heldSoFar(int slot) {
    for (Patch patch : present.values()) {
      if (patch.slot() == slot) {
        return patch.held();
      }
    }
    return 0;
  }

  private void copy(int from, int to, int blocks) {
    if (from != to && blocks != 0) {
      copies.add(new MergePlan.Copy(from, to, blocks));
    }
  }
}
