package io.sandrift.volume.lineage;

import io.sandrift.volume.catalog.VolumeName;
import io.sandrift.volume.text.Words;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;

/**
 * A snapshot's name: {@code db:monday}.
 *
 * @param name has the same form as a volume's name
 */
public record SnapshotName(VolumeName volume, String name) {

  private static final Pattern FORM = Pattern.compile("[a-z0-9]([a-z0-9.-]{0,61}[a-z0-9])?");

  private static final String EXPORT_PREFIX = "temporary-export-";
  private static final Pattern OF_EXPORT = Pattern.compile(EXPORT_PREFIX + "[0-9a-f]{16}");

  public SnapshotName {
    Objects.requireNonNull(volume, "volume");
    if (!FORM.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "snapshot name '"
              + Words.shortened(name, 80)
              + "' is not 1 to 63 lower-case letters, digits, inner hyphens and dots, such as"
              + " before-upgrade");
    }
  }

  /**
   * @throws IllegalArgumentException if the text is not VOLUME:NAME
   */
  public static SnapshotName parse(String text) {
    int colon = text.indexOf(':');
    if (colon < 0) {
      throw new IllegalArgumentException(
          "'"
              + Words.shortened(text, 80)
              + "' names no snapshot; write VOLUME:NAME, such as db:monday");
    }
    return new SnapshotName(new VolumeName(text.substring(0, colon)), text.substring(colon + 1));
  }

  /** A new name for an export's temporary snapshot, which the servers delete once it is unused. */
  public static SnapshotName forExport(VolumeName volume) {
    return new SnapshotName(
        volume, "%s%016x".formatted(EXPORT_PREFIX, ThreadLocalRandom.current().nextLong()));
  }

  /** Whether a name, without its volume, is one of {@link #forExport}. */
  public static boolean isOfExport(String name) {
    return OF_EXPORT.matcher(name).matches();
  }

  @Override
  public String toString() {
    return volume + ":" + name;
  }
}
