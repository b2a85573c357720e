package io.sandrift.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.sandrift.load.Seeded;
import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.CrashingStore.End;
import io.sandrift.server.store.cache.StoreCache;
import io.sandrift.server.store.layer.BlockMasks;
import io.sandrift.server.store.layer.LiveViews;
import io.sandrift.server.store.layer.Patch;
import io.sandrift.server.store.layer.ResolvedUnit;
import io.sandrift.server.store.snapshot.LayerGarbageCollector;
import io.sandrift.server.store.snapshot.ViewUsage;
import io.sandrift.server.store.unit.UnitRecords;
import io.sandrift.volume.lineage.FoldRules;
import io.sandrift.volume.lineage.View;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** Random lives of a lineage in two stores, against one array of bytes for each view. */
@Tag("S11")
class LayerModelTest {

  private static final int SIZE = 4 * BlockMasks.GRAIN_BYTES;

  private record Version(long view, int block, ByteBuffer bytes) {}

  private final TestLineage lineage = new TestLineage();
  private final Map<Long, byte[]> expected = new TreeMap<>(Map.of(0L, new byte[SIZE]));

  /** What a power cut may bring back, and what a kill may. */
  private final List<Version> sinceFlush = new ArrayList<>();

  private final List<Version> beforeLastChange = new ArrayList<>();

  @TempDir Path directory;
  private Random random;
  private int unitBytes;
  private CrashingStore store;
  private CrashingStore other;
  private final Map<LineageStore, LayerGarbageCollector> collectors = new HashMap<>();

  /** Whether half of the changes are durable writes, which go through the write log. */
  private boolean usesLog;

  /** What a power cut keeps or takes as a whole. A replay may bring back a part of a block. */
  private int atomBytes = BlockMasks.BYTES;

  private boolean compresses;
  private int compressions;
  private int disturbances;
  private int foldedBranches;

  @AfterEach
  void close() {
    store.close();
    other.close();
  }

  @Seeded(6)
  void everyViewReadsWhatWasWrittenToIt(long seed) throws Exception {
    open(seed);

    for (int step = 0; step < 250; step++) {
      step();
    }

    verify();
    long last = any(lineage.volumes());
    List.copyOf(expected.keySet()).stream().filter(view -> view != last).forEach(this::delete);
    assertThat(collect(store)).isTrue();
    verify();
    assertThat(store.volume.allocatedBytes()).isEqualTo(bytesOfUnitsWithData(last));
  }

  /** The log has threads and timers, so a seed decides the steps only up to the first crash. */
  @Seeded(6)
  void loggedWritesOutlastCrashesAndUndoNothing(long seed) throws Exception {
    open(seed);
    usesLog = true;
    atomBytes = 512;
    for (int step = 0; step < 150; step++) {
      switch (random.nextInt(30)) {
        case 0 -> store.store.log().checkpoint();
        case 1, 2 -> crash();
        case 3 -> replaceVolumeByItsClone();
        default -> step();
      }
    }
    fold();
  }

  @Seeded(6)
  void compressionChangesNoViewAndNoCrashShowsIt(long seed) throws Exception {
    open(seed);
    store.files.setHoles(true);
    store.restart(End.KILL, random);
    usesLog = seed % 2 == 1;
    atomBytes = usesLog ? 512 : atomBytes;
    compresses = true;
    for (int step = 0; step < 150; step++) {
      rewriteUnits();
      if (random.nextInt(15) == 0) {
        crash();
      } else {
        step();
      }
    }
    verify();
    assertThat(compressions).isPositive();
  }

  private void rewriteUnits() {
    long unit = random.nextInt(SIZE / unitBytes);
    if (random.nextInt(5) == 0) {
      assertThat(store.volume.rewriter().decompress(unit)).isEqualTo(IoStatus.OK);
    } else {
      assertThat(store.volume.rewriter().compress(List.of(unit))).isTrue();
      compressions += store.store.compression().savings().isAny() ? 1 : 0;
    }
  }

  /** Volumes are rolled back or cloned again and again, and the snapshots between are deleted. */
  @Seeded(6)
  void foldingBranchesChangesNoViewAndLeavesTheRecordsOfOneRound(long seed) throws Exception {
    open(seed);

    for (int round = 0; round < 30; round++) {
      replaceVolumeByItsClone();
      for (int i = random.nextInt(6); i > 0; i--) {
        step();
      }
      if (random.nextInt(3) == 0) {
        fold();
      }
    }

    assertThat(foldedBranches).isPositive();
    long last = Collections.max(lineage.volumes());
    List.copyOf(expected.keySet()).stream().filter(view -> view != last).forEach(this::delete);
    fold();
    assertThat(lineage.view(last).depth()).isLessThanOrEqualTo(2);
    assertThat(store.volume.allocatedBytes()).isEqualTo(bytesOfUnitsWithData(last));
  }

  private void open(long seed) throws Exception {
    random = new Random(seed);
    // So that numbers wrap around in a filter.
    for (int i = 0; i < 50; i++) {
      lineage.delete(lineage.snapshot(0));
    }
    unitBytes = BlockMasks.GRAIN_BYTES << (seed % 3);
    // No room at all, room for pages but hardly for a unit's map, and room for all.
    StoreCache cache = new StoreCache(List.of(0, 8 << 10, 1 << 20).get((int) (seed / 2 % 3)));
    store = new CrashingStore(directory.resolve("one"), unitBytes, cache);
    other = new CrashingStore(directory.resolve("other"), unitBytes, cache);
    store.files.setHoles(seed % 2 == 0);
  }

  private void replaceVolumeByItsClone() {
    long volume = any(lineage.volumes());
    change();
    flush();
    long origin = lineage.snapshot(volume);
    byte[] bytes = expected.get(volume).clone();
    expected.put(origin, bytes.clone());
    for (int i = random.nextInt(3); i > 0; i--) {
      change();
    }
    for (int siblings = random.nextInt(6) == 0 ? 2 : 1; siblings > 0; siblings--) {
      expected.put(lineage.cloneOf(origin), bytes.clone());
    }
    delete(volume);
    if (random.nextInt(8) > 0) {
      delete(origin);
    }
  }

  /** As the servers do it. A crash right afterwards must not bring the branches' layers back. */
  private void fold() throws Exception {
    Set<Long> branches = FoldRules.foldable(lineage.catalog());
    for (CrashingStore each : List.of(store, other)) {
      assertThat(collect(each)).isTrue();
      assertThat(each.volume.isFreeOf(branches, true)).isTrue();
    }
    Map<Long, byte[]> inOther = new TreeMap<>();
    expected.keySet().forEach(view -> inOther.put(view, other.read(lineage.view(view), SIZE)));
    lineage.fold(branches);
    foldedBranches += branches.size();
    if (random.nextBoolean()) {
      store.restart(any(List.of(End.values())), random);
      other.restart(any(List.of(End.values())), random);
    }
    collect(store);
    verify();
    inOther.forEach(
        (view, bytes) ->
            assertThat(Arrays.mismatch(other.read(lineage.view(view), SIZE), bytes))
                .as("first changed byte of view %d in the store that is behind", view)
                .isEqualTo(-1));
  }

  private void step() throws Exception {
    int what = random.nextInt(100);
    if (what < 55) {
      change();
    } else if (what < 58) {
      flush();
    } else if (what < 67) {
      snapshot();
    } else if (what < 70) {
      cloneOrRollBack();
    } else if (what < 78) {
      deletable().limit(1).forEach(this::delete);
    } else if (what < 81 && !compresses) {
      deletable().limit(1).forEach(this::deleteAndCompareSpace);
    } else if (what < 86) {
      collectBesideWrites();
      verify();
    } else if (what < 88) {
      collect(other);
    } else if (what < 93) {
      compareChanges();
    } else if (what < 97) {
      copy();
    } else {
      crash();
    }
  }

  private void change() {
    long volume = any(lineage.volumes());
    View view = lineage.view(volume);
    byte[] bytes = expected.get(volume);
    boolean isDurable = usesLog && random.nextBoolean();
    Operation operation =
        isDurable
            ? Operation.WRITE
            : any(
                List.of(
                    Operation.WRITE,
                    Operation.WRITE,
                    Operation.WRITE,
                    Operation.ZERO,
                    Operation.ZERO,
                    Operation.OR,
                    Operation.COMPARE_AND_WRITE));
    int grain =
        any(List.of(512, 512, BlockMasks.BYTES, BlockMasks.BYTES, BlockMasks.BYTES, unitBytes));
    int at = random.nextInt(SIZE / grain) * grain;
    int length = Math.min((1 + random.nextInt(20)) * grain, unitBytes - at % unitBytes);
    for (int block = at / atomBytes; block * atomBytes < at + length; block++) {
      beforeLastChange.add(new Version(volume, block, block(bytes, block)));
    }
    sinceFlush.addAll(beforeLastChange);
    byte[] data = new byte[length];
    for (int i = 0; i < length && operation != Operation.ZERO; i += 512) {
      Arrays.fill(data, i, i + 512, (byte) random.nextInt());
    }
    if (isDurable) {
      writeDurably(volume, at, data);
    } else {
      store.run(
          operation,
          view,
          at,
          length,
          operation == Operation.COMPARE_AND_WRITE
              ? ByteBuffer.allocate(2 * length).put(bytes, at, length).put(data).array()
              : data);
    }
    for (int i = 0; i < length; i++) {
      bytes[at + i] = (byte) (operation == Operation.OR ? bytes[at + i] | data[i] : data[i]);
    }
    if (!store.hasCrashed()) {
      beforeLastChange.clear();
    }
  }

  private void writeDurably(long volume, int at, byte[] data) {
    store.openLog();
    if (store.writeDurably(lineage.view(volume), at, data) && !store.hasCrashed()) {
      sinceFlush.removeIf(
          old ->
              old.view == volume
                  && old.block * atomBytes >= at
                  && old.block * atomBytes < at + data.length);
    }
  }

  private void flush() {
    store.flush();
    if (!store.hasCrashed()) {
      sinceFlush.clear();
    }
  }

  private void snapshot() {
    long volume = any(lineage.volumes());
    flush();
    if (!store.hasCrashed()) {
      expected.put(lineage.snapshot(volume), expected.get(volume).clone());
    }
  }

  private void cloneOrRollBack() {
    if (!lineage.snapshots().isEmpty()) {
      if (random.nextBoolean()) {
        delete(any(lineage.volumes()));
      }
      long origin = any(lineage.snapshots());
      expected.put(lineage.cloneOf(origin), expected.get(origin).clone());
    }
  }

  private Stream<Long> deletable() {
    List<Long> views =
        new ArrayList<>(lineage.volumes().size() > 1 ? expected.keySet() : lineage.snapshots());
    Collections.shuffle(views, random);
    return views.stream();
  }

  private void delete(long view) {
    lineage.delete(view);
    expected.remove(view);
  }

  private void deleteAndCompareSpace(long view) {
    assertThat(collect(store)).isTrue();
    Set<List<Integer>> blocks = blocksReadBy(view);
    long read = (long) blocks.size() * BlockMasks.BYTES;
    lineage.views().keySet().stream()
        .filter(each -> each != view)
        .forEach(each -> blocks.removeAll(blocksReadBy(each)));
    assertThat(usage(view)).isEqualTo(new ViewUsage(read, (long) blocks.size() * BlockMasks.BYTES));
    delete(view);
    assertThat(collect(store)).isTrue();

    Set<List<Integer>> slots = new HashSet<>();
    for (long each : lineage.views().keySet()) {
      for (int at = 0; at < SIZE; at += BlockMasks.BYTES) {
        int slot = resolved(each, at).slotAt(at % unitBytes);
        if (slot != Patch.NO_SLOT) {
          slots.add(List.of(at / unitBytes, Patch.MAIN));
          slots.add(List.of(at / unitBytes, slot));
        }
      }
    }
    assertThat(store.volume.allocatedBytes())
        .as("space without view %d", view)
        .isEqualTo(
            slots.stream()
                .mapToLong(slot -> slot.get(1) == Patch.MAIN ? unitBytes : BlockMasks.GRAIN_BYTES)
                .sum());
  }

  /** Each as its offset and its slot, without the holes. */
  private Set<List<Integer>> blocksReadBy(long view) {
    UnitRecords records = store.volume.records();
    Set<List<Integer>> blocks = new HashSet<>();
    for (int at = 0; at < SIZE; at += BlockMasks.BYTES) {
      int slot = resolved(view, at).slotAt(at % unitBytes);
      if (slot >= 0
          || (slot == Patch.MAIN
              && store
                  .volume
                  .slots()
                  .writtenBlocks(records.mainExtent(at / unitBytes))
                  .get(at % unitBytes / BlockMasks.BYTES))) {
        blocks.add(List.of(at, slot));
      }
    }
    return blocks;
  }

  private long bytesOfUnitsWithData(long view) {
    return unitBytes
        * IntStream.range(0, SIZE / unitBytes)
            .filter(unit -> resolved(view, unit * unitBytes).hasData())
            .count();
  }

  private ResolvedUnit resolved(long view, int at) {
    try {
      return ResolvedUnit.of(store.volume.records().layers(at / unitBytes), lineage.view(view));
    } catch (RocksDBException e) {
      throw new IllegalStateException(e);
    }
  }

  private ViewUsage usage(long view) {
    return store.volume.usage(lineage.views(), unit -> true).get(view);
  }

  private boolean collect(CrashingStore in) {
    Runnable flush =
        () -> {
          disturb();
          assertThat(in.volume.flushAndWait()).isEqualTo(IoStatus.OK);
          disturb();
        };
    return collectors
        .computeIfAbsent(in.volume, volume -> in.collector(flush))
        .collect(new LiveViews(lineage.views().values()), lineage.number(), () -> true);
  }

  private void collectBesideWrites() {
    disturbances = 12;
    collect(store);
    disturbances = 0;
  }

  private void disturb() {
    while (disturbances > 0 && !store.hasCrashed() && random.nextBoolean()) {
      disturbances--;
      if (compresses) {
        rewriteUnits();
      }
      switch (random.nextInt(8)) {
        case 0 -> snapshot();
        case 1 -> flush();
        default -> change();
      }
    }
  }

  /** An incremental backup by the changes must arrive at the second view. */
  private void compareChanges() {
    List<Long> views = List.copyOf(expected.keySet());
    long since = any(views);
    long to = any(views);
    boolean isFull = since == to;
    byte[] backup = isFull ? new byte[SIZE] : expected.get(since).clone();
    store.volume.changes(
        isFull ? null : lineage.view(since),
        lineage.view(to),
        0,
        SIZE / unitBytes,
        unit -> true,
        (offset, length, isZero) ->
            System.arraycopy(
                isZero ? new byte[SIZE] : expected.get(to),
                (int) offset,
                backup,
                (int) offset,
                (int) length));
    assertThat(Arrays.mismatch(backup, expected.get(to))).as("changes").isEqualTo(-1);
  }

  private void copy() throws Exception {
    if (random.nextInt(3) == 0) {
      crashWhileCopying();
    }
    copyAllGrains();
    CrashingStore source = store;
    store = other;
    other = source;
    flush();
    verify();
  }

  private void copyAllGrains() {
    int grains = unitBytes / BlockMasks.GRAIN_BYTES;
    for (int grain = 0; grain < SIZE / BlockMasks.GRAIN_BYTES; ) {
      int first = grain % grains;
      int count = 1 + random.nextInt(grains - first);
      other.copyFrom(store, grain / grains, first, first + count);
      grain += count;
    }
  }

  private void crashWhileCopying() throws Exception {
    other.flush();
    Map<Long, byte[]> before = new TreeMap<>();
    expected.keySet().forEach(view -> before.put(view, other.read(lineage.view(view), SIZE)));
    other.crashAfter(random.nextInt(20));
    copyAllGrains();
    other.restart(any(List.of(End.values())), random);
    before.forEach(
        (view, old) -> {
          byte[] found = other.read(lineage.view(view), SIZE);
          assertThat(
                  IntStream.range(0, SIZE / atomBytes)
                      .filter(i -> block(old, i).equals(block(expected.get(view), i)))
                      .filter(i -> !block(old, i).equals(block(found, i))))
              .as("blocks of view %d that were equal, and aren't", view)
              .isEmpty();
        });
  }

  private void crash() throws Exception {
    store.crashAfter(random.nextInt(25));
    for (int i = random.nextInt(4); i > 0 && !store.hasCrashed(); i--) {
      change();
    }
    if (compresses) {
      rewriteUnits();
    }
    if (usesLog && random.nextInt(4) == 0) {
      store.store.log().checkpoint();
    }
    if (random.nextInt(usesLog ? 2 : 4) > 0) {
      deletable().limit(1).forEach(this::delete);
      collectBesideWrites();
    }
    End end = any(List.of(End.values()));
    if (usesLog && random.nextInt(3) == 0) {
      store.restart(end, random, random.nextInt(12));
      store.restart(end == End.KILL ? end : any(List.of(End.values())), random);
    } else {
      store.restart(end, random);
    }
    List<Version> allowed = end == End.KILL ? beforeLastChange : sinceFlush;
    expected.replaceAll(
        (view, latest) -> {
          byte[] found = store.read(lineage.view(view), SIZE);
          assertThat(
                  IntStream.range(0, SIZE / atomBytes)
                      .filter(i -> !block(found, i).equals(block(latest, i)))
                      .filter(i -> !allowed.contains(new Version(view, i, block(found, i)))))
              .as("wrong blocks of view %d after a %s", view, end)
              .isEmpty();
          return found;
        });
    allowed.clear();
    beforeLastChange.clear();
  }

  private void verify() {
    expected.forEach(
        (view, bytes) ->
            assertThat(Arrays.mismatch(store.read(lineage.view(view), SIZE), bytes))
                .as("first wrong byte of view %d", view)
                .isEqualTo(-1));
  }

  private ByteBuffer block(byte[] bytes, int block) {
    return ByteBuffer.wrap(Arrays.copyOfRange(bytes, block * atomBytes, (block + 1) * atomBytes));
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
