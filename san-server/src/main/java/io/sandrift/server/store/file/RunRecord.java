package io.sandrift.server.store.file;

import io.sandrift.server.store.file.FileLayer.ExtentFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * Decides whether the last run's unsynced writes may be lost: after a reboot or a possible remount
 * without an orderly stop, and after a failed sync. The store, the ledger and the notices to hosts
 * all go by this one answer. Safe for all threads.
 *
 * <p>The file is one sector of lines. One that is missing or says anything else counts as a loss.
 *
 * <pre>
 *   closed | sync failed | running BOOT-ID
 *   mount MOUNT-ID                           while running, if it is known
 *   loss unreported                          until {@link #noteLossReported}
 *   stale cache CACHE-ID                     after a failed sync, until a reboot or remount
 * </pre>
 */
public final class RunRecord {

  private static final int SECTOR_BYTES = 512;
  private static final String CLOSED = "closed";
  private static final String SYNC_FAILED = "sync failed";
  private static final String MOUNT = "mount ";
  private static final String LOSS_UNREPORTED = "loss unreported";

  private final FileLayer layer;
  private final Path path;
  private final String bootId;
  private final String mountId;

  /** What was written last. Guarded by this, like the next field. */
  private String state = "";

  private boolean hasUnreportedLoss;

  private volatile boolean followsFailedSync;

  public RunRecord(FileLayer layer, Path path) {
    this.layer = layer;
    this.path = path;
    this.bootId = layer.bootId();
    this.mountId = layer.mountId(Objects.requireNonNull(path.toAbsolutePath().getParent()));
  }

  /**
   * Whether all that the last run wrote is still there, synced or not. To be called first.
   *
   * @param isFailureNoted whether the ledger has a note of a failed sync. If the store has closed,
   *     that sync was the ledger's own.
   */
  public synchronized boolean hasKeptAllWrites(boolean isFailureNoted) throws IOException {
    List<String> lines = read();
    boolean isClosed = lines.contains(CLOSED);
    // The last run may have died, or found its disk failing, before it could record a failed sync.
    boolean hasSyncFailed =
        !isClosed && ((!lines.isEmpty() && layer.takeWriteFailure(path)) || isFailureNoted);
    boolean hasKept = !hasSyncFailed && (isClosed || (isSameBoot(lines) && isSameMount(lines)));
    followsFailedSync =
        hasSyncFailed || lines.contains(SYNC_FAILED) || lines.contains(staleCache());
    if (hasSyncFailed) {
      // The kernel tells it only once, and this start may fail.
      hasUnreportedLoss = true;
      noteFailedSync();
    }
    hasUnreportedLoss = !hasKept || lines.contains(LOSS_UNREPORTED);
    return hasKept;
  }

  /**
   * Whether this start has found a loss, or an earlier one that ended before it had drawn all
   * conclusions.
   */
  public synchronized boolean hasUnreportedLoss() {
    return hasUnreportedLoss;
  }

  /** Whether the page cache may still show what an earlier run failed to write to the disk. */
  public boolean followsFailedSync() {
    return followsFailedSync;
  }

  /** Changes with the page cache that holds unsynced writes; empty if that can't be told. */
  public String cacheId() {
    return bootId.isEmpty() ? "" : bootId + mountId;
  }

  /** To be called once the store's recovery is durable, and before the first write. */
  public void noteRunning() throws IOException {
    write(running() + (mountId.isEmpty() ? "" : "\n" + MOUNT + mountId));
  }

  /** To be called once the ledger and the partition maps record the loss, before any is served. */
  public synchronized void noteLossReported() throws IOException {
    hasUnreportedLoss = false;
    write(state);
  }

  /** To be called once everything is durable. */
  public void noteClosed() throws IOException {
    write(CLOSED);
  }

  /** The kernel drops what it can't write, so that this is as bad as a power cut. */
  public void noteFailedSync() throws IOException {
    write(SYNC_FAILED);
  }

  private boolean isSameBoot(List<String> lines) {
    return !bootId.isEmpty() && lines.contains(running());
  }

  /** What isn't known to be kept counts as lost. */
  private boolean isSameMount(List<String> lines) {
    return !mountId.isEmpty() && lines.contains(MOUNT + mountId);
  }

  private String staleCache() {
    return "stale cache " + cacheId();
  }

  private String running() {
    return "running " + bootId;
  }

  private List<String> read() throws IOException {
    if (layer.length(path) < 0) {
      return List.of();
    }
    ByteBuffer found = ByteBuffer.allocate(SECTOR_BYTES);
    try (ExtentFile file = layer.open(path)) {
      BadSectors.beside(layer, path).readOrEmpty(file, found);
    }
    return new String(found.array(), StandardCharsets.UTF_8).lines().toList();
  }

  private synchronized void write(String newState) throws IOException {
    state = newState;
    String text =
        state
            + "\n"
            + (hasUnreportedLoss ? LOSS_UNREPORTED + "\n" : "")
            + (followsFailedSync && !cacheId().isEmpty() ? staleCache() + "\n" : "");
    try (ExtentFile file = layer.open(path)) {
      file.write(
          ByteBuffer.wrap(Arrays.copyOf(text.getBytes(StandardCharsets.UTF_8), SECTOR_BYTES)), 0);
      file.sync();
    }
  }
}
