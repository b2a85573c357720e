package io.sandrift.volume.backup.format;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of one volume's backup. Volumes that were backed up together share the id.
 *
 * @param volume the volume's id in the cluster that made the backup
 * @param id such as {@code 20261221-090000-5f0c1e9a}
 */
public record BackupName(String volume, String id) {

  static final String DIRECTORY = "backups/";

  private static final Pattern NAME =
      Pattern.compile(DIRECTORY + "([0-9a-f-]{36})/([0-9]{8}-[0-9]{6}-[0-9a-f]{8})");
  private static final Pattern FOLDER = Pattern.compile("backups(/[0-9a-f-]{36})?");
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss", Locale.ROOT).withZone(ZoneOffset.UTC);

  public static String newId(Instant now) {
    return "%s-%08x".formatted(TIME.format(now), ThreadLocalRandom.current().nextInt());
  }

  static Optional<BackupName> ofRoot(String name) {
    Matcher parts = NAME.matcher(name);
    return parts.matches()
        ? Optional.of(new BackupName(parts.group(1), parts.group(2)))
        : Optional.empty();
  }

  /** Whether an object has the name of a folder of roots, which hides them at MinIO. */
  static boolean isFolder(String name) {
    return FOLDER.matcher(name).matches();
  }

  /** The name of its root object. */
  public String root() {
    return DIRECTORY + volume + "/" + id;
  }
}
