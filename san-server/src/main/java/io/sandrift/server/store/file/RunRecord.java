package io.sandrift.server.store.file;

import io.sandrift.server.store.file.FileLayer.ExtentFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records how a store's last run ended, and decides from that whether unsynced writes may be lost.
 * They may be after a reboot or a possible remount without a clean shutdown, and after a failed
 * sync. The store, the replicas' metadata and the loss notices to hosts all use this one answer.
 * Safe for all threads.
 *
 * <p>The file is one sector of text lines. A missing file counts as a loss. An empty or damaged
 * file counts as a failed sync.
 *
 * <pre>
 *   closed | sync failed | running BOOT-ID
 *   mount MOUNT-ID                           while running, if it is known
 *   loss unreported                          until {@link #noteLossReported}
 *   stale cache CACHE-ID                     after a failed sync, until a reboot or remount
 *   checksum CRC32C                          of the lines before it; versions up to 0.6 lack it
 * </pre>
 */
public final class RunRecord {

  private static final Logger LOG = LoggerFactory.getLogger(RunRecord.class);

  private static final int SECTOR_BYTES = 512;
  private static final String CLOSED = "closed";
  private static final String SYNC_FAILED = "sync failed";
  private static final String MOUNT = "mount ";
  private static final String LOSS_UNREPORTED = "loss unreported";

  private static final String CHECKSUM = "checksum ";
  private static final Pattern KNOWN_LINE =
      Pattern.compile("closed|sync failed|loss unreported|(running|mount|stale cache) .*");
  private static final int WRITE_ATTEMPTS = 3;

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
   * Clears the write errors that the kernel has kept from the last run, and records any as a failed
   * sync. Each would otherwise fail one sync of this run. To be called before anything is synced.
   */
  public synchronized void collectEarlierErrors() throws IOException {
    if (layer.takeFileErrors(Objects.requireNonNull(path.toAbsolutePath().getParent()))) {
      List<String> lines = read();
      if (!lines.isEmpty() && !lines.contains(CLOSED)) {
        noteFailedSync();
      }
    }
  }

  /**
   * Whether all that the last run wrote is still there, synced or not. To be called next.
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
   * Whether this start has found a loss, or an earlier start has found one and ended before it had
   * recorded it everywhere.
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

  /**
   * The kernel drops what it can't write, so that this is as bad as a power cut.
   *
   * <p>The drive that has failed a sync is likely to refuse this write too. So the file is emptied
   * first. That only changes metadata, which a file system either keeps or shuts down over.
   */
  public synchronized void noteFailedSync() throws IOException {
    if (!state.equals(SYNC_FAILED)) {
      try {
        layer.empty(path);
      } catch (IOException e) {
        LOG.debug("{} isn't durably empty", path, e);
      }
    }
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
    String text = new String(found.array(), StandardCharsets.UTF_8).replaceFirst("\0+$", "");
    int checksumAt = text.indexOf(CHECKSUM);
    String content = checksumAt < 0 ? text : text.substring(0, checksumAt);
    List<String> lines = content.lines().toList();
    boolean isWhole =
        !lines.isEmpty()
            && lines.stream().allMatch(KNOWN_LINE.asMatchPredicate())
            && (checksumAt < 0 || text.equals(withChecksum(content)));
    return isWhole ? lines : List.of(SYNC_FAILED);
  }

  private static String withChecksum(String content) {
    return content + CHECKSUM + TextChecksum.of(content) + "\n";
  }

  private synchronized void write(String newState) throws IOException {
    state = newState;
    String text =
        state
            + "\n"
            + (hasUnreportedLoss ? LOSS_UNREPORTED + "\n" : "")
            + (followsFailedSync && !cacheId().isEmpty() ? staleCache() + "\n" : "");
    ByteBuffer sector =
        ByteBuffer.wrap(
            Arrays.copyOf(withChecksum(text).getBytes(StandardCharsets.UTF_8), SECTOR_BYTES));
    ByteBuffer stored = ByteBuffer.allocate(SECTOR_BYTES);
    try (ExtentFile file = layer.open(path)) {
      // If the drive dropped this write, "closed" could stay, and hide the next power cut.
      for (int attempt = 0; attempt < WRITE_ATTEMPTS; attempt++) {
        file.write(sector.clear(), 0);
        file.sync();
        if (BadSectors.beside(layer, path).attempt(() -> file.readFromDisk(stored.clear(), 0))
            && stored.clear().equals(sector.clear())) {
          return;
        }
      }
    }
    throw new IOException(path + " doesn't keep what is written to it; check the disk");
  }
}
