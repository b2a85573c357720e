package io.sandrift.server.store.unit;

import io.sandrift.server.store.cache.StoreCache;
import io.sandrift.server.store.index.ExtentIndex;
import io.sandrift.server.store.index.FlushGenerations;
import io.sandrift.server.store.index.FramesRecord;
import io.sandrift.server.store.index.LayerIndex;
import io.sandrift.server.store.index.LayerJournal;
import io.sandrift.server.store.index.LayeredUnits;
import io.sandrift.server.store.index.UnitMap;
import io.sandrift.server.store.index.VolumeSummary;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.Layer;
import io.sandrift.server.store.layer.Patch;
import io.sandrift.server.store.layer.ResolvedUnit;
import io.sandrift.server.store.layer.UnitLayers;
import io.sandrift.server.store.log.LogRecord;
import io.sandrift.server.store.slot.SlotPool;
import io.sandrift.server.store.space.SpaceCounter;
import io.sandrift.server.store.space.VolumeSpace;
import io.sandrift.server.store.sync.ChecksumMarkClearer;
import io.sandrift.server.store.sync.SnapshotSeal;
import io.sandrift.server.store.sync.Syncer;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import java.io.IOException;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * The metadata of one volume's stripe units: each one's main extent and snapshot layers. It keeps
 * the index and the caches in memory consistent. Memory caches each stripe unit's main extent and
 * whether it has layer records; the layer records are read on demand. Safe for all threads. Callers
 * hold the stripe unit's lock, exclusively if they change it.
 */
public final class UnitRecords implements SpaceCounter.Volume {

  /** What the records of all volumes of a store use. */
  public record Shared(
      ExtentIndex index,
      StoreCache cache,
      LayerJournal journal,
      Syncer syncer,
      ChecksumMarkClearer clearer) {}

  private final ExtentIndex extents;
  private final LayerJournal journal;
  private final ChecksumMarkClearer clearer;
  private final VolumeSummary summary;
  private final VolumeSlots slots;
  private final LayerIndex index;
  private final FlushGenerations generations;
  private final ResolvedCache cache;
  private final PendingMerges merges;
  private final SnapshotSeal seal;
  private final UnitMap mainExtents;
  private final LayeredUnits layered;
  private final UnitLocks locks;

  /** Set once the volume is being deleted. Guarded by this. */
  private @Nullable Retired retired;

  /** Guarded by this. */
  private boolean isFreed;

  private record Retired(BitSet mainExtents, BitSet grains) {}

  public interface Scan<T, E extends Exception> {
    T run() throws E;
  }

  /**
   * @param synced the last flush generation that was synced
   */
  public UnitRecords(
      VolumeSummary summary, long synced, VolumeSlots slots, UnitLocks locks, Shared shared) {
    this.extents = shared.index;
    this.journal = shared.journal;
    this.clearer = shared.clearer;
    this.summary = summary;
    this.slots = slots;
    this.index = extents.layersOf(summary);
    this.mainExtents = new UnitMap(shared.cache, summary.units()::get, this::readMainExtents);
    this.layered = new LayeredUnits(shared.cache, summary, index);
    this.locks = locks;
    this.generations = new FlushGenerations(index, synced, summary.totals().generation());
    this.cache = new ResolvedCache(shared.cache);
    this.merges = new PendingMerges(slots);
    this.seal = new SnapshotSeal(index, shared.syncer);
  }

  private void readMainExtents(long first, long end, UnitMap.Sink sink) throws RocksDBException {
    extents.readExtents(summary.id(), first, end, sink);
  }

  @Override
  public VolumeId id() {
    return summary.id();
  }

  @Override
  public VolumeSpace space() {
    return slots.space();
  }

  /** Needs no lock: a slot that is freed or taken meanwhile is counted by that. */
  @Override
  public void countSlots(BooleanSupplier shouldContinue) throws RocksDBException {
    BitSet mainSlots = new BitSet();
    BitSet grainSlots = new BitSet();
    scanMainExtents((unit, mainExtent) -> mainSlots.set((int) mainExtent));
    index.scan(
        0,
        Long.MAX_VALUE,
        unit ->
            new UnitLayers(grains(), unit.decode(grains())).ownSlots().forEach(grainSlots::set));
    mainSlots.stream()
        .takeWhile(slot -> shouldContinue.getAsBoolean())
        .forEach(slot -> slots.count(slots.mainExtents(), slot));
    grainSlots.stream()
        .takeWhile(slot -> shouldContinue.getAsBoolean())
        .forEach(slot -> slots.count(slots.grains(), slot));
  }

  /** Reads the main extents of all units from the index. Needs no lock. */
  public void scanMainExtents(UnitMap.Sink sink) throws RocksDBException {
    readMainExtents(0, Long.MAX_VALUE, sink);
  }

  /** Whether {@link #change} needn't wait for the journal to begin. */
  boolean hasJournal() {
    return journal.isFormatRaised();
  }

  /** Runs a pass over many units on this thread, and keeps none of the pages that it loads. */
  public <T, E extends Exception> T scan(Scan<T, E> scan) throws E {
    UnitMap.Window ofMainExtents = mainExtents.openWindow();
    UnitMap.Window ofLayers = layered.openWindow();
    try (ofMainExtents;
        ofLayers) {
      return scan.run();
    }
  }

  /** As {@link #mainExtent}, but gives {@link UnitMap#UNKNOWN} instead of reading the index. */
  public long knownMainExtent(long unit) {
    return mainExtents.peek(unit);
  }

  /** Whether memory alone shows that the unit has no layers. */
  public boolean isKnownPlain(long unit) {
    return layered.isKnownPlain(unit);
  }

  /** Whether the unit has anything, in any layer. Needs no I/O. */
  public boolean isAllocated(long unit) {
    return summary.units().get(unit);
  }

  /** The first unit from this one on that has anything, or -1. Needs no I/O. */
  public long nextAllocated(long from) {
    return summary.units().next(from);
  }

  public boolean mayHaveLayers() {
    return summary.totals().hasLayers();
  }

  public UnitLocks locks() {
    return locks;
  }

  public VolumeSlots slots() {
    return slots;
  }

  public LayerIndex index() {
    return index;
  }

  public FlushGenerations generations() {
    return generations;
  }

  public PendingMerges merges() {
    return merges;
  }

  public SnapshotSeal seal() {
    return seal;
  }

  /**
   * Marks an unverified block as damaged if it belongs to a sealed snapshot, and so can't have been
   * written. Goes by the map's own view, since a cached map may be from before the newest snapshot.
   */
  void markDamagedIfSealed(long mainExtent, ResolvedUnit map, int offset)
      throws IOException, RocksDBException {
    if (slots.isUnverified(mainExtent, map.slotAt(offset), offset)
        && map.isFrozenAt(offset)
        && seal.covers(map.view())) {
      slots.markDamaged(mainExtent, map.slotAt(offset), offset);
    }
  }

  public int unitBytes() {
    return slots.mainExtents().slotBytes();
  }

  public int grains() {
    return unitBytes() / BlockMasks.GRAIN_BYTES;
  }

  /** The unit's whole slot, or {@link UnitMap#NONE}. */
  public long mainExtent(long unit) {
    AtOnce.assertMayWait(unit);
    return mainExtents.get(unit);
  }

  public boolean hasMainExtent(long unit) {
    return mainExtent(unit) != UnitMap.NONE;
  }

  /** False only if memory shows that its main extent isn't compressed. Needs no lock. */
  public boolean mayBeCompressed(long unit) {
    if (!slots.compressed().savings().isAny()) {
      return false;
    }
    long mainExtent = knownMainExtent(unit);
    return mainExtent == UnitMap.UNKNOWN || slots.compressed().contains(mainExtent);
  }

  public boolean isLayered(long unit) {
    AtOnce.assertMayWait(unit);
    return layered.contains(unit);
  }

  public long unitLimit() {
    return summary.units().limit();
  }

  public LayeredUnits layered() {
    return layered;
  }

  /** May wait for the disk, if the unit is layered. */
  public UnitLayers layers(long unit) throws RocksDBException {
    return UnitLayers.of(grains(), hasMainExtent(unit), recorded(unit));
  }

  private List<Layer> recorded(long unit) throws RocksDBException {
    return isLayered(unit) ? index.read(unit, grains()) : List.of();
  }

  /** A view's map of a layered unit, if it is in memory. */
  @Nullable ResolvedUnit known(long unit, View view) {
    return cache.get(unit, view);
  }

  /** A view's map of a unit without layers. */
  ResolvedUnit resolvePlain(long mainExtent, View view) {
    return ResolvedUnit.of(UnitLayers.of(grains(), mainExtent != UnitMap.NONE, List.of()), view);
  }

  /** A view's map; may wait for the disk. */
  public ResolvedUnit resolve(long unit, View view, boolean isForWrites) throws RocksDBException {
    if (!isLayered(unit)) {
      return resolvePlain(mainExtent(unit), view);
    }
    ResolvedUnit known = known(unit, view);
    ResolvedUnit resolved = known != null && isForWrites ? known.forWrites(view) : known;
    if (resolved == null) {
      resolved = ResolvedUnit.of(layers(unit), view);
      cache.put(unit, resolved, List.of());
    }
    return resolved;
  }

  /** Makes a unit that had nothing a plain one. */
  void addMainExtent(long unit, long mainExtent) throws RocksDBException {
    locks.assertExclusive(unit);
    extents.put(summary.id(), unit, mainExtent);
    mainExtents.put(unit, mainExtent);
    // A unit that has lost its last record is plain once its page is loaded again.
    cache.forget(unit);
    slots.dirty().markMap();
  }

  /**
   * Gives a unit another main extent with the same content, and frees the old one.
   *
   * @param frames null if the new one is plain
   */
  public void replaceMainExtent(long unit, long mainExtent, @Nullable FramesRecord frames)
      throws RocksDBException {
    locks.assertExclusive(unit);
    long old = mainExtent(unit);
    FramesRecord oldFrames = slots.compressed().recordOf(old);
    // First, since no flush may succeed while a failed entry could still turn up in the index.
    slots.dirty().markMap();
    extents
        .writer()
        .write(
            summary,
            unit,
            batch -> {
              batch.releaseExtent(summary, old);
              batch.deleteFrames(summary, old, oldFrames);
              batch.putExtent(summary, unit, mainExtent);
              if (frames != null) {
                batch.putFrames(summary, mainExtent, frames);
              }
            });
    if (frames != null) {
      slots.compressed().added(mainExtent, frames);
    }
    mainExtents.put(unit, mainExtent);
    slots.dirty().markMap();
    slots.freeMainExtent(old);
  }

  /**
   * Changes layers, all or none.
   *
   * @param newMainExtent what the unit gets with them, or {@link UnitMap#NONE}
   * @param released the slots that they no longer name
   * @param writer the map by which they were written, if it was a view that did it
   */
  void change(
      long unit,
      List<Layer> layers,
      long newMainExtent,
      List<Integer> released,
      @Nullable ResolvedUnit writer)
      throws IOException, RocksDBException {
    locks.assertExclusive(unit);
    journal.raiseFormat();
    long synced = generations.synced();
    boolean onlyGrows = writer != null && newMainExtent == UnitMap.NONE && released.isEmpty();
    if (onlyGrows && layers.size() == 1 && layers.get(0).needsRecord(synced) && isAllocated(unit)) {
      extents.writer().defer(summary, unit, layers.get(0));
    } else {
      index.write(unit, layers, newMainExtent, released, synced);
    }
    layered.changed(unit, layers);
    slots.dirty().markMap();
    clearer.wake();
    if (newMainExtent != UnitMap.NONE) {
      mainExtents.put(unit, newMainExtent);
    }
    if (writer == null) {
      cache.forget(unit);
    } else {
      cache.put(unit, writer.with(layers), layers);
    }
  }

  /** For a unit that is whole in its main extent as layer (0, 0), and has no other. */
  public void makePlain(long unit) throws RocksDBException {
    locks.assertExclusive(unit);
    index.write(
        unit, List.of(Layer.plain(grains())), UnitMap.NONE, List.of(), generations.synced());
    forgetLayers(unit);
  }

  /** Frees all that a unit has. */
  public void erase(long unit) throws RocksDBException {
    locks.assertExclusive(unit);
    if (!isAllocated(unit)) {
      return;
    }
    long mainExtent = mainExtent(unit);
    UnitLayers layers = new UnitLayers(grains(), recorded(unit));
    FramesRecord frames = slots.compressed().recordOf(mainExtent);
    extents
        .writer()
        .write(
            summary,
            unit,
            batch -> {
              batch.deleteUnit(summary, unit, mainExtent, layers);
              batch.deleteFrames(summary, mainExtent, frames);
            });
    forgetLayers(unit);
    layers.ownSlots().forEach(slots::freeGrain);
    if (mainExtent != UnitMap.NONE) {
      mainExtents.put(unit, UnitMap.NONE);
      slots.freeMainExtent(mainExtent);
    }
  }

  private void forgetLayers(long unit) {
    slots.dirty().markMap();
    layered.remove(unit);
    cache.forget(unit);
    merges.cancel(unit);
  }

  /** Takes the volume out of the index, and notes which slots it had. May be repeated. */
  public synchronized void retire() throws RocksDBException {
    if (retired != null) {
      return;
    }
    generations.retire();
    Retired owned = new Retired(new BitSet(), new BitSet());
    scanMainExtents((unit, mainExtent) -> owned.mainExtents.set((int) mainExtent));
    index.scan(
        0,
        Long.MAX_VALUE,
        records -> {
          cache.forget(records.unit());
          new UnitLayers(grains(), records.decode(grains())).ownSlots().forEach(owned.grains::set);
        });
    extents.writer().write(batch -> batch.deleteVolume(summary, owned.mainExtents, owned.grains));
    retired = owned;
  }

  /** Called once, when that is durable. */
  public synchronized void freeAll() {
    Retired owned = Objects.requireNonNull(retired);
    // After the first call, the slots may be in use again.
    if (!isFreed) {
      isFreed = true;
      slots.freeAll(owned.mainExtents, owned.grains);
    }
  }

  /**
   * Has the disk fetch the unit's main extent from an offset on, unless it begins or ends with a
   * hole.
   */
  public void prefetch(long unit, int offset) throws IOException {
    int length = Math.min(SlotPool.PREFETCH_BYTES, unitBytes() - offset);
    int last = offset + length - BlockMasks.GRAIN_BYTES;
    if (hasMainExtent(unit)
        && !isHoleInMainExtent(unit, new BlockMasks.Run(offset, BlockMasks.GRAIN_BYTES))
        && !isHoleInMainExtent(unit, new BlockMasks.Run(last, BlockMasks.GRAIN_BYTES))) {
      slots.prefetch(mainExtent(unit), Patch.MAIN, new BlockMasks.Run(offset, length));
    }
  }

  /** Reading a hole would fill the page cache with zeros. */
  public boolean isHoleInMainExtent(long unit, BlockMasks.Run run) throws IOException {
    return slots.isKnownHole(mainExtent(unit), run);
  }

  /** Has the disk fetch the checksum that a write is going to replace, if memory tells where. */
  public void prefetchChecksums(long unit, View view, int offset) {
    long mainExtent = knownMainExtent(unit);
    ResolvedUnit map = isKnownPlain(unit) ? null : known(unit, view);
    if (mainExtent >= 0 && map == null && view.from() == 0) {
      slots.prefetchChecksum(mainExtent, Patch.MAIN, offset);
    } else if (mainExtent >= 0
        && map != null
        && !map.isFrozenAt(offset)
        && map.slotAt(offset) != Patch.NO_SLOT) {
      slots.prefetchChecksum(mainExtent, map.slotAt(offset), offset);
    }
  }

  /**
   * Takes over a logged write that a killed process may have applied: counts its blocks, in
   * whichever layer they are, and has the next sync cover all of its unit.
   */
  public void adopt(LogRecord write) throws IOException, RocksDBException {
    long unit = write.unit();
    VolumeSlots logged = slots.logged();
    slots.dirty().markMap();
    if (hasMainExtent(unit)) {
      logged.mark(mainExtent(unit), Patch.MAIN);
    }
    UnitLayers layers = layers(unit);
    layers.ownSlots().forEach(slot -> logged.mark(UnitMap.NONE, slot));
    int end = write.isNotice() ? 0 : write.offset() + write.length();
    for (int at = write.offset() - write.offset() % BlockMasks.BYTES;
        at < end;
        at += BlockMasks.BYTES) {
      for (Patch patch : layers.patches(BlockMasks.grainOf(at)).values()) {
        slots.restoreWrittenBlock(mainExtent(unit), patch.slot(), at);
      }
    }
  }
}
