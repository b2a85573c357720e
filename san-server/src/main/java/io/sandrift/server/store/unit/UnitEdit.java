package io.sandrift.server.store.unit;

import io.sandrift.server.store.index.UnitMap;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.Layer;
import io.sandrift.server.store.layer.LayerKey;
import io.sandrift.server.store.layer.Patch;
import io.sandrift.server.store.layer.ResolvedUnit;
import io.sandrift.server.store.unit.CompressedSlotException.NewBlocks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * A transaction on the snapshot layers of one stripe unit. Data are written at once and index
 * records at {@link #commit}, so no record refers to data that didn't fit on the disk. Closing it
 * without a commit frees the slots that it has allocated. For one thread, which holds the stripe
 * unit's lock exclusively.
 */
public final class UnitEdit implements AutoCloseable {

  private record Hole(int slot, BlockMasks.Run run) {}

  private final UnitRecords records;
  private final VolumeSlots slots;
  private final long unit;
  private final List<Layer> layers;
  private final Map<LayerKey, Layer.Draft> drafts = new TreeMap<>();
  private final List<Integer> taken = new ArrayList<>();
  private final List<Integer> released = new ArrayList<>();
  private final List<Hole> holes = new ArrayList<>();
  private long mainExtent;
  private long newMainExtent = UnitMap.NONE;

  /**
   * @param layers of the unit as it is: at least those that are going to change
   */
  public UnitEdit(UnitRecords records, long unit, List<Layer> layers) {
    this(records, records.slots(), unit, records.mainExtent(unit), layers);
  }

  /** For a caller that knows the unit's main extent. Such an edit reads nothing of the index. */
  UnitEdit(UnitRecords records, VolumeSlots slots, long unit, long mainExtent, List<Layer> layers) {
    records.locks().assertExclusive(unit);
    this.mainExtent = mainExtent;
    this.records = records;
    this.slots = slots;
    this.unit = unit;
    this.layers = layers;
  }

  public Patch patch(LayerKey key, int grain) {
    Layer.Draft draft = drafts.get(key);
    return draft != null ? draft.patch(grain) : layer(key).patch(grain);
  }

  /** Writes within one grain. Blocks that the layer doesn't hold yet must be written whole. */
  void write(LayerKey key, int offset, ByteBuffer source, long now) throws IOException {
    write(key, offset, source, null, now);
  }

  /**
   * @param damaged as {@link VolumeSlots#salvage} gives it
   */
  public void write(
      LayerKey key, int offset, ByteBuffer source, long @Nullable [] damaged, long now)
      throws IOException {
    int grain = BlockMasks.grainOf(offset);
    Patch patch = patch(key, grain);
    int added = BlockMasks.touched(grain, offset, source.remaining()) & ~patch.held();
    int slot = patch.slot() == Patch.NO_SLOT ? takeSlot(key) : patch.slot();
    if (added != 0) {
      set(key, grain, new Patch(slot, patch.held() | added, patch.zeroed()));
      draft(key).markPending(grain, added, 0);
    }
    slots.write(mainExtent, slot, offset, source, damaged, now);
  }

  private int takeSlot(LayerKey key) throws IoStatusException {
    if (mainExtent != UnitMap.NONE) {
      int slot = slots.takeGrain();
      taken.add(slot);
      return slot;
    }
    newMainExtent = slots.takeMainExtent();
    mainExtent = newMainExtent;
    for (int grain = 0; grain < records.grains(); grain++) {
      set(key, grain, new Patch(Patch.MAIN, 0, patch(key, grain).zeroed()));
    }
    return Patch.MAIN;
  }

  public void zero(LayerKey key, int grain, int blocks) {
    Patch patch = patch(key, grain);
    shrink(key, grain, patch.with(patch.held() & ~blocks, patch.zeroed() | blocks));
    BlockMasks.runs(grain, patch.held() & blocks)
        .forEach(run -> holes.add(new Hole(patch.slot(), run)));
  }

  /**
   * Adds zeros for blocks that the layer doesn't cover. They survive or are lost together with this
   * edit's writes.
   */
  public void addZeros(LayerKey key, int grain, int blocks) {
    if (blocks != 0) {
      zero(key, grain, blocks);
      draft(key).markPending(grain, 0, blocks);
    }
  }

  /** Lets older layers show in these blocks. */
  public void drop(LayerKey key, int grain, int blocks) {
    shrink(key, grain, patch(key, grain).without(blocks));
  }

  private void shrink(LayerKey key, int grain, Patch rest) {
    Patch patch = patch(key, grain);
    if (patch.slot() != rest.slot()) {
      released.add(patch.slot());
    }
    if (!rest.equals(patch)) {
      set(key, grain, rest);
    }
  }

  /** Replaces all patches of a grain by others that have some of their slots. */
  public void replace(int grain, Map<LayerKey, Patch> patches) {
    Set<Integer> kept = patches.values().stream().map(Patch::slot).collect(Collectors.toSet());
    Map<LayerKey, Patch> changes = new HashMap<>(patches);
    for (Layer layer : layers) {
      Patch old = layer.patch(grain);
      changes.putIfAbsent(layer.key(), Patch.NONE);
      changes.remove(layer.key(), old);
      if (old.hasOwnSlot() && !kept.contains(old.slot())) {
        released.add(old.slot());
      }
    }
    changes.forEach((key, patch) -> set(key, grain, patch));
  }

  /**
   * @param writer the map by which a view has made the change; else null
   */
  public void commit(@Nullable ResolvedUnit writer) throws IOException, RocksDBException {
    if (drafts.isEmpty()) {
      return;
    }
    try {
      for (Hole hole : holes) {
        // Before the records change, since a repeated edit would no longer find these blocks.
        slots.needsZeroing(mainExtent, hole.slot, hole.run.offset(), hole.run.length());
      }
    } catch (CompressedSlotException ofOneHole) {
      throw new CompressedSlotException(
          mainExtent, NewBlocks.zeros(0, records.unitBytes()).where(this::isNewHoleInMainExtent));
    }
    long generation = records.generations().stamp();
    List<Layer> changed = new ArrayList<>(drafts.size());
    for (Layer.Draft draft : drafts.values()) {
      changed.add(draft.finish(generation, records.generations().synced()));
    }
    records.change(unit, changed, newMainExtent, released, writer);
    newMainExtent = UnitMap.NONE;
    taken.clear();
    // The reclaimer syncs the index before it touches them.
    released.forEach(slots::freeGrain);
    for (Hole hole : holes) {
      if (!released.contains(hole.slot)) {
        slots.zero(mainExtent, hole.slot, hole.run.offset(), hole.run.length());
      }
    }
  }

  private boolean isNewHoleInMainExtent(int offset) {
    return holes.stream()
        .anyMatch(
            hole ->
                hole.slot == Patch.MAIN
                    && offset >= hole.run.offset()
                    && offset < hole.run.offset() + hole.run.length());
  }

  @Override
  public void close() {
    taken.forEach(slots::freeGrain);
    if (newMainExtent != UnitMap.NONE) {
      slots.freeMainExtent(newMainExtent);
    }
  }

  private void set(LayerKey key, int grain, Patch patch) {
    records.merges().cancel(unit, grain);
    draft(key).set(grain, patch);
  }

  private Layer.Draft draft(LayerKey key) {
    return drafts.computeIfAbsent(key, absent -> layer(absent).draft());
  }

  private Layer layer(LayerKey key) {
    for (Layer layer : layers) {
      if (layer.key().compareTo(key) == 0) {
        return layer;
      }
    }
    return Layer.empty(key, records.grains());
  }
}
