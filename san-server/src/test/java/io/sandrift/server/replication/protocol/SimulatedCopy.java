package io.sandrift.server.replication.protocol;

import io.sandrift.server.store.checksum.Recency;
import io.sandrift.volume.lineage.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * A partition in a server's store: the page cache, the disk below it, and the marks. Each grain has
 * one value; a unit of zeros has no extent.
 */
final class SimulatedCopy implements ReplicaStorage {

  static final int GRAIN_BYTES = 65_536;
  private static final int GRAINS_IN_REGION = 2;
  private static final int GRAINS_IN_UNIT = 2;

  /** One value for each grain of a range. */
  record Values(int[] values) implements Content {
    @Override
    public boolean isEmpty() {
      return Arrays.stream(values).allMatch(value -> value == 0);
    }

    @Override
    public String toString() {
      return Arrays.toString(values);
    }
  }

  /** The copy of grains of which some have rotted. They keep the checksum: here, the value. */
  record Rot(Values checksum, BitSet grains) implements Content {
    @Override
    public boolean isDamaged() {
      return true;
    }
  }

  /**
   * The value of one grain. All values have the same checksum, as some blocks of ext4 do.
   *
   * @param value null if it has rotted
   * @param remainder the value, if the damage is so small that it still tells the version
   */
  record Remains(
      Integer value,
      boolean isDoubted,
      boolean lacksChecksum,
      boolean isWithheld,
      boolean isUnreadable,
      Integer remainder)
      implements SalvagedRange {
    @Override
    public int lostSectors() {
      return value == null ? 1 : 0;
    }

    @Override
    public int unverifiedSectors() {
      return isDoubted ? 1 : 0;
    }

    @Override
    public IntStream unverifiedBlocks() {
      return isDoubted ? IntStream.of(0) : IntStream.empty();
    }

    @Override
    public Unchanged unchangedAt(int offset) {
      if (!isDoubted || (lacksChecksum && !isWithheld)) {
        return Unchanged.UNKNOWN;
      }
      return isWithheld ? Unchanged.SINCE_ALL_WERE_IN_SYNC : Unchanged.SINCE_POWER_CUT;
    }

    @Override
    public SalvagedRange withhold(IntStream offsets) {
      return new Remains(
          value,
          isDoubted,
          lacksChecksum,
          isWithheld || offsets.count() > 0,
          isUnreadable,
          remainder);
    }

    @Override
    public IntStream unreadableBlocks() {
      return isUnreadable ? IntStream.of(0) : IntStream.empty();
    }

    @Override
    public boolean isLostAt(int offset) {
      return value == null;
    }

    @Override
    public SalvagedRange withOutdated(SalvagedRange old, IntFunction<Recency> recency) {
      Recency needed = isDoubted && !lacksChecksum ? Recency.FLUSHED : Recency.ACKNOWLEDGED;
      boolean isAlike =
          value == null && remainder != null && remainder.equals(((Remains) old).value);
      return isAlike || recency.apply(0).compareTo(needed) <= 0 ? with(old) : this;
    }

    @Override
    public SalvagedRange with(SalvagedRange other) {
      return !isWhole() && other.isWhole() ? other : this;
    }

    @Override
    public SalvagedRange acceptUnverified() {
      return new Remains(value, false, false, false, isUnreadable, remainder);
    }
  }

  /** The copy of grains of which some are doubted. */
  private record Doubted(Values values, BitSet grains, BitSet withheld) implements Content {
    @Override
    public boolean hasUnverified() {
      return true;
    }

    @Override
    public boolean isDamaged() {
      return true;
    }
  }

  /**
   * A record in the write log. Once it is applied, its value counts as on the disk; {@code
   * StoreLogTest} shows that the store keeps that promise. Until then, a replay may make the write.
   */
  private final class LoggedValue implements Logged {
    private final int grain;
    private final Values content;
    private final List<Runnable> whenWritten = new ArrayList<>();
    private boolean isWritten;
    private boolean isApplied;

    LoggedValue(int grain, Values content) {
      this.grain = grain;
      this.content = content;
      unapplied.add(this);
      later(
          () -> {
            isWritten = true;
            whenWritten.forEach(Runnable::run);
          });
    }

    void apply(Consumer<Written> then) {
      if (!isWritten) {
        whenWritten.add(() -> apply(then));
      } else if (!hasSpaceFor(grain, content.values())) {
        abandon(() -> then.accept(Written.FULL));
      } else {
        store(
            grain,
            content,
            content.values(),
            written -> {
              unapplied.remove(this);
              writeBack(grain);
              isApplied = true;
              then.accept(written);
            });
      }
    }

    @Override
    public boolean isDurable() {
      return isApplied;
    }

    @Override
    public void abandon(Runnable then) {
      later(
          () -> {
            unapplied.remove(this);
            then.run();
          });
    }
  }

  private final List<LoggedValue> unapplied = new ArrayList<>();

  /** Grains that don't match a checksum from before a power cut. */
  final BitSet doubted = new BitSet();

  /** Those of them that have no checksum at all. */
  final BitSet withoutChecksum = new BitSet();

  /** Whether the rotten grains give read errors, and not wrong bytes. */
  boolean isRotUnreadable;

  /** The unverified grains to which no copy has missed a write. */
  private final BitSet withheld = new BitSet();

  /** Grains that can't be read until they are written or repaired. */
  final BitSet rotten = new BitSet();

  private final SimulatedWorld world;
  private final SimulatedServer server;
  final PartitionId partition;
  private final int[] cache;
  private final int[] disk;

  /** Pages that a failed sync has left clean, though the disk doesn't have them. */
  private final boolean[] isForgotten;

  private BitSet older = new BitSet();
  private BitSet newer = new BitSet();
  private BitSet regions = new BitSet();
  private ReplicaRecord record;
  private long saves;
  private long saved;
  private boolean syncsFail;

  /** A new volume is forgotten in a power cut, with its record, until its first sync. */
  private boolean isKnownToStore;

  /** Counts the replicas that were dropped: what they had in flight changes no record or mark. */
  private int dropped;

  private final List<Runnable> stuck = new ArrayList<>();

  /** See {@link IdleSync}. */
  boolean isClean;

  /** Whether it takes only zeros, and what it has already. */
  boolean isFull;

  /** How many grains may hold anything but zeros. */
  int capacity = Integer.MAX_VALUE;

  boolean isStuck;

  long markedOnDisk;

  /** Whether the next access waits for {@link #unstick}, while later ones continue. */
  boolean holdsNextAccess;

  /** Whether comparisons find the same checksum for all values. */
  boolean hasEqualChecksums;

  boolean isRotSmall;
  boolean failsNextSync;
  boolean failsReads;

  /** Whether it was put back from a backup, and its server hasn't started since. */
  boolean isRestored;

  /** Whether no save of the record ends before {@link #releaseSaves}. */
  boolean holdsSaves;

  /** The same, but the disk says so. */
  boolean failsSaves;

  private final List<Runnable> heldSaves = new ArrayList<>();

  /** Whether a failed sync takes the ledger with it, so that no save ends. */
  boolean failsWhole;

  SimulatedCopy(SimulatedWorld world, SimulatedServer server, PartitionId partition, int grains) {
    this.world = world;
    this.server = server;
    this.partition = partition;
    this.cache = new int[grains];
    this.disk = new int[grains];
    this.isForgotten = new boolean[grains];
    this.record =
        world.entry(partition).inSync().contains(server.id) && !world.entry(partition).isBlank()
            ? new ReplicaRecord(1, 1, false)
            : ReplicaRecord.NONE;
    this.isKnownToStore = !world.entry(partition).isBlank();
  }

  int grains() {
    return cache.length;
  }

  int value(int grain) {
    return cache[grain];
  }

  /** Whether nothing that it was given is missing, as far as its disk tells. */
  boolean keeps() {
    return !isRestored && !record.isNone() && !record.isUnsure();
  }

  int valueOnDisk(int grain) {
    return disk[grain];
  }

  boolean isSyncable() {
    return !syncsFail;
  }

  /** Whether two copies were equal when the marks of both were last cleared. */
  boolean isComparable(SimulatedCopy other) {
    return !isRestored
        && !other.isRestored
        && !record.isNone()
        && !other.record.isNone()
        && record.cleared() <= other.record.member()
        && other.record.cleared() <= record.member();
  }

  /** A grain that differs though neither copy has marked it, or -1. */
  int differsUnmarked(SimulatedCopy other) {
    for (int i = 0; i < cache.length; i++) {
      if (cache[i] != other.cache[i] && !isMarked(i) && !other.isMarked(i)) {
        return i;
      }
    }
    return -1;
  }

  @Override
  public boolean isMarked(int grain) {
    return older.get(grain) || newer.get(grain);
  }

  /** The failed sync had only lacked space. */
  void syncAgain() {
    syncsFail = false;
  }

  void heal() {
    isFull = false;
    failsReads = false;
    failsNextSync = false;
    unstick();
  }

  private void later(Runnable action) {
    long run = server.run();
    if (isStuck || holdsNextAccess) {
      holdsNextAccess = false;
      stuck.add(() -> server.run(run, action));
    } else if (world.happens(0.5)) {
      action.run();
    } else {
      world.after(
          world.random(
              SimulatedWorld.MILLI / 100,
              (world.happens(world.slowness) ? 300 : 1) * SimulatedWorld.MILLI),
          () -> {
            if (isStuck) {
              stuck.add(() -> server.run(run, action));
            } else {
              server.run(run, action);
            }
          });
    }
  }

  void unstick() {
    isStuck = false;
    while (!stuck.isEmpty()) {
      stuck.remove(world.random(stuck.size())).run();
    }
  }

  @Override
  public void read(Range range, View view, Consumer<Content> then) {
    later(
        () ->
            then.accept(
                failsReads || rotten.get(grainAt(range.offset()))
                    ? null
                    : new Values(
                        Arrays.copyOfRange(
                            cache,
                            (int) (range.offset() / GRAIN_BYTES),
                            (int) (range.end() / GRAIN_BYTES)))));
  }

  @Override
  public void salvage(Range range, long view, Consumer<SalvagedRange> then) {
    int grain = grainAt(range.offset());
    later(
        () ->
            then.accept(
                failsReads
                    ? null
                    : new Remains(
                        rotten.get(grain) ? null : cache[grain],
                        doubted.get(grain),
                        withoutChecksum.get(grain),
                        withheld.get(grain),
                        isRotUnreadable && rotten.get(grain),
                        isRotSmall ? cache[grain] : null)));
  }

  private void repair(int grain, Remains good, Consumer<Written> then) {
    if (doubted.get(grain) && good.isWhole()) {
      falsify(grain, good.value());
      doubted.clear(grain);
      withoutChecksum.clear(grain);
    }
    withheld.set(grain, doubted.get(grain) && good.isWithheld());
    if (rotten.get(grain) && good.isWhole()) {
      cache[grain] = good.value();
      rotten.clear(grain);
    }
    then.accept(Written.DONE);
  }

  @Override
  public boolean mayHaveUnverified() {
    return !doubted.isEmpty();
  }

  @Override
  public boolean prepareSync(Range range) {
    return range.length() > GRAIN_BYTES;
  }

  /** The log takes most small durable writes, and some cached ones. */
  @Override
  public Content prepare(Range range, Content content, Durability durability) {
    if (!(content instanceof Values values)) {
      return content;
    }
    mark(range);
    boolean isLogged =
        world.logsAllWrites
            || (world.writesDurably && world.happens(durability == Durability.BY_LOG ? 0.8 : 0.2));
    return isLogged && !prepareSync(range) && isKnownToStore && !syncsFail && !values.isEmpty()
        ? new LoggedValue(grainAt(range.offset()), values)
        : content;
  }

  @Override
  public void write(Range range, Content content, Consumer<Written> then) {
    if (content instanceof LoggedValue logged) {
      logged.apply(then);
      return;
    }
    if (content instanceof Remains good) {
      later(() -> repair(grainAt(range.offset()), good, then));
      return;
    }
    int first = (int) (range.offset() / GRAIN_BYTES);
    int[] values =
        (content instanceof Rot rot
                ? rot.checksum()
                : content instanceof Doubted doubt ? doubt.values() : (Values) content)
            .values();
    if (!hasSpaceFor(first, values)) {
      then.accept(Written.FULL);
      return;
    }
    isClean = false;
    newer.set(first, first + values.length);
    for (int i = 0; i < values.length; i++) {
      regions.set((first + i) / GRAINS_IN_REGION);
    }
    store(first, content, values, then);
  }

  private void store(int first, Content content, int[] values, Consumer<Written> then) {
    later(
        () -> {
          for (int i = 0; i < values.length; i++) {
            cache[first + i] = values[i];
            rotten.set(first + i, content instanceof Rot some && some.grains().get(i));
            isForgotten[first + i] = false;
            withheld.set(first + i, content instanceof Doubted some && some.withheld().get(i));
            withoutChecksum.clear(first + i);
            doubted.set(first + i, content instanceof Doubted some && some.grains().get(i));
          }
          world.say(
              () -> server.id + "  " + partition.number() + " has " + content + " at " + first);
          world.touch(partition);
          then.accept(Written.DONE);
        });
  }

  private boolean hasSpaceFor(int first, int[] values) {
    long used = usedGrains();
    for (int i = 0; i < values.length; i++) {
      boolean isNew = values[i] != 0 && values[i] != cache[first + i];
      if (isNew && (isFull || (cache[first + i] == 0 && ++used > capacity))) {
        return false;
      }
    }
    return true;
  }

  private long usedGrains() {
    return Arrays.stream(cache).filter(value -> value != 0).count();
  }

  @Override
  public boolean isFull() {
    return isFull || usedGrains() >= capacity;
  }

  @Override
  public boolean mark(Range range) {
    for (int grain = grainAt(range.offset()); grain < grainAt(range.end()); grain++) {
      newer.set(grain);
      regions.set(grain / GRAINS_IN_REGION);
    }
    return true;
  }

  @Override
  public void digestHistory(Range grain, Consumer<Digest> then) {
    read(
        grain,
        View.PLAIN,
        found ->
            then.accept(
                found == null || digest(grain).words().contains(Digest.DAMAGED)
                    ? null
                    : digest(grain)));
  }

  @Override
  public void digestViews(Range range, List<Long> views, boolean readsData, Consumer<Digest> then) {
    later(
        () ->
            then.accept(
                failsReads
                    ? null
                    : readsData || !hasEqualChecksums
                        ? digest(range)
                        : new Digest(Collections.nCopies(digest(range).words().size(), 1L))));
  }

  private Digest digest(Range range) {
    return new Digest(
        IntStream.range(grainAt(range.offset()), grainAt(range.end()))
            .mapToObj(grain -> rotten.get(grain) ? Digest.DAMAGED : cache[grain] + 1L)
            .toList());
  }

  @Override
  public List<Long> views() {
    return List.of(0L);
  }

  @Override
  public boolean isCacheTrusted() {
    return !syncsFail;
  }

  /** Gives a grain another value behind the replica's back, with a matching checksum. */
  void falsify(int grain, int value) {
    cache[grain] = value;
    disk[grain] = value;
  }

  @Override
  public void sync(Consumer<Boolean> then) {
    int asker = dropped;
    boolean isEarly = world.happens(0.5) && !failsNextSync && !syncsFail;
    if (isEarly) {
      writeBack();
    }
    later(
        () -> {
          if (failsNextSync || syncsFail) {
            for (int i = 0; i < cache.length; i++) {
              isForgotten[i] |= cache[i] != disk[i];
            }
            failsNextSync = false;
            syncsFail = true;
            world.say(() -> server.id + "  " + partition.number() + " can't be synced");
            then.accept(asker != dropped);
            return;
          }
          if (!isEarly) {
            writeBack();
          }
          isKnownToStore = true;
          then.accept(true);
        });
  }

  private void writeBack() {
    for (int i = 0; i < cache.length; i++) {
      writeBack(i);
    }
  }

  /** The kernel writes a page back of its own accord. */
  void writeBack(int grain) {
    if (!isForgotten[grain]) {
      disk[grain] = cache[grain];
    }
  }

  void losePower() {
    if (!isKnownToStore) {
      replace();
    }
    record =
        record.isNone() || isClean ? record.with(record.cutOff().afterPowerCut()) : record.unsure();
    world.touch(partition);
    for (LoggedValue logged : unapplied) {
      if (logged.isWritten || world.happens(0.5)) {
        disk[logged.grain] = logged.content.values()[0];
        mark(range(logged.grain, 1));
      }
    }
    unapplied.clear();
    System.arraycopy(disk, 0, cache, 0, disk.length);
    Arrays.fill(isForgotten, false);
    BitSet marked = marked();
    newer = new BitSet();
    older = new BitSet();
    for (int i = 0; i < disk.length; i++) {
      older.set(i, isExact(i) ? marked.get(i) : regions.get(i / GRAINS_IN_REGION));
    }
  }

  /** Every other region keeps its marks grain by grain, and each server has other such regions. */
  private boolean isExact(int grain) {
    return (grain / GRAINS_IN_REGION + world.servers().indexOf(server)) % 2 == 1;
  }

  /**
   * A new process. If the last sync of the one before it has failed, it writes anew what is marked.
   */
  void opened() {
    syncsFail = false;
    stuck.clear();
    unapplied.clear();
    if (record.isUnsure() || record.isNone()) {
      Arrays.fill(isForgotten, false);
    }
  }

  /** The disk is replaced by an empty one. */
  void replace() {
    unapplied.clear();
    Arrays.fill(cache, 0);
    Arrays.fill(disk, 0);
    Arrays.fill(isForgotten, false);
    record = ReplicaRecord.NONE;
    older = new BitSet();
    newer = new BitSet();
    regions = new BitSet();
  }

  /** Copies all that the running machine has of it; returns what puts that back. */
  Runnable backUp() {
    int[] values = cache.clone();
    BitSet marked = marked();
    BitSet markedRegions = (BitSet) regions.clone();
    ReplicaRecord itsRecord = record;
    return () -> {
      replace();
      System.arraycopy(values, 0, cache, 0, values.length);
      System.arraycopy(values, 0, disk, 0, values.length);
      older = marked;
      regions = markedRegions;
      record = itsRecord;
      isRestored = true;
    };
  }

  /** Its server has found that the disk is old. */
  void doubt() {
    record = record.isNone() ? record : RestoreDetection.OLD_COPY;
  }

  /** Leaves only some data, and no record, as an interrupted move does. */
  void forget() {
    record = ReplicaRecord.NONE;
    freeSome();
  }

  /** The operator has made it the only copy in sync. */
  void trust(long epoch) {
    record = ReplicaRecord.empty(epoch);
    Arrays.fill(isForgotten, false);
    writeBack();
  }

  /** Its replica is dropped. */
  void takeBack() {
    dropped++;
  }

  /** Sweeping marks nothing, and may not be through when the next replica comes. */
  void freeSome() {
    for (int i = 0; i < cache.length; i++) {
      if (world.happens(0.5)) {
        cache[i] = 0;
      }
    }
  }

  @Override
  public GrainSet allocatedAmong(GrainSet grains) {
    // A store frees a unit in its index. Here zeros do that, and a failed sync may have lost them.
    return syncsFail ? grains.copy() : grains.within(allocated());
  }

  @Override
  public void markAll(GrainSet grains, Consumer<Boolean> then) {
    grains.forEachRun((from, to) -> mark(range(from, to - from)));
    later(() -> then.accept(true));
  }

  @Override
  public GrainSet allocated() {
    GrainSet grains = new GrainSet();
    for (int i = 0; i < cache.length; i++) {
      if (cache[i] != 0) {
        Range unit = unitOf(i);
        grains.add(grainAt(unit.offset()), grainAt(unit.end()));
      }
    }
    return grains;
  }

  @Override
  public Range unitOf(int grain) {
    int first = grain - grain % GRAINS_IN_UNIT;
    return range(first, Math.min(GRAINS_IN_UNIT, cache.length - first));
  }

  static Range range(int first, int count) {
    return new Range((long) first * GRAIN_BYTES, (long) count * GRAIN_BYTES);
  }

  @Override
  public int grainAt(long offset) {
    return (int) (offset / GRAIN_BYTES);
  }

  @Override
  public Range run(int first, int most) {
    Range unit = unitOf(first);
    return allocated().contains(first)
        ? range(first, Math.min(most, grainAt(unit.end()) - first))
        : unit;
  }

  @Override
  public GrainSet marks() {
    GrainSet marks = new GrainSet();
    marks.addBits(0, marked());
    return marks;
  }

  private BitSet marked() {
    BitSet marks = (BitSet) older.clone();
    marks.or(newer);
    return marks;
  }

  @Override
  public long grainsMarkedOnDisk() {
    return markedOnDisk;
  }

  @Override
  public void rotateMarks() {
    older.or(newer);
    newer = new BitSet();
  }

  @Override
  public void dropMarks() {
    world.touch(partition);
    older = new BitSet();
    regions = new BitSet();
    newer.stream().forEach(grain -> regions.set(grain / GRAINS_IN_REGION));
  }

  @Override
  public ReplicaRecord record() {
    return record;
  }

  @Override
  public void save(ReplicaRecord newRecord, Runnable then) {
    long number = ++saves;
    int asker = dropped;
    if (newRecord.isUnsure()) {
      // No rule helps against a kill between a failed sync and its record, so there is none here.
      keep(number, record.isNone() ? record : record.unsure());
    }
    Runnable commit =
        () -> {
          keep(number, newRecord);
          if (asker == dropped) {
            then.run();
          }
        };
    if (holdsSaves || failsSaves) {
      heldSaves.add(commit);
    } else if (!syncsFail || !failsWhole) {
      later(commit);
    }
  }

  void releaseSaves() {
    holdsSaves = false;
    failsSaves = false;
    heldSaves.forEach(this::later);
    heldSaves.clear();
  }

  @Override
  public boolean isRecordSaved() {
    return heldSaves.isEmpty();
  }

  @Override
  public void whenSaveFails(Runnable then) {
    if (failsSaves) {
      later(then);
    }
  }

  private void keep(long number, ReplicaRecord newRecord) {
    if (number >= saved) {
      saved = number;
      record = newRecord;
      world.touch(partition);
      if (newRecord.isUnsure() && world.entry(partition).inSync().contains(server.id)) {
        world.changed.accept(partition);
      }
    }
  }

  @Override
  public void readToCopy(Range grain, Content after, Consumer<Content> then) {
    int first = grainAt(grain.offset());
    int end = grainAt(grain.end());
    later(
        () -> {
          Values values = new Values(Arrays.copyOfRange(cache, first, end));
          then.accept(
              failsReads
                  ? null
                  : !doubted.get(first, end).isEmpty()
                      ? new Doubted(values, doubted.get(first, end), withheld.get(first, end))
                      : rotten.get(first, end).isEmpty()
                          ? values
                          : new Rot(values, rotten.get(first, end)));
        });
  }
}
