package io.sandrift.server.store.history;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.checksum.BlockChecksum;
import io.sandrift.server.store.checksum.ReadableSectors;
import io.sandrift.server.store.file.Zeros;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.LayerKey;
import io.sandrift.server.store.layer.Patch;
import io.sandrift.server.store.layer.UnitLayers;
import io.sandrift.server.store.unit.IoStatusException;
import io.sandrift.server.store.unit.PlainIo;
import io.sandrift.server.store.unit.UnitEdit;
import io.sandrift.server.store.unit.UnitIo;
import io.sandrift.server.store.unit.UnitRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * Writes a chunk of data that was copied from another store (a {@link HistoryPart}) into this
 * store, so that its grains (64 KiB ranges) get the same data and snapshot layers here. Used once,
 * by one thread, which waits for the disk. Nobody writes the grains meanwhile.
 *
 * <p>Blocks that are already equal aren't touched. Two stores may also hold the same bytes in
 * different layers, since each merges layers at its own pace. So blocks are first added, then
 * rewritten, then dropped, with a flush wherever a step relies on the earlier ones. A view (a
 * volume, clone or snapshot) that read the same data in both stores then still does so after a
 * power cut at any moment. Most copies need no flush.
 */
public final class HistoryRestorer {

  /** A grain as it is to become. */
  private record Wanted(
      int grain, GrainHistory history, SortedMap<LayerKey, GrainHistory.Content> layers) {
    GrainHistory.Content in(LayerKey key) {
      return layers.getOrDefault(key, GrainHistory.Content.NONE);
    }
  }

  /** A layer's missing, differing and surplus blocks in one grain. */
  private record Difference(
      int grain, LayerKey key, GrainHistory.Content wanted, int missing, int wrong, int surplus) {}

  private interface Step {
    void apply(UnitEdit edit, Difference difference) throws IOException, RocksDBException;
  }

  private final UnitRecords records;
  private final Function<UnitIo.Work, IoStatus> exclusive;
  private final long unit;
  private final HistoryPart part;
  private final boolean isCacheTrusted;
  private final boolean isInSync;
  private final List<Wanted> wanted = new ArrayList<>();
  private final List<Difference> differences = new ArrayList<>();
  private boolean isPinned;

  /**
   * @param exclusive runs a step under the unit's lock; twice if the unit has to be decompressed
   * @param isCacheTrusted if not, the disk may lack a block that reads as equal, so it is rewritten
   * @param isInSync whether this copy has every acknowledged write already
   * @throws IllegalArgumentException if there is no such grain, or that is no history
   */
  public HistoryRestorer(
      UnitRecords records,
      Function<UnitIo.Work, IoStatus> exclusive,
      long unit,
      HistoryPart part,
      boolean isCacheTrusted,
      boolean isInSync) {
    if (unit < 0 || part.firstGrain() < 0 || part.endGrain() > records.grains()) {
      throw new IllegalArgumentException("there is no such grain");
    }
    this.records = records;
    this.exclusive = exclusive;
    this.unit = unit;
    this.part = part;
    this.isCacheTrusted = isCacheTrusted;
    this.isInSync = isInSync;
    for (int grain = part.firstGrain(); grain < part.endGrain(); grain++) {
      GrainHistory history = part.grains().get(grain - part.firstGrain());
      wanted.add(new Wanted(grain, history, history.layers()));
      if ((grain > part.firstGrain() && !history.first().key().isBase())
          || (grain < part.endGrain() - 1 && history.next() != null)) {
        throw new IllegalArgumentException("grain " + grain + " lacks layers");
      }
    }
  }

  public IoStatus restore(Supplier<IoStatus> flush) {
    IoStatus status = exclusive.apply(this::begin);
    if (status == IoStatus.OK && differences.stream().anyMatch(layer -> layer.wrong != 0)) {
      status = after(rewritesHiddenBlocks() ? flush.get() : IoStatus.OK, this::rewrite);
    }
    if (status == IoStatus.OK && differences.stream().anyMatch(layer -> layer.surplus != 0)) {
      status =
          after(flush.get(), (edit, layer) -> edit.drop(layer.key, layer.grain, layer.surplus));
    }
    if (status == IoStatus.OK && !part.doubts().isEmpty()) {
      status = exclusive.apply(this::markUnverified);
    }
    if (isPinned && (status != IoStatus.OK || !part.isUnfinished())) {
      records.merges().unpin(unit);
    }
    return status;
  }

  /** A block that is unverified at the source is unverified here, even if it wasn't written. */
  private void markUnverified() throws IOException, RocksDBException {
    UnitLayers layers = records.layers(unit);
    for (HistoryPart.UnverifiedBlock block : part.doubts()) {
      Patch patch =
          layers
              .patches(BlockMasks.grainOf(block.offset()))
              .getOrDefault(block.layer(), Patch.NONE);
      if ((patch.held() & BlockMasks.at(block.offset())) != 0) {
        records
            .slots()
            .markUnverified(records.mainExtent(unit), patch.slot(), block.offset(), block.sum());
      }
    }
  }

  private void begin() throws IOException, RocksDBException {
    if (!isPinned) {
      takePin();
    }
    differences.clear();
    if (!records.isLayered(unit)
        && !records.slots().compressed().contains(records.mainExtent(unit))
        && part.doubts().isEmpty()
        && wanted.stream().allMatch(this::isReplaceable)
        && replace()) {
      return;
    }
    UnitLayers layers = records.layers(unit);
    for (Wanted each : wanted) {
      SortedMap<LayerKey, Patch> patches = layers.patches(each.grain);
      each.layers.keySet().forEach(key -> patches.putIfAbsent(key, Patch.NONE));
      patches.keySet().removeIf(key -> !each.history.concerns(key));
      int alike = isInSync ? blocksInSameLayers(each, patches) : 0;
      List<Difference> inGrain = new ArrayList<>();
      for (Map.Entry<LayerKey, Patch> layer : patches.entrySet()) {
        int kept = alike & damagedWithoutChecksum(each.grain, each.in(layer.getKey()));
        inGrain.add(compare(each, layer.getKey(), layer.getValue(), kept));
      }
      if (isInSync && replacesGoodWithDamaged(inGrain, patches)) {
        // This copy then falls out of sync, and its resync asks it for those blocks first.
        throw new IoStatusException(IoStatus.MEDIUM_ERROR);
      }
      differences.addAll(inGrain);
    }
    // The layer that is written first gets a new unit's main extent, and the oldest has the most
    // blocks.
    differences.sort(Comparator.comparing(Difference::key));
    apply(layers, this::add);
  }

  /** Whether a grain is plain and undamaged, and nothing of what is there stays. */
  private boolean isReplaceable(Wanted grain) {
    GrainHistory.Content base = grain.in(LayerKey.BASE);
    return grain.layers.keySet().stream().allMatch(LayerKey::isBase)
        && base.damaged() == 0
        && (base.held() == BlockMasks.ALL || !records.hasMainExtent(unit));
  }

  /**
   * Writes the grains without reading them.
   *
   * @return false if there is no space; the blocks that differ may still fit
   */
  private boolean replace() throws IOException, RocksDBException {
    PlainIo plain = new PlainIo(records);
    try {
      for (Wanted each : wanted) {
        GrainHistory.Content base = each.in(LayerKey.BASE);
        for (BlockMasks.Run run : BlockMasks.runs(each.grain, base.held())) {
          plain.write(
              unit, run.offset(), base.bytes(run.offset(), run.length()), System.nanoTime());
        }
      }
      return true;
    } catch (IoStatusException e) {
      if (e.status() == IoStatus.NO_SPACE && records.hasMainExtent(unit)) {
        return false;
      }
      throw e;
    }
  }

  /** A later part takes over the pin of the part before. */
  private void takePin() throws IoStatusException {
    boolean isFirst = wanted.get(0).history.first().equals(GrainHistory.Cursor.FIRST);
    if (!isFirst && !records.merges().isPinned(unit)) {
      // Not UNAVAILABLE, which asks for the same part again: the copy must begin anew.
      throw new IoStatusException(IoStatus.MEDIUM_ERROR);
    }
    records.merges().pin(unit);
    isPinned = true;
    if (!isFirst) {
      records.merges().unpin(unit);
    }
    if (wanted.stream()
        .flatMap(each -> each.layers.keySet().stream())
        .anyMatch(records.merges()::isRefused)) {
      // The layer's branch is being folded. A new copy brings the same data in an older
      // layer.
      throw new IoStatusException(IoStatus.MEDIUM_ERROR);
    }
  }

  /** The blocks that both stores have in the same layers, so that no merge has moved them. */
  private static int blocksInSameLayers(Wanted target, Map<LayerKey, Patch> patches) {
    int alike = BlockMasks.ALL;
    for (Map.Entry<LayerKey, Patch> layer : patches.entrySet()) {
      GrainHistory.Content content = target.in(layer.getKey());
      alike &= ~(layer.getValue().held() ^ content.held());
      alike &= ~(layer.getValue().covered() ^ content.covered());
    }
    return alike;
  }

  /** No copy could prove that it has these blocks, once it is out of sync. */
  private static int damagedWithoutChecksum(int grain, GrainHistory.Content content) {
    int blocks = 0;
    for (BlockMasks.Run run : BlockMasks.runs(grain, content.damaged())) {
      for (int at = run.offset(); at < run.offset() + run.length(); at += BlockMasks.BYTES) {
        blocks |= BlockChecksum.isVoid(content.damageAt(at)) ? BlockMasks.at(at) : 0;
      }
    }
    return blocks;
  }

  /** The good block may be in another layer than the damaged one that would take its place. */
  private boolean replacesGoodWithDamaged(List<Difference> inGrain, Map<LayerKey, Patch> patches) {
    int arriving = 0;
    for (Difference layer : inGrain) {
      arriving |= layer.wanted.damaged() & (layer.missing | layer.wrong);
    }
    for (Difference layer : inGrain) {
      int slot = patches.getOrDefault(layer.key, Patch.NONE).slot();
      int replaced = arriving & (layer.wrong | layer.surplus);
      for (BlockMasks.Run run : BlockMasks.runs(layer.grain, replaced)) {
        for (int at = run.offset(); at < run.offset() + run.length(); at += BlockMasks.BYTES) {
          if (!records.slots().isDamaged(records.mainExtent(unit), slot, at, BlockMasks.BYTES)) {
            return true;
          }
        }
      }
    }
    return false;
  }

  /**
   * @param kept blocks that stay as they are
   */
  private Difference compare(Wanted target, LayerKey key, Patch patch, int kept)
      throws IOException {
    int grain = target.grain;
    GrainHistory.Content content = target.in(key);
    // Nothing is beneath the base: zeros there are as good as no blocks, and keep a unit plain.
    int surplus = key.isBase() ? 0 : patch.covered() & ~content.covered();
    int wrong = patch.covered() & ~patch.held() & content.held();
    if (!isCacheTrusted) {
      wrong |= patch.held() & ~surplus & ~content.damaged();
    }
    for (BlockMasks.Run run : BlockMasks.runs(grain, patch.held() & ~surplus & ~kept)) {
      wrong |= unequalBlocks(patch.slot(), run, content);
    }
    return new Difference(
        grain, key, content, content.covered() & ~patch.covered(), wrong, surplus);
  }

  private int unequalBlocks(int slot, BlockMasks.Run run, GrainHistory.Content content)
      throws IOException {
    ByteBuf found = PooledByteBufAllocator.DEFAULT.directBuffer(run.length());
    try {
      long[] damaged;
      try {
        damaged =
            records
                .slots()
                .salvage(
                    records.mainExtent(unit), slot, run.offset(), found.nioBuffer(0, run.length()));
      } catch (IOException e) {
        int unread = unequalAfterError(slot, run, content);
        if (isInSync && (unread & content.damaged()) != 0) {
          throw e; // damage must not replace a current block that may be good
        }
        return unread;
      }
      int unequal = 0;
      for (int at = 0; at < run.length(); at += BlockMasks.BYTES) {
        boolean isGood =
            damaged == null || !BlockChecksum.isDamaged(damaged[at / BlockMasks.BYTES]);
        ByteBuffer block = found.nioBuffer(at, BlockMasks.BYTES);
        int offset = run.offset() + at;
        boolean verifiesBlock =
            damaged != null
                && BlockChecksum.isUnverified(damaged[at / BlockMasks.BYTES])
                && (content.damaged() & BlockMasks.at(offset)) == 0;
        if (!isGood || verifiesBlock || !isWanted(block, offset, content)) {
          unequal |= BlockMasks.at(offset);
        } else if (!isCacheTrusted && (content.damaged() & BlockMasks.at(offset)) != 0) {
          // The only good copy may be in the page cache alone.
          records.slots().write(records.mainExtent(unit), slot, offset, block, System.nanoTime());
        }
      }
      return unequal;
    } finally {
      found.release();
    }
  }

  /**
   * Writing an unreadable block may repair it. But the error may pass, so a block stays if the
   * source has lost its own, and their checksums show the same version.
   */
  private int unequalAfterError(int slot, BlockMasks.Run run, GrainHistory.Content content)
      throws IOException {
    int blocks = BlockMasks.touched(BlockMasks.grainOf(run.offset()), run.offset(), run.length());
    for (int at = run.offset(); at < run.offset() + run.length(); at += BlockMasks.BYTES) {
      long damage = content.damageAt(at);
      if (damage != BlockChecksum.NONE
          && damage
              == BlockChecksum.mismatched(
                  records.slots().checksum(records.mainExtent(unit), slot, at))
          && !BlockChecksum.isVoid(damage)) {
        blocks &= ~BlockMasks.at(at);
      }
    }
    return blocks;
  }

  /**
   * A block that has become corrupt at the source is kept if it provably is what the source's was.
   */
  private boolean isWanted(ByteBuffer block, int offset, GrainHistory.Content content) {
    long damage = content.damageAt(offset);
    if (damage != BlockChecksum.NONE) {
      return isInSync
          ? BlockChecksum.lostSectors(damage, BlockChecksum.crc(block, 0)) == 0
          : ReadableSectors.isUndamagedForm(block, content.bytes(offset, BlockMasks.BYTES), damage);
    }
    return block.equals(
        (content.held() & BlockMasks.at(offset)) != 0
            ? content.bytes(offset, BlockMasks.BYTES)
            : Zeros.buffer(BlockMasks.BYTES));
  }

  /** Whether a block is to be rewritten that some views are to find in a newer layer instead. */
  private boolean rewritesHiddenBlocks() {
    int[] wrong = new int[records.grains()];
    for (Difference layer : differences) {
      if ((wrong[layer.grain] & layer.wanted.covered()) != 0) {
        return true;
      }
      wrong[layer.grain] |= layer.wrong;
    }
    return false;
  }

  private void add(UnitEdit edit, Difference layer) throws IOException {
    write(edit, layer, layer.missing);
    edit.addZeros(layer.key, layer.grain, layer.missing & layer.wanted.zeroed());
  }

  private void rewrite(UnitEdit edit, Difference layer) throws IOException {
    write(edit, layer, layer.wrong);
    int zeros = layer.wrong & ~layer.wanted.held();
    if (!layer.key.isBase()) {
      edit.zero(layer.key, layer.grain, zeros);
      return;
    }
    Patch base = edit.patch(layer.key, layer.grain);
    for (BlockMasks.Run run : BlockMasks.runs(layer.grain, zeros & base.held())) {
      records.slots().zero(records.mainExtent(unit), base.slot(), run.offset(), run.length());
    }
  }

  private void write(UnitEdit edit, Difference layer, int blocks) throws IOException {
    for (BlockMasks.Run run : BlockMasks.runs(layer.grain, blocks & layer.wanted.held())) {
      edit.write(
          layer.key,
          run.offset(),
          layer.wanted.bytes(run.offset(), run.length()),
          flawsIn(layer, run),
          System.nanoTime());
    }
  }

  /** An unverified block is written as such, so that no crash leaves it with a valid checksum. */
  private long @Nullable [] flawsIn(Difference layer, BlockMasks.Run run) {
    long[] flaws = layer.wanted.damageIn(run);
    for (HistoryPart.UnverifiedBlock block : part.doubts()) {
      int within = block.offset() - run.offset();
      if (block.layer().equals(layer.key) && within >= 0 && within < run.length()) {
        flaws = flaws == null ? new long[run.length() / BlockMasks.BYTES] : flaws;
        flaws[within / BlockMasks.BYTES] = block.sum();
      }
    }
    return flaws;
  }

  private IoStatus after(IoStatus flushed, Step step) {
    return flushed != IoStatus.OK
        ? flushed
        : exclusive.apply(() -> apply(records.layers(unit), step));
  }

  private void apply(UnitLayers layers, Step step) throws IOException, RocksDBException {
    try (UnitEdit edit = new UnitEdit(records, unit, layers.layers())) {
      for (Difference difference : differences) {
        step.apply(edit, difference);
      }
      edit.commit(null);
    }
  }
}
