package io.sandrift.deploy.images.export;

import java.nio.charset.StandardCharsets;

/**
 * The constants of the export file format, shared by its reader and writer.
 *
 * <pre>
 * export = magic(16) version(4) HEADER (DATA | ZERO | LOST)* END
 * record = kind(4) offset(8) length(8) sum(4) [payload(length) sum(4)]
 * </pre>
 *
 * <p>Each {@code sum} is the CRC32C of all earlier bytes except the checksums, so a missing or
 * misplaced record is detected like a damaged one.
 */
final class ExportFormat {

  static final String MAGIC = "SANDRIFT BACKUP\n";
  static final int VERSION = 1;

  /** The same with {@link #LOST} records. Written only when damage is to be skipped. */
  static final int VERSION_WITH_LOST = 2;

  /** The length of a record's kind, offset and length fields. */
  static final int HEAD_BYTES = 20;

  static final int HEADER = 1;
  static final int DATA = 2;
  static final int ZERO = 3;
  static final int END = 4;

  /** A range that couldn't be read when the export was made. */
  static final int LOST = 5;

  private ExportFormat() {}

  static byte[] magic() {
    return MAGIC.getBytes(StandardCharsets.US_ASCII);
  }
}
