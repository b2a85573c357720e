package io.sandrift.server.store.scrub;

import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.checksum.ChecksummedFile;
import io.sandrift.server.store.checksum.ChecksummedFileOpener;
import io.sandrift.server.store.checksum.DamagedBlocks;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.index.Lineages;
import io.sandrift.server.store.layer.UnitLayers;
import io.sandrift.server.store.slot.SlotPool;
import io.sandrift.server.store.slot.SlotPools;
import io.sandrift.server.store.unit.DamagedRange;
import io.sandrift.server.store.unit.UnitDamage;
import io.sandrift.server.store.unit.UnitIo;
import io.sandrift.server.store.unit.UnitRecords;
import io.sandrift.volume.catalog.VolumeId;
import io.sandrift.volume.lineage.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.rocksdb.RocksDBException;

/**
 * Reports the damaged and the unverified blocks that reads and scrubs have found in a store, and
 * the stripe units that they belong to. Safe for all threads.
 */
public final class StoreDamage {

  private final SlotPools pools;
  private final ChecksummedFileOpener fileOpener;
  private final Lineages<UnitIo> lineages;
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

  public StoreDamage(SlotPools pools, ChecksummedFileOpener fileOpener, Lineages<UnitIo> lineages) {
    this.pools = pools;
    this.fileOpener = fileOpener;
    this.lineages = lineages;
  }

  /** Tells a listener whenever there may be new damage; it must not block. */
  public void watch(Runnable onDamage) {
    listeners.add(onDamage);
  }

  public void mayHaveGrown() {
    listeners.forEach(Runnable::run);
  }

  /** How many blocks were found damaged since the start. */
  public long foundBlocks() {
    return sum(ChecksummedFile::foundBlocks);
  }

  /** How many are damaged now, with those that no volume shows. */
  public long blocks() {
    return sum(file -> file.damage().count());
  }

  /** Grows whenever a block turns out damaged, or good again. */
  public long changes() {
    return sum(file -> file.damage().changes());
  }

  /** The units of a lineage that have damaged slots. Blocks, and may read all its records. */
  public SortedSet<Long> units(VolumeId lineage) throws StoreException {
    return units(lineage, ChecksummedFile::damage, SlotPool::isDamaged);
  }

  /** How many blocks are known to be unverified. */
  public long unverifiedBlocks() {
    return fileOpener.unverifiedBlocks();
  }

  /** Whether the scrubber has yet to read regions that a power cut has left unverified. */
  public boolean hasUnchecked() {
    return sum(file -> file.upkeep().hasUnchecked() ? 1 : 0) > 0;
  }

  /** As {@link #units}, for unverified blocks. */
  public SortedSet<Long> unverifiedUnits(VolumeId lineage) throws StoreException {
    return units(lineage, ChecksummedFile::unverified, SlotPool::isUnverified);
  }

  /** False also if that isn't known yet. Blocks. */
  public boolean hasNoUnverifiedBlocks(VolumeId lineage) throws StoreException {
    return unverifiedBlocks() == 0 || (!hasUnchecked() && unverifiedUnits(lineage).isEmpty());
  }

  /** See {@link UnitDamage#unverifiedRanges}. Blocks; empty if the unit can't be read. */
  public Optional<List<DamagedRange>> unverifiedRanges(
      VolumeId lineage, long unit, Map<Long, View> views) {
    List<DamagedRange> ranges = new ArrayList<>();
    return lineages
        .find(lineage)
        .filter(
            its ->
                its.shared(
                        unit,
                        () ->
                            ranges.addAll(
                                new UnitDamage(its.records(), unit).unverifiedRanges(views)))
                    == IoStatus.OK)
        .map(its -> ranges);
  }

  /** Accepts the unverified blocks of a stripe unit as good. Blocks. */
  public void acceptUnverified(VolumeId lineage, long unit) {
    lineages
        .find(lineage)
        .ifPresent(
            its ->
                its.shared(unit, () -> new UnitDamage(its.records(), unit).acceptAllUnverified()));
  }

  private interface SlotTest {
    boolean test(SlotPool pool, long slot, int offset, int length);
  }

  private SortedSet<Long> units(
      VolumeId lineage, Function<ChecksummedFile, DamagedBlocks> blocks, SlotTest isAffected)
      throws StoreException {
    SortedSet<Long> units = new TreeSet<>();
    UnitIo volume = lineages.find(lineage).orElse(null);
    if (volume == null) {
      return units;
    }
    UnitRecords records = volume.records();
    SlotPool mainExtents = records.slots().mainExtents();
    SlotPool grains = records.slots().grains();
    try {
      if (hasAny(mainExtents, blocks)) {
        records.scanMainExtents(
            (unit, mainExtent) -> {
              if (isAffected.test(mainExtents, mainExtent, 0, records.unitBytes())) {
                units.add(unit);
              }
            });
      }
      if (!hasAny(grains, blocks)) {
        return units;
      }
      records
          .index()
          .scan(
              0,
              Long.MAX_VALUE,
              found -> {
                if (new UnitLayers(records.grains(), found.decode(records.grains()))
                    .ownSlots()
                    .anyMatch(slot -> isAffected.test(grains, slot, 0, grains.slotBytes()))) {
                  units.add(found.unit());
                }
              });
    } catch (RocksDBException e) {
      throw new StoreException(
          "the records of volume " + lineage + " can't be read: " + e.getMessage(), e);
    }
    return units;
  }

  /** The damaged ranges of a unit that these views can see. Blocks. */
  public List<DamagedRange> ranges(VolumeId lineage, long unit, Map<Long, View> views) {
    List<DamagedRange> ranges = new ArrayList<>();
    lineages
        .find(lineage)
        .ifPresent(
            its ->
                its.shared(
                    unit, () -> ranges.addAll(new UnitDamage(its.records(), unit).ranges(views))));
    return ranges;
  }

  private static boolean hasAny(SlotPool slots, Function<ChecksummedFile, DamagedBlocks> blocks) {
    return slots.openFiles().values().stream().anyMatch(file -> blocks.apply(file).count() > 0);
  }

  private long sum(ToLongFunction<ChecksummedFile> number) {
    return pools.all().stream()
        .flatMap(pool -> pool.openFiles().values().stream())
        .mapToLong(number)
        .sum();
  }
}
