package io.sandrift.deploy.images.command;

import io.sandrift.deploy.images.format.Compression;
import io.sandrift.deploy.images.format.FirstBytes;
import java.io.BufferedInputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The file or pipe that an import reads. Compressed input is decompressed on the fly. */
final class ImportSource implements AutoCloseable {

  private final CopyLocation place;
  private final @Nullable Compression compression;
  private final BufferedInputStream content;

  private ImportSource(
      CopyLocation place, @Nullable Compression compression, BufferedInputStream content) {
    this.place = place;
    this.compression = compression;
    this.content = content;
  }

  /**
   * @param isLiteral whether to take the bytes as they are, whatever they look like
   */
  static ImportSource open(CopyLocation place, boolean isLiteral) throws IOException {
    BufferedInputStream in = place.read();
    try {
      Compression found = isLiteral ? null : Compression.of(FirstBytes.peek(in)).orElse(null);
      return new ImportSource(place, found, unpacked(in, found));
    } catch (IOException e) {
      in.close();
      throw e;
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
