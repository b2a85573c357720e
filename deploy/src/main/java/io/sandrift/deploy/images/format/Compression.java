package io.sandrift.deploy.images.format;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The compression formats that a volume import can detect and decompress, such as gzip and zstd.
 * Each is decompressed by its own external program, because that program knows all variants of its
 * format.
 */
public enum Compression {
  GZIP("gzip", first -> first.hasHex(0, "1f8b08"), "gzip", "-dc"),
  // pzstd begins with a skippable frame. Without --long, windows above 128 MiB are refused.
  ZSTD(
      "zstd",
      first -> first.hasHex(0, "28b52ffd") || first.hasHex(0, "502a4d18"),
      "zstd",
      "-dcq",
      "--long=31"),
  XZ("xz-utils", first -> first.hasHex(0, "fd377a585a00"), "xz", "-dc"),
  BZIP2("bzip2", first -> first.hasText(0, "BZh") && first.hasText(4, "1AY&SY"), "bzip2", "-dc"),
  LZ4("lz4", first -> first.hasHex(0, "04224d18"), "lz4", "-dc");

  private final String debianPackage;

  @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
  private final Predicate<FirstBytes> signature;

  @SuppressWarnings("ImmutableEnumChecker") // made by List.of
  private final List<String> command;

  Compression(String debianPackage, Predicate<FirstBytes> signature, String... command) {
    this.debianPackage = debianPackage;
    this.signature = signature;
    this.command = List.of(command);
  }

  public static Optional<Compression> of(FirstBytes first) {
    return Arrays.stream(values()).filter(kind -> kind.signature.test(first)).findFirst();
  }

  /**
   * The unpacked bytes. If the input is damaged or truncated, the stream fails instead of ending.
   * Closing it closes the input.
   */
  public InputStream unpack(InputStream packed) throws IOException {
    Process process;
    try {
      process = new ProcessBuilder(command).start();
    } catch (IOException e) {
      throw new IOException(
          "it is compressed with %s, and the program '%s' can't be run here; install it (Debian: %s), or unpack the file elsewhere with '%s -d'"
              .formatted(this, this, debianPackage, this),
          e);
    }
    return new FilterProcess(toString(), process, packed);
  }

  @Override
  public String toString() {
    return command.get(0);
  }
}
