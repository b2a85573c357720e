package io.sandrift.server.store.checksum;

import io.sandrift.server.store.file.BadSectors;
import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.FileLayer.ExtentFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens the extent files of a store as {@link ChecksummedFile}s, and holds the state that they
 * share. After a power cut, opening a file marks the checksums that may be stale as unverified.
 */
public final class ChecksummedFileOpener {

  /**
   * What the last run has left of a file.
   *
   * @param mayBeDirty whether some of it may be in the page cache only
   * @param needsRecovery whether it must be opened before the store starts
   */
  public record Found(long length, boolean mayBeDirty, boolean needsRecovery) {}

  private final FileLayer layer;
  private final boolean hasLostPower;
  private final BooleanSupplier areChecksumsValid;
  private final BooleanSupplier hasFreeSpace;
  private final BooleanSupplier hasSyncFailed;
  private final Consumer<IOException> onFailedSync;
  private final Runnable onUpkeep;
  private final AtomicLong unverifiedBlocks = new AtomicLong();
  private final UnstoredPages unstored = new UnstoredPages();
  private volatile @Nullable BadSectors badSectors;

  /**
   * @param areChecksumsValid false if a version without checksums has had the store last
   * @param hasFreeSpace whether the disk has space beyond the reserve; asked with each write
   */
  public ChecksummedFileOpener(
      FileLayer layer,
      boolean hasLostPower,
      BooleanSupplier areChecksumsValid,
      BooleanSupplier hasFreeSpace) {
    this(
        layer, hasLostPower, areChecksumsValid, hasFreeSpace, () -> false, failure -> {}, () -> {});
  }

  /**
   * @param hasSyncFailed whether any sync of the store has failed
   * @param onFailedSync told when a sync of data fails, before any other sync of that file ends
   * @param onUpkeep run when a region was marked or damage was found; must not block
   */
  public ChecksummedFileOpener(
      FileLayer layer,
      boolean hasLostPower,
      BooleanSupplier areChecksumsValid,
      BooleanSupplier hasFreeSpace,
      BooleanSupplier hasSyncFailed,
      Consumer<IOException> onFailedSync,
      Runnable onUpkeep) {
    this.onFailedSync = onFailedSync;
    this.hasSyncFailed = hasSyncFailed;
    this.onUpkeep = onUpkeep;
    this.layer = layer;
    this.hasLostPower = hasLostPower;
    this.areChecksumsValid = areChecksumsValid;
    this.hasFreeSpace = hasFreeSpace;
  }

  /** The unverified blocks of all its files. Takes no lock, since partial writes ask. */
  public long unverifiedBlocks() {
    return unverifiedBlocks.get();
  }

  DamagedBlocks newUnverifiedSet() {
    return new DamagedBlocks(unverifiedBlocks);
  }

  public FileLayer layer() {
    return layer;
  }

  /**
   * Has each block written durably by itself, so that a bad sector costs only its own block. That
   * is slow, and only for a replay of the write log.
   *
   * @param judge null to end that
   */
  public void writeSingly(@Nullable BadSectors judge) {
    badSectors = judge;
  }

  @Nullable BadSectors badSectors() {
    return badSectors;
  }

  boolean hasFreeSpace() {
    return hasFreeSpace.getAsBoolean();
  }

  boolean hasSyncFailed() {
    return hasSyncFailed.getAsBoolean();
  }

  void noteFailedSync(IOException failure) {
    if (!hasSyncFailed()) {
      onFailedSync.accept(failure);
    }
  }

  /** Reads only the file's marks. */
  public Found inspect(Path path) throws IOException {
    long length = layer.length(path);
    if (length <= 0) {
      return new Found(0, false, false);
    }
    if (!areChecksumsValid.getAsBoolean() || layer.length(beside(path, "sums")) <= 0) {
      return new Found(length, true, true);
    }
    try (ExtentFile file = layer.open(beside(path, "marks"))) {
      StaleChecksumMap.Saved saved =
          StaleChecksumMap.Saved.read(file, BadSectors.beside(layer, path));
      boolean isMarked = !saved.marked().isEmpty();
      return new Found(length, isMarked, (isMarked && hasLostPower) || !saved.damaged().isEmpty());
    }
  }

  /**
   * Opens a file, once in a run. Blocks that it marks as unverified are marked durably.
   *
   * @param failedRanges learns which ranges a failed sync may have failed to write
   */
  public ChecksummedFile open(Path path, ChecksummedFile.FailedRanges failedRanges)
      throws IOException {
    boolean isEmpty = layer.length(path) <= 0;
    if (isEmpty || !areChecksumsValid.getAsBoolean()) {
      dropChecksums(layer, path);
    }
    boolean hasChecksums = layer.length(beside(path, "sums")) > 0;
    List<ExtentFile> parts = new ArrayList<>();
    try {
      for (Path part : List.of(path, beside(path, "sums"), beside(path, "marks"))) {
        parts.add(layer.open(part));
      }
      ChecksummedFile file =
          new ChecksummedFile(
              path,
              parts.get(0),
              new ChecksumFile(beside(path, "sums"), parts.get(1), ChecksumCache.SHARED, unstored),
              new StaleChecksumMap(parts.get(2), BadSectors.beside(layer, path), onUpkeep),
              this,
              failedRanges);
      if (!isEmpty) {
        file.upkeep().recover(hasLostPower, hasChecksums, file.size());
      }
      return file;
    } catch (IOException | RuntimeException e) {
      for (ExtentFile part : parts) {
        part.close();
      }
      throw e;
    }
  }

  /** Empties an extent file that isn't open, durably. */
  public static void empty(FileLayer layer, Path path) throws IOException {
    layer.empty(path);
    dropChecksums(layer, path);
  }

  private static void dropChecksums(FileLayer layer, Path path) throws IOException {
    layer.empty(beside(path, "sums"));
    layer.empty(beside(path, "marks"));
  }

  private static Path beside(Path extents, String kind) {
    return extents.resolveSibling(String.valueOf(extents.getFileName()).replace("extents", kind));
  }
}
