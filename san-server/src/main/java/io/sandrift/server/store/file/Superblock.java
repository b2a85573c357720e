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
  public static final int LAYERED_FORMAT = 2;

  /** The same with a journal that a start must replay. An orderly stop goes back to format 2. */
  public static final int JOURNAL_FORMAT = 3;

  /** Reads the file, or writes a new one if the directory has no store yet. */
  public static Superblock readOrCreate(Path file, boolean isNew) throws StoreException {
    try {
      if (isNew) {
        Superblock created = new Superblock(FORMAT, UUID.randomUUID().toString());
        created.write(file);
        return created;
      }
      Superblock read = Json.MAPPER.readValue(Files.readAllBytes(file), Superblock.class);
      if (read.format < FORMAT || read.format > JOURNAL_FORMAT) {
        throw new StoreException(
            file
                + " says format "
                + read.format
                + ", and this version of Sandrift knows formats "
                + FORMAT
                + " to "
                + JOURNAL_FORMAT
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

  /** Changes the format, durably. */
  public static void setFormat(Path file, int format) throws IOException {
    new Superblock(format, Json.MAPPER.readValue(Files.readAllBytes(file), Superblock.class).id)
        .write(file);
  }

  private void write(Path file) throws IOException {
    DurableFiles.replace(file, Json.bytes(this));
  }
}
