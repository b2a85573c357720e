package io.sandrift.server.disks;

import io.sandrift.load.ensemble.ZnodeTree;
import io.sandrift.load.membership.ServerId;
import io.sandrift.load.task.Worker;
import io.sandrift.server.recovery.CatalogFile;
import io.sandrift.server.recovery.SavedCatalog;
import io.sandrift.server.recovery.SavedZnode;
import io.sandrift.server.replication.disks.Disk;
import io.sandrift.server.replication.disks.Disks;
import io.sandrift.server.store.file.StoreException;
import io.sandrift.volume.files.DurableFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Saves a backup of the catalog (the cluster's metadata, of which this server has a copy in its
 * data directory) on each data disk that was added to the server. This is for the case that all
 * system disks are lost together with ZooKeeper. Such a backup, called a spare, may be seconds out
 * of date, so it is treated like any restored backup when it is used. It omits the cluster's
 * secret, since disks leave the machine. Safe for all threads.
 */
public final class DiskCatalogBackups implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DiskCatalogBackups.class);
  private static final String SECRET = ZnodeTree.SECRET.path();
  private static final Duration PAUSE = Duration.ofSeconds(2);

  /** A large catalog is saved more seldom: the pause is at least so many times a save's work. */
  private static final int PAUSE_FACTOR = 20;

  private final ServerId self;
  private final Path original;
  private final Disks disks;
  private final IntFunction<Optional<Path>> mounts;
  private final Worker thread;
  private volatile Duration pause = PAUSE;

  // Guarded by this.
  private final Set<Disk> current = new HashSet<>();
  private List<Object> fileVersion = List.of();
  private List<Long> catalogVersion = List.of();
  private byte[] spare = new byte[0];

  /**
   * @param original the catalog's file in the data directory
   * @param mounts where each open added disk is, by its number
   */
  DiskCatalogBackups(
      ServerId self, Path original, Disks disks, IntFunction<Optional<Path>> mounts) {
    this.thread = new Worker("disk-catalogs");
    this.self = self;
    this.original = original;
    this.disks = disks;
    this.mounts = mounts;
  }

  void start() {
    thread
        .whileNeeded(
            () -> pause,
            () -> {
              save();
              return true;
            })
        .wake();
  }

  /** Brings the spares of the working disks up to date. Blocks; a failure is only logged. */
  synchronized void save() {
    try {
      follow();
    } catch (IOException e) {
      LOG.debug("{} can't be read: {}", original, e.toString());
    }
    current.retainAll(disks.working());
    byte[] bytes = spare;
    for (Disk disk : disks.working()) {
      Optional<Path> mount = mounts.apply(disk.number());
      try {
        if (mount.isPresent() && bytes.length > 0 && !current.contains(disk)) {
          disk.call(
              () -> {
                DurableFiles.replace(file(mount.get()), bytes);
                return true;
              });
          current.add(disk);
        }
      } catch (StoreException e) {
        LOG.debug("The catalog is saved on {} later: {}", mount.get(), e.getMessage());
      }
    }
  }

  private void follow() throws IOException {
    BasicFileAttributes file = Files.readAttributes(original, BasicFileAttributes.class);
    List<Object> found = List.of(file.size(), file.lastModifiedTime());
    if (found.equals(fileVersion)) {
      return;
    }
    long began = System.nanoTime();
    SavedCatalog catalog = new CatalogFile(original).read();
    fileVersion = found;
    // Maps are saved late, so the newest transaction alone doesn't show every change.
    List<Long> version =
        List.of(
            catalog.zxid(), catalog.znodes().values().stream().mapToLong(SavedZnode::zxid).sum());
    if (!catalog.equals(SavedCatalog.NONE) && !version.equals(catalogVersion)) {
      spare = encode(catalog, self);
      catalogVersion = version;
      current.clear();
    }
    pause = Duration.ofNanos(Math.max(PAUSE.toNanos(), PAUSE_FACTOR * (System.nanoTime() - began)));
  }

  /**
   * The server's counter is at least 1, so that a new data directory counts as behind. The
   * transaction id is lowered, so that a recovery prefers an equal copy that has the secret.
   */
  static byte[] encode(SavedCatalog catalog, ServerId self) throws IOException {
    NavigableMap<String, SavedZnode> znodes = new TreeMap<>(catalog.znodes());
    znodes.remove(SECRET);
    Map<ServerId, Long> counters = new HashMap<>(catalog.counters());
    counters.merge(self, 1L, Math::max);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write(
          new SavedCatalog(
                  catalog.identity(),
                  catalog.zxid() - 1,
                  catalog.seenMillis(),
                  counters,
                  znodes,
                  List.of())
              .encode());
    }
    return bytes.toByteArray();
  }

  static Path file(Path mount) {
    return DiskLabel.directory(mount).resolve("saved-catalog.v1");
  }

  /**
   * The newest intact spare on the disks of the server that a data directory belongs to. A disk
   * that was missing for long may name that server's former directory.
   */
  public static Optional<SavedCatalog> newest(Path root, UUID dataId) {

    Map<Path, DiskLabel> labels = DiskLabel.below(root);
    List<DiskLabel> own =
        labels.values().stream().filter(label -> label.dataId().equals(dataId)).toList();
    return labels.entrySet().stream()
        .filter(disk -> own.stream().anyMatch(disk.getValue()::hasOwnerOf))
        .flatMap(disk -> read(disk.getKey()).stream())
        .max(
            Comparator.comparingLong((SavedCatalog each) -> each.identity().generation())
                .thenComparingLong(SavedCatalog::zxid));
  }

  private static Optional<SavedCatalog> read(Path mount) {
    try {
      if (!Files.exists(file(mount))) {
        return Optional.empty();
      }
      try (InputStream in = new GZIPInputStream(Files.newInputStream(file(mount)))) {
        // Reading to the end checks the checksum.
        return Optional.of(SavedCatalog.decode(new ByteArrayInputStream(in.readAllBytes())));
      }
    } catch (IOException e) {
      LOG.warn("{} can't be read: {}", file(mount), e.toString());
      return Optional.empty();
    }
  }

  /** Saves a last time, if that is done soon. */
  @Override
  public void close() {
    thread.execute(this::save);
    thread.finish();
    thread.awaitEnd(PAUSE);
  }
}
