package io.sandrift.volume.backup.format;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies a backup object, either a piece of data or a page of the backup's index, by its
 * content hash and its generation. The generation is a number that rises with each garbage
 * collection at the backup target.
 *
 * @param hash of its content, in 64 hexadecimal digits
 * @param generation in which it was first sent. Content that is sent again after a collection gets
 *     a new name, so that a late deletion can't hit it
 */
public record ObjectId(String hash, long generation) {

  /** All pieces and pages are below this. */
  public static final String DIRECTORY = "data/";

  private static final Pattern HASH = Pattern.compile("[0-9a-f]{64}");
  private static final Pattern NAME =
      Pattern.compile(DIRECTORY + "[0-9a-f]{2}/([0-9a-f]{64})-([1-9][0-9]{0,17})(\\.partial-.*)?");

  public ObjectId {
    if (!HASH.matcher(hash).matches() || generation < 1) {
      throw new IllegalArgumentException("no object's id: " + hash + "-" + generation);
    }
  }

  /** The object that a name belongs to, also that of an unfinished file; empty for other names. */
  public static Optional<ObjectId> ofName(String name) {
    Matcher parts = NAME.matcher(name);
    return parts.matches()
        ? Optional.of(new ObjectId(parts.group(1), Long.parseLong(parts.group(2))))
        : Optional.empty();
  }

  public String name() {
    return DIRECTORY + hash.substring(0, 2) + "/" + hash + "-" + generation;
  }
}
