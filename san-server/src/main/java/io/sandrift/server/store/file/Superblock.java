package io.sandrift.server.store.file;

import static io.sandrift.server.store.file.StoreFeature.COMPRESSION;
import static io.sandrift.server.store.file.StoreFeature.FIRST_WRITE_LOG;
import static io.sandrift.server.store.file.StoreFeature.HIGH_SLOTS;
import static io.sandrift.server.store.file.StoreFeature.JOURNAL;
import static io.sandrift.server.store.file.StoreFeature.LAYERS;
import static io.sandrift.server.store.file.StoreFeature.WRITE_LOG;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import io.sandrift.load.json.Json;
import io.sandrift.volume.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The contents of {@code store.json}, which identifies a store, and says which features a version
 * must know in order to open it.
 *
 * <p>Format 37 lists the features by name. Each of the formats 1 to 36 stands for a fixed set of
 * them, and is written whenever it fits, so that the releases that know only numbers can still open
 * the store. A new feature needs only its constant in {@link StoreFeature}.
 *
 * @param id the store's unique id
 */
public record Superblock(String id, Set<StoreFeature> requires) {

  private static final int NAMED_FORMAT = 37;

  /** The features of the formats 1 to 36, in that order. Never changes. */
  private static final List<Set<StoreFeature>> NUMBERED = numberedFormats();

  /**
   * The file's fields.
   *
   * @param requires only in format 37
   * @param checksum of the other fields; releases up to 0.6 write none
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  private record Stored(
      int format, String id, @Nullable List<String> requires, @Nullable String checksum) {

    boolean isIntact() {
      if (format == NAMED_FORMAT) {
        return requires != null && checksumOf(format, id, requires).equals(checksum);
      }
      return checksum == null || checksum.equals(checksumOf(format, id, List.of()));
    }
  }

  public Superblock {
    requires = Set.copyOf(requires);
  }

  private static List<Set<StoreFeature>> numberedFormats() {
    List<Set<StoreFeature>> formats =
        new ArrayList<>(List.of(Set.of(), Set.of(LAYERS), Set.of(LAYERS, JOURNAL)));
    repeatWith(FIRST_WRITE_LOG, 3, formats); // 4 to 6
    repeatWith(WRITE_LOG, 3, formats); // 7 to 9
    repeatWith(HIGH_SLOTS, 9, formats); // 10 to 18
    repeatWith(COMPRESSION, 18, formats); // 19 to 36
    return List.copyOf(formats);
  }

  /** Appends the first {@code count} formats again, each with one more feature. */
  private static void repeatWith(StoreFeature feature, int count, List<Set<StoreFeature>> formats) {
    for (int i = 0; i < count; i++) {
      Set<StoreFeature> features = new HashSet<>(formats.get(i));
      features.add(feature);
      formats.add(Set.copyOf(features));
    }
  }

  public boolean requires(StoreFeature feature) {
    return requires.contains(feature);
  }

  /** The format in which it is written. */
  public int format() {
    int index = NUMBERED.indexOf(requires);
    return index < 0 ? NAMED_FORMAT : index + 1;
  }

  /**
   * @throws StoreException if the file can't be read, is damaged, or needs a newer version
   */
  public static Superblock read(Path file) throws StoreException {
    Stored stored;
    try {
      stored = Json.read(Files.readAllBytes(file), Stored.class);
    } catch (JsonProcessingException e) {
      throw new StoreException(damage(file, e.getOriginalMessage()), e);
    } catch (IOException e) {
      throw new StoreException(file + " can't be read: " + e.getMessage(), e);
    }
    if (stored.format < 1 || stored.format > NAMED_FORMAT) {
      throw tooNew(
          "%s says format %s, and this version of Sandrift knows formats 1 to %s only"
              .formatted(file, stored.format, NAMED_FORMAT));
    }
    if (!stored.isIntact()) {
      throw new StoreException(damage(file, "it doesn't match its checksum"));
    }
    return new Superblock(
        stored.id,
        stored.format == NAMED_FORMAT
            ? named(file, Objects.requireNonNull(stored.requires))
            : NUMBERED.get(stored.format - 1));
  }

  private static Set<StoreFeature> named(Path file, List<String> names) throws StoreException {
    Set<StoreFeature> known = new HashSet<>();
    List<String> unknown = new ArrayList<>();
    for (String name : names) {
      StoreFeature.named(name).ifPresentOrElse(known::add, () -> unknown.add("'" + name + "'"));
    }
    if (!unknown.isEmpty()) {
      throw tooNew(
          "%s requires %s, which this version of Sandrift doesn't know"
              .formatted(file, String.join(", ", unknown)));
    }
    return known;
  }

  private static StoreException tooNew(String why) {
    return new StoreException(why + "; start the version that wrote it, or a newer one");
  }

  private static String damage(Path file, String what) {
    return file + " is damaged: " + what + ". Nothing was changed; restore it from a backup";
  }

  /** Replaces the file durably. */
  void write(Path file) throws IOException {
    int format = format();
    boolean isNamed = format == NAMED_FORMAT;
    List<String> names =
        isNamed ? requires.stream().map(StoreFeature::storedName).sorted().toList() : List.of();
    Stored stored = new Stored(format, id, isNamed ? names : null, checksumOf(format, id, names));
    DurableFiles.replace(file, Json.bytes(stored));
  }

  /** The checksum of the format, the id and the names, with a space between each two. */
  private static String checksumOf(int format, String id, List<String> names) {
    StringBuilder text = new StringBuilder(format + " " + id);
    names.forEach(name -> text.append(' ').append(name));
    return TextChecksum.of(text.toString());
  }
}
