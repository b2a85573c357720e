package io.sandrift.server.recovery;

import io.sandrift.server.store.file.SpareFile;
import io.sandrift.volume.files.DurableFiles;
import java.io.ByteArrayInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code catalog.v1}, in which a server saves the catalog: a complete {@link
 * SavedCatalog}, followed by a log of changes. Each part is preceded by its length and its CRC-32C.
 * Only the owner may read the file, since it holds the cluster's secret. For one thread.
 */
public final class CatalogFile {
  private static final Logger LOG = LoggerFactory.getLogger(CatalogFile.class);
  private static final int HEADER_BYTES = 8;
  private static final long MIN_CHANGES_BYTES = 256 << 10;

  private final Path path;
  private final SpareFile spare;
  private long wholeBytes;
  private long changesBytes;

  public CatalogFile(Path path) {
    this.path = path;
    this.spare = spareBeside(path);
  }

  static SpareFile spareBeside(Path file) {
    return new SpareFile(file.resolveSibling("spare"));
  }

  /** The copy; {@link SavedCatalog#NONE} if it is missing or damaged. */
  public SavedCatalog read() throws IOException {
    if (!Files.exists(path)) {
      return SavedCatalog.NONE;
    }
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(path));
    List<SavedCatalog> parts = new ArrayList<>();
    for (int length = validLength(bytes, 0);
        length > 0;
        length = validLength(bytes, bytes.position())) {
      int start = bytes.position() + HEADER_BYTES;
      parts.add(SavedCatalog.decode(new ByteArrayInputStream(bytes.array(), start, length)));
      bytes.position(start + length);
    }
    // A crash can tear only the last change. Bad bytes with a whole change after them are damage.
    if (parts.isEmpty()
        || IntStream.range(bytes.position(), bytes.limit())
            .anyMatch(at -> validLength(bytes, at) > 0)) {
      LOG.error("{} is damaged, and counts as missing; check the data directory's disk", path);
      return SavedCatalog.NONE;
    }
    return SavedCatalog.merged(parts);
  }

  /** The length of the part at that position; 0 if there is no valid one. */
  private static int validLength(ByteBuffer bytes, int at) {
    int available = bytes.limit() - at - HEADER_BYTES;
    int length = available < ClusterIdentity.BYTES ? 0 : bytes.getInt(at);
    if (length < ClusterIdentity.BYTES || length > available) {
      return 0;
    }
    // Every part begins with a small format number. Looking at it first keeps a search fast.
    boolean isPlausible = bytes.getInt(at + HEADER_BYTES) >>> 8 == 0;
    return isPlausible && bytes.getInt(at + 4) == checksum(bytes.slice(at + HEADER_BYTES, length))
        ? length
        : 0;
  }

  /** Replaces the file. Durable when it returns. */
  public void write(SavedCatalog whole) throws IOException {
    spare.writeOrRelease(() -> replace(whole));
    holdSpare();
  }

  /**
   * Reserves space for a rewrite, and for the changes until the next one. The size grows in steps,
   * so that the spare file is seldom written.
   */
  private void holdSpare() {
    spare.hold(4 * Long.highestOneBit(wholeBytes + MIN_CHANGES_BYTES));
  }

  private void replace(SavedCatalog whole) throws IOException {
    Path next = path.resolveSibling(path.getFileName() + ".new");
    Files.deleteIfExists(next);
    Files.createFile(
        next, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    long written = append(next, whole);
    Files.move(next, path, StandardCopyOption.ATOMIC_MOVE);
    DurableFiles.syncName(path);
    wholeBytes = written;
    changesBytes = 0;
  }

  /** Adds a change to what {@link #write} has written. Durable when it returns. */
  void add(SavedCatalog change) throws IOException {
    changesBytes += append(path, change);
    if (changesBytes > Math.max(MIN_CHANGES_BYTES, wholeBytes)) {
      SavedCatalog whole = read();
      if (whole.equals(SavedCatalog.NONE)) {
        throw new IOException(path + " is damaged");
      }
      write(whole);
    } else {
      holdSpare();
    }
  }

  private static long append(Path file, SavedCatalog part) throws IOException {
    byte[] bytes = part.encode();
    ByteBuffer framed =
        ByteBuffer.allocate(HEADER_BYTES + bytes.length)
            .putInt(bytes.length)
            .putInt(checksum(bytes, 0, bytes.length))
            .put(bytes);
    try (FileOutputStream out = new FileOutputStream(file.toFile(), true)) {
      out.write(framed.array());
      out.getFD().sync();
    }
    return framed.capacity();
  }

  static int checksum(byte[] bytes, int from, int length) {
    return checksum(ByteBuffer.wrap(bytes, from, length));
  }

  private static int checksum(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
