package io.sandrift.server.replication;

import static io.sandrift.server.replication.ledger.ReplicaMetadata.GRAIN_BYTES;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.sandrift.load.fault.FaultHandler;
import io.sandrift.server.block.BlockRequest;
import io.sandrift.server.block.BlockRequest.Operation;
import io.sandrift.server.block.IoCompletion;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.block.SnapshotGate;
import io.sandrift.server.block.Stage;
import io.sandrift.server.replication.ledger.ReplicaMetadata;
import io.sandrift.server.replication.ledger.ReplicaMetadata.Writer;
import io.sandrift.server.replication.protocol.Content;
import io.sandrift.server.replication.protocol.Digest;
import io.sandrift.server.replication.protocol.GrainSet;
import io.sandrift.server.replication.protocol.Range;
import io.sandrift.server.replication.protocol.ReplicaRecord;
import io.sandrift.server.replication.protocol.ReplicaStorage;
import io.sandrift.server.replication.protocol.SalvagedRange;
import io.sandrift.server.store.checksum.ReadSource;
import io.sandrift.server.store.checksum.ReadableSectors;
import io.sandrift.server.store.health.DiskWaits;
import io.sandrift.server.store.history.HistoryPart;
import io.sandrift.server.store.log.LogRecord;
import io.sandrift.server.store.logged.LoggedWrite;
import io.sandrift.server.store.logged.WritePath;
import io.sandrift.server.store.unit.OtherCopies;
import io.sandrift.volume.lineage.View;
import io.sandrift.volume.stripe.StripeLayout;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stores one replica of a partition on a real disk; it is the production {@link ReplicaStorage}.
 * The data go to the disk's store. The resync marks (which ranges have changed) and the replica's
 * record (how recent its data are) go to the disk's replica metadata. Offsets count within the
 * partition, as if its stripe units were contiguous. A range lies within one stripe unit. Use it on
 * the {@link ReplicaLoop}.
 */
final class DiskReplicaStorage implements ReplicaStorage {
  /** The delay before a retry when the store's queue is full, which doesn't count as a failure. */
  private static final Duration WAIT_FOR_QUEUE = Duration.ofMillis(5);

  private final LineageStorage store;
  private final SnapshotGate views;
  private final StripeLayout layout;
  private final int partition;
  private final ReplicaMetadata ledger;
  private final ReplicaLoop loop;
  private final BooleanSupplier isHeldBack;
  private final BooleanSupplier isInSync;
  private final OtherCopies others;
  private final Stage unlogged;
  private volatile boolean isClosed;

  /**
   * @param isHeldBack whether writes with data are refused, as on a full disk
   */
  DiskReplicaStorage(
      LineageStorage store,
      SnapshotGate views,
      int partition,
      ReplicaLoop loop,
      BooleanSupplier isHeldBack,
      BooleanSupplier isInSync,
      OtherCopies others) {
    this.store = store;
    this.views = views;
    this.layout = store.layout();
    this.partition = partition;
    this.ledger = store.ledger().partition(partition);
    this.unlogged = store.extents()::submitUnlogged;
    this.loop = loop;
    this.isHeldBack = isHeldBack;
    this.isInSync = isInSync;
    this.others = others;
  }

  /** The range of this partition that a request covers. */
  Range rangeOf(BlockRequest request) {
    return rangeOf(request.unit(), request.offset(), request.length());
  }

  Range rangeOf(long unit, int offset, int length) {
    return rangeOf(layout, unit, offset, length);
  }

  static Range rangeOf(StripeLayout layout, long unit, int offset, int length) {
    return new Range(unit / layout.partitions() * layout.unitBytes() + offset, length);
  }

  /** Stops changing the replica's metadata, even if the replica still has operations in flight. */
  void close() {
    isClosed = true;
  }

  @Override
  public boolean mark(Range range) {
    return mark(range, Writer.UNLOGGED);
  }

  private boolean mark(Range range, Writer writer) {
    return ledger.mark(grainAt(range.offset()), grainsIn(range), this::isEmpty, writer);
  }

  private int grainsIn(Range range) {
    return grainAt(range.end() - 1) - grainAt(range.offset()) + 1;
  }

  private boolean isEmpty(int firstGrain, int count) {
    long start = (long) firstGrain * GRAIN_BYTES;
    for (long at = start; at < start + (long) count * GRAIN_BYTES; at += layout.unitBytes()) {
      if (store.extents().isAllocated(unitAt(at))) {
        return false;
      }
    }
    // On a full disk, the rows of further spans could make needed marks fail.
    return store.location().disk().store().hadFreeSpace();
  }

  @Override
  public boolean prepareSync(Range range) {
    int facts = WritePath.ofLength(range.length());
    if (facts == 0) {
      facts = (store.extents().prepareLog() ? 0 : WritePath.NO_LOG) | factsOfDisk();
    }
    WritePath way = WritePath.choose(facts | WritePath.DURABLE | WritePath.MAY_SYNC);
    return way.isSynced() && (!way.reliesOnMarks() || markOverwrite(range));
  }

  private int factsOfDisk() {
    return (store.watch().isSyncing() ? WritePath.DISK_SYNCS : 0)
        | (store.location().disk().store().log().isIopsLimited()
            ? WritePath.DISK_IS_IOPS_LIMITED
            : 0);
  }

  /** Marks what is likely an overwrite. Returns whether it is one, and its marks are durable. */
  private boolean markOverwrite(Range range) {
    return !isClosed
        && isPossible(range)
        && (store.extents().isPlain(unitAt(range.offset())) || isMarked(grainAt(range.offset())))
        && mark(range, Writer.CACHED);
  }

  private void count(WritePath way) {
    store.location().disk().store().writes(way).increment();
  }

  @Override
  public Content prepare(Range range, Content content, Durability durability) {
    if (isClosed
        || !isPossible(range)
        || !(content instanceof Payload payload)
        || isHeldBack.getAsBoolean()) {
      return content;
    }
    int facts = payload.isZeros() ? WritePath.LARGE : WritePath.ofLength(range.length());
    boolean wantsDurability = durability != Durability.BY_LATER_FLUSH;
    facts |= wantsDurability ? WritePath.DURABLE | factsOfDisk() : 0;
    facts |= durability == Durability.BY_SYNC ? WritePath.MAY_SYNC : 0;
    WritePath way = WritePath.choose(facts);
    if (way.reliesOnMarks()
        && !(wantsDurability ? markOverwrite(range) : mark(range, Writer.CACHED))) {
      facts |= WritePath.UNMARKED;
      way = WritePath.choose(facts);
    }
    if (way.isLogged()) {
      // The marks come first, so that a checkpoint that finds the record saves them.
      if (wantsDurability) {
        mark(range, Writer.LOGGED);
      }
      LoggedWrite write = append(range, payload);
      if (write != null) {
        count(way);
        loop.afterTurn(write::commit);
        return new LoggedPayload(payload, write);
      }
      way = WritePath.choose(facts | WritePath.NO_LOG);
    }
    count(way);
    if (!way.reliesOnMarks()) {
      mark(range);
    }
    return content;
  }

  private @Nullable LoggedWrite append(Range range, Payload payload) {
    return store
        .extents()
        .append(
            payload.view(),
            unitAt(range.offset()),
            layout.offsetInUnit(range.offset()),
            payload.buffer().nioBuffer(payload.index(), payload.length()),
            new LogRecord.Grains(partition, grainAt(range.offset()), grainsIn(range)));
  }

  @Override
  public void markAll(GrainSet grains, Consumer<Boolean> then) {
    if (isClosed) {
      then.accept(false);
      return;
    }
    grains.forEachRun((from, to) -> ledger.mark(from, to - from));
    ledger.whenDurable(isDurable -> loop.soon(() -> then.accept(isDurable)));
  }

  @Override
  public void read(Range range, View view, Consumer<@Nullable Content> then) {
    int length = (int) range.length();
    ByteBuf buffer = ByteBufAllocator.DEFAULT.directBuffer(length, length).writerIndex(length);
    submit(
        request(Operation.READ, range, view, buffer),
        buffer,
        status -> then.accept(status == IoStatus.OK ? Payload.of(view, buffer) : null));
  }

  @Override
  public void readToCopy(Range range, @Nullable Content after, Consumer<@Nullable Content> then) {
    long unit = unitAt(range.offset());
    if (range.length() == layout.unitBytes()
        && after == null
        && !store.extents().isAllocated(unit)) {
      then.accept(CopiedPart.EMPTY_UNIT);
      return;
    }
    CopiedPart before = (CopiedPart) after;
    HistoryPart.Place place =
        before == null
            ? HistoryPart.Place.startOf(grainInUnit(range.offset()))
            : Objects.requireNonNull(before.next());
    int end = endInUnit(range);
    store
        .extents()
        .readHistory(
            unit,
            place,
            end,
            ReadSource.DISK,
            history -> {
              if (history == null) {
                loop.run(() -> then.accept(null));
                return;
              }
              int soFar = (before == null ? 0 : before.bytesSoFar()) + history.lengthBytes();
              CopiedPart part = new CopiedPart(history, history.nextBefore(end), soFar);
              ByteBuf bytes = history.asBuffer();
              if (!loop.run(() -> end(status -> then.accept(part), IoStatus.OK, bytes))) {
                bytes.release();
              }
            });
  }

  private int endInUnit(Range range) {
    return grainInUnit(range.end() - 1) + 1;
  }

  private int grainInUnit(long offset) {
    return layout.offsetInUnit(offset) / GRAIN_BYTES;
  }

  /**
   * The store resolves the view under the unit's lock, because merges change what a view shows once
   * it is deleted.
   */
  @Override
  public void salvage(Range range, long view, Consumer<@Nullable SalvagedRange> then) {
    if (!isPossible(range) || !isWholeSectors(range) || view > views.lineage().number()) {
      then.accept(null);
      return;
    }
    store
        .extents()
        .salvage(
            () -> views.view(view),
            unitAt(range.offset()),
            layout.offsetInUnit(range.offset()),
            (int) range.length(),
            found ->
                loop.soon(
                    () -> then.accept(found == null ? null : new SalvagedSectors(view, found))));
  }

  @Override
  public void digestHistory(Range grain, Consumer<@Nullable Digest> then) {
    if (!isPossible(grain) || grain.length() % GRAIN_BYTES != 0) {
      then.accept(null);
      return;
    }
    store
        .extents()
        .digestHistory(
            unitAt(grain.offset()), grainInUnit(grain.offset()), endInUnit(grain), digested(then));
  }

  @Override
  public void digestViews(
      Range range, List<Long> numbers, boolean readsData, Consumer<@Nullable Digest> then) {
    if (!isPossible(range) || range.length() != layout.unitBytes()) {
      then.accept(null);
      return;
    }
    store
        .extents()
        .digestViews(unitAt(range.offset()), numbers, views::view, readsData, digested(then));
  }

  private Consumer<@Nullable List<Long>> digested(Consumer<@Nullable Digest> then) {
    return words -> loop.soon(() -> then.accept(words == null ? null : new Digest(words)));
  }

  @Override
  public List<Long> views() {
    return views.lineage().views().keySet().stream().sorted().toList();
  }

  @Override
  public boolean isCacheTrusted() {
    return store.extents().isCacheTrusted();
  }

  @Override
  public boolean mayHaveUnverified() {
    return store.location().disk().store().damage().unverifiedBlocks() > 0;
  }

  @Override
  public boolean isFull() {
    return store.extents().isFull();
  }

  /** Rewrites lost or unverified sectors. This needs no mark, since no host has read them. */
  private void repair(Range range, SalvagedSectors good, Consumer<Written> then) {
    if (!isWholeSectors(range) || good.length() != range.length()) {
      then.accept(Written.FAILED);
      return;
    }
    long unit = unitAt(range.offset());
    int offset = layout.offsetInUnit(range.offset());
    submit(
        store
            .waits()
            .behindSync
            .during(
                done ->
                    store
                        .extents()
                        .repair(
                            () -> views.view(good.view()),
                            unit,
                            offset,
                            good.sectors(),
                            others,
                            done)),
        Unpooled.EMPTY_BUFFER,
        status -> then.accept(written(status)));
  }

  private static boolean isWholeSectors(Range range) {
    return range.offset() % ReadableSectors.BYTES == 0
        && range.length() % ReadableSectors.BYTES == 0;
  }

  @Override
  public void write(Range range, Content content, Consumer<Written> then) {
    if (content instanceof LoggedPayload logged) {
      logged.write(range, then);
    } else if (isClosed || !isPossible(range)) {
      then.accept(Written.FAILED);
    } else if (isHeldBack.getAsBoolean() && !content.isEmpty()) {
      loop.soon(() -> then.accept(Written.FULL));
    } else if (content instanceof Payload payload) {
      Operation operation = payload.isZeros() ? Operation.ZERO : Operation.WRITE;
      ByteBuf data = payload.retainedSlice();
      change(
          range, store.waits().write, request(operation, range, payload.view(), data), data, then);
    } else if (content instanceof SalvagedSectors good) {
      repair(range, good, then);
    } else {
      restore(range, (CopiedPart) content, then);
    }
  }

  /** Writes a part of a resync. */
  private void restore(Range range, CopiedPart part, Consumer<Written> then) {
    long unit = unitAt(range.offset());
    if (part.isEmptyUnit() && range.length() == layout.unitBytes()) {
      change(
          range,
          store.waits().behindSync,
          done -> store.extents().eraseLater(unit, done),
          Unpooled.EMPTY_BUFFER,
          then);
    } else if (part.history().firstGrain() < grainInUnit(range.offset())
        || part.history().endGrain() > endInUnit(range)) {
      then.accept(Written.FAILED);
    } else {
      HistoryPart history = part.history().retained();
      boolean isMember = isInSync.getAsBoolean();
      change(
          range,
          store.waits().behindSync,
          done -> store.extents().restoreHistory(unit, history, isMember, others, done),
          history.asBuffer(),
          then);
    }
  }

  /** Marks the range, and has the store do the work once the marks are durable. */
  private void change(
      Range range,
      DiskWaits.Wait waits,
      Consumer<IoCompletion> work,
      ByteBuf data,
      Consumer<Written> then) {
    IoCompletion ended = status -> then.accept(written(status));
    if (mark(range)) {
      submit(waits.during(work), data, ended);
      return;
    }
    store.waits().behindSync.begin();
    ledger.whenDurable(
        isDurable -> {
          store.waits().behindSync.end();
          if (!isDurable || !loop.soon(() -> submit(waits.during(work), data, ended))) {
            data.release();
            loop.soon(() -> then.accept(store.hasFreeSpace() ? Written.FAILED : Written.FULL));
          }
        });
  }

  /** Validates a range, which may have come from another server. */
  private boolean isPossible(Range range) {
    return range.offset() / GRAIN_BYTES < Integer.MAX_VALUE
        && unitAt(range.offset()) <= Integer.MAX_VALUE
        && layout.lengthInUnit(range.offset(), range.length()) == range.length();
  }

  /**
   * @param buffer released after {@code then}
   */
  private void submit(Consumer<IoCompletion> work, ByteBuf buffer, IoCompletion then) {
    IoCompletion ended =
        status -> {
          boolean isQueueFull = status == IoStatus.UNAVAILABLE && !isClosed;
          boolean isTaken =
              isQueueFull
                  ? loop.after(WAIT_FOR_QUEUE, () -> submit(work, buffer, then))
                  : loop.run(() -> end(then, status, buffer));
          if (!isTaken) {
            buffer.release();
          }
        };
    loop.afterTurn(() -> work.accept(ended));
  }

  private Consumer<IoCompletion> request(
      Operation operation, Range range, View view, ByteBuf buffer) {
    return done -> {
      BlockRequest request =
          new BlockRequest(
              operation,
              unitAt(range.offset()),
              layout.offsetInUnit(range.offset()),
              buffer,
              0,
              (int) range.length(),
              done);
      request.setView(view);
      if (operation == Operation.READ) {
        request.setReportsUnverified(true);
        store.watch().read(store.extents(), request);
      } else {
        store.watch().submit(unlogged, request);
      }
    };
  }

  private static void end(IoCompletion then, IoStatus status, ByteBuf buffer) {
    try {
      then.done(status);
    } finally {
      buffer.release();
    }
  }

  private static Written written(IoStatus status) {
    return switch (status) {
      case OK -> Written.DONE;
      case NO_SPACE -> Written.FULL;
      case UNAVAILABLE -> Written.BUSY;
      default -> Written.FAILED;
    };
  }

  private long unitAt(long offset) {
    return layout.unitOf(offset) * layout.partitions() + partition;
  }

  @Override
  public void sync(Consumer<Boolean> then) {
    // A disk that is out of service doesn't raise its counter, so its sync must not allow marks to
    // be cleared.
    store.sync(
        isDone -> then.accept(isDone && !(isClosed && !store.location().disk().isWorking())));
  }

  @Override
  public GrainSet allocated() {
    GrainSet grains = new GrainSet();
    store.extents().unitsOf(layout, partition).forEach(unit -> addUnit(grains, unit));
    return grains;
  }

  @Override
  public GrainSet allocatedAmong(GrainSet grains) {
    GrainSet units = new GrainSet();
    long[] found = {-1}; // one search may pass many runs
    grains.forEachRun(
        (from, to) -> {
          long last = unitAt((to - 1L) * GRAIN_BYTES);
          for (long unit = unitAt((long) from * GRAIN_BYTES); unit <= last; ) {
            if (found[0] < unit) {
              long next = store.extents().nextAllocated(unit);
              found[0] = next < 0 ? Long.MAX_VALUE : next;
            }
            if (found[0] > last) {
              return;
            }
            if (layout.partitionOf(found[0]) == partition) {
              addUnit(units, found[0]);
            }
            unit = found[0] + 1 + Math.floorMod(partition - found[0] - 1, layout.partitions());
          }
        });
    return grains.within(units);
  }

  private void addUnit(GrainSet grains, long unit) {
    Range range = rangeOf(unit, 0, layout.unitBytes());
    grains.add(grainAt(range.offset()), grainAt(range.end()));
  }

  @Override
  public int grainAt(long offset) {
    return Math.toIntExact(offset / GRAIN_BYTES);
  }

  @Override
  public Range run(int first, int most) {
    long offset = (long) first * GRAIN_BYTES;
    return store.extents().isAllocated(unitAt(offset))
        ? new Range(offset, layout.lengthInUnit(offset, (long) most * GRAIN_BYTES))
        : unitOf(first);
  }

  @Override
  public Range unitOf(int grain) {
    long offset = (long) grain * GRAIN_BYTES;
    return new Range(offset - layout.offsetInUnit(offset), layout.unitBytes());
  }

  @Override
  public GrainSet marks() {
    return ledger.marks();
  }

  @Override
  public boolean isMarked(int grain) {
    return ledger.isMarked(grain);
  }

  @Override
  public long grainsMarkedOnDisk() {
    return ledger.grainsMarkedOnDisk();
  }

  @Override
  public void rotateMarks() {
    if (!isClosed) {
      ledger.rotateMarks();
    }
  }

  @Override
  public void dropMarks() {
    if (!isClosed) {
      ledger.dropMarks();
    }
  }

  @Override
  public ReplicaRecord record() {
    return ledger.record();
  }

  @Override
  public void save(ReplicaRecord record, Runnable then) {
    if (!isClosed) {
      ledger.save(record, () -> loop.soon(then));
    }
  }

  @Override
  public boolean isRecordSaved() {
    return ledger.isRecordSaved();
  }

  @Override
  public void whenSaveFails(Runnable then) {
    ledger.whenSaveFails(() -> loop.soon(then));
  }

  private final class LoggedPayload implements Logged {
    private final Payload payload;
    private final LoggedWrite logged;
    private boolean isDurable;

    LoggedPayload(Payload payload, LoggedWrite logged) {
      this.payload = payload;
      this.logged = logged;
    }

    /** Applies the write on this thread, once its record is durable. */
    void write(Range range, Consumer<Written> then) {
      ByteBuf data = payload.retainedSlice();
      IoCompletion ended =
          status -> {
            if (status == IoStatus.UNAVAILABLE) {
              // The store's queue or the log is full, and no record counts.
              DiskReplicaStorage.this.write(range, Payload.of(payload.view(), data), then);
            } else {
              then.accept(written(status));
            }
          };
      Runnable apply = () -> loop.afterTurn(() -> apply(data, ended));
      if (logged.written().isDone()) {
        apply.run();
      } else {
        logged
            .written()
            .thenRunAsync(apply, loop.hereOr(data::release))
            .exceptionally(FaultHandler::endOfChain);
      }
    }

    private void apply(ByteBuf data, IoCompletion then) {
      LogRecord record = logged.record();
      BlockRequest request =
          new BlockRequest(
              Operation.WRITE,
              record.unit(),
              record.offset(),
              data,
              0,
              record.length(),
              (same, status) -> {
                isDurable = same.isDurable();
                if (!loop.run(() -> end(then, status, data))) {
                  data.release();
                }
              });
      request.setView(record.view());
      store.watch().submit(logged::apply, request);
    }

    @Override
    public boolean isDurable() {
      return isDurable;
    }

    @Override
    public void abandon(Runnable then) {
      logged.abandon(() -> loop.soon(then));
    }
  }
}
