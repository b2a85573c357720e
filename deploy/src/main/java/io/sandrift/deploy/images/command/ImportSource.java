package io.sandrift.deploy.images.command;

import io.sandrift.deploy.images.format.Compression;
import io.sandrift.deploy.images.format.FileEndings;
import io.sandrift.deploy.images.format.FirstBytes;
import io.sandrift.deploy.images.format.Qcow2File;
import io.sandrift.deploy.images.format.VirtualDisk;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The file or pipe that an import reads. Compressed input is decompressed on the fly.
 *
 * <p>A raw image may begin like any other format. So unless the user names a format, the first
 * bytes count only if the file's name agrees, or if the file can't be a raw image.
 */
final class ImportSource implements AutoCloseable {

  private static final int SECTOR_BYTES = 512;

  private final CopyLocation place;
  private final @Nullable ImportFormat format;
  private final FileEndings endings;
  private final @Nullable FileTime modified;
  private final @Nullable Compression compression;
  private final BufferedInputStream content;

  private ImportSource(CopyLocation place, @Nullable ImportFormat format, BufferedInputStream in)
      throws IOException {
    this.place = place;
    this.format = format;
    this.endings = new FileEndings(place.isStream() ? "" : place.file().toFile().getName());
    this.modified = place.isStream() ? null : Files.getLastModifiedTime(place.file());
    this.compression =
        format == ImportFormat.raw ? null : Compression.of(FirstBytes.peek(in)).orElse(null);
    this.content = unpacked(in, compression);
  }

  /**
   * @param format null if the user has named none
   */
  static ImportSource open(CopyLocation place, @Nullable ImportFormat format) throws IOException {
    BufferedInputStream in = place.read();
    try {
      return new ImportSource(place, format, in);
    } catch (IOException e) {
      in.close();
      throw e;
    }
  }

  /**
   * Refuses an image whose format is uncertain.
   *
   * @param disk what the unpacked content begins like
   */
  void requireCertainFormat(Optional<VirtualDisk> disk) throws IOException {
    if (format != null) {
      return;
    }
    requireCertainCompression();
    if (disk.isPresent() && !endings.disk().equals(disk) && !isCertainly(disk.get())) {
      throw unconfirmed(disk.get());
    }
    if (compression == null && endings.compression().isPresent()) {
      throw missing(endings.compression().get());
    }
    if (disk.isEmpty() && endings.diskWithHeader().isPresent()) {
      throw missing(endings.diskWithHeader().get());
    }
  }

  /** Refuses what may as well be a raw image that begins like a compressed file. */
  void requireCertainCompression() throws IOException {
    if (format == null
        && compression != null
        && !endings.compression().equals(Optional.of(compression))
        && mayBeRaw()) {
      throw unconfirmed(compression);
    }
  }

  /** Whether the user's option or the file's name allows this format. */
  boolean mayBe(VirtualDisk disk) {
    return format == null
        ? endings.disk().equals(Optional.of(disk))
        : format == ImportFormat.detect;
  }

  private boolean isCertainly(VirtualDisk disk) throws IOException {
    return isPlainFile()
        && (!mayBeRaw() || (disk == VirtualDisk.QCOW2 && Qcow2File.isCertain(place.file())));
  }

  private boolean mayBeRaw() throws IOException {
    return isPipe() || Files.size(place.file()) % SECTOR_BYTES == 0;
  }

  private IOException unconfirmed(Object found) {
    return new IOException(
        "%1$s begins like a %2$s file, but so may a raw image, and no file ending tells which it is; add --format detect if it is %2$s, or --format raw to take the bytes as they are"
            .formatted(name(), found));
  }

  private IOException missing(Object expected) {
    return new IOException(
        "%s is named like a %s file, but doesn't begin like one, so it may be damaged; add --format detect to ignore its name"
            .formatted(name(), expected));
  }

  /** A file that was written while it was read has given data of different moments. */
  void requireUnchanged() throws IOException {
    if (modified != null && !modified.equals(Files.getLastModifiedTime(place.file()))) {
      throw new IOException(name() + " was changed during the import; stop whatever writes to it");
    }
  }

  private static BufferedInputStream unpacked(
      BufferedInputStream in, @Nullable Compression compression) throws IOException {
    return compression == null ? in : new BufferedInputStream(compression.unpack(in));
  }

  CopyLocation place() {
    return place;
  }

  /** The content, for one pass. Closed with this. */
  BufferedInputStream content() {
    return content;
  }

  /** Whether the content can be read only once. */
  boolean isPipe() {
    return place.isStream();
  }

  /** Whether the content is the file itself, which can be read at any offset. */
  boolean isPlainFile() {
    return compression == null && !isPipe();
  }

  /** The content of a file for another pass; the caller closes it. */
  BufferedInputStream again() throws IOException {
    return unpacked(place.read(), compression);
  }

  /** The name to use in messages. */
  String name() {
    return place.isStandard() ? "standard input" : place.file().toString();
  }

  @Override
  public void close() throws IOException {
    content.close();
  }
}
