package io.sandrift.server.store.layer;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * All snapshot layers of one stripe unit.
 *
 * @param layers in the order of their keys
 */
public record UnitLayers(int grains, List<Layer> layers) {

  /** From the unit's records. A main extent that none of them names is layer (0, 0). */
  public static UnitLayers of(int grains, boolean hasMainExtent, List<Layer> recorded) {
    if (!hasMainExtent || hasAny(recorded, Patch::isMainExtent)) {
      return new UnitLayers(grains, recorded);
    }
    List<Layer> layers = new ArrayList<>(recorded.size() + 1);
    layers.add(Layer.plain(grains));
    layers.addAll(recorded);
    return new UnitLayers(grains, layers);
  }

  public boolean hasData() {
    return hasAny(layers, patch -> patch.held() != 0);
  }

  private static boolean hasAny(List<Layer> layers, Predicate<Patch> test) {
    for (Layer layer : layers) {
      if (layer.hasAny(test)) {
        return true;
      }
    }
    return false;
  }

  public boolean isPlain(long synced) {
    return layers.stream().noneMatch(layer -> layer.needsRecord(synced));
  }

  public boolean isPending(int grain, long synced) {
    return layers.stream().anyMatch(layer -> layer.isPending(grain, synced));
  }

  public boolean hasNumberAbove(long number) {
    return layers.stream().anyMatch(layer -> layer.key().number() > number);
  }

  /** The patches of one grain, in a map of the caller's own. */
  public SortedMap<LayerKey, Patch> patches(int grain) {
    SortedMap<LayerKey, Patch> patches = new TreeMap<>();
    for (Layer layer : layers) {
      if (layer.has(grain)) {
        patches.put(layer.key(), layer.patch(grain));
      }
    }
    return patches;
  }

  /** The slots of 64 KiB. */
  public IntStream ownSlots() {
    IntStream.Builder slots = IntStream.builder();
    for (Layer layer : layers) {
      for (int grain = 0; grain < grains; grain++) {
        if (layer.has(grain) && layer.patch(grain).hasOwnSlot()) {
          slots.add(layer.patch(grain).slot());
        }
      }
    }
    return slots.build();
  }

  /**
   * @throws IllegalArgumentException unless each grain of the main extent has one owner, and no
   *     data are without a main extent
   */
  public void check(boolean hasMainExtent) {
    if (!hasMainExtent && hasData()) {
      throw new IllegalArgumentException("it has data and no extent");
    }
    for (int grain = 0; grain < grains; grain++) {
      int owners = 0;
      for (Layer layer : layers) {
        owners += layer.patch(grain).isMainExtent() ? 1 : 0;
      }
      if (owners != (hasMainExtent ? 1 : 0)) {
        throw new IllegalArgumentException(
            "grain " + grain + " of its extent belongs to " + owners + " layers");
      }
    }
  }
}
