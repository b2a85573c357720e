package io.sandrift.server.store;

import io.sandrift.server.block.IoStatus;
import io.sandrift.server.store.cache.StoreCache;
import io.sandrift.server.store.file.FileLayer;
import io.sandrift.server.store.file.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A test harness that runs a store on real files, and simulates a crash by copying them, above all
 * those of the index.
 */
public final class CopiedStore {
  /** So small that some fifty writes call for a checkpoint. */
  private static final int LOG_BYTES = 1280 << 10;

  private final Path directory;
  private final SyncedFiles index = new SyncedFiles();

  public CopiedStore(Path directory) {
    this.directory = directory;
  }

  public StoreOpener opener(FileLayer files, boolean isIsolated) {
    StoreOptions options =
        new StoreOptions(
            0, 1 << 20, 2, Duration.ofSeconds(15), LOG_BYTES, isIsolated, StoreCache.SHARED);
    return new StoreOpener(directory, options, files, List.of(index));
  }

  ExtentStore open(FileLayer files, StoreOptions options) throws StoreException {
    return new StoreOpener(directory, options, files, List.of(index)).open();
  }

  public static void checkpoint(ExtentStore store) {
    store.log().maintain();
  }

  /** Compresses a stripe unit now, and returns where its new slot begins in the extent file. */
  public static long compress(LineageStore volume, long unit) {
    volume.rewriter().compress(List.of(unit));
    CompletableFuture<IoStatus> synced = new CompletableFuture<>();
    volume.log().sync(synced::complete);
    synced.join();
    return volume.records().mainExtent(unit) * volume.records().unitBytes();
  }

  /**
   * Copies the real files as they are now.
   *
   * @param meanwhile runs at a moment at which the index is as in the copy; perhaps repeatedly
   * @return how much of each file of the index is durable
   */
  public Map<String, Long> copyTo(Path copy, Runnable meanwhile) throws IOException {
    // Until no compaction has got in between.
    while (true) {
      StoppedStore.delete(copy);
      List<String> before = indexFiles();
      meanwhile.run();
      try {
        StoppedStore.copy(directory, copy);
      } catch (NoSuchFileException | UncheckedIOException e) {
        continue;
      }
      Map<String, Long> synced = index.lengths();
      if (before.equals(indexFiles())) {
        return synced;
      }
    }
  }

  /** Takes from a copy what wasn't durable, but for random pages. */
  public static void cutPower(Path copy, Map<String, Long> synced, Random random)
      throws IOException {
    SyncedFiles.cutPower(copy.resolve("index"), synced, random);
  }

  /** Deletes the real files, once the store is closed. */
  public void delete() throws IOException {
    StoppedStore.delete(directory);
  }

  private List<String> indexFiles() {
    return Stream.ofNullable(directory.resolve("index").toFile().listFiles())
        .flatMap(Stream::of)
        .map(file -> file.getName() + " " + file.length())
        .sorted()
        .toList();
  }
}
