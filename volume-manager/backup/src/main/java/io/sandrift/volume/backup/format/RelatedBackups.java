package io.sandrift.volume.backup.format;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The part of a backup's manifest that records its relation to other backups, so that backups can
 * be grouped and ordered without trusting their timestamps.
 *
 * @param group the ids of all volumes that were backed up together with it; empty if it is alone
 * @param namesakes the highest sequence, at that time, of each other volume that had its name
 * @param earlier the suffixes of the ids of the volume's earlier backups; see {@link #suffixesOf}
 */
public record RelatedBackups(List<String> group, Map<String, Long> namesakes, String earlier) {

  private static final int SUFFIX_LENGTH = 4;
  private static final int MAX_EARLIER = 2048;

  public RelatedBackups {
    group = List.copyOf(group);
    namesakes = Map.copyOf(namesakes);
  }

  /**
   * Concatenates the last four digits of each id. They are random, and storing no more keeps the
   * root small.
   */
  public static String suffixesOf(List<BackupName> backups) {
    return backups.stream()
        .limit(MAX_EARLIER)
        .map(RelatedBackups::end)
        .collect(Collectors.joining());
  }

  /**
   * Whether another backup of the volume was there before this one. Not if more ids end like its
   * own than did then, since it may be the new one.
   *
   * @param all the volume's backups, with the other one
   */
  public boolean cameAfter(BackupName other, List<BackupName> all) {
    String end = end(other);
    return IntStream.range(0, earlier.length() / SUFFIX_LENGTH)
            .filter(i -> earlier.startsWith(end, i * SUFFIX_LENGTH))
            .count()
        >= all.stream().filter(backup -> end(backup).equals(end)).count();
  }

  private static String end(BackupName backup) {
    return backup.id().substring(backup.id().length() - SUFFIX_LENGTH);
  }
}
