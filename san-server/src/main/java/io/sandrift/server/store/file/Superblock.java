package io.sandrift.server.store.file;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.sandrift.load.json.Json;
import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The contents of {@code store.json}, which identifies a store and its on-disk format.
 *
 * @param format the version of the directory's layout
 * @param id the store's unique id
 */
public record Superblock(int format, String id) {

  /** The layout of a new store. */
  static final int FORMAT = 1;

  /** The layout with layer records, set before the first such record is written. */
  private static final int LAYERED_FORMAT = 2;

  /** The same with a journal that a start must replay. An orderly stop goes back to format 2. */
  private static final int JOURNAL_FORMAT = 3;

  /**
   * Added to any of these while a start must replay the write log, until an orderly stop. Versions
   * 0.5 and 0.6 added 3 for their log, whose batches had another checksum.
   */
  private static final int WITH_LOG = 6;

  /** Added to any of those for good, before the first slot beyond 64 TiB is used. */
  private static final int WITH_HIGH_SLOTS = JOURNAL_FORMAT + WITH_LOG;

  /**
   * Added to any of those before the first unit is compressed, until an orderly stop without one.
   */
  private static final int WITH_COMPRESSION = 2 * WITH_HIGH_SLOTS;

  private static final int NEWEST_FORMAT = 2 * WITH_COMPRESSION;

  /**
   * The file's fields.
   *
   * @param checksum of the two others; versions up to 0.6 write none
   */
  private record Stored(int format, String id, @Nullable String checksum) {}

  public boolean hasJournal() {
    return formatWithoutLog() == JOURNAL_FORMAT;
  }

  public boolean hasLog() {
    return format - forCompression() - forHighSlots() > JOURNAL_FORMAT;
  }

  private int forHighSlots() {
    return format - forCompression() > WITH_HIGH_SLOTS ? WITH_HIGH_SLOTS : 0;
  }

  private int forCompression() {
    return format > WITH_COMPRESSION ? WITH_COMPRESSION : 0;
  }

  private int formatWithoutLog() {
    return (format - 1) % JOURNAL_FORMAT + 1;
  }

  private String checksum() {
    return TextChecksum.of(format + " " + id);
  }

  /** Reads the file, or writes a new one if the directory has no store yet. */
  public static Superblock readOrCreate(Path file, boolean isNew) throws StoreException {
    try {
      if (isNew) {
        Superblock created = new Superblock(FORMAT, UUID.randomUUID().toString());
        created.write(file);
        return created;
      }
      Stored stored = readStored(file);
      Superblock read = new Superblock(stored.format, stored.id);
      if (read.format < FORMAT || read.format > NEWEST_FORMAT) {
        throw new StoreException(
            file
                + " says format "
                + read.format
                + ", and this version of Sandrift knows formats "
                + FORMAT
                + " to "
                + NEWEST_FORMAT
                + " only; start the version that wrote it, or a newer one");
      }
      if (stored.checksum != null && !stored.checksum.equals(read.checksum())) {
        throw new StoreException(
            file
                + " is damaged: it doesn't match its checksum. Nothing was changed; restore it from a backup");
      }
      return read;
    } catch (JsonProcessingException e) {
      throw new StoreException(
          file
              + " is damaged: "
              + e.getOriginalMessage()
              + ". Nothing was changed; restore it from a backup",
          e);
    } catch (IOException e) {
      throw new StoreException(file + " can't be read or written: " + e.getMessage(), e);
    }
  }

  /** Changes the format durably, like the next methods. One thread at a time calls them. */
  public static void setJournal(Path file, boolean hasJournal) throws IOException {
    Superblock now = read(file);
    int forLog = now.format - now.formatWithoutLog();
    new Superblock((hasJournal ? JOURNAL_FORMAT : LAYERED_FORMAT) + forLog, now.id).write(file);
  }

  public static void setLog(Path file, boolean hasLog) throws IOException {
    Superblock now = read(file);
    int forOthers = now.forHighSlots() + now.forCompression();
    new Superblock(now.formatWithoutLog() + (hasLog ? WITH_LOG : 0) + forOthers, now.id)
        .write(file);
  }

  public static void setHighSlots(Path file) throws IOException {
    Superblock now = read(file);
    if (now.forHighSlots() == 0) {
      new Superblock(now.format + WITH_HIGH_SLOTS, now.id).write(file);
    }
  }

  public static void setCompressed(Path file, boolean hasCompressedUnits) throws IOException {
    Superblock now = read(file);
    int wanted = hasCompressedUnits ? WITH_COMPRESSION : 0;
    if (now.forCompression() != wanted) {
      new Superblock(now.format - now.forCompression() + wanted, now.id).write(file);
    }
  }

  private static Superblock read(Path file) throws IOException {
    try {
      return readOrCreate(file, false);
    } catch (StoreException e) {
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getMessage(), e);
    }
  }

  private static Stored readStored(Path file) throws IOException {
    return Json.MAPPER.readValue(Files.readAllBytes(file), Stored.class);
  }

  private void write(Path file) throws IOException {
    DurableFiles.replace(file, Json.bytes(new Stored(format, id, checksum())));
  }
}
