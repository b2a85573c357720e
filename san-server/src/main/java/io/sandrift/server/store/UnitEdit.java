package io.sandrift.server.store;

import io.sandrift.server.store.index.UnitMap;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.Layer;
import io.sandrift.server.store.layer.LayerKey;
import io.sandrift.server.store.layer.Patch;
import io.sandrift.server.store.layer.ResolvedUnit;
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
 * One change of a unit's layers. Data are written at once and records at {@link #commit}, so no
 * record refers to data that didn't fit on the disk. Closing without a commit returns the slots
 * taken. For one thread, which holds the unit's lock exclusively.
 */
final class UnitEdit implements AutoCloseable {

  private record Hole(int slot, BlockMasks.Run run) {}

  private final UnitRecords records;
  private final VolumeSlots slots;
  private final long unit;
  private final List<Layer> layers;
  private final Map<LayerKey, Layer.Draft> drafts = new TreeMap<>();
  private final List<Integer> taken = new ArrayList<>();
  private final List<Integer> released = new ArrayList<>();
  private final List<Hole> holes = new ArrayList<>();
  private long home;
  private long newHome = UnitMap.NONE;

  /**
   * @param layers of the unit as it is: at least those that are going to change
   */
  UnitEdit(UnitRecords records, long unit, List<Layer> layers) {
    this(records, records.slots(), unit, records.home(unit), layers);
  }

  /** For a caller that knows the unit's home. Such an edit reads nothing of the index. */
  UnitEdit(UnitRecords records, VolumeSlots slots, long unit, long home, List<Layer> layers) {
    this.home = home;
    this.records = records;
    this.slots = slots;
    this.unit = unit;
    this.layers = layers;
  }

  Patch patch(LayerKey key, int piece) {
    Layer.Draft draft = drafts.get(key);
    return draft != null ? draft.patch(piece) : layer(key).patch(piece);
  }

  /** Writes within one piece. Blocks that the layer doesn't hold yet must be written whole. */
  void write(LayerKey key, int offset, ByteBuffer source, long now) throws IOException {
    write(key, offset, source, null, now);
  }

  /**
   * @param damaged as {@link VolumeSlots#salvage} gives it
   */
  void write(LayerKey key, int offset, ByteBuffer source, long @Nullable [] damaged, long now)
      throws IOException {
    int piece = BlockMasks.pieceOf(offset);
    Patch patch = patch(key, piece);
    int added = BlockMasks.touched(piece, offset, source.remaining()) & ~patch.held();
    int slot = patch.slot() == Patch.NO_SLOT ? takeSlot(key) : patch.slot();
    if (added != 0) {
      set(key, piece, new Patch(slot, patch.held() | added, patch.zeroed()));
      draft(key).markPending(piece, added, 0);
    }
    slots.write(home, slot, offset, source, damaged, now);
  }

  private int takeSlot(LayerKey key) throws IoStatusException {
    if (home != UnitMap.NONE) {
      int slot = slots.takePiece();
      taken.add(slot);
      return slot;
    }
    newHome = slots.takeHome();
    home = newHome;
    for (int piece = 0; piece < records.pieces(); piece++) {
      set(key, piece, new Patch(Patch.HOME, 0, patch(key, piece).zeroed()));
    }
    return Patch.HOME;
  }

  void zero(LayerKey key, int piece, int blocks) {
    Patch patch = patch(key, piece);
    shrink(key, piece, patch.with(patch.held() & ~blocks, patch.zeroed() | blocks));
    BlockMasks.runs(piece, patch.held() & blocks)
        .forEach(run -> holes.add(new Hole(patch.slot(), run)));
  }

  /**
   * Adds zeros for blocks that the layer doesn't cover. They survive or are lost together with this
   * edit's writes.
   */
  void addZeros(LayerKey key, int piece, int blocks) {
    if (blocks != 0) {
      zero(key, piece, blocks);
      draft(key).markPending(piece, 0, blocks);
    }
  }

  /** Lets older layers show in these blocks. */
  void drop(LayerKey key, int piece, int blocks) {
    shrink(key, piece, patch(key, piece).without(blocks));
  }

  private void shrink(LayerKey key, int piece, Patch rest) {
    Patch patch = patch(key, piece);
    if (patch.slot() != rest.slot()) {
      released.add(patch.slot());
    }
    if (!rest.equals(patch)) {
      set(key, piece, rest);
    }
  }

  /** Replaces all patches of a piece by others that have some of their slots. */
  void replace(int piece, Map<LayerKey, Patch> patches) {
    Set<Integer> kept = patches.values().stream().map(Patch::slot).collect(Collectors.toSet());
    Map<LayerKey, Patch> changes = new HashMap<>(patches);
    for (Layer layer : layers) {
      Patch old = layer.patch(piece);
      changes.putIfAbsent(layer.key(), Patch.NONE);
      changes.remove(layer.key(), old);
      if (old.hasOwnSlot() && !kept.contains(old.slot())) {
        released.add(old.slot());
      }
    }
    changes.forEach((key, patch) -> set(key, piece, patch));
  }

  /**
   * @param writer the map by which a view has made the change; else null
   */
  void commit(@Nullable ResolvedUnit writer) throws IOException, RocksDBException {
    if (drafts.isEmpty()) {
      return;
    }
    long generation = records.generations().stamp();
    List<Layer> changed = new ArrayList<>(drafts.size());
    for (Layer.Draft draft : drafts.values()) {
      changed.add(draft.finish(generation, records.generations().synced()));
    }
    records.change(unit, changed, newHome, released, writer);
    newHome = UnitMap.NONE;
    taken.clear();
    // The reclaimer syncs the index before it touches them.
    released.forEach(slots::freePiece);
    for (Hole hole : holes) {
      if (!released.contains(hole.slot)) {
        slots.zero(home, hole.slot, hole.run.offset(), hole.run.length());
      }
    }
  }

  @Override
  public void close() {
    taken.forEach(slots::freePiece);
    if (newHome != UnitMap.NONE) {
      slots.freeHome(newHome);
    }
  }

  private void set(LayerKey key, int piece, Patch patch) {
    records.merges().cancel(unit, piece);
    draft(key).set(piece, patch);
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
    return Layer.empty(key, records.pieces());
  }
}
