package io.sandrift.server.store.file;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.sandrift.load.json.Json;
import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/**
 * What {@code store.json} says.
 *
 * @param format the version of the directory's layout
 * @param id which store it is
 */
public record Superblock(int format, String id) {

  /** The layout of a new store. */
  static final int FORMAT = 1;

  /** The layout with layer records, set before the first such record is written. */
  private static final int LAYERED_FORMAT = 2;

  /** The same with a journal that a start must replay. An orderly stop goes back to format 2. */
  private static final int JOURNAL_FORMAT = 3;

  /** Format 2 with a write log that a start must replay. An orderly stop goes back as well. */
  private static final int LOG_FORMAT = 4;

  private static final int JOURNAL_AND_LOG_FORMAT = 5;

  public boolean hasJournal() {
    return format == JOURNAL_FORMAT || format == JOURNAL_AND_LOG_FORMAT;
  }

  public boolean hasLog() {
    return format >= LOG_FORMAT;
  }

  /** Reads the file, or writes a new one if the directory has no store yet. */
  public static Superblock readOrCreate(Path file, boolean isNew) throws StoreException {
    try {
      if (isNew) {
        Superblock created = new Superblock(FORMAT, UUID.randomUUID().toString());
        created.write(file);
        return created;
      }
      Superblock read = read(file);
      if (read.format < FORMAT || read.format > JOURNAL_AND_LOG_FORMAT) {
        throw new StoreException(
            file
                + " says format "
                + read.format
                + ", and this version of Sandrift knows formats "
                + FORMAT
                + " to "
                + JOURNAL_AND_LOG_FORMAT
                + " only; start the version that wrote it, or a newer one");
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

  /** Changes the format durably, like the next method. One thread at a time calls them. */
  public static void setJournal(Path file, boolean hasJournal) throws IOException {
    Superblock now = read(file);
    now.with(hasJournal, now.hasLog()).write(file);
  }

  public static void setLog(Path file, boolean hasLog) throws IOException {
    Superblock now = read(file);
    now.with(now.hasJournal(), hasLog).write(file);
  }

  private Superblock with(boolean hasJournal, boolean hasLog) {
    if (hasLog) {
      return new Superblock(hasJournal ? JOURNAL_AND_LOG_FORMAT : LOG_FORMAT, id);
    }
    return new Superblock(hasJournal ? JOURNAL_FORMAT : LAYERED_FORMAT, id);
  }

  private static Superblock read(Path file) throws IOException {
    return Json.MAPPER.readValue(Files.readAllBytes(file), Superblock.class);
  }

  private void write(Path file) throws IOException {
    DurableFiles.replace(file, Json.bytes(this));
  }
}
