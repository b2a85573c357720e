package io.sandrift.server.store.rewrite;

import io.sandrift.server.block.IoCompletion;
import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.checksum.ReadSource;
import io.sandrift.server.store.compression.Scratch;
import io.sandrift.server.store.compression.UnitFrames;
import io.sandrift.server.store.file.StoreFeature;
import io.sandrift.server.store.file.SuperblockFile;
import io.sandrift.server.store.index.FramesRecord;
import io.sandrift.server.store.index.Savings;
import io.sandrift.server.store.index.UnitMap;
import io.sandrift.server.store.layer.Patch;
import io.sandrift.server.store.logged.LineageLog;
import io.sandrift.server.store.space.SlotReclaimer;
import io.sandrift.server.store.space.SpaceClaim;
import io.sandrift.server.store.unit.CompressedSlotException;
import io.sandrift.server.store.unit.CompressedSlots;
import io.sandrift.server.store.unit.IoStatusException;
import io.sandrift.server.store.unit.UnitIo;
import io.sandrift.server.store.unit.UnitRecords;
import io.sandrift.server.store.unit.VolumeSlots;
import io.sandrift.volume.catalog.CompressionMode;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Compresses and decompresses the main extents of one lineage, by moving them to new slots. Safe
 * for all threads. Its methods block, and their callers hold no stripe unit's lock.
 *
 * <pre>
 *   read the old slot ─▶ write a new one ─▶ sync ─▶ read it back ─▶ switch the index entry ─▶ free the old slot
 * </pre>
 *
 * <p>The entry is switched only if the old slot hasn't changed. Its data and checksums are durable
 * by then, so after any crash the index names a complete slot. The switch is durable after the
 * lineage's next flush, like any new extent, and the {@link SlotReclaimer} syncs the index before
 * it clears the old slot. {@link DecompressedUnit} decides whether a frame may be left behind
 * there. Layers don't change, so no view, backup or mirror notices a rewrite.
 *
 * <p>See docs/decisions/0026-cold-units-are-compressed.md.
 */
public final class UnitRewriter {
  /** How often a loan's repayment is tried, while other changes of its unit get in the way. */
  private static final int MAX_REPAYMENTS = 8;

  /** One stripe unit on its way to a new slot. */
  private final class Rewrite {
    final long unit;

    /** Whether the unit was decompressed on loan. Any saving is then worth a rewrite. */
    final boolean isRepayment;

    long from = UnitMap.NONE;
    long to = UnitMap.NONE;
    CompressedSlots.@Nullable Claim claim;
    @Nullable FramesRecord frames;

    /** How many bytes of the new slot were written, and their CRC. */
    int length;

    long crc;

    Rewrite(long unit) {
      this(unit, false);
    }

    Rewrite(long unit, boolean isRepayment) {
      this.unit = unit;
      this.isRepayment = isRepayment;
    }

    /** Under the unit's lock. Returns whether it is this rewrite's turn. */
    boolean begin(boolean isOfCompressed) {
      from = records.mainExtent(unit);
      if (from != UnitMap.NONE && compressed.contains(from) == isOfCompressed) {
        claim = compressed.claim(from);
      }
      return claim != null;
    }

    void expect(ByteBuffer written) {
      length = written.remaining();
      crc = crcOf(written);
    }

    /** No host has written these bytes, so a drive that drops them must not cost any data. */
    private void readBack() throws IOException {
      try (Scratch found = new Scratch(length)) {
        slots.rescue(to, Patch.MAIN, 0, found.bytes(), ReadSource.DISK);
        if (crcOf(found.bytes()) != crc) {
          throw new IoStatusException(IoStatus.MEDIUM_ERROR);
        }
      }
    }

    /** Once the new slot is durable. */
    IoStatus switchSlots() {
      IoStatus read = io.unlocked(unit, "rewritten", this::readBack);
      return read != IoStatus.OK
          ? read
          : io.exclusive(
              unit,
              "rewritten",
              () -> {
                if (!Objects.requireNonNull(claim).isOutdated()) {
                  records.replaceMainExtent(unit, to, frames);
                  to = UnitMap.NONE;
                }
              });
    }

    /** Whether a change has kept it from switching. */
    boolean wasOvertaken() {
      return to != UnitMap.NONE && Objects.requireNonNull(claim).isOutdated();
    }

    void end() {
      if (to != UnitMap.NONE) {
        slots.freeMainExtent(to);
      }
      if (claim != null) {
        compressed.release(from);
      }
    }
  }

  private final SuperblockFile superblock;
  private final BooleanSupplier isSpaceScarce;
  private final UnitRecords records;
  private final VolumeSlots slots;
  private final CompressedSlots compressed;
  private final UnitIo io;
  private final LineageLog log;

  UnitRewriter(
      UnitIo io, LineageLog log, SuperblockFile superblock, BooleanSupplier isSpaceScarce) {
    this.superblock = superblock;
    this.isSpaceScarce = isSpaceScarce;
    this.records = io.records();
    this.slots = records.slots();
    this.compressed = slots.compressed();
    this.io = io;
    this.log = log;
  }

  VolumeId id() {
    return records.id();
  }

  UnitIo io() {
    return io;
  }

  // ---- Changes of units that may be compressed. Each must be safe to repeat.

  /** Makes a change that takes space, such as a host's write. The unit stays plain. */
  public IoStatus decompressingFor(long unit, Supplier<IoStatus> change) {
    return attempt(change, met -> decompress(unit, SpaceClaim.FREE_SPACE, met));
  }

  /** Makes a change that must also work on a full disk, such as a trim, and keeps the savings. */
  public IoStatus recompressingAfter(long unit, Supplier<IoStatus> change) {
    Set<Long> decompressed = new HashSet<>();
    IoStatus status = borrowingFor(unit, change, decompressed);
    repay(decompressed);
    return status;
  }

  /**
   * The same, for a caller that has the unit compressed again itself.
   *
   * @param decompressed takes in the unit if that was needed
   */
  public IoStatus borrowingFor(long unit, Supplier<IoStatus> change, Set<Long> decompressed) {
    return attempt(
        change,
        met -> {
          decompressed.add(unit);
          return decompress(unit, SpaceClaim.LOAN, met);
        });
  }

  /**
   * Pays back what merges or resyncs have borrowed, if the disk needs it. Their units aren't cold.
   */
  public void compressIfSpaceIsScarce(Set<Long> units) {
    if (!units.isEmpty() && isSpaceScarce.getAsBoolean()) {
      repay(units);
    }
  }

  private void repay(Set<Long> units) {
    Collection<Long> left = units;
    for (int i = 0; i < MAX_REPAYMENTS && !left.isEmpty(); i++) {
      List<Rewrite> rewrites = left.stream().map(unit -> new Rewrite(unit, true)).toList();
      compressAll(rewrites);
      left = rewrites.stream().filter(Rewrite::wasOvertaken).map(each -> each.unit).toList();
    }
  }

  private static IoStatus attempt(
      Supplier<IoStatus> change, Function<CompressedSlotException, IoStatus> decompress) {
    while (true) {
      try {
        return change.get();
      } catch (CompressedSlotException e) {
        IoStatus status = decompress.apply(e);
        if (status != IoStatus.OK) {
          return status;
        }
      }
    }
  }

  // ---- Decompressing.

  /**
   * For background work. It leaves a unit with a lost frame alone, since the disk may yet give that
   * frame.
   */
  public IoStatus decompress(long unit) {
    return decompress(unit, SpaceClaim.FREE_SPACE, null);
  }

  /** Moves a compressed unit to a new slot, unless it has a lost frame. */
  public void renew(long unit) {
    if (compressed.contains(records.mainExtent(unit))
        && decompress(unit, SpaceClaim.LOAN, null) == IoStatus.OK) {
      repay(Set.of(unit));
    }
  }

  /**
   * @param change what needs the plain slot; null for background work
   */
  private IoStatus decompress(
      long unit, SpaceClaim space, @Nullable CompressedSlotException change) {
    Rewrite rewrite = new Rewrite(unit);
    try {
      IoStatus status = writePlain(rewrite, space, change);
      if (status == IoStatus.OK && rewrite.claim == null) {
        compressed.awaitRelease(rewrite.from);
        return IoStatus.OK;
      }
      status = status == IoStatus.OK ? sync(log::syncForWrite) : status;
      return status == IoStatus.OK ? rewrite.switchSlots() : status;
    } finally {
      rewrite.end();
    }
  }

  private IoStatus writePlain(
      Rewrite rewrite, SpaceClaim space, @Nullable CompressedSlotException change) {
    try (DecompressedUnit plain = new DecompressedUnit(records, rewrite.unit)) {
      IoStatus read =
          io.shared(
              rewrite.unit,
              () -> {
                if (rewrite.begin(true)) {
                  plain.read(rewrite.from, change);
                }
              });
      if (read != IoStatus.OK || rewrite.claim == null) {
        return read;
      }
      return io.unlocked(
          rewrite.unit,
          "decompressed",
          () -> {
            if (change != null) {
              plain.complete(change.fallback());
            }
            rewrite.to = slots.takeMainExtent(space);
            rewrite.expect(plain.bytes());
            plain.writeTo(rewrite.to);
          });
    }
  }

  // ---- Compressing.

  /** Whether this lineage's units can be compressed on this disk. */
  public boolean canCompress() {
    return records.unitBytes() <= CompressionMode.MAX_STRIPE_UNIT_BYTES
        && slots.mainExtents().hasHoles();
  }

  /**
   * Compresses a few units with one sync. It skips those that gain too little, have flawed blocks,
   * or change meanwhile.
   *
   * @return false if the disk has failed or is too full
   */
  public boolean compress(Collection<Long> units) {
    return !canCompress() || compressAll(units.stream().map(Rewrite::new).toList());
  }

  private boolean compressAll(List<Rewrite> rewrites) {
    try {
      boolean isDone = rewrites.stream().allMatch(each -> writeFrames(each) == IoStatus.OK);
      List<Rewrite> written = rewrites.stream().filter(each -> each.frames != null).toList();
      if (!written.isEmpty() && sync(log::sync) != IoStatus.OK) {
        return false;
      }
      for (Rewrite each : written) {
        isDone &= each.switchSlots() == IoStatus.OK;
      }
      return isDone;
    } finally {
      rewrites.forEach(Rewrite::end);
    }
  }

  private IoStatus writeFrames(Rewrite rewrite) {
    try (Scratch plain = new Scratch(records.unitBytes())) {
      AtomicBoolean isSound = new AtomicBoolean();
      IoStatus read =
          io.shared(
              rewrite.unit,
              () ->
                  isSound.set(
                      rewrite.begin(false)
                          && slots.rescue(
                                  rewrite.from, Patch.MAIN, 0, plain.bytes(), ReadSource.DISK)
                              == null));
      return isSound.get()
          ? io.unlocked(rewrite.unit, "compressed", () -> encode(rewrite, plain.bytes()))
          : read;
    }
  }

  private void encode(Rewrite rewrite, ByteBuffer plain) throws IOException {
    try (Scratch stored = new Scratch(UnitFrames.maxEncodedBytes(plain.capacity()))) {
      UnitFrames.Encoded encoded = UnitFrames.encode(plain, stored.bytes());
      int storedBytes = encoded.frames().storedBytes();
      int writtenBytes = slots.mainExtents().writtenBytes(rewrite.from);
      if (rewrite.isRepayment ? storedBytes >= writtenBytes : !encoded.isWorthwhile(writtenBytes)) {
        slots.ages().noteIncompressible(rewrite.from);
        return;
      }
      if (!UnitFrames.decodesTo(plain, stored.bytes(), encoded.frames())) {
        throw new IllegalStateException("unit " + rewrite.unit + " doesn't decode to its data");
      }
      superblock.require(StoreFeature.COMPRESSION);
      rewrite.to = slots.takeMainExtent(SpaceClaim.REPAYMENT);
      slots.fill(rewrite.to, 0, stored.bytes().limit(storedBytes), null);
      rewrite.expect(stored.bytes().limit(storedBytes));
      Savings savings = new Savings(Math.max(storedBytes, encoded.plainBytes()), storedBytes);
      rewrite.frames = new FramesRecord(encoded.frames().codes(), savings);
    }
  }

  /** Not CRC32C, which is blind to blocks that end with their own. */
  private static long crcOf(ByteBuffer bytes) {
    CRC32 crc = new CRC32();
    crc.update(bytes);
    return crc.getValue();
  }

  /** Shares its syncs with all other flushes of the disk. */
  private IoStatus sync(Consumer<IoCompletion> syncing) {
    CompletableFuture<IoStatus> synced = new CompletableFuture<>();
    slots.dirty().markMap(); // so that the whole file is synced, and its new length noted
    syncing.accept(synced::complete);
    return synced.join();
  }
}
