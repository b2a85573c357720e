package io.sandrift.server.store;

import io.sandrift.server.store.checksum.ChecksummedFileOpener;
import io.sandrift.server.store.file.DirectoryLock;
import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.Journal;
import io.sandrift.server.store.file.RunRecord;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.server.store.file.StoreFeature;
import io.sandrift.server.store.file.Superblock;
import io.sandrift.server.store.file.SuperblockFile;
import io.sandrift.server.store.file.SystemFiles;
import io.sandrift.server.store.index.ExtentIndex;
import io.sandrift.server.store.index.FlushGenerations;
import io.sandrift.server.store.index.IndexDatabase;
import io.sandrift.server.store.index.VolumeSummary;
import io.sandrift.server.store.logged.LogReplay;
import io.sandrift.server.store.slot.SlotPool;
import io.sandrift.volume.catalog.VolumeId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractEventListener;
import org.rocksdb.RocksDBException;

/**
 * Opens an {@link ExtentStore}, and recovers it after a crash. It first verifies the checksums of
 * the index and the lengths of the files. A damaged store is refused and left unchanged. Used once,
 * by one thread.
 */
public final class StoreOpener {

  /**
   * A second source that may know of a failed sync in the last run. It is asked once the directory
   * is locked.
   */
  public interface FailedSyncSource {
    boolean hasNotedFailedSync(String storeId) throws IOException;
  }

  private static final Pattern EXTENT_FILE = Pattern.compile("extents-\\d+k-\\d+");

  private static final Pattern CACHED_FILE = Pattern.compile("(extents|sums|marks)-.*|write-log");

  private final Path directory;
  private final StoreOptions options;
  private final FileLayer layer;
  private final List<AbstractEventListener> listeners;

  public StoreOpener(Path directory, StoreOptions options) {
    this(directory, options, new SystemFiles(!options.isIsolated()), List.of());
  }

  /**
   * @param listeners told of what RocksDB does with its files, for tests
   */
  StoreOpener(
      Path directory,
      StoreOptions options,
      FileLayer layer,
      List<AbstractEventListener> listeners) {
    this.directory = directory;
    this.options = options;
    this.layer = layer;
    this.listeners = listeners;
  }

  public Path directory() {
    return directory;
  }

  public FileLayer layer() {
    return layer;
  }

  ExtentStore open() throws StoreException {
    return open(storeId -> false);
  }

  /** As {@link ExtentStore#open(Path, StoreOptions)}, for a store that has a ledger. */
  public ExtentStore open(FailedSyncSource ledger) throws StoreException {
    try {
      return open(ledger, LogReplay.QUICK);
    } catch (StoreException e) {
      if (e.getCause() instanceof LogReplay.WriteFailure) {
        return open(ledger, LogReplay.CAREFUL);
      }
      throw e;
    }
  }

  private ExtentStore open(FailedSyncSource ledger, LogReplay logReplay) throws StoreException {
    try {
      Files.createDirectories(directory);
    } catch (IOException e) {
      throw new StoreException(
          "the directory "
              + directory
              + " can't be made: "
              + e.getMessage()
              + "; check its parent's permissions",
          e);
    }
    DirectoryLock lock = DirectoryLock.take(directory.resolve("lock"));
    ExtentIndex index = null;
    try {
      Path path = directory.resolve("store.json");
      SuperblockFile existing = Files.exists(path) ? SuperblockFile.open(path) : null;
      Superblock found = existing == null ? null : existing.contents();
      boolean hasIndex = checkParts(found != null);
      index =
          new ExtentIndex(
              new IndexDatabase(
                  directory.resolve("index"), directory.resolve("synced"), layer, listeners));
      RunRecord run = new RunRecord(layer, directory.resolve("run"));
      boolean hasLostPower = hasLostPower(run, ledger, found) && hasIndex;
      if (run.followsFailedSync()) {
        dropCachedPages();
      }
      Map<VolumeId, Long> generations = hasIndex ? load(index) : Map.of();
      boolean hasJournal = found != null && found.requires(StoreFeature.JOURNAL);
      List<ByteBuffer> journal = hasJournal && !hasLostPower ? readJournal() : List.of();

      index.begin();
      SuperblockFile superblock = existing != null ? existing : SuperblockFile.create(path);
      boolean hasLog =
          superblock.contents().requires(StoreFeature.WRITE_LOG)
              || superblock.contents().requires(StoreFeature.FIRST_WRITE_LOG);
      try {
        index.keepSummary();
        if (hasJournal) {
          replay(journal, index, superblock);
        }
        if (hasLostPower) {
          dropPending(index, generations);
        }
      } catch (IOException | RocksDBException e) {
        throw unwritable(e);
      }
      ExtentStore store =
          new ExtentStore(directory, options, layer, lock, superblock, index, run, hasLostPower);
      for (VolumeSummary volume : index.summary().volumes()) {
        store.register(volume, generations.getOrDefault(volume.id(), FlushGenerations.NONE));
      }
      begin(store, index, hasLog ? logReplay : null);
      return store;
    } catch (StoreException | RuntimeException e) {
      if (index != null) {
        index.close();
      }
      try {
        lock.close();
      } catch (IOException closing) {
        e.addSuppressed(closing);
      }
      throw e;
    }
  }

  /**
   * Whether there is an index. An index without a superblock is what a first start leaves that was
   * ended early; but not if there are extents.
   */
  private boolean checkParts(boolean hasSuperblock) throws StoreException {
    Path index = directory.resolve("index");
    boolean hasIndex = Files.exists(index.resolve("CURRENT"));
    if (hasSuperblock) {
      if (!hasIndex) {
        throw missing("the extent index in " + index);
      }
    } else if (!files(EXTENT_FILE).isEmpty()) {
      throw missing(directory.resolve("store.json").toString());
    }
    return hasIndex;
  }

  private boolean hasLostPower(
      RunRecord run, FailedSyncSource ledger, @Nullable Superblock superblock)
      throws StoreException {
    try {
      run.collectEarlierErrors();
    } catch (IOException e) {
      throw unreadable(directory.resolve("run"), e);
    }
    boolean isFailureNoted;
    try {
      isFailureNoted = superblock != null && ledger.hasNotedFailedSync(superblock.id());
    } catch (IOException e) {
      throw unreadable(directory.resolve("ledger"), e);
    }
    try {
      return !run.hasKeptAllWrites(isFailureNoted);
    } catch (IOException e) {
      throw unreadable(directory.resolve("run"), e);
    }
  }

  /** After a failed sync, the page cache may show data that the disk lacks, and drop them later. */
  private void dropCachedPages() throws StoreException {
    for (Path path : files(CACHED_FILE)) {
      try (FileLayer.ExtentFile file = layer.open(path)) {
        file.advise(0, file.size(), false);
      } catch (IOException e) {
        throw unreadable(path, e);
      }
    }
  }

  private static StoreException unreadable(Path path, IOException e) {
    return new StoreException(path + " can't be read: " + e.getMessage(), e);
  }

  private static StoreException missing(String what) {
    return new StoreException(
        what
            + " is missing, and there is a store beside it. Nothing was changed; restore the whole"
            + " data directory from a backup");
  }

  private List<Path> files(Pattern name) throws StoreException {
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(file -> name.matcher(String.valueOf(file.getFileName())).matches())
          .toList();
    } catch (IOException e) {
      throw unreadable(directory, e);
    }
  }

  /** Returns the volumes' last synced generations. */
  private Map<VolumeId, Long> load(ExtentIndex index) throws StoreException {
    try {
      Map<VolumeId, Long> generations = index.load();
      for (Map.Entry<String, Long> file : index.fileLengths().entrySet()) {
        checkLength(directory.resolve(file.getKey()), file.getValue());
      }
      return generations;
    } catch (IllegalArgumentException e) {
      throw damaged(String.valueOf(e.getMessage()));
    }
  }

  private void checkLength(Path path, long length) throws StoreException {
    try {
      long found = layer.length(path);
      if (found < length) {
        throw damaged(
            path
                + (found < 0 ? " is missing" : " is shorter than it was: " + found + " bytes")
                + "; when it was last synced it had "
                + length);
      }
    } catch (IOException e) {
      throw unreadable(path, e);
    }
  }

  private List<ByteBuffer> readJournal() throws StoreException {
    Path path = directory.resolve("journal");
    try {
      return Journal.read(layer, path);
    } catch (IllegalArgumentException e) {
      throw damaged(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw unreadable(path, e);
    }
  }

  /** Lowers the format too, so that no later start replays the same entries over newer records. */
  private static void replay(List<ByteBuffer> journal, ExtentIndex index, SuperblockFile superblock)
      throws IOException, RocksDBException {
    index.writer().replay(journal);
    superblock.release(StoreFeature.JOURNAL);
  }

  private static void dropPending(ExtentIndex index, Map<VolumeId, Long> generations)
      throws RocksDBException {
    for (VolumeSummary volume : index.summary().volumes()) {
      long synced = generations.getOrDefault(volume.id(), FlushGenerations.NONE);
      if (volume.totals().generation() > synced) {
        index.layersOf(volume).dropPending(synced);
      }
    }
  }

  /** Starts the store, which truncates the extent files after their last used slots. */
  private void begin(ExtentStore store, ExtentIndex index, @Nullable LogReplay replay)
      throws StoreException {
    Map<SlotPool, BitSet> used = new HashMap<>();
    store
        .pools()
        .all()
        .forEach(pool -> used.put(pool, index.summary().slots(pool.slotBytes()).toBitSet()));
    Map<String, Long> lengths = new HashMap<>();
    used.forEach(
        (pool, slots) -> {
          long fileBytes = FileLayer.FILE_BYTES / pool.slotBytes() * pool.slotBytes();
          long bytes = (long) slots.length() * pool.slotBytes();
          for (int file = 0; bytes > 0; file++) {
            lengths.put(String.valueOf(pool.path(file).getFileName()), Math.min(bytes, fileBytes));
            bytes -= fileBytes;
          }
        });
    try {

      index.lowerLengths(name -> lengths.getOrDefault(name, 0L));
    } catch (RocksDBException e) {
      throw unwritable(e);
    }
    try {
      for (Path file : files(EXTENT_FILE)) {
        // Also empty the files that the index no longer lists.
        if (!lengths.containsKey(String.valueOf(file.getFileName()))) {
          ChecksummedFileOpener.empty(layer, file);
        }
      }
      store.start(used, replay);
    } catch (IOException | RocksDBException e) {
      throw new StoreException(
          "the extent files in " + directory + " can't be opened: " + e.getMessage(), e);
    }
  }

  private StoreException unwritable(Exception e) {
    return new StoreException(
        "the extent index in " + directory + " can't be written: " + e.getMessage(), e);
  }

  private StoreException damaged(String what) {
    return new StoreException(
        "the store in "
            + directory
            + " is damaged: "
            + what
            + ". Nothing was changed; restore the whole data directory from a backup");
  }
}
